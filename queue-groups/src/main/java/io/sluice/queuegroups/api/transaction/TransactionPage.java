package io.sluice.queuegroups.api.transaction;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;

/**
 * One page of a home group's transactional ids, each with its latest transaction. A transaction is <em>unfinished</em>
 * while it is open, or while its outcome has not reached all its partitions. Immutable.
 *
 * @param next the cursor for the next page, or {@link Cursor#NONE} at the end of the list. More pages can follow even
 *     if this one has fewer rows than requested
 * @param unfinishedCount the number of unfinished transactions in the whole group
 */
public record TransactionPage(List<Row> rows, Cursor next, int unfinishedCount) {
    public static final TransactionPage EMPTY = new TransactionPage(List.of(), Cursor.NONE, 0);

    /** The position in the list after which a page begins. */
    public record Cursor(long beganMs, long rowId) {
        public static final Cursor NONE = new Cursor(0, 0);
    }

    /** Selects the rows of a page. The factory methods show how the components are combined. */
    public record Query(long groupId, String onlyName, boolean onlyUnfinished, Cursor after, int max) {
        public static Query one(long groupId, String name) {
            return new Query(groupId, name, /* onlyUnfinished= */ false, Cursor.NONE, /* max= */ 1);
        }

        public static Query all(long groupId, Cursor after) {
            return new Query(groupId, "", /* onlyUnfinished= */ false, after, Integer.MAX_VALUE);
        }

        /**
         * Requests the unfinished transactions, oldest first. An id whose next transaction begins between two pages may
         * appear on both.
         */
        public static Query unfinished(long groupId, Cursor after, int max) {
            return new Query(groupId, "", /* onlyUnfinished= */ true, after, max);
        }
    }

    /**
     * One transactional id, with its latest transaction.
     *
     * @param number the number of the transaction in the writer's epoch
     * @param topics the partitions that the transaction has added; empty once it is finished
     */
    public record Row(
            String name,
            TransactionStep.Writer writer,
            long number,
            TransactionPhase phase,
            boolean unfinished,
            long beganMs,
            long ageMs,
            int timeoutMs,
            List<Topic> topics) {
        /** Returns a text that distinguishes this transaction from the earlier and later ones of its id. */
        public String instance() {
            return writer.producerId() + "-" + writer.epoch() + "-" + number;
        }
    }

    /** The partitions of one stream that a transaction has added. */
    public record Topic(String queue, ByteBuffer partitionBits) {
        public List<Integer> partitions() {
            return BitSet.valueOf(partitionBits).stream().boxed().toList();
        }
    }

    /**
     * Returns an upper limit for how many of the transactions that were unfinished at the start of the listing follow
     * this page. Busy ids reappear at the end of the list, so a caller that waits for the last page may never finish.
     *
     * @param before this method's result for the previous page; {@link Integer#MAX_VALUE} for the first page
     */
    public int unfinishedLeft(int before) {
        return isLast() ? 0 : Math.max(0, Math.min(before, unfinishedCount) - rows.size());
    }

    public boolean isLast() {
        return next.equals(Cursor.NONE);
    }
}
