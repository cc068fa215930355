package io.sluice.protocol;

/**
 * The state of a repeating schedule. Times are milliseconds since the epoch, by the cluster's clock. Immutable.
 *
 * @param dueMs when the next occurrence is due, or 0 if none is. It is in the past while that occurrence is late
 * @param lastDueMs the due time of the last occurrence, or 0
 * @param occurrenceCount how many occurrences were sent to the queue
 * @param skippedCount how many due times passed while an earlier occurrence was late
 */
public record ScheduleStatus(boolean paused, long dueMs, long lastDueMs, long occurrenceCount, long skippedCount) {}
