package io.sluice.tenantmanager.admission;

import org.jspecify.annotations.Nullable;

/**
 * How much of its limits a tenant uses in the whole cluster, as the admin API shows it. The values come from this
 * node's counts and the last reports of shards and other nodes. Each {@code …Left} is the tokens in a rate's bucket:
 * null if the rate is unlimited, and negative if more tokens were taken than the bucket had.
 *
 * @param storageBytes the stored bytes that count towards the quota, so without the evictable ones
 * @param unackedMessages the messages that the shards have checked out
 * @param reservedUnacked the messages that gateways have sent to consumers, and that are not settled
 */
public record Usage(
        long connections,
        long storageBytes,
        long evictableBytes,
        long unackedMessages,
        long reservedUnacked,
        @Nullable Long publishMessagesLeft,
        @Nullable Long publishBytesLeft,
        @Nullable Long deliverMessagesLeft,
        @Nullable Long deliverBytesLeft,
        @Nullable Long operationsLeft) {
    /** Nothing used. */
    public static final Usage NONE = new Usage(
            /* connections= */ 0,
            /* storageBytes= */ 0,
            /* evictableBytes= */ 0,
            /* unackedMessages= */ 0,
            /* reservedUnacked= */ 0,
            null,
            null,
            null,
            null,
            null);
}
