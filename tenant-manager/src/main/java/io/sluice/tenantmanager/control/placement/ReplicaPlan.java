package io.sluice.tenantmanager.control.placement;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.api.Zones;
import java.util.List;

/**
 * One round of changes to the members of the logs. The control log records it whole, so a replay never depends on how
 * plans are made. Immutable.
 *
 * @param basis {@link #basisOf} the state for which it was made
 * @param holders of each data shard, its preferred leader first
 * @param voters of the control shard
 * @param more whether another round is to follow
 */
public record ReplicaPlan(String basis, List<List<String>> holders, List<String> voters, Zones zones, boolean more) {
    /** Differs between two states for which the same plan might not be valid. */
    public static String basisOf(ClusterMap map, Placements placements) {
        return map.change() + " " + map.replicas().size() + " "
                + placements.shards().keySet().stream()
                        .filter(shard -> placements.of(shard).pinned()
                                && shard < map.replicas().size())
                        .map(shard -> shard + "=" + map.replicas().get(shard))
                        .toList();
    }

    /** @param map with the node that comes or leaves, if there is one */
    public ClusterMap applyTo(ClusterMap map) {
        return map.planned(holders, voters, zones, more);
    }

    /** Whether it changes a holder, a leader or a voter. */
    public boolean changes(ClusterMap map) {
        return !holders.equals(map.replicas()) || !voters.equals(map.controlVoters());
    }
}
