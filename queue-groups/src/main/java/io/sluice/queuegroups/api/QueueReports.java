package io.sluice.queuegroups.api;

import java.util.List;
import java.util.Map;

/** What queues hold and what passes through them, by queue id; queues that do not exist are missing. Immutable. */
public record QueueReports(Map<Long, Report> byQueue) {
    public QueueReports {
        byQueue = Map.copyOf(byQueue);
    }

    /** Asks for the figures of these queues. */
    public record Query(List<QueueId> queues) {}

    /**
     * One queue.
     *
     * @param in messages a second that came of late
     * @param out messages a second that left of late, for whatever reason
     * @param stopped whether its group is quarantined
     */
    public record Report(QueueDetails details, double in, double out, boolean stopped) {}
}
