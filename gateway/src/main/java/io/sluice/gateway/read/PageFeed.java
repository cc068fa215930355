package io.sluice.gateway.read;

import io.sluice.gateway.spi.StreamReader.Sink;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.StreamPage.Piece;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives the messages of one read to its sink, in steps. The first step finds what compressed messages will grow to. If
 * there are any, the next step needs a reservation.
 *
 * <p><em>Confined to:</em> one thread at a time.
 */
final class PageFeed {
    /** Up to this, a change of threads takes longer than the work. */
    private static final int SMALL_BYTES = 64 << 10;

    private static final int STEP_BYTES = 256 << 10;

    /** Only the first message may grow to more. */
    private static final int MOST_GROWN_BYTES = 2 << 20;

    private final List<ReadPortion> portions;
    private final Sink sink;
    private final long bytes;
    private final long mostGrownBytes;
    private @Nullable Reservation room;
    private @Nullable Throwable failure;
    private boolean measured;
    private long firstGrownBytes = -1;
    private long grownBytes;
    private int nextPortion;
    private int nextPiece;
    private boolean done;

    /** @param maxBytes of the poll */
    PageFeed(List<ReadPortion> portions, Sink sink, int maxBytes) {
        this.portions = portions;
        this.sink = sink;
        this.mostGrownBytes = Math.min(maxBytes, MOST_GROWN_BYTES);
        this.bytes = portions.stream()
                .flatMap(portion -> portion.part.pieces().stream())
                .mapToLong(piece -> piece.messages().remaining())
                .sum();
    }

    /** On the event loop, before the first step. */
    void begin() {
        try {
            sink.expect((int) bytes);
        } catch (RuntimeException | OutOfMemoryError e) {
            fail(e);
        }
    }

    boolean isSmall() {
        return bytes + grownBytes <= SMALL_BYTES;
    }

    boolean isDone() {
        return done;
    }

    @Nullable
    Throwable failure() {
        return failure;
    }

    boolean awaitsRoom() {
        return measured && room == null && !done;
    }

    /** Of the first message, without which nothing can be sent. */
    long firstGrownBytes() {
        return firstGrownBytes;
    }

    /** Of the other messages that the poll's limits admit. */
    long laterGrownBytes() {
        return grownBytes - firstGrownBytes;
    }

    void cover(Reservation reserved) {
        room = reserved;
    }

    /** Returns whether the next step can follow at once. */
    boolean step() {
        try {
            if (!measured) {
                measured = true;
                portions.forEach(this::measure);
                room = grownBytes == 0 ? Reservation.NONE : null;
            }
            if (room != null) {
                feed(room);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            fail(e);
        }
        return room != null && !done;
    }

    /** A lack of direct memory must end only this poll, and not the worker. */
    private void fail(Throwable cause) {
        failure = cause;
        done = true;
    }

    private void measure(ReadPortion portion) {
        long mostBytes = Math.min(mostGrownBytes, grownBytes + portion.from.maxBytes());
        for (Piece piece : portion.part.pieces()) {
            ByteBuffer messages = piece.messages();
            for (int at = 0; at < messages.limit(); at += MessageFormat.sizeBytes(messages, at)) {
                int more = PlainBodies.grownBytes(messages, at);
                if (firstGrownBytes < 0) {
                    firstGrownBytes = more;
                } else if (grownBytes + more > mostBytes) {
                    return;
                }
                grownBytes += more;
            }
        }
    }

    private void feed(Reservation reserved) {
        long fedBytes = 0;
        while (nextPortion < portions.size()) {
            ReadPortion portion = portions.get(nextPortion);
            List<Piece> pieces = portion.part.pieces();
            if (fedBytes >= STEP_BYTES) {
                return;
            }
            fedBytes +=
                    nextPiece < pieces.size() ? pieces.get(nextPiece).messages().remaining() : 0;
            if (nextPiece == pieces.size() || !feed(portion, pieces.get(nextPiece++), reserved)) {
                portion.dropMessages();
                nextPortion++;
                nextPiece = 0;
            }
        }
        sink.end();
        done = true;
    }

    /** Returns whether the sink took all. */
    private boolean feed(ReadPortion portion, Piece piece, Reservation reserved) {
        int count = sink.take(portion.from, piece.offset(), piece.publishedMs(), piece.messages(), reserved);
        if (count > 0) {
            portion.count += count;
            portion.bytes += count == piece.count() ? piece.messages().remaining() : bytesOf(piece.messages(), count);
            portion.nextOffset = piece.offset() + count;
        }
        return count == piece.count();
    }

    private static int bytesOf(ByteBuffer messages, int count) {
        int bytes = 0;
        for (int i = 0; i < count; i++) {
            bytes += MessageFormat.sizeBytes(messages, bytes);
        }
        return bytes;
    }
}
