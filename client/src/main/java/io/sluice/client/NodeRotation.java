package io.sluice.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node to which the client tries to connect next. The nodes that a server has suggested when it
 * disconnected the client (GOAWAY) come first. Then it rotates through all known nodes: the <em>seeds</em>, which the
 * application has configured, followed by the nodes that servers have announced.
 */
final class NodeRotation {
    private final Deque<NodeAddress> preferred = new ArrayDeque<>();
    private final List<NodeAddress> seeds;
    private final List<NodeAddress> known = new ArrayList<>();
    private int turn;

    NodeRotation(List<String> seeds) {
        this.seeds = seeds.stream().map(NodeAddress::parse).toList();
        known.addAll(this.seeds);
    }

    int count() {
        return known.size();
    }

    NodeAddress next() {
        NodeAddress named = preferred.poll();
        return named != null ? named : known.get(Math.floorMod(turn++, known.size()));
    }

    /** Returns the next node other than {@code current}, unless no other node is known. */
    NodeAddress nextBut(@Nullable NodeAddress current) {
        NodeAddress named = next();
        for (int i = 0; i < known.size() && named.equals(current); i++) {
            named = next();
        }
        return named;
    }

    /** Returns the address if it is one of the application's seeds, or else null. */
    @Nullable
    NodeAddress seed(String named) {
        return parsed(List.of(named)).stream().filter(seeds::contains).findAny().orElse(null);
    }

    /** Replaces the nodes that a server has announced. The seeds always stay. */
    void learn(List<String> named) {
        known.clear();
        known.addAll(seeds);
        parsed(named).stream().filter(endpoint -> !known.contains(endpoint)).forEach(known::add);
    }

    /** Sets the nodes to try first, once each. */
    void prefer(List<String> named) {
        preferred.clear();
        preferred.addAll(parsed(named));
    }

    private static List<NodeAddress> parsed(List<String> named) {
        List<NodeAddress> endpoints = new ArrayList<>();
        for (String text : named) {
            try {
                endpoints.add(NodeAddress.parse(text));
            } catch (IllegalArgumentException e) {
                // Skip a malformed address from a server, because the seeds remain usable.
                continue;
            }
        }
        return endpoints;
    }
}
