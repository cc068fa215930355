package io.sluice.queuegroups.api;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The reply to a {@link StreamRead}, with one part for each cursor. Immutable.
 *
 * <p><em>Invariants:</em> a cursor is beyond the end of its part only if the shard has proved that it leads. Between a
 * cursor and the end of its last piece, the stream has no messages but those of the pieces.
 */
public record StreamPage(List<Part> parts) {
    /**
     * @param firstOffset retention has removed all before it
     * @param endOffset of the next message that is published
     * @param offset of the first message from the cursor on, or else the end of what the cursor may read. For a
     *     search, of the message that it found, or else where it goes on
     * @param timeMs of the message that a search found, else {@link StreamRead#NO_TIME}
     * @param unread for a search without a time, all that the stream holds
     * @param unstableCount the offsets from the first one of an unfinished transaction to the end
     */
    public record Part(
            long firstOffset,
            long endOffset,
            long offset,
            long timeMs,
            Unread unread,
            List<Piece> pieces,
            long unstableCount) {
        /** The stream moves, is being refilled, or is not in this shard. */
        public static final Part AWAY = at(0, 0, 0, Unread.NONE);

        public static Part at(long firstOffset, long endOffset, long offset, Unread unread) {
            return new Part(firstOffset, endOffset, offset, StreamRead.NO_TIME, unread, List.of(), 0);
        }

        public Part stableUpTo(long stableOffset) {
            return new Part(firstOffset, endOffset, offset, timeMs, unread, pieces, endOffset - stableOffset);
        }

        public long stableOffset() {
            return endOffset - unstableCount;
        }

        public boolean isAway() {
            return endOffset == 0;
        }

        public boolean contains(long cursor) {
            return !isAway() && cursor >= firstOffset && cursor <= endOffset;
        }

        /** Whether the reader must hear of it without waiting: it is out of range, or only a gap is left. */
        public boolean displaces(long cursor) {
            return !isAway()
                    && (!contains(cursor) || cursor < offset && (offset == endOffset || offset == stableOffset()));
        }

        public Part with(List<Piece> read) {
            return new Part(firstOffset, endOffset, offset, timeMs, unread, read, unstableCount);
        }

        public Part searched(long toOffset, long foundMs) {
            return new Part(firstOffset, endOffset, toOffset, foundMs, unread, pieces, unstableCount);
        }
    }

    /** An estimate of what follows a cursor. @param firstBytes of the first message */
    public record Unread(long count, long bytes, long firstBytes) {
        public static final Unread NONE = new Unread(0, 0, 0);
    }

    /** Messages with consecutive offsets, in wire form from position 0. */
    public record Piece(long offset, int count, long publishedMs, ByteBuffer messages) {}
}
