package io.sluice.tenantmanager.api;

import io.sluice.config.HeapAccount;
import io.sluice.queuegroups.api.ShardStorage;
import io.sluice.queuegroups.api.TenantCounts;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rate limits and quotas of tenants on this node. The gateway, which serves client connections, checks each
 * connect, publish and delivery with the tenant's {@link TenantGate}. Every decision uses local memory only, so no
 * method blocks. Safe for any thread.
 */
public interface Admission {
    /**
     * Returns the tenant's gate, which is the same object as long as the tenant exists. Its limits may change at any
     * time.
     */
    TenantGate gate(long tenantId);

    /**
     * Replaces the recorded usage of one data shard. It is called about once a second for each shard that this node
     * leads.
     */
    void reportUsage(ShardUsage usage);

    /** Returns the tenant's counts from the last report of each shard's leader, by shard. */
    default Map<Integer, TenantCounts> reportedCounts(long tenantId) {
        return Map.of();
    }

    /** Returns what the tenant stores according to the last report of each shard's leader, by shard. */
    default Map<Integer, ShardStorage> reportedStorage(long tenantId) {
        return Map.of();
    }

    /** Returns the counters of the JVM heap that each tenant uses on this node. It is always the same object. */
    HeapAccount heap();

    /**
     * Checks one tenant's requests against its rate limits and quotas, and counts them. Quotas are compared with the
     * usage in the whole cluster, as last reported to this node.
     *
     * <p>Each rate limit is a token bucket, in which a token stands for a message, a byte or an operation. A bucket is
     * <em>in debt</em> when its token count is negative; the tenant is then throttled until the refill has brought it
     * back to zero. A producer's <em>credit</em> is the number of messages that the gateway allows it to send, with
     * tokens reserved in advance.
     */
    interface TenantGate {
        /** Counts a new connection, or refuses it. Call {@link #disconnected} when an admitted connection ends. */
        Verdict connect();

        void disconnected();

        /** Like {@link #connect}, for a connection that the node opens itself. It does not count towards the quota. */
        default Verdict enter() {
            return Verdict.ADMITTED;
        }

        /** The quota of unacked messages, or {@link Long#MAX_VALUE}. */
        default long maxUnacked() {
            return Long.MAX_VALUE;
        }

        /**
         * Checks a publish against the message size, the storage quota and suspension, but not against rates.
         *
         * @param bytes the size of all messages; with 0, the storage quota does not apply
         * @param largestBytes the size of the largest message
         */
        Verdict checkPublish(int messages, long bytes, int largestBytes);

        /** Returns whether the tenant's stored bytes are at least half of its storage quota. */
        default boolean storesHalfItsQuota() {
            return false;
        }

        /** Returns whether the tenant's stored bytes are at least twice its storage quota. */
        default boolean storesTwiceItsQuota() {
            return false;
        }

        /**
         * Returns whether tombstones (messages that delete a message key) of this size may be stored. They may exceed
         * the storage quota by a quarter, so that a tenant at its quota can still delete.
         */
        default boolean hasRoomForTombstones(long bytes) {
            return false;
        }

        /** Returns whether the tenant's publishes are rejected, instead of throttled, when they exceed a rate. */
        boolean rejectsOverRate();

        /**
         * Returns the number of messages for which one producer may reserve tokens now. It is at least 1. It is
         * {@link Integer#MAX_VALUE} if publishing has no rate limit, or if publishes over the rate are rejected.
         *
         * @param bytesEach the expected size of a message
         * @param othersWaiting the number of other producers that wait for tokens
         */
        int publishShare(long bytesEach, int othersWaiting);

        /**
         * Like {@link #publishShare}, for a producer that has used up its credit. The result is as large as on a single
         * node, so it includes tokens that this node has yet to fetch from the cluster's bucket. A client gets new
         * credit once per round trip, so with less credit a client with a long round trip could not reach its rate.
         */
        default int starvedPublishShare(long bytesEach, int othersWaiting) {
            return publishShare(bytesEach, othersWaiting);
        }

        /**
         * Reserves tokens for messages that a producer has yet to send. If a bucket is empty or in debt, it takes
         * nothing and returns {@code Paced} with the time after which to retry. Otherwise it takes all tokens, even if
         * that causes a debt, for which the next caller waits.
         */
        Verdict reservePublish(int messages, long bytes);

        /** Puts reserved tokens that were not used back into the buckets. */
        void returnPublish(int messages, long bytes);

        /**
         * Takes the tokens for a publish that has none reserved. If that causes a debt, the verdict says how long the
         * tenant must pause before its next publish.
         *
         * <p>A publish that would leave a debt of more than one second of the rate is refused as {@code THROTTLED}, and
         * takes nothing. A single message is exempt while the debt is below one second. With {@code reject}, or if the
         * tenant's limits say so, a publish is refused whenever tokens are missing.
         */
        Verdict takePublish(int messages, long bytes, boolean reject);

        /**
         * Like {@link #takePublish}, for a batch that cannot be split. A batch that can never fit is treated like a
         * single message.
         */
        default Verdict takeAtomicPublish(int messages, long bytes, boolean reject) {
            return takePublish(messages, bytes, reject);
        }

        /**
         * Fetches tokens from the buckets that all nodes share, before a publish that would be refused if tokens are
         * missing. A caller that cannot wait may skip this call. Its publish is then checked against this node's last
         * estimate of those buckets, which may admit too much.
         *
         * @param moreMessages with {@code moreBytes}, the publishes that are queued behind this one
         * @return null if the publish can be judged now. Otherwise a stage that completes, on any thread, when the
         *     caller should call this method again
         */
        default @Nullable CompletionStage<Void> inquirePublish(
                int messages, long bytes, long moreMessages, long moreBytes) {
            return null;
        }

        /** Like {@link #inquirePublish}, before {@link #takeOperations}. */
        default @Nullable CompletionStage<Void> inquireOperations(int count, long moreCount) {
            return null;
        }

        /**
         * Returns whether a publish bucket's debt exceeds half a second's refill. At a whole second's refill, publishes
         * are refused even if their producer has credit.
         */
        default boolean nearsPublishRefusal() {
            return false;
        }

        /**
         * Returns the counter of the tokens that are still to be taken for batches that were stored although they
         * exceeded the publish rates. It is always the same object.
         */
        default PublishDebt publishDebt() {
            return PublishDebt.NONE;
        }

        /**
         * Returns the token buckets of the additional publish limits, such as those of one group, queue or API key. The
         * caller must apply them in addition to the tenant's rates.
         */
        default RuleGates publishRules() {
            return RuleGates.NONE;
        }

        /** Like {@link #publishRules}, for deliveries. */
        default RuleGates deliverRules() {
            return RuleGates.NONE;
        }

        /**
         * Takes the tokens for a delivery, even if that causes a debt. The verdict says how long to delay the next
         * delivery.
         */
        Verdict takeDeliver(int messages, long bytes);

        /**
         * Takes tokens for operations, which are requests such as subscribing that no publish or delivery rate limits.
         * If too few are left, it takes none and refuses as {@code THROTTLED}, with the time after which to retry.
         */
        Verdict takeOperations(int count);

        /**
         * Takes tokens for operations that can no longer be refused, even if that causes a debt. The verdict says how
         * long to delay the tenant's further work.
         */
        Verdict chargeOperations(int count);

        /** Refuses a prefetch that is larger than the whole quota of unacked messages. It changes no count. */
        Verdict checkPrefetch(int prefetchCount);

        /**
         * Counts messages that are about to be sent to a consumer towards the quota of unacked messages, until
         * {@link #releaseUnacked} is called for them.
         *
         * @param minCount the number of messages that are granted even beyond the quota
         * @param spareCount the part of the quota that must stay free
         * @return the number of messages that are granted
         */
        default int takeUnacked(int count, int minCount, long spareCount) {
            return count;
        }

        /** Returns the counts by which gateways divide the quota of unacked messages among the tenant's consumers. */
        default UnackedCounts unackedCounts() {
            return new UnackedCounts();
        }

        /** Returns how many more messages the shards may deliver. It is not positive if the quota is used up. */
        default long unackedRoom() {
            return Integer.MAX_VALUE;
        }

        /** Counts, in the metrics, a consumer that begins to wait for the quota of unacked messages. */
        default void awaitsUnacked() {}

        void releaseUnacked(int count);

        /**
         * Checks whether a pull request may get messages. Such messages are not counted by {@link #takeUnacked}, so the
         * check uses the number of unacked messages that the shards last reported. Pull requests have a reserve, which
         * consumers cannot use up.
         */
        Verdict checkUnacked();

        /** Returns how many messages a pull request may take, by the shards' last reports. It is at least 1. */
        default long pullRoom() {
            return Long.MAX_VALUE;
        }
    }
}
