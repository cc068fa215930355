package io.sluice.tenantmanager.rest.access;

import io.sluice.tenantmanager.admission.OpenOperations;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.rest.request.Caller;
import io.sluice.tenantmanager.rest.request.Problem;
import io.vertx.core.Handler;
import io.vertx.ext.web.RoutingContext;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A handler of the admin API that counts each request of a tenant against the rate limit {@code operations.perSecond}.
 * It responds with 429 if the tenant is over that rate, or has too many requests in progress; see
 * {@link OpenOperations}. Requests of operators are not counted.
 */
public final class OperationCharge implements Handler<RoutingContext> {
    private final OpenOperations operations;

    public OperationCharge(OpenOperations operations) {
        this.operations = operations;
    }

    @Override
    public void handle(RoutingContext ctx) {
        Principal key = Caller.of(ctx).tenant();
        Verdict.Refused refused = key == null ? null : operations.open(key.tenantId());
        if (refused != null) {
            long seconds = Math.max(1, (refused.retryAfterMs() + 999) / 1_000);
            ctx.response().putHeader("Retry-After", Long.toString(seconds));
            new Problem(429, refused.code().name(), "Too many requests", "", refused.message()).send(ctx);
            return;
        }
        if (key != null) {
            // If writing the response fails, the end handler runs more than once.
            AtomicBoolean closed = new AtomicBoolean();
            ctx.addEndHandler(ended -> {
                if (closed.compareAndSet(false, true)) {
                    operations.close(key.tenantId());
                }
            });
        }
        ctx.next();
    }
}
