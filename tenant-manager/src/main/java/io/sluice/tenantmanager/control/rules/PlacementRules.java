package io.sluice.tenantmanager.control.rules;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.control.command.ControlCommand.GroupSpec;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.placement.PlacementTask;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.placement.ShardRole;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the data shard of a new queue group, and plans the moves of a tenant's existing groups. The choice follows
 * each shard's {@link ShardRole}: a <em>dedicated</em> shard takes the groups of one tenant, a <em>keep</em> shard
 * those with streams, and a <em>general</em> shard all others. A <em>sibling</em> is a group that contains one further
 * partition of the queues of its <em>home</em> group.
 */
final class PlacementRules {

    private PlacementRules() {}

    /**
     * Returns the shard for a new group. A tenant's home groups share one shard of each role, so that a noisy tenant
     * affects few shards. Siblings are spread over the shards, unless the tenant has a dedicated one.
     */
    static int shardOfNew(ChangeSet pending, TenantRecord tenant, GroupSpec spec, int shardCount) {
        int dedicated = pending.placements.dedicatedTo(tenant.name());
        if (dedicated >= 0) {
            return dedicated;
        }
        boolean streams = spec.form() == GroupForm.STREAM
                || spec.queues().stream()
                        .anyMatch(queue ->
                                GroupForm.STREAM.label().equals(queue.options().get(QueueOption.FORM.label())));
        // The command's shard count may predate a shard that has a role now, so it is used only without roles.
        int count = pending.placements.shards().isEmpty()
                ? Math.max(1, shardCount)
                : pending.state().cluster().usableShards();
        return choose(pending, tenant, spec.name(), roleFor(pending, streams), count);
    }

    /**
     * Plans the move of a group from a general shard to a keep shard when it gets its first stream, if there is a keep
     * shard.
     */
    static void followStreams(ChangeSet pending, TenantRecord tenant, GroupRecord before, GroupRecord after) {
        if (roleFor(pending, true) == ShardRole.KEEP
                && !hasStream(before)
                && hasStream(after)
                && pending.placements.of(planned(pending, tenant, after)).role() == ShardRole.GENERAL) {
            send(
                    pending,
                    tenant,
                    after,
                    choose(
                            pending,
                            tenant,
                            after.name(),
                            ShardRole.KEEP,
                            pending.state().cluster().usableShards()));
            // Tenants see this change, so it names no shard.
            pending.changes.add(Change.update(Change.SHARD_OF + after.name(), "general", "keep"));
        }
    }

    /** Plans the move of each of the tenant's groups to the shard in which it belongs. */
    static void gather(ChangeSet pending, TenantRecord tenant) {
        int dedicated = pending.placements.dedicatedTo(tenant.name());
        int count = pending.state().cluster().usableShards();
        Map<ShardRole, Integer> chosen = new EnumMap<>(ShardRole.class);
        SortedMap<String, Integer> targets = new TreeMap<>();
        for (GroupRecord group : tenant.groups().values()) {
            int now = ShardNumbers.home(group.shard());
            int target = dedicated;
            if (dedicated < 0 && group.isSibling()) {
                ShardRole role = roleFor(pending, hasStream(group));
                ShardRole present = pending.placements.of(now).role();
                int home = targets.getOrDefault(Partitions.home(group.name()), now);
                target = present == role || present == ShardRole.KEEP
                        ? now
                        : siblingShard(pending.placements.having(role, count), home, group.name());
            } else if (dedicated < 0) {
                target = pending.placements.of(now).role() == ShardRole.KEEP
                        ? now
                        : chosen.computeIfAbsent(
                                roleFor(pending, hasStream(group)),
                                role -> choose(pending, tenant, group.name(), role, count));
            }
            // The target is set even if the group is there now, because a move that is under way may take it elsewhere.
            targets.put(group.name(), target);
            if (target != now) {
                pending.changes.add(
                        Change.update(Change.SHARD_OF + group.name(), String.valueOf(now), String.valueOf(target)));
            }
        }
        pending.placements = pending.placements.with(tenant.name(), PlacementTask.of(targets, pending.timeMs()));
    }

    /** Checks a move of one group against the roles. The move replaces the group's earlier target. */
    static @Nullable Refused admitMove(ChangeSet pending, TenantRecord tenant, GroupRecord group, int shard) {
        int dedicated = pending.placements.dedicatedTo(tenant.name());
        Placements.Assignment use = pending.placements.of(shard);
        if (dedicated >= 0 && shard != dedicated) {
            return Refused.conflict(
                    "shard",
                    "tenant '" + tenant.name() + "' has the dedicated shard " + dedicated
                            + ": set its placement to general first");
        }
        if (dedicated < 0 && (use.role() == ShardRole.DEDICATED || use.role() == ShardRole.SPARE)) {
            return Refused.conflict(
                    "shard", "shard " + shard + " is " + use.describe() + ": choose a general or a keep shard");
        }
        if (pending.placements.targets(tenant.name()).containsKey(group.name())) {
            send(pending, tenant, group, shard);
        }
        return null;
    }

    private static void send(ChangeSet pending, TenantRecord tenant, GroupRecord group, int shard) {
        SortedMap<String, Integer> targets = pending.placements.targets(tenant.name());
        targets.put(group.name(), shard);
        pending.placements = pending.placements.with(tenant.name(), PlacementTask.of(targets, pending.timeMs()));
    }

    /** Returns a shard with that role: one that the tenant already uses, or else the next one in round-robin order. */
    private static int choose(ChangeSet pending, TenantRecord tenant, String name, ShardRole role, int shardCount) {
        List<Integer> shards = pending.placements.having(role, shardCount);
        GroupRecord home = Partitions.isSibling(name) ? tenant.groups().get(Partitions.home(name)) : null;
        if (home != null) {
            return siblingShard(shards, planned(pending, tenant, home), name);
        }
        for (GroupRecord group : tenant.homeGroups().values()) {
            int shard = planned(pending, tenant, group);
            if (pending.placements.of(shard).role() == role) {
                return shard;
            }
        }
        // Only general shards advance the round-robin counter. Otherwise a tenant with both a general and a keep shard
        // would advance it twice, and every other shard would be skipped.
        return shards.get(
                role == ShardRole.GENERAL
                        ? pending.nextShard(shards.size())
                        : Math.floorMod(tenant.account(), shards.size()));
    }

    /** Returns the shard of a sibling. Siblings take the shards that follow the shard of their home group. */
    private static int siblingShard(List<Integer> shards, int homeShard, String sibling) {
        return shards.get((shards.indexOf(homeShard) + Partitions.numberIn(sibling)) % shards.size());
    }

    private static int planned(ChangeSet pending, TenantRecord tenant, GroupRecord group) {
        PlacementTask task = pending.placements.tasks().get(tenant.name());
        int now = ShardNumbers.home(group.shard());
        return task == null ? now : task.targets().getOrDefault(group.name(), now);
    }

    private static ShardRole roleFor(ChangeSet pending, boolean streams) {
        return streams && pending.placements.shards().containsValue(Placements.Assignment.of(ShardRole.KEEP))
                ? ShardRole.KEEP
                : ShardRole.GENERAL;
    }

    static boolean hasStream(GroupRecord group) {
        return group.queues().values().stream().anyMatch(queue -> queue.form() == GroupForm.STREAM);
    }
}
