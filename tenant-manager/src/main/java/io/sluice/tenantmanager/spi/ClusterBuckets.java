package io.sluice.tenantmanager.spi;

import io.sluice.tenantmanager.api.Limits;
import java.util.concurrent.CompletionStage;

/**
 * The token buckets that all nodes share, so that a tenant's rate limit applies to the sum over the cluster. A node
 * <em>leases</em> tokens: it takes a batch of them from a shared bucket, and spends them locally. The module
 * {@code app} implements the buckets with Bucket4j on Hazelcast, which names call the <em>grid</em>.
 *
 * <p>An implementation must not block, and must be safe for any thread. Each call of a bucket is one network round
 * trip. Its stage may complete late, fail, or never complete, and the caller must handle all three.
 */
public interface ClusterBuckets {
    /**
     * Returns the bucket with this key. If Hazelcast has none, the first call of the bucket creates it full, with this
     * rate.
     */
    ClusterBucket open(String key, Limits.Rate rate);

    /**
     * Returns the number of nodes in this node's Hazelcast cluster, including this one. Nodes that report that
     * Hazelcast does not respond to them are not counted.
     */
    int gridNodes();

    /** Returns the number of nodes that are known to be alive by any means, including this one. */
    int liveNodes();

    /**
     * Returns the number of the cluster's members, reachable or not; at least 1. A Hazelcast cluster with at most half
     * of them is the minority of a network split, and must not be trusted.
     */
    int allNodes();

    /**
     * Reports to the other nodes whether Hazelcast responds to this node. Without a report, they assume that it does.
     */
    void answers(boolean whether);

    /** One bucket. */
    interface ClusterBucket {
        /**
         * Takes {@code debt} tokens, which this node has already spent, even if the bucket's count becomes negative.
         * Then leases up to {@code ahead} of the remaining tokens for future use. Neither argument is negative.
         */
        CompletionStage<Balance> settle(long debt, long ahead);

        /** Puts tokens back, up to the burst. */
        CompletionStage<Void> giveBack(long tokens);

        /**
         * Changes the rate and the burst. Remaining tokens are capped at the new burst, and a negative count at one
         * second's refill.
         */
        CompletionStage<Void> configure(Limits.Rate rate);
    }

    /**
     * The result of {@link ClusterBucket#settle}.
     *
     * @param granted the tokens that were leased
     * @param left the tokens that remain in the bucket; negative if more were taken than it had
     */
    record Balance(long granted, long left) {}
}
