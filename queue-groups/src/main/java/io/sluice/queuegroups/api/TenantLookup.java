package io.sluice.queuegroups.api;

import io.sluice.config.HeapAccount;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * What the shards need to know of a tenant; `app` implements it on the tenant directory. Never blocks; safe for any
 * thread.
 */
public interface TenantLookup {
    /** Share in the fair append, 1–100; 1 for a tenant that is not known (any more). */
    int weight(long tenantId);

    /** The tenant's name for its meters, or an empty string if it is not known (any more). */
    String name(long tenantId);

    /** The account to which the shards charge what they hold. Asked once. */
    default HeapAccount heap() {
        return HeapAccount.unlimited();
    }

    /** The format version that every node has allowed, as the control shard recorded it. */
    default int clusterVersion() {
        return 1;
    }

    /** Whether the group is gone for certain, and not just unknown to this node so far. */
    default boolean wasDeleted(long tenantId, long groupId) {
        return false;
    }

    /** Whether the queue, or its group, is deleted and may return, so that results wait for it. */
    default boolean isKept(long groupId, long queueId) {
        return false;
    }

    /** Whether this node lets clients in: it has started, and misses no change of tenants. */
    default boolean servesClients() {
        return true;
    }

    /** Whether the tenant's clients are locked out: it is suspended, or deleted and may return. */
    default boolean isSuspended(long tenantId) {
        return false;
    }

    /** Rises after each change of a tenant. */
    default long changeCount() {
        return 0;
    }

    /** The groups that belong in a memory shard. Goes through all tenants. */
    default List<GroupBlueprint> groupsIn(int shard) {
        return List.of();
    }

    /** Whether the group exists, in whichever shard. */
    default boolean hasGroup(long tenantId, long groupId) {
        return false;
    }

    /** The shard that serves a group, or -1 if the group is not known here, yet or any more. */
    default int shardOf(long tenantId, long groupId) {
        return -1;
    }

    /** A queue as {@code group/queue}, or an empty string if it is not known. */
    default String address(long tenantId, long groupId, long queueId) {
        return "";
    }

    /** Another partition of a queue, or null while it is not ready for use. @param first partition 0 */
    default @Nullable QueueId partition(long tenantId, QueueId first, int partition) {
        return null;
    }

    /** Ids of the groups that are being moved out of a memory shard. */
    default Set<Long> groupsLeaving(int shard) {
        return Set.of();
    }

    /** What the leaders last reported of the tenant, by shard. */
    default Map<Integer, TenantCounts> reportedCounts(long tenantId) {
        return Map.of();
    }

    /** Whether the tenant stores half of its quota, or more. */
    default boolean isHalfFull(long tenantId) {
        return false;
    }

    /** Whether its quota of storage is used up. */
    default boolean isOverStorage(long tenantId) {
        return false;
    }

    /** Whether the tenant stores twice its quota, or more. */
    default boolean isFarOverStorage(long tenantId) {
        return false;
    }

    /** Whether new bodies are to be encrypted. */
    default boolean encrypts() {
        return false;
    }

    /** The key for the tenant's bodies; null if it has none, yet or any more. */
    default @Nullable SecretKey storageKey(long tenantId) {
        return null;
    }

    /** Calls the listener with the id of each tenant that is deleted. Its groups may stay, and it may return. */
    default void onDeleted(LongConsumer listener) {}

    /** Null while nobody traces messages. */
    default @Nullable DepartureListener departures() {
        return null;
    }
}
