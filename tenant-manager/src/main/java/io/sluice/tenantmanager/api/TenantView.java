package io.sluice.tenantmanager.api;

import io.sluice.protocol.Partitioner;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.QueueId;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One tenant as the control shard has it now. Immutable.
 *
 * @param account 12 digits that name the tenant to clients of AWS protocols; never changed
 * @param weight share in the fair append, 1–100
 * @param groups by name, with the siblings that hold {@link Partitions}
 * @param rules the limits in force beside {@code limits}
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
    /** Stands for a tenant that was deleted while a request of its client was open. It has nothing. */
    public static TenantView gone(Principal client) {
        Limits nothing = new Limits(null, null, null, null, null, 0, 0, 0, 0, 0, 0, false);
        return new TenantView(client.tenantId(), client.tenant(), "", true, 1, nothing, Map.of(), List.of());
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

    /** The greatest number of partitions in a group. */
    public int maxPartitions(String home) {
        int count = 1;
        while (groups.containsKey(Partitions.group(home, count))) {
            count++;
        }
        return count;
    }

    /** Null unless this is the plain name of a queue with partitions. */
    public @Nullable Partitioner partitioner(String group, String queue) {
        GroupView home = groups.get(group);
        QueueView first = home == null ? null : home.queues().get(queue);
        return first == null || first.partitions() == 1 || Partitions.isSibling(group)
                ? null
                : Partitioner.of(queue, first.options());
    }

    /** Another partition of a queue, or null while it is not ready for use. @param any one of its partitions */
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

    /** A queue with partitions counts once. */
    public long queueCount() {
        return homeGroups().mapToLong(group -> group.queues().size()).sum();
    }
}
