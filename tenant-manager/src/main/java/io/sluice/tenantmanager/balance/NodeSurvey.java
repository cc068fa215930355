package io.sluice.tenantmanager.balance;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.api.Zones;
import io.sluice.tenantmanager.control.placement.ReplicaPlan;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.samples.Finding;
import io.sluice.tenantmanager.spi.ClusterView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether the replicas of shards should move, and whether the loss of one availability zone would cost a Raft
 * log its majority. It combines the membership in the control state with the nodes' live reports of their zones, disks
 * and health. A <em>holder</em> is a node that has a replica of a shard. Safe for any thread.
 */
public record NodeSurvey(ControlState state, ClusterView cluster) {
    private static final int NAMES_SHOWN = 5;

    /** Returns the zones that the nodes report now. A node without a report keeps its recorded zone. */
    public Zones zones() {
        ClusterMap map = state.cluster();
        Map<String, String> named = new HashMap<>();
        map.members()
                .forEach(member -> named.put(
                        member.id(),
                        Objects.requireNonNullElse(
                                cluster.zone(member.id()), map.zones().of(member.id()))));
        named.values().removeIf(String::isEmpty);
        return new Zones(named);
    }

    /**
     * Creates a planner for the current nodes. A cluster begins to use zones only once all its nodes have one. The
     * nodes get their zones in a rolling restart, and replicas would otherwise move again after each node.
     */
    public ReplicaPlanner planner() {
        ClusterMap map = state.cluster();
        Map<String, Integer> maxShardsByNode = new HashMap<>();
        cluster.nodes().stream()
                .filter(node -> node.alive() && !node.diskShort())
                .forEach(node -> maxShardsByNode.put(node.id(), cluster.maxShards(node.id())));
        Zones zones = zones();
        boolean count = !map.zones().isEmpty() || zones.covers(map.staying());
        return new ReplicaPlanner(map, state.placements(), count ? zones : Zones.NONE, maxShardsByNode);
    }

    /**
     * Returns why replicas should not move now, or an empty string. All nodes must be serving and all shards must have
     * a leader, because a Raft log must be formed by its first holders before other nodes join it.
     */
    public String obstacle() {
        Stream<String> unstarted = state.cluster().members().stream()
                .filter(member -> member.version() == 0)
                .map(ClusterMap.Member::id);
        Stream<String> starting = cluster.nodes().stream()
                .filter(node -> node.alive() && node.tcp().isEmpty())
                .map(ClusterView.Node::id);
        return Stream.concat(unstarted, starting)
                .map(node -> "node " + node + " does not serve yet")
                .findFirst()
                .or(() -> cluster.shards().stream()
                        .filter(shard -> shard.leader().isEmpty())
                        .map(shard -> shard.name() + " has no leader")
                        .findFirst())
                .orElse("");
    }

    /**
     * Returns how much more a shard may store: half the free disk of a holder, divided by that holder's shards, for the
     * fullest holder.
     */
    public long roomBytes(ClusterMap map, int shard) {
        return cluster.nodes().stream()
                .filter(node ->
                        node.freeDiskBytes() >= 0 && map.replicas().get(shard).contains(node.id()))
                .mapToLong(node -> node.diskShort() ? -1 : node.freeDiskBytes() / 2 / map.shardCountOf(node.id()))
                .min()
                .orElse(Long.MAX_VALUE / 2);
    }

    /** Returns a warning if nodes have zones, and the cluster might not survive the loss of one zone. */
    public Optional<Finding> finding() {
        ClusterMap map = state.cluster();
        Zones zones = zones();
        if (zones.isEmpty()) {
            return Optional.empty();
        }
        List<String> unnamed =
                map.staying().stream().filter(node -> zones.of(node).isEmpty()).toList();
        if (!unnamed.isEmpty()) {
            return finding(
                    "Not all nodes name a zone",
                    "Start " + some(unnamed) + " with node.zone. Until then, the loss of a zone may stop logs.");
        }
        Map<String, List<String>> voters = map.votersByLog();
        return voters.values().stream()
                .map(zones::critical)
                .filter(zone -> !zone.isEmpty())
                .findFirst()
                .flatMap(zone -> {
                    List<String> logs = voters.entrySet().stream()
                            .filter(log -> zones.critical(log.getValue()).equals(zone))
                            .map(Map.Entry::getKey)
                            .toList();
                    return finding("The loss of zone " + zone + " would stop " + some(logs), remedy(zones));
                });
    }

    private String remedy(Zones zones) {
        if (Set.copyOf(zones.byNode().values()).size() < 3) {
            return "Only a cluster with three zones survives the loss of any zone. Add nodes in another zone.";
        }
        return state.has(FormatFeature.PLANNED_REPLICAS)
                ? "Replicas move by themselves, unless a placement names their nodes."
                        + " Give the other zones enough running nodes with free heap and disk."
                : "Replicas move only in a newer format version: " + FormatVersion.REMEDY + ".";
    }

    private static Optional<Finding> finding(String title, String detail) {
        return Optional.of(new Finding(Finding.Kind.ZONE_RISK, title, detail, "", "", ""));
    }

    private static String some(List<String> names) {
        int shown = Math.min(names.size(), NAMES_SHOWN);
        return String.join(", ", names.subList(0, shown))
                + (shown < names.size() ? " and " + (names.size() - shown) + " more" : "");
    }

    /**
     * Returns a replica plan that should run without an operator: the next round of a change, a change of zones, or a
     * move that makes a log independent of one zone.
     */
    public Optional<ReplicaPlan> duePlan() {
        ReplicaPlanner planner = planner();
        ClusterMap map = planner.map();
        if (!state.has(FormatFeature.PLANNED_REPLICAS)
                || map.members().size() == 1
                || !map.unsettled().isEmpty()) {
            return Optional.empty();
        }
        boolean due = map.isPlanDue()
                || map.staying().stream()
                        .anyMatch(node ->
                                !map.zones().of(node).equals(planner.zones().of(node)));
        if (!due && (criticalCount(map) == 0 || criticalCount(planner.outcome()) >= criticalCount(map))) {
            return Optional.empty();
        }
        return obstacle().isEmpty() ? Optional.of(planner.next()) : Optional.empty();
    }

    private static long criticalCount(ClusterMap map) {
        return map.votersByLog().values().stream()
                .filter(voters -> !map.zones().critical(voters).isEmpty())
                .count();
    }
}
