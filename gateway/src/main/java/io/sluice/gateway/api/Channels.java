package io.sluice.gateway.api;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/** What is done to a client's socket through Netty, bypassing Vert.x. Safe for any thread. */
public final class Channels {
    private Channels() {}

    /** Closes at once. The channel's own {@code close} is that of Vert.x, which waits for the client to read. */
    public static void abort(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            var unused = first.close();
        }
    }

    /** Writes and releases a message. Vert.x does not release those that it has queued when a connection closes. */
    public static Future<Void> write(ChannelHandlerContext from, Object message) {
        Promise<Void> done = Promise.promise();
        var unused = from.writeAndFlush(message).addListener(written -> done.complete(null, written.cause()));
        return done.future();
    }
}
