package io.sluice.client;

import io.sluice.protocol.Message;
import io.sluice.vertxaccess.VertxVersion;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.jspecify.annotations.Nullable;

/** Creates clients that run on the application's own Vert.x 5 instance. Closing such a client leaves Vert.x open. */
public final class VertxSluice {
    private VertxSluice() {}

    /** As {@link #connectAsync(Vertx, ClientOptions)}, to a {@link SluiceUrl} and with default options. */
    public static Future<VertxClient> connectAsync(Vertx vertx, @Nullable String url) {
        try {
            return connectAsync(vertx, ClientOptions.builder().url(url).build());
        } catch (IllegalArgumentException wrongUrl) {
            return Future.failedFuture(wrongUrl);
        }
    }

    /**
     * Connects without blocking. The client is closed when the calling verticle is undeployed. If the caller is not a
     * verticle, the client is closed with Vert.x, after the verticles have stopped or have had 10 s to stop. In that
     * case the client's consumers end before the verticles stop. The options' listener is called on the caller's
     * context.
     *
     * @return a future that fails as {@link SluiceClient#connect} does
     */
    public static Future<VertxClient> connectAsync(Vertx vertx, ClientOptions options) {
        try {
            VertxVersion.require();
        } catch (IllegalStateException tooOld) {
            return Future.failedFuture(tooOld);
        }
        return VertxClient.connect(vertx, options);
    }

    /**
     * As {@link SluiceClient#connect}, on one event loop of this Vert.x. The client is closed when the calling verticle
     * is undeployed, or else with Vert.x, as for {@link #connectAsync(Vertx, ClientOptions)}. Its handlers run on
     * threads of its own.
     *
     * @throws IllegalStateException on an event loop, since this blocks
     */
    @SuppressWarnings("ReferenceEquality") // Compares identities.
    public static SluiceClient connect(Vertx vertx, ClientOptions options) {
        VertxVersion.require();
        Context current = Vertx.currentContext();
        if (Context.isOnEventLoopThread() && current != null && current.owner() == vertx) {
            throw new IllegalStateException("VertxSluice.connect would block this event loop: call connectAsync");
        }
        CallerContext caller = CallerContext.of(vertx);
        SluiceClient client = new SluiceClient(options, options.listener(), vertx, false);
        Runnable removeHook = caller.atEnd(client::closeConsumersInBackground, client::closeInBackground);
        if (removeHook == null) {
            throw CallerContext.ended();
        }
        var unused = client.released().thenRun(removeHook);
        return client.start();
    }

    /**
     * Returns a message with this body and its content type, to which a message key, headers or a delay can be added.
     *
     * @param body as for {@link VertxPublisher#write}
     * @throws IllegalArgumentException for a body of another type
     */
    public static Message message(Object body) {
        return VertxBodies.encode(body);
    }
}
