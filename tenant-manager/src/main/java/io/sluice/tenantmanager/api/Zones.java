package io.sluice.tenantmanager.api;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The zones of the nodes that name one. Immutable.
 *
 * @param byNode no value is empty
 */
public record Zones(Map<String, String> byNode) {
    public static final Zones NONE = new Zones(Map.of());

    public Zones {
        byNode = Collections.unmodifiableMap(new TreeMap<>(byNode));
    }

    /** Empty for a node that names none. */
    public String of(String node) {
        return byNode.getOrDefault(node, "");
    }

    public boolean isEmpty() {
        return byNode.isEmpty();
    }

    public boolean covers(List<String> nodes) {
        return byNode.keySet().containsAll(nodes);
    }

    /** How many of these nodes are in the zone of that one; 0 if it names none. */
    public int beside(String node, List<String> others) {
        String zone = of(node);
        return zone.isEmpty()
                ? 0
                : (int) others.stream().filter(other -> of(other).equals(zone)).count();
    }

    /** A zone with several of these voters, without which they have no majority; or empty. */
    public String critical(List<String> voters) {
        return voters.stream()
                .filter(voter -> beside(voter, voters) >= Math.max(2, (voters.size() + 1) / 2))
                .map(this::of)
                .findFirst()
                .orElse("");
    }

    /** Up to {@code count} nodes, as evenly over the zones as possible. Earlier candidates are preferred. */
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
