package io.sluice.gateway.binary;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.Dialect;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.Outflow;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Turn;
import io.sluice.gateway.spi.Wire;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.FrameEncoder;
import io.sluice.protocol.frame.FrameType;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Frames to one binary client: what a turn makes is encoded into one buffer and written once. */
final class BinaryLink implements ClientLink {
    private static final int FIRST_BUFFER_BYTES = 512;
    private static final int LARGEST_FIRST_BUFFER_BYTES = 64 * 1024;

    private final Wire wire;
    private final Turn turn;
    private final LinkMeters meters;
    private final Outflow outflow;
    private final Runnable flush = this::flush;
    private BiConsumer<Frame, ByteBuf> encoder = FrameEncoder::encode;
    private @Nullable ByteBuf gathered;
    private IntConsumer whenConnected = maxFrameBytes -> {};
    private int lastBytes = FIRST_BUFFER_BYTES;
    private boolean closed;

    BinaryLink(Wire wire, Turn turn, LinkMeters meters) {
        this.wire = wire;
        this.turn = turn;
        this.meters = meters;
        this.outflow = wire.outflow();
    }

    @Override
    public Peer peer() {
        return wire;
    }

    @Override
    public String protocol() {
        return meters.link();
    }

    /** @param task called with the largest size of a frame when the client is logged in */
    void whenConnected(IntConsumer task) {
        whenConnected = task;
    }

    /** Call it before the first frame is sent. */
    void speak(Dialect dialect) {
        encoder = dialect::write;
    }

    @Override
    public boolean resumable() {
        return true;
    }

    @Override
    public void send(Frame frame) {
        if (closed) {
            return;
        }
        ByteBuf buffer = gathered;
        if (buffer == null) {
            // As much as last time: growing a buffer means copying it.
            buffer = wire.buffer(Math.min(lastBytes, LARGEST_FIRST_BUFFER_BYTES));
            gathered = buffer;
            turn.atEnd(flush);
        }
        int before = buffer.readableBytes();
        encoder.accept(frame, buffer);
        int bytes = buffer.readableBytes() - before;
        if (frame.type() == FrameType.DELIVER || frame.type() == FrameType.REPLIED) {
            outflow.deliver(bytes);
        } else {
            outflow.answer(bytes);
        }
        meters.framesOut().add(1);
        if (frame instanceof Connected connected) {
            whenConnected.accept(connected.maxFrameBytes());
        }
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
