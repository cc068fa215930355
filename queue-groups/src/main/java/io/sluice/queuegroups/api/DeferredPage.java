package io.sluice.queuegroups.api;

import io.sluice.protocol.Deferral;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Scheduled or prepared messages that wait. It omits those that were relocated while the page was being read.
 *
 * @param next where the next page begins; {@link Cursor#START} after the last page
 */
public record DeferredPage(List<Item> items, Cursor next) {
    /** The most messages of one page. */
    public static final int MAX_COUNT = 1000;

    /** Selects the messages and their order. */
    public enum Part {
        /** The scheduled messages of one queue, by their due times. */
        SCHEDULED,
        /** The prepared messages of one queue, oldest first. */
        PREPARED,
        /** The prepared messages of one owner in a whole group, about which that owner must be asked now. */
        OVERDUE
    }

    /**
     * Requests one page from a home group.
     *
     * @param queueId 0 for {@link Part#OVERDUE}
     * @param keyName the API key that has prepared the messages; empty except for {@link Part#OVERDUE}
     * @param owner likewise
     * @param skippedQueueIds the queues whose messages are left out; empty except for {@link Part#OVERDUE}
     * @param whole whether to return bodies of over 64 KiB without truncating them
     */
    public record Query(
            long tenantId,
            long groupId,
            long queueId,
            Part part,
            Cursor after,
            int maxCount,
            String keyName,
            String owner,
            List<Long> skippedQueueIds,
            boolean whole) {
        /** Requests scheduled or prepared messages of one queue. */
        public static Query of(long tenantId, QueueId queue, Part part, Cursor after, int maxCount, boolean whole) {
            return new Query(
                    tenantId, queue.groupId(), queue.queueId(), part, after, maxCount, "", "", List.of(), whole);
        }

        /** Returns {@code maxCount} within the limits of a page. */
        public int pageSize() {
            return Math.max(1, Math.min(maxCount, MAX_COUNT));
        }
    }

    /**
     * One waiting message.
     *
     * @param queue the name of its queue, without the group
     * @param storedMs when it was scheduled or prepared
     * @param dueMs when it enters its queue if it is scheduled; when its owner is asked next if it is prepared
     * @param checkCount how often its owner was asked
     * @param parked whether it is prepared, and no owner is asked any more
     * @param bytes the size of the whole message
     * @param content the message in wire form from position 0, with its deferral; its body may be truncated
     */
    public record Item(
            long queueId,
            String queue,
            long storedMs,
            long dueMs,
            int checkCount,
            boolean parked,
            long bytes,
            ByteBuffer content) {
        public Deferral deferral() {
            return Objects.requireNonNull(Deferral.of(content, 0));
        }
    }

    /** A place in the order of a {@link Part}. Clients get it as opaque text. */
    public record Cursor(long timeMs, long number) {
        /** Before the first message. As text, it is empty. */
        public static final Cursor START = new Cursor(0, 0);

        private static final Pattern TEXT = Pattern.compile("(\\d{1,18})-(\\d{1,18})");

        /** Returns null unless the text came from {@link #toText}. */
        public static @Nullable Cursor parse(String text) {
            Matcher parts = TEXT.matcher(text);
            if (parts.matches()) {
                return new Cursor(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)));
            }
            return text.isEmpty() ? START : null;
        }

        public String toText() {
            return equals(START) ? "" : timeMs + "-" + number;
        }
    }
}
