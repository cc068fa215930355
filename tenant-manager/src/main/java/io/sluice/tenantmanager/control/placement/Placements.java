package io.sluice.tenantmanager.control.placement;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The part of the control state that decides in which data shards queue groups belong: the {@link ShardRole} of each
 * shard, and the groups that have yet to move. Immutable.
 *
 * <p><i>Invariants:</i> at least one shard is general; a tenant has at most one dedicated shard.
 *
 * @param shards the shards whose role is not {@code GENERAL}, by number
 * @param tasks each tenant's planned moves, by the tenant's name
 */
public record Placements(SortedMap<Integer, Assignment> shards, SortedMap<String, PlacementTask> tasks) {

    public static final Placements NONE = new Placements(new TreeMap<>(), new TreeMap<>());

    public Placements {
        shards = Collections.unmodifiableSortedMap(new TreeMap<>(shards));
        tasks = Collections.unmodifiableSortedMap(new TreeMap<>(tasks));
    }

    /**
     * What a shard is used for.
     *
     * @param tenant empty unless it is dedicated
     * @param pinned whether the operator chose the shard's nodes, so that its replicas never move automatically
     */
    public record Assignment(ShardRole role, String tenant, boolean pinned) {

        public static Assignment of(ShardRole role) {
            return new Assignment(role, "", false);
        }

        public String describe() {
            return role.label() + (tenant.isEmpty() ? "" : " to " + tenant) + (pinned ? " on named nodes" : "");
        }
    }

    public Assignment of(int shard) {
        return shards.getOrDefault(shard, Assignment.of(ShardRole.GENERAL));
    }

    /** The tenant's dedicated shard, or -1. */
    public int dedicatedTo(String tenant) {
        return shards.keySet().stream()
                .filter(shard -> of(shard).tenant().equals(tenant))
                .findFirst()
                .orElse(-1);
    }

    /** The shards with that role among the first {@code shardCount}. */
    public List<Integer> having(ShardRole role, int shardCount) {
        return IntStream.range(0, shardCount)
                .filter(shard -> of(shard).role() == role)
                .boxed()
                .toList();
    }

    /** Returns a copy of the target shards of the tenant's groups that have yet to move, by group. */
    public SortedMap<String, Integer> targets(String tenant) {
        PlacementTask task = tasks.get(tenant);
        return task == null ? new TreeMap<>() : new TreeMap<>(task.targets());
    }

    public Placements with(int shard, Assignment assignment) {
        SortedMap<Integer, Assignment> changed = new TreeMap<>(shards);
        changed.compute(shard, (key, old) -> assignment.role() == ShardRole.GENERAL ? null : assignment);
        return new Placements(changed, tasks);
    }

    /** Sets a tenant's task. A task without targets is removed. */
    public Placements with(String tenant, PlacementTask task) {
        SortedMap<String, PlacementTask> changed = new TreeMap<>(tasks);
        changed.compute(tenant, (key, old) -> task.targets().isEmpty() ? null : task);
        return new Placements(shards, changed);
    }
}
