package io.sluice.tenantmanager.api;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The zone of each node that has one. A zone is a set of nodes that may fail together, like a Kafka rack, so the
 * replicas of a shard are spread over zones. Immutable.
 */
public record Zones(Map<String, String> byNode) {
    public static final Zones NONE = new Zones(Map.of());

    public Zones {
        byNode = Collections.unmodifiableMap(new TreeMap<>(byNode));
    }

    /** Returns the node's zone, or an empty string if it has none. */
    public String of(String node) {
        return byNode.getOrDefault(node, "");
    }

    public boolean isEmpty() {
        return byNode.isEmpty();
    }

    public boolean covers(List<String> nodes) {
        return byNode.keySet().containsAll(nodes);
    }

    /** Returns how many of the {@code others} are in the same zone as {@code node}; 0 if that node has no zone. */
    public int beside(String node, List<String> others) {
        String zone = of(node);
        return zone.isEmpty()
                ? 0
                : (int) others.stream().filter(other -> of(other).equals(zone)).count();
    }

    /**
     * Returns a zone that contains several of the voters, and whose loss would leave them without a majority; or empty.
     */
    public String critical(List<String> voters) {
        return voters.stream()
                .filter(voter -> beside(voter, voters) >= Math.max(2, (voters.size() + 1) / 2))
                .map(this::of)
                .findFirst()
                .orElse("");
    }

    /**
     * Chooses up to {@code count} nodes, spread as evenly as possible over the zones. Earlier candidates are preferred.
     */
    public List<String> choose(List<String> candidates, int count) {
        List<String> left = new ArrayList<>(candidates);
        List<String> chosen = new ArrayList<>();
        while (chosen.size() < count && !left.isEmpty()) {
            String next = Collections.min(left, Comparator.comparingInt(node -> beside(node, chosen)));
            left.remove(next);
            chosen.add(next);
        }
        return chosen;
    }
}
