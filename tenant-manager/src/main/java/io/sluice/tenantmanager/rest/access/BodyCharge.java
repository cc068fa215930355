package io.sluice.tenantmanager.rest.access;

import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.rest.request.Caller;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.spi.BodyMemory;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;

/**
 * A handler of the admin API that reserves a tenant's memory for the body of its request, from before the body is read
 * until the response has ended. It responds with 503 if the tenant's memory limit does not allow that. Requests of
 * operators reserve nothing.
 */
public final class BodyCharge implements Handler<RoutingContext> {
    /** A Content-Length with more digits may not fit into an int. */
    private static final int MAX_DIGITS = 9;

    private final BodyMemory memory;
    private final Directory directory;
    private final int maxBodyBytes;

    public BodyCharge(BodyMemory memory, Directory directory, int maxBodyBytes) {
        this.memory = memory;
        this.directory = directory;
        this.maxBodyBytes = maxBodyBytes;
    }

    @Override
    public void handle(RoutingContext ctx) {
        Principal key = Caller.of(ctx).tenant();
        int bytes = bodyBytes(ctx.request());
        if (key == null || bytes == 0) {
            ctx.next();
            return;
        }
        TenantView tenant = directory.tenant(key.tenantId());
        Runnable release = memory.take(key.tenantId(), tenant == null ? 1 : tenant.weight(), bytes);
        if (release == null) {
            Problem.unavailable("the tenant's share of this node's memory is too full for the request body:"
                            + " send the request again later")
                    .send(ctx);
        } else {
            ctx.addEndHandler(ended -> release.run());
            ctx.next();
        }
    }

    /**
     * Returns the bytes to reserve: the Content-Length, or the maximum for a body of unknown length. The result never
     * exceeds the maximum, because a later handler refuses a larger body.
     */
    private int bodyBytes(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        if (length == null) {
            return request.getHeader(HttpHeaders.TRANSFER_ENCODING) == null ? 0 : maxBodyBytes;
        }
        return length.length() > MAX_DIGITS ? maxBodyBytes : Math.min(maxBodyBytes, Integer.parseInt(length));
    }
}
