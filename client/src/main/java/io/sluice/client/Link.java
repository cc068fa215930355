package io.sluice.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.frame.BadFrame;
import io.sluice.protocol.frame.Carrier;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.FrameDecoder;
import io.sluice.protocol.frame.FrameEncoder;
import io.sluice.protocol.frame.FrameType;
import io.sluice.protocol.frame.FrameType.Sender;
import io.sluice.protocol.frame.Heartbeat;
import io.sluice.protocol.frame.Publish;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.Context;
import io.vertx.core.net.NetSocket;
import java.util.function.Consumer;

/**
 * One connection: frames in, frames out, and whether either side has been heard lately.
 *
 * <p>Small frames that gather in a turn of the event loop leave in one write at its end. <em>Confined to:</em> the
 * client's event loop.
 */
final class Link {
    private static final int OUT_BYTES = 1024;
    /** Calls of {@link #probe} without an answer after which another server is sought. */
    private static final int MAX_UNANSWERED = 6;

    /** Calls of {@link #probe} after which a silent server is asked although it owes no answer. */
    private static final int MAX_IDLE = 8;

    private final NetSocket socket;
    private final Context loop;
    private final FrameDecoder decoder;
    private Consumer<Frame> frames = frame -> {};
    private Consumer<String> lost = reason -> {};
    private ByteBuf out = Unpooled.EMPTY_BUFFER;
    private boolean closed;
    private boolean heard;
    private boolean sentSinceTick;
    private int silentTicks;
    private boolean dismissed;
    /** Attempts at other servers that have to fail before a dismissed client may stay. */
    private int untriedCount;

    private boolean pinned;
    private boolean sentSinceHeard;
    private int unansweredProbes;
    private int idleProbes;

    Link(NetSocket socket, Context loop, int maxFrameBytes) {
        this.socket = socket;
        this.loop = loop;
        this.decoder = new FrameDecoder(Sender.SERVER, maxFrameBytes);
        VertxSockets.readBorrowed(socket, this::received);
        socket.exceptionHandler(failure -> end("connection failed: " + failure.getMessage()));
        socket.closeHandler(nothing -> end(
                heard
                        ? "connection closed by the server"
                        : "the server closed the connection without an answer; if it wants TLS, connect with TLS"
                                + WrongPort.OR_OTHER_PROTOCOL));
    }

    /**
     * @param onFrame takes each frame
     * @param onLost told once why the connection ended, unless {@link #close} ended it
     */
    void handlers(Consumer<Frame> onFrame, Consumer<String> onLost) {
        frames = onFrame;
        lost = onLost;
    }

    /** Sends at the end of this turn. */
    void send(Frame frame) {
        if (closed) {
            return;
        }
        if (!out.isReadable()) {
            out = Unpooled.buffer(OUT_BYTES);
            loop.runOnContext(nothing -> flush());
        }
        note(frame);
        FrameEncoder.encode(frame, out);
    }

    /** Sends now, the messages without a copy; {@code body} stays the caller's. */
    void sendNow(Carrier frame, ByteBuf body) {
        if (closed) {
            return;
        }
        flush();
        note(frame);
        ByteBuf head = Unpooled.buffer(256);
        FrameEncoder.encodeHead(frame, head);
        // Netty would merge a composite buffer on the heap, before it copies that for the system call.
        var unused = VertxSockets.handlerContext(socket).write(head);
        write(body.retainedSlice());
    }

    private void note(Frame sent) {
        pinned |= switch (sent.type()) {
            case OPEN_REPLIES, REPLY -> true;
            case PUBLISH -> ((Publish) sent).isTransaction();
            default -> false;
        };
    }

    /** Whether it has carried requests, replies or transactions, which can fail when it ends. */
    boolean isPinned() {
        return pinned;
    }

    void flush() {
        if (out.isReadable() && !closed) {
            ByteBuf bytes = out;
            out = Unpooled.EMPTY_BUFFER;
            write(bytes);
        }
    }

    private void write(ByteBuf bytes) {
        sentSinceTick = true;
        sentSinceHeard = true;
        VertxSockets.handlerContext(socket).writeAndFlush(bytes).addListener(written -> {
            if (!written.isSuccess()) {
                loop.runOnContext(now -> end("write failed: " + written.cause().getMessage()));
            }
        });
    }

    /**
     * To be called twice a heartbeat interval.
     *
     * @return whether a heartbeat is due because nothing was sent since the last tick
     */
    boolean tick(int maxSilentTicks) {
        silentTicks++;
        if (silentTicks > maxSilentTicks) {
            end("the server was silent for " + silentTicks / 2.0 + " heartbeat intervals");
            return false;
        }
        boolean due = !sentSinceTick;
        sentSinceTick = false;
        return due;
    }

    /**
     * To be called regularly: asks a server for a sign of life that has been silent since something was sent to it, or
     * for a longer time. A server answers that at once.
     */
    void probe() {
        if (sentSinceHeard ? ++unansweredProbes > 1 : ++idleProbes >= MAX_IDLE) {
            send(new Heartbeat());
        }
    }

    /** The server asked its clients to go elsewhere. @param otherCount attempts that reach all other servers */
    void dismissed(int otherCount) {
        dismissed = true;
        untriedCount = Math.max(1, otherCount);
    }

    /** Another server did not take the client. If none does and this one confirms again, the client stays. */
    void refusedElsewhere() {
        untriedCount--;
    }

    /** Whether another server would be better: this one sends its clients away, or does not answer. */
    boolean isToBeLeft() {
        return dismissed || unansweredProbes >= MAX_UNANSWERED;
    }

    /** Whether it has ended because a frame exceeded {@link ClientOptions#maxFrameBytes}. */
    boolean gotOversizedFrame() {
        return decoder.isOversized();
    }

    /** Closes without telling {@code onLost}; what was sent before still goes out. */
    void close() {
        flush();
        if (!closed) {
            closed = true;
            socket.close();
        }
    }

    private void received(ByteBuf bytes) {
        silentTicks = 0;
        sentSinceHeard = false;
        unansweredProbes = 0;
        idleProbes = 0;
        String mistake = heard ? null : WrongPort.mistake(bytes);
        heard = true;
        BadFrame bad = closed || mistake != null ? null : decoder.decodeCopies(bytes, this::dispatch);
        decoder.expectWhole();
        if (mistake != null) {
            end(mistake);
        } else if (bad != null) {
            end("the server sent something that is no frame, at byte " + bad.offset() + ": " + bad.message());
        }
    }

    /** A frame before this one may have ended the connection. */
    private void dispatch(Frame frame) {
        if (untriedCount <= 0 && (frame.type() == FrameType.CONFIRM || frame.type() == FrameType.SETTLED)) {
            dismissed = false;
        }
        if (!closed) {
            frames.accept(frame);
        }
    }

    private void end(String reason) {
        if (!closed) {
            closed = true;
            socket.close();
            lost.accept(reason);
        }
    }
}
