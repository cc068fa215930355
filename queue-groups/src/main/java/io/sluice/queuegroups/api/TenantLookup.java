package io.sluice.queuegroups.api;

import io.sluice.config.HeapAccount;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * Gives the shards the information that they need about tenants. The module {@code app} implements it on the tenant
 * directory. It never blocks, and is safe for any thread.
 */
public interface TenantLookup {
    /** Returns the tenant's weight in fair queuing, 1–100; 1 for an unknown or deleted tenant. */
    int weight(long tenantId);

    /** Returns the tenant's name for its meters, or an empty string for an unknown or deleted tenant. */
    String name(long tenantId);

    /** Returns the account to which the shards charge their heap. The shards ask when they start. */
    default HeapAccount heap() {
        return HeapAccount.unlimited();
    }

    /** Returns the format version that every node has allowed, as the control shard recorded it. */
    default int clusterVersion() {
        return 1;
    }

    /** Returns whether the group has definitely been deleted, as opposed to being not yet known to this node. */
    default boolean wasDeleted(long tenantId, long groupId) {
        return false;
    }

    /**
     * Returns whether the queue or its group is soft-deleted. Messages from transactions then wait for its undeletion.
     */
    default boolean isSoftDeleted(long groupId, long queueId) {
        return false;
    }

    /** Returns whether this node admits clients: it has started, and is not missing any change of tenants. */
    default boolean servesClients() {
        return true;
    }

    /** Returns whether the tenant's clients are locked out, because the tenant is suspended or soft-deleted. */
    default boolean isSuspended(long tenantId) {
        return false;
    }

    /** Returns a counter that increases after each change of any tenant. */
    default long changeCount() {
        return 0;
    }

    /** Returns the groups that belong in a memory shard. It scans all tenants. */
    default List<GroupBlueprint> groupsIn(int shard) {
        return List.of();
    }

    /** Returns whether the group exists in any shard. */
    default boolean hasGroup(long tenantId, long groupId) {
        return false;
    }

    /** Returns the shard that serves the group, or -1 if this node does not have the group's definition. */
    default int shardOf(long tenantId, long groupId) {
        return -1;
    }

    /** Returns the queue's address as {@code group/queue}, or an empty string if the queue is unknown. */
    default String address(long tenantId, long groupId, long queueId) {
        return "";
    }

    /**
     * Returns the id of another partition of a queue, or null while that partition is not ready for use.
     *
     * @param first the id of partition 0
     */
    default @Nullable QueueId partition(long tenantId, QueueId first, int partition) {
        return null;
    }

    /**
     * Returns what a link of that tenant may read now. Returns null if the link does not exist, is paused or has no
     * offer, or if this node may have missed a revocation.
     */
    default LinkRead.@Nullable Grant grantOf(long readerId, long linkId) {
        return null;
    }

    /** Returns whether this node has applied that entry of the control log. A move's id is the index of its entry. */
    default boolean hasApplied(long controlIndex) {
        return true;
    }

    /** Returns the ids of the groups that are being moved out of a memory shard. */
    default Set<Long> groupsLeaving(int shard) {
        return Set.of();
    }

    /** Returns the tenant's counts by shard, as the leaders last reported them. */
    default Map<Integer, TenantCounts> reportedCounts(long tenantId) {
        return Map.of();
    }

    /** Returns what the tenant stores in each shard, as the leaders last reported it. */
    default Map<Integer, ShardStorage> reportedStorage(long tenantId) {
        return Map.of();
    }

    /** Returns the tenant's storage quota, or -1 if it has none or is unknown. */
    default long storageQuotaBytes(long tenantId) {
        return -1;
    }

    /** Returns whether the tenant stores at least half of its storage quota. */
    default boolean isHalfFull(long tenantId) {
        return false;
    }

    /** Returns whether the tenant has used up its storage quota. */
    default boolean isOverStorage(long tenantId) {
        return false;
    }

    /**
     * Counts the occurrence of a repeating schedule against the tenant's publish rates, and returns 0. If they have no
     * token, returns how many milliseconds to wait instead.
     */
    default long reserveOccurrence(long tenantId, long bytes) {
        return 0;
    }

    /** Returns whether the tenant stores at least twice its storage quota. */
    default boolean isFarOverStorage(long tenantId) {
        return false;
    }

    /** Returns whether the tenant's new commands must be compressed. */
    default boolean compresses(long tenantId) {
        return false;
    }

    /** Returns whether new message bodies must be encrypted. */
    default boolean encrypts() {
        return false;
    }

    /**
     * Returns the key that encrypts the tenant's message bodies, or null if the tenant has none yet, or no longer has
     * one.
     */
    default @Nullable SecretKey storageKey(long tenantId) {
        return null;
    }

    /**
     * Registers a listener that receives the id of each deleted tenant. The tenant's groups may still exist, and the
     * tenant may be undeleted.
     */
    default void onDeleted(LongConsumer listener) {}

    /** Returns the listener for dropped and dead-lettered messages, or null while messages are not traced. */
    default @Nullable DepartureListener departures() {
        return null;
    }
}
