package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.FrameOutput;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.Outflow;
import io.sluice.gateway.spi.Turn;
import io.sluice.gateway.spi.Wire;
import org.jspecify.annotations.Nullable;

/** The {@link FrameOutput} of a wire. */
public final class GatheredOutput implements FrameOutput {
    private static final int FIRST_BUFFER_BYTES = 512;
    private static final int LARGEST_FIRST_BUFFER_BYTES = 64 * 1024;

    private final Wire wire;
    private final Turn turn;
    private final LinkMeters meters;
    private final Outflow outflow;
    private final Runnable flush = this::flush;
    private @Nullable ByteBuf gathered;
    private int announcedBytes;
    private int lastBytes = FIRST_BUFFER_BYTES;
    private boolean closed;

    public GatheredOutput(Wire wire, Turn turn, LinkMeters meters) {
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
            // As much as last time: growing a buffer means copying it.
            buffer = wire.buffer(Math.min(lastBytes, LARGEST_FIRST_BUFFER_BYTES));
            gathered = buffer;
            announcedBytes = 0;
            turn.atEnd(flush);
        }
        return buffer;
    }

    @Override
    public void end(boolean delivery) {
        if (gathered == null) {
            return;
        }
        int bytes = gathered.readableBytes() - announcedBytes;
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
            buffer.release();
            return;
        }
        lastBytes = Math.max(FIRST_BUFFER_BYTES, buffer.readableBytes());
        meters.bytesOut().add(buffer.readableBytes());
        if (outflow.isBehind()) {
            // It may wait for long, and spare room is not charged.
            buffer.capacity(buffer.readableBytes());
        }
        outflow.wrote(wire.write(buffer));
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
