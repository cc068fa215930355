package io.sluice.queuegroups.shard.stats;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells the leaders of a node's shards what the others could evict, so that together they evict the longest-idle
 * producers first. Safe for any thread.
 */
public final class EvictableState {
    private final Map<Object, Summary> byLeader = new ConcurrentHashMap<>();

    /**
     * What one or several shards could evict.
     *
     * @param oldestUseMs the last use of the longest-idle producer
     * @param idleBytes the heap of all idle producers
     * @param largestRecordBytes the most heap that one group could free by forgetting evicted producers
     */
    public record Summary(long oldestUseMs, long idleBytes, long largestRecordBytes) {
        public Summary plus(Summary other) {
            return new Summary(
                    Math.min(oldestUseMs, other.oldestUseMs),
                    idleBytes + other.idleBytes,
                    Math.max(largestRecordBytes, other.largestRecordBytes));
        }
    }

    /** Replaces the summary of one leader, and returns that of the node. */
    public Summary report(Object leader, Summary summary) {
        byLeader.put(leader, summary);
        return byLeader.values().stream().reduce(Summary::plus).orElse(summary);
    }

    public void remove(Object leader) {
        byLeader.remove(leader);
    }
}
