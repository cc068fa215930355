package io.sluice.queuegroups.api;

import java.util.List;

/**
 * Asks a shard's leader about streams by offset. It changes nothing and pins nothing, so it may be lost or repeated.
 * The reply is a {@link StreamPage}. Immutable.
 *
 * @param origin packed, of the gateway loop that asks
 * @param reader within the origin; a reader's next request ends the wait of its last one
 * @param minBytes and {@code waitMs}: only for {@link Kind#LOOK}
 */
public record StreamRead(
        Kind kind, long tenantId, long origin, long reader, long minBytes, int waitMs, List<Cursor> cursors) {
    /** Well below the timeout of a request on the bus. A reader that waits for longer asks again. */
    public static final int MAX_WAIT_MS = 1_000;

    /** As the time of a search: only the first offset, the end offset and the size are wanted. */
    public static final long NO_TIME = Long.MIN_VALUE;

    /**
     * As the time of a search: the greatest time that the stream's index knows. Its message may be gone, and a node of
     * format 5 finds the first message instead. So the result is only a guess.
     */
    public static final long GREATEST_TIME = NO_TIME + 1;

    public enum Kind {
        /** Says how much is unread. Waits until that is {@code minBytes}, or until a cursor cannot stay as it is. */
        LOOK,
        /** Gets messages, and does not wait for new ones. */
        READ,
        /** One step of the search for a time. It sees all that was confirmed before it was sent. */
        SEARCH,
        /** As {@link #READ}, but no look has told the size of a first message, so none exceeds its cursor's bytes. */
        READ_AHEAD
    }

    /**
     * A place in a stream.
     *
     * @param maxBytes approximate, and the first message may exceed it; a look counts no more towards its minimum
     * @param uncommitted whether it reads open and aborted records too; only from format version 5 on
     */
    public record Cursor(
            long groupId, long queueId, long offset, int maxCount, int maxBytes, long timeMs, boolean uncommitted) {
        /** One for committed messages. */
        public Cursor(long groupId, long queueId, long offset, int maxCount, int maxBytes, long timeMs) {
            this(groupId, queueId, offset, maxCount, maxBytes, timeMs, false);
        }
    }

    public static StreamRead search(long tenantId, List<Cursor> cursors) {
        return new StreamRead(Kind.SEARCH, tenantId, 0, 0, 0, 0, cursors);
    }
}
