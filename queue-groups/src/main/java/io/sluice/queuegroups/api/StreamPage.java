package io.sluice.queuegroups.api;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The response to a {@link StreamRead}, with one part for each cursor. Immutable.
 *
 * <p><em>Invariants:</em> a part ends before its cursor only if the replica has proved that it is still the leader.
 * Between a cursor and the end of its last piece, the pieces contain every message of the stream.
 */
public record StreamPage(List<Part> parts) {
    /**
     * The result for one cursor.
     *
     * @param firstOffset the stream's first offset; retention has removed all earlier messages
     * @param endOffset the offset that the next published message gets
     * @param offset the offset of the first message at or after the cursor; if there is none, the end of the range that
     *     the cursor may read. For a search, the offset of the message found, or else the offset at which the search
     *     continues
     * @param timeMs the time of the message that a search found; otherwise {@link StreamRead#NO_TIME}
     * @param unread the messages after the cursor; for a search without a time, all messages of the stream
     * @param unstableCount the number of offsets from the first record of an unfinished transaction to the end
     */
    public record Part(
            long firstOffset,
            long endOffset,
            long offset,
            long timeMs,
            Unread unread,
            List<Piece> pieces,
            long unstableCount) {
        /** The result for a stream that is moving, is being refilled, or is not in this shard. */
        public static final Part UNAVAILABLE =
                at(/* firstOffset= */ 0, /* endOffset= */ 0, /* offset= */ 0, Unread.NONE);

        public static Part at(long firstOffset, long endOffset, long offset, Unread unread) {
            return new Part(
                    firstOffset, endOffset, offset, StreamRead.NO_TIME, unread, List.of(), /* unstableCount= */ 0);
        }

        public Part stableUpTo(long stableOffset) {
            return new Part(firstOffset, endOffset, offset, timeMs, unread, pieces, endOffset - stableOffset);
        }

        public long stableOffset() {
            return endOffset - unstableCount;
        }

        public boolean isUnavailable() {
            return endOffset == 0;
        }

        public boolean contains(long cursor) {
            return !isUnavailable() && cursor >= firstOffset && cursor <= endOffset;
        }

        /**
         * Returns whether the reader must get this result without waiting for new messages: its cursor is out of range,
         * or only a gap in the offsets follows the cursor.
         */
        public boolean requiresCursorMove(long cursor) {
            return !isUnavailable()
                    && (!contains(cursor) || cursor < offset && (offset == endOffset || offset == stableOffset()));
        }

        public Part with(List<Piece> read) {
            return new Part(firstOffset, endOffset, offset, timeMs, unread, read, unstableCount);
        }

        public Part searched(long toOffset, long foundMs) {
            return new Part(firstOffset, endOffset, toOffset, foundMs, unread, pieces, unstableCount);
        }
    }

    /**
     * An estimate of the messages that follow a cursor.
     *
     * @param firstBytes the size of the first of these messages
     */
    public record Unread(long count, long bytes, long firstBytes) {
        public static final Unread NONE = new Unread(0, 0, 0);
    }

    /** Messages with consecutive offsets, in wire format, starting at position 0 of the buffer. */
    public record Piece(long offset, int count, long publishedMs, ByteBuffer messages) {}
}
