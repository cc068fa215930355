package io.sluice.gateway.api;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/** What is done to a client's socket through Netty, bypassing Vert.x. Safe for any thread. */
public final class Channels {
    private Channels() {}

    /** A number that changes when the socket takes a part of the writes that wait. Only on the channel's event loop. */
    public static long writeProgress(Channel channel) {
        ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
        return waiting == null
                ? 0
                : ((long) System.identityHashCode(waiting.current()) << 32) + waiting.currentProgress();
    }

    /** Writes and releases a message. Vert.x does not release those that it has queued when a connection closes. */
    public static Future<Void> write(ChannelHandlerContext from, Object message) {
        ChannelFuture writing = from.writeAndFlush(message);
        if (writing.isSuccess()) {
            return Future.succeededFuture();
        }
        Promise<Void> done = Promise.promise();
        var unused = writing.addListener(written -> done.complete(null, written.cause()));
        return done.future();
    }
}
