package io.sluice.queuegroups.api;

/**
 * The scheduled and prepared messages of one queue. Only partition 0 has any.
 *
 * @param prepared includes the parked ones
 * @param oldestPreparedMs the machine time at which the oldest prepared message was stored; meaningless without any
 * @param schedules the number of repeating schedules
 */
public record DeferredCounts(long scheduled, long prepared, long parked, long oldestPreparedMs, long schedules) {
    public static final DeferredCounts NONE = new DeferredCounts(0, 0, 0, 0, 0);

    /** Adds the statistics that are not 0. */
    public QueueDetails addTo(QueueDetails details, long nowMs) {
        QueueDetails all = scheduled == 0 ? details : details.with(QueueDetails.SCHEDULED, scheduled);
        all = schedules == 0 ? all : all.with(QueueDetails.SCHEDULES, schedules);
        all = parked == 0 ? all : all.with(QueueDetails.PARKED, parked);
        return prepared == 0
                ? all
                : all.with(QueueDetails.PREPARED, prepared)
                        .with(QueueDetails.OLDEST_PREPARED_MS, nowMs - oldestPreparedMs);
    }
}
