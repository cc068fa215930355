package io.sluice.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which node to try next: where the last one sent us first, then all that are known in turn, seeds before what servers
 * named.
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

    /** The next one that is not {@code current}, unless no other is known. */
    NodeAddress nextBut(@Nullable NodeAddress current) {
        NodeAddress named = next();
        for (int i = 0; i < known.size() && named.equals(current); i++) {
            named = next();
        }
        return named;
    }

    /** Null unless the application named that endpoint too. */
    @Nullable
    NodeAddress seed(String named) {
        return parsed(List.of(named)).stream().filter(seeds::contains).findAny().orElse(null);
    }

    /** Endpoints that a server named for everybody; those it does not name any more are forgotten, seeds excepted. */
    void learn(List<String> named) {
        known.clear();
        known.addAll(seeds);
        parsed(named).stream().filter(endpoint -> !known.contains(endpoint)).forEach(known::add);
    }

    /** Endpoints to try first, once. */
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
                // A server's odd address is no reason to fail: the seeds remain.
                continue;
            }
        }
        return endpoints;
    }
}
