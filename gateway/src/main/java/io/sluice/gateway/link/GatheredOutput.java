package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.FrameOutput;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LoopTurn;
import io.sluice.gateway.spi.Outflow;
import io.sluice.gateway.spi.Wire;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link FrameOutput} of a wire. */
public final class GatheredOutput implements FrameOutput {
    private static final int FIRST_BUFFER_BYTES = 512;
    private static final int LARGEST_FIRST_BUFFER_BYTES = 64 * 1024;

    private final Wire wire;
    private final LoopTurn turn;
    private final LinkMeters meters;
    private final Outflow outflow;
    private final Runnable flush = this::flush;
    private final List<InsertedBytes> inserts = new ArrayList<>(0);
    private @Nullable ByteBuf gathered;
    private int announcedBytes;
    private int insertedBytes;
    private int lastBytes = FIRST_BUFFER_BYTES;
    private boolean closed;

    private record InsertedBytes(int at, ByteBuf bytes) {}

    public GatheredOutput(Wire wire, LoopTurn turn, LinkMeters meters) {
        this.wire = wire;
        this.turn = turn;
        this.meters = meters;
        this.outflow = wire.outflow();
    }

    @Override
    public ByteBuf begin() {
        if (closed) {
            return Unpooled.buffer();
        }
        ByteBuf buffer = gathered;
        if (buffer == null) {
            // Allocate as much as last time, because growing a buffer copies it.
            buffer = wire.buffer(Math.min(lastBytes, LARGEST_FIRST_BUFFER_BYTES));
            gathered = buffer;
            announcedBytes = 0;
            insertedBytes = 0;
            turn.atEnd(flush);
        }
        return buffer;
    }

    @Override
    public void insert(int at, ByteBuf bytes) {
        if (gathered != null) {
            inserts.add(new InsertedBytes(at, bytes.retain()));
            insertedBytes += bytes.readableBytes();
        }
    }

    @Override
    public void end(boolean delivery) {
        if (gathered == null) {
            return;
        }
        int bytes = gathered.readableBytes() + insertedBytes - announcedBytes;
        announcedBytes += bytes;
        if (delivery) {
            outflow.deliver(bytes);
        } else {
            outflow.answer(bytes);
        }
        meters.framesOut().add(1);
    }

    private void flush() {
        ByteBuf buffer = gathered;
        if (buffer == null) {
            return;
        }
        gathered = null;
        if (closed) {
            withInserts(buffer).release();
            return;
        }
        lastBytes = Math.max(FIRST_BUFFER_BYTES, buffer.readableBytes());
        meters.bytesOut().add(buffer.readableBytes() + insertedBytes);
        if (outflow.isBehind()) {
            // The buffer may wait for long, and its spare capacity is not charged.
            buffer.capacity(buffer.readableBytes());
        }
        outflow.wrote(wire.write(withInserts(buffer)));
    }

    /** Returns the buffer combined with the inserted bytes, and takes ownership of it. */
    private ByteBuf withInserts(ByteBuf buffer) {
        if (inserts.isEmpty()) {
            return buffer;
        }
        CompositeByteBuf all = buffer.alloc().compositeBuffer(2 * inserts.size() + 1);
        for (InsertedBytes insert : inserts) {
            all.addComponent(true, buffer.readRetainedSlice(insert.at - buffer.readerIndex()));
            all.addComponent(true, insert.bytes);
        }
        inserts.clear();
        return all.addComponent(true, buffer);
    }

    @Override
    public void close() {
        if (!closed) {
            flush();
            closed = true;
            wire.close("");
        }
    }

    @Override
    public void abort() {
        closed = true;
        flush();
        wire.abort();
    }
}
