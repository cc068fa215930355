package io.sluice.gateway.api;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.core.net.impl.VertxHandler;

/**
 * Moves the parts of HTTP bodies to the heap before Vert.x gets them. Every HTTP listener needs it.
 *
 * <p>Vert.x queues the parts of a request that is paused or waits behind another, and does not release them when the
 * connection closes. Pooled direct memory would be lost for good. Vert.x makes this copy otherwise, only later.
 */
public final class HeapBodies extends ChannelInboundHandlerAdapter {
    private HeapBodies() {}

    /** For the connection handler of an HTTP/1 server. */
    public static void install(HttpConnection connection) {
        ChannelHandlerContext vertx = ((ConnectionBase) connection).channelHandlerContext();
        vertx.pipeline().addBefore(vertx.name(), "heapBodies", new HeapBodies());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpContent part && part.content().isReadable()) {
            context.fireChannelRead(part.replace(VertxHandler.safeBuffer(part.content())));
        } else {
            context.fireChannelRead(message);
        }
    }
}
