package io.sluice.queuegroups.api;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What there is to say of a queue to those who look at it.
 *
 * @param lanes those whose oldest ready message waits longest, the slowest first; empty where the queue has none
 * @param redrive that runs or ran last, null where there was none
 * @param figures that only some queues have, by their names in the admin API
 */
public record QueueDetails(
        QueueStats stats, List<Lane> lanes, @Nullable RedriveStatus redrive, SortedMap<String, Long> figures) {
    /** Of a stream or state queue: the messages that its slowest named subscription has yet to get. */
    public static final String WAITING = "waiting";

    /** Of the same: the age of the oldest message that a named subscription is not done with, if there is one. */
    public static final String OLDEST_WAITING_MS = "oldestWaitingMs";

    /** 1 while the queue or one of its subscriptions is stuck. Only for metrics, as {@link #UNATTENDED}. */
    public static final String STUCK = "stuck";

    public static final String UNATTENDED = "unattended";

    public QueueDetails(QueueStats stats, List<Lane> lanes, @Nullable RedriveStatus redrive) {
        this(stats, lanes, redrive, Collections.emptySortedMap());
    }

    /** Adds a figure. It reaches the admin API under this name, which {@code openapi.yaml} must list. */
    public QueueDetails with(String name, long figure) {
        SortedMap<String, Long> more = new TreeMap<>(figures);
        more.put(name, figure);
        return new QueueDetails(stats, lanes, redrive, Collections.unmodifiableSortedMap(more));
    }

    /** The messages of one partition of a stream: those that it retains, and those that only subscriptions wait for. */
    public long streamMessages() {
        return figures.getOrDefault("nextOffset", 0L)
                - figures.getOrDefault("firstOffset", 0L)
                - figures.getOrDefault("gaps", 0L)
                + figures.getOrDefault("unretained", 0L);
    }

    /** The figures so much later, if nothing happened. */
    public QueueDetails after(long ms) {
        List<Lane> older = lanes.stream()
                .map(lane -> new Lane(lane.position, lane.oldestAgeMs + ms, lane.ready, lane.unacked))
                .toList();
        QueueDetails later = new QueueDetails(stats.after(ms), older, redrive, figures);
        Long waitedMs = figures.get(OLDEST_WAITING_MS);
        return waitedMs == null ? later : later.with(OLDEST_WAITING_MS, waitedMs + ms);
    }

    /**
     * A lane of a queue that takes turns.
     *
     * @param position of its oldest ready message
     * @param oldestAgeMs time since that was published
     * @param ready messages that wait
     * @param unacked messages that consumers have
     */
    public record Lane(long position, long oldestAgeMs, long ready, long unacked) {}
}
