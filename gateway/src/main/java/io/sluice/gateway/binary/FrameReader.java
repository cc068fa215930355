package io.sluice.gateway.binary;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.api.dialect.Dialect;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.InputScheduler;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.WireReceiver;
import io.sluice.protocol.frame.BadFrame;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.FrameDecoder;
import io.sluice.protocol.frame.FrameType;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the bytes of one binary client into frames, and serves them.
 *
 * <p>A turn of the event loop serves frames for a limited time. The remaining input waits for the
 * {@link InputScheduler}, and nothing more is read meanwhile.
 *
 * <p><em>Invariants:</em> frames are served in the order of their arrival, and all of them before the connection is
 * reported as closed. <em>Confined to:</em> one event loop.
 */
final class FrameReader implements WireReceiver {
    private final ClientConnection connection;
    private final Consumer<Frame> requests;
    private final LinkMeters meters;
    private final Inflow inflow;
    private final Wire wire;
    private final InputScheduler.Share share;
    private final FrameDecoder decoder;
    private final boolean translated;
    private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>();
    private final Runnable goOn = this::goOn;
    private long waitingBytes;
    private int frameCount;
    private boolean goesOnLater;
    private boolean closed;
    private boolean dropped;

    FrameReader(
            ClientConnection connection,
            Consumer<Frame> requests,
            LinkMeters meters,
            Wire wire,
            InputScheduler.Share share,
            @Nullable Dialect dialect) {
        this.requests = requests;
        this.translated = dialect != null;
        this.decoder = new FrameDecoder(
                FrameType.Sender.CLIENT, Wire.MAX_BYTES_BEFORE_LOGIN, dialect == null ? null : dialect::read);
        this.connection = connection;
        this.meters = meters;
        this.inflow = wire.inflow();
        this.wire = wire;
        this.share = share;
    }

    /** The client may send frames of this size from now on. */
    void maxFrameBytes(int bytes) {
        decoder.maxFrameBytes(bytes);
    }

    @Override
    public void read(ByteBuf bytes) {
        meters.bytesIn().add(bytes.readableBytes());
        connection.received(bytes.readableBytes());
        if (dropped) {
            return;
        }
        if (waiting.isEmpty() && admits(bytes)) {
            serve(bytes);
        }
        if (bytes.isReadable() && !dropped) {
            postpone(bytes);
        }
    }

    /**
     * Returns whether the bytes may be served now. The middle of a large frame always may, because it is only copied
     * into the frame. Postponing it would charge its memory twice.
     */
    private boolean admits(ByteBuf bytes) {
        if (decoder.pendingBytes() + bytes.readableBytes() < decoder.frameBytes()) {
            share.admitAnyway();
            return true;
        }
        return share.admits();
    }

    private void serve(ByteBuf bytes) {
        frameCount = 0;
        int from = bytes.readerIndex();
        BadFrame bad = decoder.decodeCopies(bytes, this::accept);
        share.served(frameCount, bytes.readerIndex() - from);
        if (bad != null) {
            if (bad.offset() == 0 && HttpByMistake.isRequest(bytes, from)) {
                answer(HttpByMistake.RESPONSE);
            }
            bytes.skipBytes(bytes.readableBytes());
            // The following bytes cannot be decoded, and may be the rest of a large frame.
            wire.read(false);
            connection.broken(
                    bad.message() + " (byte " + bad.offset() + " of the connection)" + hint(decoder.brokenType()));
        } else if (!charge(decoder.pendingBytes(), decoder.frameBytes())) {
            drop();
        } else if (inflow.isFrameReserved()) {
            decoder.expectWhole();
        }
    }

    /** CONNECT is the same in format 0. These two frames are the first to differ. */
    private String hint(@Nullable FrameType broken) {
        boolean differs = broken == FrameType.PUBLISH || broken == FrameType.SUBSCRIBE;
        return differs && !translated ? "; a client of format 0 needs the port that format0.port opens" : "";
    }

    /** Writes a plain text for a client of another protocol, ahead of the error frame. */
    private void answer(String text) {
        ByteBuf bytes = wire.buffer(text.length()).writeBytes(text.getBytes(US_ASCII));
        wire.outflow().wroteResponse(text.length(), wire.write(bytes));
    }

    private void accept(Frame frame) {
        frameCount++;
        meters.framesIn().add(1);
        requests.accept(frame);
        if (!share.hasTime()) {
            decoder.pause();
        }
    }

    private boolean charge(int partBytes, int frameBytes) {
        return frameCount > 0
                ? inflow.onFramesProcessed(partBytes, frameBytes)
                : inflow.onPartialFrame(partBytes, frameBytes);
    }

    private void postpone(ByteBuf bytes) {
        if (waiting.isEmpty()) {
            wire.read(false);
            goesOnLater = true;
            share.continueLater(goOn);
        }
        waiting.addLast(Unpooled.copiedBuffer(bytes));
        waitingBytes += bytes.readableBytes();
        if (!inflow.postpone(bytes.readableBytes(), waitingBytes)) {
            drop();
        }
    }

    /** Refuses the client and drops all further input, because there is no memory for it. */
    private void drop() {
        dropped = true;
        waiting.clear();
        release(waitingBytes);
        connection.overloaded();
    }

    private void goOn() {
        while (!waiting.isEmpty() && share.admits()) {
            ByteBuf first = waiting.getFirst();
            int before = first.readableBytes();
            serve(first);
            if (dropped) {
                break;
            }
            release(before - first.readableBytes());
            if (!first.isReadable()) {
                waiting.removeFirst();
            }
        }
        if (!waiting.isEmpty()) {
            share.continueLater(goOn);
            return;
        }
        goesOnLater = false;
        if (closed) {
            end();
        } else {
            wire.read(true);
        }
    }

    private void release(long bytes) {
        waitingBytes -= bytes;
        inflow.charge(-bytes);
    }

    @Override
    public void closed() {
        closed = true;
        if (!goesOnLater) {
            end();
        }
    }

    private void end() {
        decoder.close();
        connection.closed();
    }
}
