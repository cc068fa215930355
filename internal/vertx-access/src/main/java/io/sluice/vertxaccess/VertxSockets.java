package io.sluice.vertxaccess;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.internal.http.WebSocketInternal;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.ConnectionBase;
import java.net.InetSocketAddress;

/** Reaches the channels and buffers of Netty behind those of Vert.x. Nothing here copies bytes. Safe for any thread. */
public final class VertxSockets {
    private VertxSockets() {}

    /** The place of Vert.x's handler in the socket's pipeline. */
    public static ChannelHandlerContext handlerContext(NetSocket socket) {
        return ((NetSocketInternal) socket).channelHandlerContext();
    }

    public static ChannelHandlerContext handlerContext(ServerWebSocket socket) {
        return ((WebSocketInternal) socket).channelHandlerContext();
    }

    public static ChannelHandlerContext handlerContext(HttpConnection connection) {
        return ((ConnectionBase) connection).channelHandlerContext();
    }

    public static Channel channel(HttpConnection connection) {
        return ((ConnectionBase) connection).channel();
    }

    /** Vert.x reports this address from now on, instead of that of the socket's peer. */
    public static void overrideRemoteAddress(Channel channel, InetSocketAddress address) {
        channel.attr(ConnectionBase.REMOTE_ADDRESS_OVERRIDE).set(SocketAddress.inetSocketAddress(address));
    }

    /** Passes Netty's own buffers to the handler, which must release them. */
    public static void readUncopied(NetSocket socket, Handler<Object> handler) {
        ((NetSocketInternal) socket).messageHandler(handler);
    }

    /** Passes Netty's own buffers to the handler, and releases each when that returns. Never pause such a socket. */
    public static void readBorrowed(NetSocket socket, Handler<ByteBuf> handler) {
        readUncopied(socket, message -> {
            ByteBuf bytes = (ByteBuf) message;
            try {
                handler.handle(bytes);
            } finally {
                bytes.release();
            }
        });
    }

    public static ByteBuf unwrap(Buffer buffer) {
        return ((BufferInternal) buffer).getByteBuf();
    }

    public static Buffer wrap(ByteBuf bytes) {
        return BufferInternal.buffer(bytes);
    }

    /** Closes at once. The channel's own {@code close} is that of Vert.x, which waits for the client to read. */
    public static void abort(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            var unused = first.close();
        }
    }
}
