package io.sluice.tenantmanager.balance;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.api.Zones;
import io.sluice.tenantmanager.control.placement.Placements;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Computes one round of replica moves for the {@link ReplicaPlanner}. The result lists the <em>holders</em> of each
 * data shard, which are the nodes with its replicas, the preferred leader first. It takes greedy steps that each move
 * one replica, and then evens out the leaderships.
 *
 * <p><i>Invariants:</i> it replaces at most one holder of a shard, and never changes a <em>pinned</em> shard, whose
 * nodes an operator has chosen. Unless a node leaves, each step spreads a shard over more zones, or keeps its zones and
 * evens out the nodes. So the rounds terminate. <i>Confined to:</i> one thread, used once.
 */
final class ReplicaRound {
    private final ClusterMap map;
    private final Zones zones;
    private final Map<String, Integer> maxShardsByNode;
    private final List<List<String>> holders = new ArrayList<>();
    private final List<Integer> unpinned = new ArrayList<>();
    private final Set<Integer> changed = new HashSet<>();
    private final Map<String, Integer> replicaCounts = new HashMap<>();
    private final Map<String, Integer> ledCounts = new HashMap<>();

    /** A replica, or a leadership, goes from one node to another. */
    private record Step(int shard, String from, String to) {}

    /** @param maxShardsByNode the maximum number of shards of each node that can accept a replica, in a fixed order */
    ReplicaRound(ClusterMap map, Placements placements, Zones zones, Map<String, Integer> maxShardsByNode) {
        this.map = map;
        this.zones = zones;
        this.maxShardsByNode = maxShardsByNode;
        for (int shard = 0; shard < map.replicas().size(); shard++) {
            holders.add(new ArrayList<>(map.replicas().get(shard)));
            count(shard, 1);
            if (!placements.of(shard).pinned()) {
                unpinned.add(shard);
            }
        }
    }

    List<List<String>> run() {
        unpinned.stream()
                .filter(shard -> holders.get(shard).contains(map.leaving()))
                .forEach(this::replaceLeaving);
        for (Optional<Step> step = bestStep(); step.isPresent(); step = bestStep()) {
            replace(step.get());
        }
        boolean passed = true;
        while (passed) {
            passed = map.staying().stream().anyMatch(this::passLeadership);
        }
        return holders;
    }

    private void replaceLeaving(int shard) {
        map.staying().stream()
                .filter(node -> !holders.get(shard).contains(node))
                .map(node -> new Step(shard, map.leaving(), node))
                .max(Comparator.comparing((Step step) -> hasCapacity(step.to())).thenComparing(byGain()))
                .ifPresentOrElse(this::replace, () -> edit(shard, nodes -> nodes.remove(map.leaving())));
    }

    private Optional<Step> bestStep() {
        List<Step> useful = new ArrayList<>();
        for (int shard : unpinned) {
            List<String> nodes = holders.get(shard);
            boolean crowded = nodes.stream().anyMatch(node -> zones.beside(node, nodes) > 1);
            for (String to : maxShardsByNode.keySet()) {
                if (!changed.contains(shard) && hasCapacity(to) && !nodes.contains(to)) {
                    nodes.stream()
                            .map(from -> new Step(shard, from, to))
                            .filter(step ->
                                    gap(replicaCounts, step) > 1 ? zoneGain(step) >= 0 : crowded && zoneGain(step) > 0)
                            .forEach(useful::add);
                }
            }
        }
        return useful.stream().max(byGain());
    }

    /**
     * Orders steps by their gain in zones, and then in replicas. Among equal steps, one that also moves a leadership is
     * best if that evens out the leaders, and worst otherwise.
     */
    private Comparator<Step> byGain() {
        return Comparator.comparingInt(this::zoneGain)
                .thenComparingInt(step -> gap(replicaCounts, step))
                .thenComparingInt(step -> leads(step.from(), step.shard()) ? 2 * gap(ledCounts, step) - 3 : 0);
    }

    /** Returns how many fewer pairs of the shard's holders share a zone afterwards. */
    private int zoneGain(Step step) {
        List<String> others = new ArrayList<>(holders.get(step.shard()));
        others.remove(step.from());
        return zones.beside(step.from(), others) - zones.beside(step.to(), others);
    }

    /**
     * Searches for a chain of leadership transfers from this node to one that leads at least two shards fewer, and
     * applies it. Returns whether it found one.
     */
    private boolean passLeadership(String first) {
        Map<String, Step> reachedBy = new HashMap<>();
        Deque<String> open = new ArrayDeque<>(List.of(first));
        while (!open.isEmpty()) {
            String node = open.remove();
            if (ledCounts.getOrDefault(first, 0) - ledCounts.getOrDefault(node, 0) > 1) {
                for (Step step = reachedBy.get(node); step != null; step = reachedBy.get(step.from())) {
                    String leader = step.to();
                    edit(step.shard(), nodes -> Collections.swap(nodes, 0, nodes.indexOf(leader)));
                }
                return true;
            }
            for (int shard : unpinned) {
                for (String next : holders.get(shard)) {
                    if (leads(node, shard) && !next.equals(first) && !reachedBy.containsKey(next)) {
                        reachedBy.put(next, new Step(shard, node, next));
                        open.add(next);
                    }
                }
            }
        }
        return false;
    }

    private boolean leads(String node, int shard) {
        return holders.get(shard).get(0).equals(node);
    }

    private boolean hasCapacity(String node) {
        return replicaCounts.getOrDefault(node, 0) < maxShardsByNode.getOrDefault(node, 0);
    }

    private static int gap(Map<String, Integer> counts, Step step) {
        return counts.getOrDefault(step.from(), 0) - counts.getOrDefault(step.to(), 0);
    }

    private void replace(Step step) {
        changed.add(step.shard());
        edit(step.shard(), nodes -> nodes.set(nodes.indexOf(step.from()), step.to()));
    }

    private void edit(int shard, Consumer<List<String>> change) {
        count(shard, -1);
        change.accept(holders.get(shard));
        count(shard, 1);
    }

    private void count(int shard, int sign) {
        holders.get(shard).forEach(node -> replicaCounts.merge(node, sign, Integer::sum));
        ledCounts.merge(holders.get(shard).get(0), sign, Integer::sum);
    }
}
