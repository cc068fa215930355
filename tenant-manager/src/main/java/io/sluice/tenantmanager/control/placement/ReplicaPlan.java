package io.sluice.tenantmanager.control.placement;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.api.Zones;
import java.util.List;

/**
 * One round of changes to the members of the logs. The control log stores the whole plan, so a replay never depends on
 * the planner. Immutable.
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

    /** Whether it changes a holder, a leader or a voter. */
    public boolean changes(ClusterMap map) {
        return !holders.equals(map.replicas()) || !voters.equals(map.controlVoters());
    }
}
