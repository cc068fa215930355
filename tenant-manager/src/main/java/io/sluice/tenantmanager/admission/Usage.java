package io.sluice.tenantmanager.admission;

import org.jspecify.annotations.Nullable;

/**
 * A tenant's usage of its limits in the whole cluster, from this node's counts and the last reports of shards and other
 * nodes. Each {@code …Left} is the tokens in a rate's bucket: null if the rate is unlimited, and negative while there
 * is a debt.
 */
public record Usage(
        long connections,
        long storageBytes,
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
            /* unackedMessages= */ 0,
            /* reservedUnacked= */ 0,
            null,
            null,
            null,
            null,
            null);
}
