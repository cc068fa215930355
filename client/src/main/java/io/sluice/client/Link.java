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
 * One TCP connection from the client to a node. It encodes and decodes frames, and tracks whether the client should
 * switch to another node.
 *
 * <p>Two timers of {@link ClientSession} watch the server. {@link #tick} closes the connection after about three
 * heartbeat intervals of silence. {@link #probe} detects an unresponsive server sooner, but only marks the connection
 * as {@linkplain #isToBeLeft to be left}.
 *
 * <p>Small frames that are sent in one iteration of the event loop are combined into one write. <em>Confined to:</em>
 * the client's event loop.
 */
final class Link {
    private static final int OUT_BYTES = 1024;
    /** The number of {@link #probe} calls without a response after which the client tries another server. */
    private static final int MAX_UNANSWERED = 6;

    /** The number of {@link #probe} calls after which an idle server is probed although no response is due. */
    private static final int MAX_IDLE = 8;

    private final NetSocket socket;
    private final Context loop;
    private final FrameDecoder decoder;
    private Consumer<Frame> frames = frame -> {};
    private Consumer<String> lost = reason -> {};
    private ByteBuf out = Unpooled.EMPTY_BUFFER;
    private boolean closed;
    private boolean hasReceived;
    private boolean sentSinceTick;
    private int silentTicks;
    private boolean dismissed;
    /** The attempts at other servers that must still fail before the client may stay despite a GOAWAY. */
    private int untriedCount;

    private boolean pinned;
    private boolean sentSinceReceived;
    private int unansweredProbes;
    private int idleProbes;

    Link(NetSocket socket, Context loop, int maxFrameBytes) {
        this.socket = socket;
        this.loop = loop;
        this.decoder = new FrameDecoder(Sender.SERVER, maxFrameBytes);
        VertxSockets.readBorrowed(socket, this::received);
        socket.exceptionHandler(failure -> end("connection failed: " + failure.getMessage()));
        socket.closeHandler(nothing -> end(
                hasReceived
                        ? "connection closed by the server"
                        : "the server closed the connection without a response; if it requires TLS, connect with TLS"
                                + WrongPort.OR_OTHER_PROTOCOL));
    }

    /**
     * @param onFrame receives each frame
     * @param onLost receives, once, the reason why the connection ended, unless {@link #close} ended it
     */
    void handlers(Consumer<Frame> onFrame, Consumer<String> onLost) {
        frames = onFrame;
        lost = onLost;
    }

    /** Buffers a frame, and sends it in a later task of the event loop. */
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

    /** Sends a frame at once, without copying its messages. The caller keeps its reference to {@code body}. */
    void sendNow(Carrier frame, ByteBuf body) {
        if (closed) {
            return;
        }
        flush();
        note(frame);
        ByteBuf head = Unpooled.buffer(256);
        FrameEncoder.encodeHead(frame, head);
        // Write head and body separately, because Netty would merge a composite buffer on the heap before it copies it
        // for the system call.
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

    /**
     * Returns whether the connection has carried request-reply traffic or transactions. Switching nodes could make
     * those fail, so the client then ignores the server's suggestion to switch to the leader.
     */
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
        sentSinceReceived = true;
        VertxSockets.handlerContext(socket).writeAndFlush(bytes).addListener(written -> {
            if (!written.isSuccess()) {
                loop.runOnContext(now -> end("write failed: " + written.cause().getMessage()));
            }
        });
    }

    /**
     * Closes the connection if the server has been silent for too long. Call it twice per heartbeat interval.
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
     * Sends a heartbeat if the server has been silent since the last write, or has been idle for longer. A server
     * responds to it at once. Call this method regularly.
     */
    void probe() {
        if (sentSinceReceived ? ++unansweredProbes > 1 : ++idleProbes >= MAX_IDLE) {
            send(new Heartbeat());
        }
    }

    /**
     * Records that the server has sent GOAWAY, which asks the client to switch to another node.
     *
     * @param otherCount the number of connection attempts that it takes to try all other nodes
     */
    void dismissed(int otherCount) {
        dismissed = true;
        untriedCount = Math.max(1, otherCount);
    }

    /** Records a failed attempt at another server. If all fail and this server confirms again, the client stays. */
    void refusedElsewhere() {
        untriedCount--;
    }

    /** Returns whether the client should move, because this server has sent GOAWAY or does not respond. */
    boolean isToBeLeft() {
        return dismissed || unansweredProbes >= MAX_UNANSWERED;
    }

    /** Returns whether the connection has ended because a frame exceeded {@link ClientOptions#maxFrameBytes}. */
    boolean gotOversizedFrame() {
        return decoder.isOversized();
    }

    /** Sends the buffered frames and closes the connection, without calling {@code onLost}. */
    void close() {
        flush();
        if (!closed) {
            closed = true;
            socket.close();
        }
    }

    private void received(ByteBuf bytes) {
        silentTicks = 0;
        sentSinceReceived = false;
        unansweredProbes = 0;
        idleProbes = 0;
        String mistake = hasReceived ? null : WrongPort.mistake(bytes);
        hasReceived = true;
        BadFrame bad = closed || mistake != null ? null : decoder.decodeCopies(bytes, this::dispatch);
        decoder.expectWhole();
        if (mistake != null) {
            end(mistake);
        } else if (bad != null) {
            end("the server sent an invalid frame, at byte " + bad.offset() + ": " + bad.message());
        }
    }

    /** Passes a frame to the handler, unless an earlier frame has ended the connection. */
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
