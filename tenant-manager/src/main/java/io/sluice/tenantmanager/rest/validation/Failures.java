package io.sluice.tenantmanager.rest.validation;

import io.sluice.tenantmanager.rest.request.Problem;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import io.vertx.openapi.validation.ValidatorException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The router's failure handler. It turns validation failures and the exceptions of handlers into error responses. */
public final class Failures implements Handler<RoutingContext> {
    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);
    private static final Pattern PARTITION =
            Pattern.compile("/v1/tenants/[^/]+/groups/([a-z0-9._-]+)~(0|[1-9][0-9]{0,2})(/|$)");

    private final int maxBodyBytes;
    private final JsonObject description;

    public Failures(int maxBodyBytes, JsonObject description) {
        this.maxBodyBytes = maxBodyBytes;
        this.description = description;
    }

    @Override
    public void handle(RoutingContext ctx) {
        if (ctx.failure() instanceof HttpClosedException) {
            // The client has disconnected in the middle of its request.
            return;
        }
        if (ctx.response().headWritten()) {
            ctx.response().reset();
            return;
        }
        problem(ctx).send(ctx);
    }

    private Problem problem(RoutingContext ctx) {
        Throwable failure = ctx.failure();
        if (ctx.statusCode() == 413) {
            return new Problem(
                    413,
                    "TOO_LARGE",
                    "The request is too large",
                    "",
                    "a request body may have at most " + maxBodyBytes
                            + " bytes (admin.maxBodyBytes): send less at once");
        }
        if (failure instanceof ValidatorException violation) {
            return problemOf(violation, ctx);
        }
        if (failure != null && failure.getCause() instanceof ValidatorException violation) {
            return problemOf(violation, ctx);
        }
        if (failure instanceof HttpException refused && refused.getStatusCode() == 400) {
            return Problem.BROKEN_ESCAPE;
        }
        if (failure instanceof DecodeException) {
            return Problem.invalid("", BrokenJson.describe(ctx.body().buffer()));
        }
        if (failure == null && ctx.statusCode() < 500) {
            return new Problem(
                    ctx.statusCode(), "INVALID", "The request is not valid", "", "status " + ctx.statusCode());
        }
        LOG.error("{} {} failed", ctx.request().method(), ctx.request().path(), failure);
        return failure == null
                ? Problem.of(new IllegalStateException("status " + ctx.statusCode()))
                : Problem.of(failure);
    }

    private Problem problemOf(ValidatorException violation, RoutingContext ctx) {
        Matcher partition = PARTITION.matcher(ctx.normalizedPath());
        BodyFields fields = new BodyFields(description, ctx.request().method().name(), ctx.normalizedPath());
        Problem problem = new SchemaProblems(fields).of(violation, ctx.body().buffer());
        return problem.field().equals("group") && partition.lookingAt()
                ? Problem.invalid(
                        "group",
                        "this request cannot address one partition: name the group '" + partition.group(1) + "'")
                : problem;
    }
}
