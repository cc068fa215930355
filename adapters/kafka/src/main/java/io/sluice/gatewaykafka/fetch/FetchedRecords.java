package io.sluice.gatewaykafka.fetch;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.StreamReader.From;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewaykafka.records.BatchCompressor;
import io.sluice.gatewaykafka.records.RecordEncoder;
import io.sluice.protocol.MessageFormat;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the records of one Fetch within the client's limits, into the buffer that is sent. As in Kafka, only the
 * first record of the response may exceed them. The limits apply to the size before compression. {@link #sent} or
 * {@link #drop} must follow. <em>Confined to:</em> one thread at a time.
 */
final class FetchedRecords implements StreamReader.Sink {
    /** Limits the size to which compressed messages of other protocols may decompress. */
    private static final int MAX_BYTES = 2 << 20;

    /** For the headers of batches. The buffer grows if that is too little. */
    private static final int SPARE_BYTES = 512;

    private final RecordEncoder encoder = new RecordEncoder();
    private final Map<From, Span> spans = new HashMap<>();
    private final int maxBytes;
    private final Peer peer;
    private final BatchCompressor compressor;
    private boolean mayCompress;
    private ByteBuf buffer = Unpooled.EMPTY_BUFFER;
    private @Nullable Span current;

    /** The memory for the growth of the messages that were decompressed into the buffer. */
    private Reservation room = Reservation.NONE;

    /** The batches of one partition. */
    private static final class Span {
        final int at;
        /** Where it would begin without compression. */
        final int plainAt;

        int bytes;
        /** The next offset, as Kafka counts it. */
        long nextOffset;

        Span(int at, int plainAt, long nextOffset) {
            this.at = at;
            this.plainAt = plainAt;
            this.nextOffset = nextOffset;
        }
    }

    FetchedRecords(Peer peer, BatchCompressor compressor, int maxBytes) {
        this.peer = peer;
        this.compressor = compressor;
        this.maxBytes = Math.min(maxBytes, MAX_BYTES);
    }

    @Override
    public void expect(int bytes) {
        buffer = peer.buffer(Math.min(bytes, MAX_BYTES - SPARE_BYTES) + SPARE_BYTES);
    }

    @Override
    public void allowCompression() {
        mayCompress = true;
    }

    @Override
    public int take(From stream, long offset, long publishedMs, ByteBuffer messages) {
        Span span = turnTo(stream);
        long limit = Math.min(maxBytes, (long) span.plainAt + stream.maxBytes()) - RecordEncoder.BATCH_HEADER_BYTES;
        int count = 0;
        for (int at = 0; at < messages.limit(); at += MessageFormat.sizeBytes(messages, at)) {
            if (buffer.isReadable() && plainBytes() + RecordEncoder.maxBytes(messages, at) > limit
                    || !room.covers(PlainBodies.decompressedBytes(messages, at))) {
                break;
            }
            encoder.add(messages, at, offset - 1 + count, publishedMs, room);
            span.nextOffset = offset + count++;
        }
        return count;
    }

    private int plainBytes() {
        return buffer.writerIndex() + encoder.savedBytes();
    }

    @Override
    public boolean reserve(long firstBytes, long laterBytes, Runnable retry) {
        Reservation first = Reservation.forOutput(peer, firstBytes, retry);
        if (first == null) {
            return false;
        }
        room = first;
        long bytes = laterBytes;
        while (bytes > 0 && !reserveMore(bytes)) {
            bytes /= 2;
        }
        return true;
    }

    private boolean reserveMore(long bytes) {
        if (!room.equals(Reservation.NONE)) {
            return room.extend(bytes);
        }
        Reservation taken = Reservation.forOutput(peer, bytes, null);
        room = taken == null ? room : taken;
        return taken != null;
    }

    /**
     * Completes the records, and shrinks the buffer. The client may leave it unread for long, and its unused capacity
     * is not charged.
     */
    @Override
    public void end() {
        endSpan();
        mayCompress = false;
        if (buffer.writableBytes() > buffer.writerIndex() / 4 + SPARE_BYTES) {
            buffer.capacity(buffer.writerIndex());
        }
    }

    /**
     * Moves the client over a gap that no record follows. Returns false if that does not fit the response. Must precede
     * {@link #fill}.
     */
    boolean skipTo(From stream, long endOffset, boolean byMarker) {
        if (buffer.maxCapacity() == 0) {
            expect(0);
        }
        if (!buffer.isReadable() || buffer.writerIndex() + RecordEncoder.GAP_BYTES <= maxBytes) {
            turnTo(stream).nextOffset = endOffset;
            if (byMarker) {
                encoder.markTo(endOffset);
            } else {
                encoder.skipTo(endOffset);
            }
            endSpan();
            return true;
        }
        return false;
    }

    private Span turnTo(From stream) {
        Span span = current;
        if (span == null || !span.equals(spans.get(stream))) {
            endSpan();
            span = new Span(buffer.writerIndex(), plainBytes(), stream.offset() - 1);
            spans.put(stream, span);
            current = span;
            encoder.begin(buffer, mayCompress && stream.compressed() ? compressor : null);
        }
        return span;
    }

    private void endSpan() {
        if (current != null) {
            encoder.end();
            current.bytes = buffer.writerIndex() - current.at;
            current = null;
        }
    }

    /** Gives the partition a view of its batches, if it has any. */
    void fill(From stream, FetchedPartition partition) {
        Span span = spans.get(stream);
        if (span != null) {
            partition.records = buffer.slice(span.at, span.bytes);
            partition.nextOffset = span.nextOffset;
        }
    }

    int sizeBytes() {
        return buffer.readableBytes();
    }

    int partitionCount() {
        return spans.size();
    }

    /** The client's output has the records now, and is charged for them. */
    void sent() {
        room.sent();
        room = Reservation.NONE;
        drop();
    }

    @Override
    public void drop() {
        room.close();
        buffer.release();
        buffer = Unpooled.EMPTY_BUFFER;
    }
}
