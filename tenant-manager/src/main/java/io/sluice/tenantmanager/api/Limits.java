package io.sluice.tenantmanager.api;

import org.jspecify.annotations.Nullable;

/**
 * A tenant's limits after its plan and its own settings were merged; null or -1 means unlimited.
 *
 * @param connections clients connected at once
 * @param messageBytes largest message
 * @param storageBytes message bytes held in all queues
 * @param unackedMessages messages that its clients hold unacked at once
 * @param operations what costs work and has no rate of its own: producers opened, subscriptions, …
 * @param rejectOverRate a publish over a rate is rejected at once instead of paced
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
                false);
    }

    /** @param perSecond tokens a second, at least 1 @param burst most tokens at once, at least 1 */
    public record Rate(long perSecond, long burst) {}
}
