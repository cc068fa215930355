package io.sluice.tenantmanager.api;

import org.jspecify.annotations.Nullable;

/**
 * A tenant's effective limits: those of its plan, overridden by its own. Null or -1 means unlimited.
 *
 * @param connections the maximum number of clients that are connected at once
 * @param messageBytes the maximum size of a message
 * @param storageBytes the maximum size of the messages in all queues
 * @param unackedMessages the maximum number of unacked messages of all its clients
 * @param operations the rate of work that no other rate covers, such as opening producers and subscribing
 * @param rejectOverRate whether a publish over a rate is rejected, instead of throttled
 * @param compresses whether the tenant has the setting {@code compression: zstd}
 */
public record Limits(
        @Nullable Rate publishMessages,
        @Nullable Rate publishBytes,
        @Nullable Rate deliverMessages,
        @Nullable Rate deliverBytes,
        @Nullable Rate operations,
        long connections,
        long queues,
        long groups,
        long storageBytes,
        long messageBytes,
        long unackedMessages,
        boolean rejectOverRate,
        boolean compresses) {

    /** Creates the limits of a tenant without compression. */
    public Limits(
            @Nullable Rate publishMessages,
            @Nullable Rate publishBytes,
            @Nullable Rate deliverMessages,
            @Nullable Rate deliverBytes,
            @Nullable Rate operations,
            long connections,
            long queues,
            long groups,
            long storageBytes,
            long messageBytes,
            long unackedMessages,
            boolean rejectOverRate) {
        this(
                publishMessages,
                publishBytes,
                deliverMessages,
                deliverBytes,
                operations,
                connections,
                queues,
                groups,
                storageBytes,
                messageBytes,
                unackedMessages,
                rejectOverRate,
                /* compresses= */ false);
    }

    /**
     * A rate limit.
     *
     * @param perSecond the tokens that the bucket gains each second; at least 1
     * @param burst the capacity of the bucket; at least 1
     */
    public record Rate(long perSecond, long burst) {}
}
