package io.sluice.tenantmanager.control.placement;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.api.Zones;
import java.util.List;

/**
 * A new assignment of the shards' replicas to nodes, like a Kafka partition reassignment. A large change takes several
 * plans, which are called <em>rounds</em>. A plan is computed before its command is appended to the control log, and
 * the command contains the whole result. A replay therefore does not depend on the planning algorithm. Immutable.
 *
 * @param basis the {@link #basisOf} the state for which it was planned
 * @param holders the nodes of each data shard, its preferred leader first
 * @param voters the voting members of the control shard
 * @param more whether another round must follow
 */
public record ReplicaPlan(String basis, List<List<String>> holders, List<String> voters, Zones zones, boolean more) {
    /** Returns a fingerprint of the state on which a plan depends. A plan with another basis is outdated. */
    public static String basisOf(ClusterMap map, Placements placements) {
        return map.change() + " " + map.replicas().size() + " "
                + placements.shards().keySet().stream()
                        .filter(shard -> placements.of(shard).pinned()
                                && shard < map.replicas().size())
                        .map(shard -> shard + "=" + map.replicas().get(shard))
                        .toList();
    }

    /**
     * Returns the map after this plan.
     *
     * @param map already includes the node that is added or is leaving, if there is one
     */
    public ClusterMap applyTo(ClusterMap map) {
        return map.planned(holders, voters, zones, more);
    }

    /** Returns whether the plan changes a shard's nodes or preferred leader, or the control shard's voters. */
    public boolean changes(ClusterMap map) {
        return !holders.equals(map.replicas()) || !voters.equals(map.controlVoters());
    }
}
