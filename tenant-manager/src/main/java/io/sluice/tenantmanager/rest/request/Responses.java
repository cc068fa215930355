package io.sluice.tenantmanager.rest.request;

import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;

/**
 * Writes an HTTP response on the event loop of its connection. Handlers run on worker threads, but the server's
 * listener requires that a connection is written only from its own event loop. Safe for any thread.
 */
public final class Responses {
    private Responses() {}

    /** Sends the response. The future completes once it is written to the socket, or the socket is closed. */
    public static Future<Void> end(RoutingContext ctx, int status, String type, Buffer body) {
        Context loop = VertxRuntime.contextOf(ctx.request());
        if (VertxRuntime.isOnEventLoop(loop)) {
            return ctx.response()
                    .setStatusCode(status)
                    .putHeader("Content-Type", type)
                    .end(body);
        }
        return Future.future(
                done -> loop.runOnContext(now -> end(ctx, status, type, body).onComplete(done)));
    }
}
