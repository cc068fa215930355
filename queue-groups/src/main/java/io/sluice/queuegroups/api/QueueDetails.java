package io.sluice.queuegroups.api;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All statistics of one queue, as the admin API and the metrics show them.
 *
 * @param lanes the lanes whose oldest ready message has waited longest, slowest first; empty if the queue has no lanes
 * @param redrive the running or most recent redrive, or null if there was none
 * @param figures the statistics that only some queues have, by their names in the admin API
 */
public record QueueDetails(
        QueueStats stats, List<Lane> lanes, @Nullable RedriveStatus redrive, SortedMap<String, Long> figures) {
    /** For a stream or state queue: the number of messages that its slowest named subscription has yet to receive. */
    public static final String WAITING = "waiting";

    /**
     * For a stream or state queue: the age of the oldest message that a named subscription has not finished, if there
     * is such a message.
     */
    public static final String OLDEST_WAITING_MS = "oldestWaitingMs";

    /**
     * Has the value 1 while the queue or one of its subscriptions is stuck. Like {@link #UNATTENDED}, it is only for
     * metrics.
     */
    public static final String STUCK = "stuck";

    public static final String UNATTENDED = "unattended";

    /** Has the value 1 if the queue's dead letters are messages whose delay has ended. It is only for metrics. */
    public static final String ONLY_DELAYS = "onlyDelays";

    /** The numbers of {@link DeferredCounts}. Each is absent while it is 0. */
    public static final String SCHEDULED = "scheduled";

    public static final String PREPARED = "prepared";
    public static final String SCHEDULES = "schedules";
    public static final String PARKED = "parked";

    /** The age of the oldest prepared message, if there is one. */
    public static final String OLDEST_PREPARED_MS = "oldestPreparedAgeMs";

    public QueueDetails(QueueStats stats, List<Lane> lanes, @Nullable RedriveStatus redrive) {
        this(stats, lanes, redrive, Collections.emptySortedMap());
    }

    /**
     * Returns a copy with one more statistic. The admin API shows it under this name, which {@code openapi.yaml} must
     * list.
     */
    public QueueDetails with(String name, long figure) {
        SortedMap<String, Long> more = new TreeMap<>(figures);
        more.put(name, figure);
        return new QueueDetails(stats, lanes, redrive, Collections.unmodifiableSortedMap(more));
    }

    /**
     * Returns the number of messages in one partition of a stream: those that the stream retains, and those that remain
     * only because subscriptions have not received them.
     */
    public long streamMessages() {
        return figures.getOrDefault("nextOffset", 0L)
                - figures.getOrDefault("firstOffset", 0L)
                - figures.getOrDefault("gaps", 0L)
                + figures.getOrDefault("unretained", 0L);
    }

    /** Returns the number of scheduled and prepared messages and of repeating schedules. No other count has them. */
    public long deferredMessages() {
        return figures.getOrDefault(SCHEDULED, 0L)
                + figures.getOrDefault(PREPARED, 0L)
                + figures.getOrDefault(SCHEDULES, 0L);
    }

    /** Returns these statistics as they will be {@code ms} later if nothing happens: only the ages grow. */
    public QueueDetails agedBy(long ms) {
        List<Lane> older = lanes.stream()
                .map(lane -> new Lane(lane.position, lane.oldestAgeMs + ms, lane.ready, lane.unacked))
                .toList();
        QueueDetails later = new QueueDetails(stats.agedBy(ms), older, redrive, figures);
        for (String name : List.of(OLDEST_WAITING_MS, OLDEST_PREPARED_MS)) {
            Long ageMs = figures.get(name);
            later = ageMs == null ? later : later.with(name, ageMs + ms);
        }
        return later;
    }

    /**
     * The statistics of one lane, in a queue with priorities or fairness keys.
     *
     * @param position the position of the lane's oldest ready message
     * @param oldestAgeMs the time since that message was published
     * @param ready the number of the lane's ready messages
     * @param unacked the number of the lane's unacked messages
     */
    public record Lane(long position, long oldestAgeMs, long ready, long unacked) {}
}
