package io.sluice.gatewaykafka.fetch;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewaykafka.records.RecordEncoder;
import io.sluice.protocol.MessageFormat;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the records of one Fetch within the client's limits. As in Kafka, only the first record of the answer may
 * exceed them. <em>Confined to:</em> one event loop.
 */
final class FetchedRecords implements StreamReader.Sink {
    /** Bounds what compressed messages of other protocols inflate to. */
    private static final int MOST_BYTES = 2 << 20;

    /** Not pooled, since a Fetch may be abandoned at any step. */
    final ByteBuf buffer = new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, 0, Integer.MAX_VALUE);

    private final RecordEncoder encoder = new RecordEncoder();
    private final List<FetchedPartition> partitions;
    private final int maxBytes;
    private final Peer peer;
    private @Nullable FetchedPartition current;

    /** Covers what the compressed messages in the buffer have grown to. */
    private Reservation room = Reservation.NONE;

    /** Whether the next message is covered already. */
    private boolean reservedAhead;

    /** @param partitions in the order of the poll */
    FetchedRecords(Peer peer, List<FetchedPartition> partitions, int maxBytes) {
        this.peer = peer;
        this.partitions = partitions;
        this.maxBytes = Math.min(maxBytes, MOST_BYTES);
    }

    @Override
    public void expect(int bytes) {
        buffer.capacity(bytes + partitions.size() * RecordEncoder.BATCH_HEADER_BYTES);
    }

    @Override
    public boolean hasRoomFor(ByteBuffer messages, Runnable retry) {
        reservedAhead = reservedAhead || reserve(PlainBodies.grownBytes(messages, 0), retry);
        return reservedAhead;
    }

    private boolean reserve(int bytes, @Nullable Runnable retry) {
        if (bytes == 0) {
            return true;
        }
        if (!room.equals(Reservation.NONE)) {
            return room.extend(bytes);
        }
        Reservation first = Reservation.forOutput(peer, bytes, retry);
        room = first == null ? room : first;
        return first != null;
    }

    /** Frees the buffer, which a timer may still refer to. @param written whether the client's output has it now */
    void release(boolean written) {
        buffer.clear().capacity(0);
        if (written) {
            room.sent();
        } else {
            room.close();
        }
    }

    @Override
    public int take(int stream, long offset, long publishedMs, ByteBuffer messages) {
        FetchedPartition partition = partitions.get(stream);
        turnTo(partition);
        long limit =
                Math.min(maxBytes, (long) partition.recordsAt + partition.maxBytes) - RecordEncoder.BATCH_HEADER_BYTES;
        int count = 0;
        for (int at = 0; at < messages.limit(); at += MessageFormat.sizeBytes(messages, at)) {
            if (buffer.isReadable() && buffer.writerIndex() + RecordEncoder.maxBytes(messages, at) > limit) {
                break;
            }
            if (!reservedAhead && !reserve(PlainBodies.grownBytes(messages, at), null)) {
                break;
            }
            reservedAhead = false;
            encoder.add(messages, at, offset - 1 + count, publishedMs, room);
            partition.nextOffset = offset + count++;
        }
        return count;
    }

    /** Moves the client over a gap that no record follows. */
    void skipToEnd(FetchedPartition partition) {
        if (!buffer.isReadable() || buffer.writerIndex() + RecordEncoder.BATCH_HEADER_BYTES <= maxBytes) {
            turnTo(partition);
            encoder.skipTo(partition.endOffset);
            partition.nextOffset = partition.endOffset;
        }
    }

    private void turnTo(FetchedPartition partition) {
        if (!partition.equals(current)) {
            end();
            current = partition;
            partition.recordsAt = buffer.writerIndex();
            encoder.begin(buffer);
        }
    }

    void end() {
        if (current != null) {
            encoder.end();
            current.recordsBytes = buffer.writerIndex() - current.recordsAt;
            current = null;
        }
    }
}
