package io.sluice.queuegroups.shard.leader;

import io.sluice.queuegroups.shard.stats.ShardStats.TrackedConsumer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the consumers that have unacked messages and make no progress. The leader sends their state to their gateways,
 * which compare it with their own to detect a lost delivery or settlement.
 *
 * <p>An unchanged consumer is reported after one round, then after two, four and eight, and then in every sixteenth
 * round. So a slow consumer costs almost nothing.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class ConsumerSync {
    private static final int MAX_ROUNDS_APART = 16;

    private final Map<Long, Map<Key, Seen>> byQueue = new LinkedHashMap<>();

    private record Key(long origin, long sender) {}

    private static final class Seen {
        private final TrackedConsumer tracked;
        private int rounds = -1;

        Seen(TrackedConsumer tracked) {
            this.tracked = tracked;
        }
    }

    /** @param changed the consumers of some queues that have something checked out now, by queue */
    void look(Map<Long, List<TrackedConsumer>> changed) {
        changed.forEach((queueId, all) -> {
            Map<Key, Seen> seen = byQueue.getOrDefault(queueId, Map.of());
            Map<Key, Seen> next = new LinkedHashMap<>();
            for (TrackedConsumer tracked : all) {
                Key key = new Key(tracked.origin(), tracked.state().sender());
                Seen before = seen.get(key);
                next.put(key, before != null && before.tracked.equals(tracked) ? before : new Seen(tracked));
            }
            if (next.isEmpty()) {
                byQueue.remove(queueId);
            } else {
                byQueue.put(queueId, next);
            }
        });
    }

    /** All that have something checked out. */
    List<TrackedConsumer> all() {
        List<TrackedConsumer> all = new ArrayList<>();
        byQueue.values().forEach(seen -> seen.values().forEach(each -> all.add(each.tracked)));
        return all;
    }

    /** Advances by one round, and returns the consumers to report. */
    List<TrackedConsumer> round() {
        List<TrackedConsumer> due = new ArrayList<>();
        for (Map<Key, Seen> seen : byQueue.values()) {
            for (Seen each : seen.values()) {
                each.rounds++;
                if (Integer.bitCount(each.rounds) == 1 || (each.rounds > 0 && each.rounds % MAX_ROUNDS_APART == 0)) {
                    due.add(each.tracked);
                }
            }
        }
        return due;
    }
}
