package io.sluice.tenantmanager.api;

import io.sluice.protocol.Partitioner;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.QueueId;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A tenant's effective limits, queue groups and queues, as the {@link Directory} shows them. Immutable.
 *
 * <p>A queue group is a set of queues in one data shard. The <em>home group</em> {@code orders} has partition 0 of each
 * of its queues, and the <em>sibling group</em> {@code orders~3} has partition 3; see {@link Partitions}.
 *
 * @param account 12 digits that name the tenant to clients of AWS protocols; never changed
 * @param weight the tenant's share when tenants compete for appends to a shard's log, from 1 to 100
 * @param groups the home groups and the sibling groups, by name
 * @param rules the effective limit rules, which apply in addition to {@code limits}
 */
public record TenantView(
        long tenantId,
        String name,
        String account,
        boolean suspended,
        int weight,
        Limits limits,
        Map<String, GroupView> groups,
        List<ScopedLimit> rules) {
    /** Returns an empty, suspended view for a tenant that was deleted while a request of its client was open. */
    public static TenantView gone(Principal client) {
        Limits nothing = new Limits(
                null,
                null,
                null,
                null,
                null,
                /* connections= */ 0,
                /* queues= */ 0,
                /* groups= */ 0,
                /* storageBytes= */ 0,
                /* messageBytes= */ 0,
                /* unackedMessages= */ 0,
                /* rejectOverRate= */ false);
        return new TenantView(
                client.tenantId(),
                client.tenant(),
                /* account= */ "",
                /* suspended= */ true,
                /* weight= */ 1,
                nothing,
                Map.of(),
                List.of());
    }

    /** Returns whether the tenant, or else its plan, has the setting {@code compression: zstd}. */
    public boolean compresses() {
        return limits.compresses();
    }

    /** The group that a client addresses; {@code NAME~0} is the group {@code NAME}. */
    public @Nullable GroupView group(String address) {
        return groups.get(Partitions.stored(address));
    }

    /** Returns the defined queues of a {@link #group} by name, or an empty map if the group does not exist. */
    public Map<String, QueueView> queuesOf(String group) {
        GroupView view = group(group);
        return view == null ? Map.of() : view.queues();
    }

    /** Returns the highest partition count in a home group, which is the number of its sibling groups plus 1. */
    public int maxPartitions(String home) {
        int count = 1;
        while (groups.containsKey(Partitions.group(home, count))) {
            count++;
        }
        return count;
    }

    /**
     * Returns the partitioner of a queue; null if the queue has only one partition or does not exist, or if
     * {@code group} addresses a single partition.
     */
    public @Nullable Partitioner partitioner(String group, String queue) {
        GroupView home = groups.get(group);
        QueueView first = home == null ? null : home.queues().get(queue);
        return first == null || first.partitions() == 1 || Partitions.isSibling(group)
                ? null
                : Partitioner.of(queue, first.options());
    }

    /**
     * Returns another partition of a queue, or null while it is not ready.
     *
     * @param any any partition of the queue
     */
    public @Nullable QueueId partition(QueueId any, int partition) {
        GroupView own = groups.values().stream()
                .filter(group -> group.groupId() == any.groupId())
                .findAny()
                .orElse(null);
        GroupView sibling = own == null ? null : groups.get(Partitions.group(Partitions.home(own.name()), partition));
        if (own == null || sibling == null) {
            return null;
        }
        for (Map.Entry<String, QueueView> each : sibling.queues().entrySet()) {
            QueueView inOwn = own.queues().get(each.getKey());
            if (inOwn != null && inOwn.queueId() == any.queueId()) {
                return new QueueId(sibling.groupId(), each.getValue().queueId());
            }
        }
        return null;
    }

    /** All groups but the siblings. */
    public Stream<GroupView> homeGroups() {
        return groups.values().stream().filter(group -> !Partitions.isSibling(group.name()));
    }

    /** Returns the number of queues. A queue with partitions counts once. */
    public long queueCount() {
        return homeGroups().mapToLong(group -> group.queues().size()).sum();
    }
}
