package io.sluice.vertxaccess;

import io.netty.channel.Channel;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpConnection;

/** Lets a long HTTP request tell its listener that it advances, so that it does not time out. Safe for any thread. */
public final class RequestProgress {
    private static final AttributeKey<Runnable> LISTENER = AttributeKey.valueOf(RequestProgress.class, "listener");

    private RequestProgress() {}

    public static void listen(Channel channel, Runnable listener) {
        channel.attr(LISTENER).set(listener);
    }

    public static void report(HttpConnection connection) {
        Channel channel = VertxSockets.channel(connection);
        IdleStateHandler idleTimeout = channel.pipeline().get(IdleStateHandler.class);
        if (idleTimeout != null) {
            channel.eventLoop().execute(idleTimeout::resetWriteTimeout);
        }
        Runnable listener = channel.attr(LISTENER).get();
        if (listener != null) {
            listener.run();
        }
    }
}
