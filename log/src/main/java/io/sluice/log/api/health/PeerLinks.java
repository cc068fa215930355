package io.sluice.log.api.health;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Detects partial network partitions for {@link HealthRule}. Each node sends its health report ({@link Vitals}) to all
 * others over two ports: the Raft port and the event-bus port. This class stores the latest report from each node and
 * port, and drops it after 3 s.
 *
 * <p>The link to a peer is <em>intact</em> if reports pass in both directions over both ports. It is <em>cut</em> if it
 * is not intact although the peer runs, which means that some node receives the peer's reports. So the link to a dead
 * or starting peer is not cut. Confined to one thread.
 */
final class PeerLinks {
    private static final long SILENT_MS = 3_000;

    private final String self;
    private final Map<String, Received> overRaft = new TreeMap<>();
    private final Map<String, Received> overBus = new TreeMap<>();
    private final Map<String, Vitals> peers = new TreeMap<>();
    private final Map<String, DebouncedCondition> cuts = new TreeMap<>();
    private long nowMs;

    private record Received(Vitals vitals, long atMs) {}

    PeerLinks(String self) {
        this.self = self;
    }

    void put(Vitals vitals, Vitals.Port port) {
        if (!vitals.node().equals(self)) {
            (port == Vitals.Port.RAFT ? overRaft : overBus).put(vitals.node(), new Received(vitals, nowMs));
        }
    }

    /** Advances the time by {@code stepMs}, drops the old reports, and evaluates each link. */
    void update(long stepMs) {
        nowMs += stepMs;
        peers.clear();
        // The report from the Raft port takes precedence, because messages can delay a report on the event bus.
        for (Map<String, Received> port : List.of(overBus, overRaft)) {
            port.values().removeIf(last -> nowMs - last.atMs() > SILENT_MS);
            port.forEach((node, last) -> peers.put(node, last.vitals()));
        }
        Set<String> running = new TreeSet<>(peers.keySet());
        peers.values().forEach(peer -> running.addAll(peer.heard()));
        running.remove(self);
        cuts.keySet().retainAll(running);
        for (String node : running) {
            cuts.computeIfAbsent(node, first -> new DebouncedCondition(HealthProblem.LINK_CUT))
                    .update(!isIntact(node), stepMs);
        }
    }

    private boolean isIntact(String node) {
        Vitals peer = peers.get(node);
        return peer != null && isHeardFully(node) && peer.heardFully().contains(self);
    }

    private boolean isHeardFully(String node) {
        return overRaft.containsKey(node) && overBus.containsKey(node);
    }

    Stream<Vitals> peers() {
        return peers.values().stream();
    }

    Stream<Vitals> voters(Observation.Log log) {
        return peers().filter(peer -> log.voters().contains(peer.node()));
    }

    /** Returns the nodes whose reports arrive over at least one port. */
    List<String> heard() {
        return List.copyOf(peers.keySet());
    }

    /** Returns the nodes whose reports arrive over both ports. */
    List<String> heardFully() {
        return peers.keySet().stream().filter(this::isHeardFully).toList();
    }

    /**
     * Returns the nodes whose link is cut.
     *
     * @param state selects the cuts that count, such as those that are present now or have lasted long enough
     */
    List<String> cut(Predicate<DebouncedCondition> state) {
        return cuts.entrySet().stream()
                .filter(link -> state.test(link.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
