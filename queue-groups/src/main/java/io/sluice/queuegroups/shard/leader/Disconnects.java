package io.sluice.queuegroups.shard.leader;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Records when the connection from each other node closed. That is the first sign that its process has ended. A
 * disconnect counts for as long as a silent gateway is awaited. Further ones in that time are ignored, so that a
 * flapping connection causes little work.
 *
 * <p>Safe for any thread.
 */
public final class Disconnects {
    private static final long FRESH_MS = 1_000;

    private final LongSupplier steadyMs;
    private final long lostAfterMs;
    private final Map<Integer, Disconnect> byNode = new ConcurrentHashMap<>();
    private volatile long count;

    /** @param number counts the disconnects of all nodes, from 1 */
    private record Disconnect(int node, long number, long atMs) {}

    public Disconnects(LongSupplier steadyMs, long lostAfterMs) {
        this.steadyMs = steadyMs;
        this.lostAfterMs = lostAfterMs;
    }

    public synchronized void record(int node) {
        if (!isWithin(node, lostAfterMs)) {
            long number = count + 1;
            byNode.put(node, new Disconnect(node, number, steadyMs.getAsLong()));
            count = number;
        }
    }

    long count() {
        return count;
    }

    /** Returns the nodes that disconnected between two readings of {@link #count}, unless that is too long ago. */
    List<Integer> between(long afterCount, long upToCount) {
        return byNode.values().stream()
                .filter(each -> each.number > afterCount && each.number <= upToCount)
                .map(Disconnect::node)
                .filter(node -> isWithin(node, lostAfterMs))
                .toList();
    }

    /** Returns whether the node has disconnected so recently that messages of its dead process may still arrive. */
    boolean isFresh(int node) {
        return isWithin(node, FRESH_MS);
    }

    private boolean isWithin(int node, long ms) {
        Disconnect last = byNode.get(node);
        return last != null && steadyMs.getAsLong() - last.atMs < ms;
    }
}
