package io.sluice.queuegroups.api;

import java.util.List;

/**
 * A node's report of how long light tenants wait for its disk. The levels have the scale of
 * {@link Contention#diskLevel}. Immutable.
 *
 * @param leaderLevel the waits in the shards that the node leads
 * @param followerLevel the waits in the shards that the node follows, while their leaders serve light tenants
 * @param lightShards the shards that the node leads, and in which it has served a light tenant within the last second
 */
public record DiskWaits(double leaderLevel, double followerLevel, List<Integer> lightShards) {
    /** The report of a node without waits and light tenants. It also stands for nodes before format 6. */
    public static final DiskWaits NONE = new DiskWaits(0, 0, List.of());

    public DiskWaits {
        lightShards = List.copyOf(lightShards);
    }
}
