package io.sluice.tenantmanager.rest.request;

import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;

/**
 * Writes responses on the event loop of their connection, as the listener for clients requires. Safe for any thread.
 */
public final class Responses {
    private Responses() {}

    /** Completes once the client's socket has taken the response, or is closed. */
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
