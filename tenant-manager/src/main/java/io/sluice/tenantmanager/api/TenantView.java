package io.sluice.tenantmanager.api;

import io.sluice.protocol.Partitions;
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
    /** The group that a client addresses; {@code NAME~0} is the group {@code NAME}. */
    public @Nullable GroupView group(String address) {
        return groups.get(Partitions.stored(address));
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
