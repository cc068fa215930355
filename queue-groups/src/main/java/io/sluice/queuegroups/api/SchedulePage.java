package io.sluice.queuegroups.api;

import io.sluice.protocol.Deferral;
import io.sluice.protocol.Repetition;
import io.sluice.protocol.ScheduleSection;
import io.sluice.protocol.ScheduleStatus;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/**
 * Repeating schedules of one queue, oldest first. It omits those that were relocated while the page was being read.
 *
 * @param next where the next page begins; {@link DeferredPage.Cursor#START} after the last page
 */
public record SchedulePage(List<Item> items, DeferredPage.Cursor next) {
    /**
     * Requests one page from a home group.
     *
     * @param id the only schedule that is wanted; empty for all
     * @param whole whether to return bodies of over 64 KiB without truncating them
     */
    public record Query(
            long tenantId,
            long groupId,
            long queueId,
            DeferredPage.Cursor after,
            int maxCount,
            String id,
            boolean whole) {
        /** Returns {@code maxCount} within the limits of a page. */
        public int pageSize() {
            return Math.clamp(maxCount, 1, DeferredPage.MAX_COUNT);
        }
    }

    /**
     * One schedule.
     *
     * @param bytes the size of the whole message
     * @param content the message in wire form from position 0, with its sections; its body may be truncated
     */
    public record Item(
            long storedMs,
            boolean paused,
            long dueMs,
            long lastDueMs,
            long occurrenceCount,
            long skippedCount,
            long bytes,
            ByteBuffer content) {
        public ScheduleStatus status() {
            return new ScheduleStatus(paused, dueMs, lastDueMs, occurrenceCount, skippedCount);
        }

        public Deferral deferral() {
            return Objects.requireNonNull(Deferral.of(content, 0));
        }

        public Repetition repetition() {
            return Objects.requireNonNull(
                    Objects.requireNonNull(ScheduleSection.of(content, 0)).repetition());
        }
    }
}
