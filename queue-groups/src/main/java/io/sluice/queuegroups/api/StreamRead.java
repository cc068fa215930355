package io.sluice.queuegroups.api;

import java.util.List;

/**
 * A request to a shard's leader to read streams by offset. It changes nothing and pins nothing, so it may be lost or
 * repeated. The response is a {@link StreamPage}. Immutable.
 *
 * @param origin the packed origin of the requesting gateway loop
 * @param reader the reader's number within the origin; a reader's next request ends the wait of its previous one
 * @param minBytes for {@link Kind#LOOK}, the number of unread bytes to wait for
 * @param waitMs for {@link Kind#LOOK}, the maximum wait
 */
public record StreamRead(
        Kind kind, long tenantId, long origin, long reader, long minBytes, int waitMs, List<Cursor> cursors) {
    /**
     * The maximum wait, which is well below the timeout of a request on the bus. To wait longer, a reader sends another
     * request.
     */
    public static final int MAX_WAIT_MS = 1_000;

    /** As the time of a search: requests only the stream's first offset, end offset and size. */
    public static final long NO_TIME = Long.MIN_VALUE;

    /**
     * As the time of a search: requests the message with the greatest time in the stream's index. That message may have
     * been removed, and a node of format 5 finds the first message instead. So the result is only an estimate.
     */
    public static final long GREATEST_TIME = NO_TIME + 1;

    /**
     * As the time of a cursor that does not search: reads a paused stream too. A node of format 6 ignores both this
     * value and the pause.
     */
    public static final long DESPITE_PAUSE = NO_TIME + 2;

    /** What the request does at its cursors. */
    public enum Kind {
        /**
         * Reports how much is unread. Waits until {@code minBytes} are unread, or until a reader must move its cursor.
         */
        LOOK,
        /** Reads messages, and does not wait for new ones. */
        READ,
        /**
         * Performs one step of a search by time. It sees all messages that were confirmed before the request was sent.
         */
        SEARCH,
        /**
         * Like {@link #READ}, but without a preceding {@link #LOOK} that reported the size of the first message. So not
         * even the first message may exceed its cursor's {@code maxBytes}.
         */
        READ_AHEAD
    }

    /**
     * The offset at which to read one stream, with the limits of the read.
     *
     * @param maxBytes an approximate limit, which the first message may exceed. A {@link Kind#LOOK} counts at most this
     *     many bytes of the stream towards its {@code minBytes}
     * @param timeMs the time that a {@link Kind#SEARCH} looks for; otherwise {@link #NO_TIME} or
     *     {@link #DESPITE_PAUSE}
     * @param uncommitted whether to read the records of open and aborted transactions too; requires format version 5
     */
    public record Cursor(
            long groupId, long queueId, long offset, int maxCount, int maxBytes, long timeMs, boolean uncommitted) {
        /** Creates a cursor that reads only committed messages. */
        public Cursor(long groupId, long queueId, long offset, int maxCount, int maxBytes, long timeMs) {
            this(groupId, queueId, offset, maxCount, maxBytes, timeMs, /* uncommitted= */ false);
        }
    }

    public static StreamRead search(long tenantId, List<Cursor> cursors) {
        return new StreamRead(
                Kind.SEARCH, tenantId, /* origin= */ 0, /* reader= */ 0, /* minBytes= */ 0, /* waitMs= */ 0, cursors);
    }
}
