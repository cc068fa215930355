package io.sluice.gateway.read;

import io.sluice.gateway.spi.StreamReader.Sink;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.StreamPage.Piece;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Passes the messages of one read to its sink, in steps. At the first compressed message, it computes the decompressed
 * size of the rest. The next step then needs a reservation for that.
 *
 * <p><em>Confined to:</em> one thread at a time.
 */
final class PageFeed {
    /** Up to this size, a change of threads takes longer than the work. */
    private static final int SMALL_BYTES = 64 << 10;

    /** Below this, compression saves too little to pay for a change of threads. */
    private static final int MIN_COMPRESSED_BYTES = 4 << 10;

    private static final int STEP_BYTES = 256 << 10;

    /** The limit for the decompressed messages of one read. Only the first message may exceed it. */
    private static final int MAX_GROWN_BYTES = 2 << 20;

    private final List<ReadPortion> portions;
    private final Sink sink;
    private final long bytes;
    private final boolean compresses;
    private final long maxGrownBytes;
    private @Nullable Throwable failure;
    private boolean measured;
    private boolean awaitsRoom;
    private long firstGrownBytes;
    private long grownBytes;
    private int nextPortion;
    private boolean done;

    /** @param maxBytes the poll's limit */
    PageFeed(List<ReadPortion> portions, Sink sink, int maxBytes) {
        this.portions = portions;
        this.sink = sink;
        this.maxGrownBytes = Math.min(maxBytes, MAX_GROWN_BYTES);
        this.bytes = bytesOf(portions.stream());
        this.compresses = bytesOf(portions.stream().filter(each -> each.from.compressed())) >= MIN_COMPRESSED_BYTES;
    }

    private static long bytesOf(Stream<ReadPortion> some) {
        return some.flatMap(portion -> portion.pieces.stream())
                .mapToLong(piece -> piece.messages().remaining())
                .sum();
    }

    /** Announces the size to the sink. Call it on the event loop, before the first step. */
    void begin() {
        try {
            sink.expect((int) bytes);
            if (compresses) {
                sink.allowCompression();
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            fail(e);
        }
    }

    boolean isSmall() {
        return !compresses && bytes + grownBytes <= SMALL_BYTES;
    }

    boolean isDone() {
        return done;
    }

    @Nullable
    Throwable failure() {
        return failure;
    }

    boolean awaitsRoom() {
        return awaitsRoom;
    }

    /** Returns the decompressed size of the read's first message, without which nothing can be sent. */
    long firstGrownBytes() {
        return firstGrownBytes;
    }

    /** Returns the decompressed size of the other messages that fit the poll's limits. */
    long laterGrownBytes() {
        return grownBytes - firstGrownBytes;
    }

    void covered() {
        awaitsRoom = false;
    }

    /** Performs one step. Returns whether the next step can follow at once. */
    boolean step() {
        try {
            feed();
        } catch (RuntimeException | OutOfMemoryError e) {
            fail(e);
        }
        return !awaitsRoom && !done;
    }

    /** A lack of direct memory must end only this poll, and not the worker. */
    private void fail(Throwable cause) {
        failure = cause;
        done = true;
    }

    private void feed() {
        long fedBytes = 0;
        while (nextPortion < portions.size()) {
            if (awaitsRoom || fedBytes >= STEP_BYTES) {
                return;
            }
            ReadPortion portion = portions.get(nextPortion);
            Piece piece = portion.pieces.poll();
            fedBytes += piece == null ? 0 : piece.messages().remaining();
            if (piece == null || !feed(portion, piece)) {
                portion.pieces.clear();
                nextPortion++;
            }
        }
        sink.end();
        done = true;
    }

    /** Passes one piece to the sink. Returns whether the sink may accept more of that stream. */
    private boolean feed(ReadPortion portion, Piece piece) {
        ByteBuffer messages = piece.messages();
        int count = sink.take(portion.from, piece.offset(), piece.publishedMs(), messages);
        int takenBytes = count == piece.count() ? messages.limit() : bytesOfFirst(messages, count);
        portion.count += count;
        portion.bytes += takenBytes;
        portion.nextOffset = count == 0 ? portion.nextOffset : piece.offset() + count;
        if (count < piece.count() && !measured && PlainBodies.decompressedBytes(messages, takenBytes) > 0) {
            ByteBuffer rest = messages.slice(takenBytes, messages.limit() - takenBytes);
            portion.pieces.addFirst(
                    new Piece(piece.offset() + count, piece.count() - count, piece.publishedMs(), rest));
            boolean isFirst = portions.stream().allMatch(each -> each.count == 0);
            firstGrownBytes = isFirst ? PlainBodies.decompressedBytes(rest, 0) : 0;
            portions.forEach(this::measure);
            measured = true;
            awaitsRoom = true;
        }
        return awaitsRoom || count == piece.count();
    }

    private void measure(ReadPortion portion) {
        long mostBytes = Math.max(firstGrownBytes, Math.min(maxGrownBytes, grownBytes + portion.from.maxBytes()));
        for (Piece piece : portion.pieces) {
            ByteBuffer messages = piece.messages();
            for (int at = 0; at < messages.limit(); at += MessageFormat.sizeBytes(messages, at)) {
                int more = PlainBodies.decompressedBytes(messages, at);
                if (grownBytes + more > mostBytes) {
                    return;
                }
                grownBytes += more;
            }
        }
    }

    private static int bytesOfFirst(ByteBuffer messages, int count) {
        int bytes = 0;
        for (int i = 0; i < count; i++) {
            bytes += MessageFormat.sizeBytes(messages, bytes);
        }
        return bytes;
    }
}
