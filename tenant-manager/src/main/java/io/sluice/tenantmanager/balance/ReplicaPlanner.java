package io.sluice.tenantmanager.balance;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.api.Zones;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.placement.ReplicaPlan;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Plans which nodes replicate and lead each shard. Its goals, in order, are to spread each shard over availability
 * zones, to give the nodes equally many replicas, and to give them equally many leaderships.
 *
 * <p>A plan is one <em>round</em>, which replaces at most one replica of each shard, so a larger change takes several
 * rounds. This class changes nothing: its caller proposes the plan to the control log.
 *
 * @param maxShardsByNode the maximum number of shards of each node that can accept a replica now
 */
public record ReplicaPlanner(ClusterMap map, Placements placements, Zones zones, Map<String, Integer> maxShardsByNode) {
    private static final int FEW_VOTERS = 3;

    /** Returns the next round for the current nodes. */
    public ReplicaPlan next() {
        return plan(map, false);
    }

    /**
     * Returns the first round for adding a node. In a cluster with zones, the node gets its replicas in a later round,
     * once its zone is known.
     */
    public ReplicaPlan adding(String node, int maxShards) {
        Map<String, Integer> with = new HashMap<>(maxShardsByNode);
        with.put(node, maxShards);
        return new ReplicaPlanner(map, placements, zones, with).plan(map.with(node), !zones.isEmpty());
    }

    public ReplicaPlan removing(String node) {
        return plan(map.placed(map.replicas(), node), false);
    }

    /** Returns the cluster map after all rounds. */
    public ClusterMap outcome() {
        ClusterMap now = map;
        for (ReplicaPlan round = round(now); round.changes(now); round = round(now)) {
            now = round.applyTo(now);
        }
        return now;
    }

    private ReplicaPlan plan(ClusterMap from, boolean awaitsZone) {
        ReplicaPlan first = round(from);
        ClusterMap then = first.applyTo(from);
        boolean more = awaitsZone || round(then).changes(then);
        return new ReplicaPlan(first.basis(), first.holders(), first.voters(), zones, more);
    }

    private ReplicaPlan round(ClusterMap from) {
        Map<String, Integer> takers = new TreeMap<>(maxShardsByNode);
        takers.keySet().retainAll(from.staying());
        takers.keySet().removeIf(node -> !zones.isEmpty() && zones.of(node).isEmpty());
        List<List<String>> holders = new ReplicaRound(from, placements, zones, takers).run();
        return new ReplicaPlan(
                ReplicaPlan.basisOf(map, placements), holders, voters(from, takers.keySet()), zones, false);
    }

    /**
     * Chooses the control shard's voters, and keeps the present ones where the zones allow. It prefers three voters to
     * five that depend on one zone.
     */
    private List<String> voters(ClusterMap from, Set<String> takers) {
        List<String> present = from.layout() == null ? map.controlVoters() : from.controlVoters();
        List<String> ranked = from.staying().stream()
                .sorted(Comparator.comparing((String node) -> !present.contains(node))
                        .thenComparing(node -> !takers.contains(node)))
                .toList();
        long able = ranked.stream()
                .filter(node -> present.contains(node) || takers.contains(node))
                .count();
        List<String> candidates =
                ranked.stream().limit(Math.max(able, FEW_VOTERS)).toList();
        List<String> many =
                zones.choose(candidates, ClusterMap.controlVoters(candidates).size());
        List<String> few = zones.choose(candidates, FEW_VOTERS);
        boolean fewAreSafer =
                !zones.critical(many).isEmpty() && zones.critical(few).isEmpty();
        return (fewAreSafer ? few : many).stream().sorted().toList();
    }
}
