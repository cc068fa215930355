package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Endpoint;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.WireReceiver;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.http.WebSocketFrame;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A WebSocket; what is written in one call is one binary message. */
public final class WebSocketWire extends ChannelWire {
    private static final short NORMAL = 1000;
    private static final short POLICY_VIOLATION = 1008;
    private static final int MAX_REASON_BYTES = 123;

    /** The messages in one read are taken apart at once, and a small one costs much more than its bytes. */
    private static final int BINARY_READ_BYTES = 16 * 1024;

    private static final int TEXT_READ_BYTES = 4 * 1024;

    private static final int OWN_BYTES = 10_400;

    private final ServerWebSocket socket;
    private final Endpoint.WebSocket endpoint;
    private final int maxBytes;
    /** Charges the incomplete message that Netty buffers. The inherited inflow charges what the protocol buffers. */
    private final Inflow messages;

    private @Nullable BytesBeforeLogin beforeLogin;
    private boolean closeSent;

    public WebSocketWire(
            ServerWebSocket socket,
            Endpoint.WebSocket endpoint,
            ConnectionMemory memory,
            LongSupplier nowNs,
            GatewaySettings settings) {
        super(VertxSockets.handlerContext(socket), memory, nowNs, settings);
        this.socket = socket;
        this.endpoint = endpoint;
        this.maxBytes = settings.maxFrameBytes();
        this.messages = new ChargedInflow(memory, this::read, nowNs, settings.writeStallTimeoutMs());
    }

    @Override
    public String subprotocol() {
        return endpoint.subprotocol();
    }

    @Override
    public String uri() {
        return socket.query() == null ? socket.path() : socket.path() + "?" + socket.query();
    }

    @Override
    public void open(ClientConnection connection, WireReceiver receiver) {
        ChannelPipeline pipeline = channel.pipeline();
        outflow.whenWritable(connection::writable);
        beforeLogin = BytesBeforeLogin.guard(pipeline, () -> {
            read(false);
            connection.broken(Wire.TOO_MUCH_BEFORE_LOGIN);
        });
        WebSocketInflow.start(pipeline, messages, connection);
        PingResponses.start(context, outflow, () -> connection.received(0));
        if (endpoint.text()) {
            ReadSizes.bound(channel, () -> TEXT_READ_BYTES);
            outflow.flushBy(gatherWrites(pipeline));
            readText(connection, receiver);
        } else {
            ReadSizes.bound(channel, () -> Math.min(BINARY_READ_BYTES, messages.maxReadBytes()));
            socket.frameHandler(frame -> readBinary(frame, connection, receiver));
        }
        socket.pongHandler(pong -> connection.received(0));
        watchEnd(connection, receiver);
    }

    private void readText(ClientConnection connection, WireReceiver receiver) {
        socket.textMessageHandler(text -> Guard.serve(this, () -> receiver.read(text)));
        socket.binaryMessageHandler(bytes -> {
            if (endpoint.subprotocol().isEmpty()) {
                Guard.serve(this, () -> receiver.read(VertxSockets.unwrap(bytes)));
            } else {
                connection.broken("subprotocol " + endpoint.subprotocol() + " takes text messages, got binary");
            }
        });
        socket.frameHandler(frame -> {
            if (frame.isClose()) {
                leave(connection);
            }
        });
    }

    private void readBinary(WebSocketFrame frame, ClientConnection connection, WireReceiver receiver) {
        if (frame.isText()) {
            connection.broken("subprotocol " + endpoint.subprotocol() + " takes binary messages, got text");
        } else if (frame.isBinary() || frame.isContinuation()) {
            Guard.serve(this, () -> receiver.read(VertxSockets.unwrap(frame.binaryData())));
        } else if (frame.isClose()) {
            leave(connection);
        } else {
            connection.received(0);
        }
    }

    private void watchEnd(ClientConnection connection, WireReceiver receiver) {
        socket.exceptionHandler(cause -> {
            // A connection that breaks is no mistake of the client's; the close handler follows.
            if (!(cause instanceof HttpClosedException)) {
                String bound = "WebSocket (a message may have " + maxBytes + " bytes): ";
                connection.broken(bound + cause.getMessage());
            }
        });
        // When the node drains, the protocol notifies the client itself.
        socket.shutdownHandler(listenerEnds -> {});
        socket.closeHandler(end -> {
            messages.close();
            inflow.close();
            receiver.closed();
        });
    }

    /**
     * Responds to the client's close frame, and closes the channel. If a shutdown handler is set, Vert.x does not
     * respond to that frame, but sends its own if the channel is closed through it.
     */
    private void leave(ClientConnection connection) {
        connection.leaving();
        if (closeSent) {
            // The client's frame is the response to the node's close frame, and a second one would be an error.
            var unused = context.close();
            return;
        }
        closeSent = true;
        var unused = context.writeAndFlush(new CloseWebSocketFrame(NORMAL, "")).addListener(sent -> {
            var unusedToo = context.close();
        });
    }

    @Override
    public List<X509Certificate> certificates() {
        return ClientCertificates.of(socket.sslSession(), socket.headers());
    }

    @Override
    public int socketBytes() {
        return accepted.heapBytes() + OWN_BYTES;
    }

    @Override
    public boolean login(long tenantId, int weight) {
        boolean room = accepted.login(tenantId, weight);
        if (room && beforeLogin != null) {
            beforeLogin.end();
        }
        return room;
    }

    /**
     * Allocates on the heap, because a message is split into WebSocket frames whose memory is not released explicitly.
     */
    @Override
    public ByteBuf buffer(int bytes) {
        return Unpooled.buffer(bytes);
    }

    @Override
    public Future<Void> write(ByteBuf bytes) {
        return socket.writeBinaryMessage(VertxSockets.wrap(bytes));
    }

    @Override
    public Future<Void> write(String text) {
        return socket.writeTextMessage(text);
    }

    /** Sends a WebSocket ping, to which clients respond automatically. */
    @Override
    public Future<Void> ping() {
        return socket.writePing(Buffer.buffer(0));
    }

    /**
     * Combines the writes of one turn into one system call. Otherwise Vert.x flushes each message.
     *
     * @return a task that flushes the buffered writes at once
     */
    static Runnable gatherWrites(ChannelPipeline pipeline) {
        var gatherer =
                new FlushConsolidationHandler(FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true);
        ChannelHandlerContext own =
                pipeline.addFirst("flushConsolidation", gatherer).context(gatherer);
        return () -> {
            pipeline.flush();
            own.flush();
        };
    }

    /** Sends as much of the reason as fits into the close frame. */
    @Override
    public void close(String reason) {
        accepted.logout();
        if (!socket.isClosed() && !closeSent) {
            closeSent = true;
            // If a shutdown handler is set, Vert.x leaves even this close to it.
            socket.shutdownHandler(null);
            socket.close(reason.isEmpty() ? NORMAL : POLICY_VIOLATION, shortened(reason));
        }
    }

    private static String shortened(String reason) {
        int end = Math.min(reason.length(), MAX_REASON_BYTES);
        while (ByteBufUtil.utf8Bytes(reason, 0, end) > MAX_REASON_BYTES) {
            end--;
        }
        return reason.substring(0, end);
    }
}
