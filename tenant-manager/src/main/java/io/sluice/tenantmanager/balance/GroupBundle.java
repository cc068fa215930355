package io.sluice.tenantmanager.balance;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.usage.GroupLoad;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The unit that a rebalance moves between data shards: one tenant's queue groups that are in the same shard. A
 * <em>sibling group</em>, which contains a partition other than 0 of its queues, is always a bundle by itself.
 *
 * @param spreads the names of anti-affinity sets. Bundles that share a name should be in different shards, as the
 *     partitions of one queue should
 * @param movable false while another move of the tenant's groups is under way, or a group is not ready
 */
record GroupBundle(
        String tenant, List<GroupRecord> groups, int shard, GroupLoad load, Set<String> spreads, boolean movable) {
    /**
     * Divides a tenant's groups into bundles.
     *
     * @param split whether each group moves alone, as sibling groups always do
     */
    static List<GroupBundle> of(
            TenantRecord tenant, Function<GroupRecord, GroupLoad> loads, boolean split, boolean movable) {
        Map<String, List<GroupRecord>> together = new LinkedHashMap<>();
        for (GroupRecord group : tenant.groups().values()) {
            String key = split || group.isSibling() ? group.name() : "shard " + ShardNumbers.home(group.shard());
            together.computeIfAbsent(key, any -> new ArrayList<>()).add(group);
        }
        return together.values().stream()
                .map(groups -> new GroupBundle(
                        tenant.name(),
                        groups,
                        ShardNumbers.home(groups.get(0).shard()),
                        groups.stream().map(loads).reduce(GroupLoad.NONE, GroupLoad::plus),
                        spreads(tenant.name(), groups, split),
                        movable && groups.stream().allMatch(GroupRecord::ready)))
                .toList();
    }

    /**
     * Returns the names of a bundle's anti-affinity sets. The queues of a group that have equally many partitions use
     * the same sibling groups, so they form one set.
     */
    private static Set<String> spreads(String tenant, List<GroupRecord> groups, boolean split) {
        Set<String> names = new HashSet<>();
        for (GroupRecord group : groups) {
            for (QueueRecord queue : group.queues().values()) {
                long count = queue.options().get(QueueOption.PARTITIONS);
                if (count > 1) {
                    names.add(tenant + "/" + Partitions.home(group.name()) + "/" + count);
                }
            }
            if (!split && !group.isSibling()) {
                // Groups that an operator has separated stay apart.
                names.add(tenant);
            }
        }
        return names;
    }

    boolean isSibling() {
        return groups.get(0).isSibling();
    }
}
