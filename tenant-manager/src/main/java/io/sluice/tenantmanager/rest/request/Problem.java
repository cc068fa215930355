package io.sluice.tenantmanager.rest.request;

import io.sluice.log.api.LogUnavailableException;
import io.sluice.log.api.NotLeaderException;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.concurrent.TimeoutException;

/**
 * An error response of the admin API, in the format of problem details (RFC 9457).
 *
 * @param code the stable name of the reason
 * @param field the request's field or parameter that is wrong, or empty
 * @param detail what is wrong and what to do about it
 */
public record Problem(int status, String code, String title, String field, String detail) {
    /** The error for a percent escape that Vert.x cannot decode, in the path or in the query. */
    public static final Problem BROKEN_ESCAPE = invalid(
            "",
            "the path or the query has a % that is not followed by two hexadecimal digits: write a literal % as %25");

    public static final Problem NOT_JSON = new Problem(
            415,
            "INVALID",
            "The body is not marked as JSON",
            "",
            "send JSON, and with it the header Content-Type: application/json");

    public static Problem invalid(String field, String detail) {
        return new Problem(400, "INVALID", "The request is not valid", field, detail);
    }

    public static Problem forbidden(String detail) {
        return new Problem(403, ErrorCode.FORBIDDEN.name(), "Permission denied", "", detail);
    }

    public static Problem notFound(String detail) {
        return new Problem(404, "NOT_FOUND", "Not found", "", detail);
    }

    public static Problem unavailable(String detail) {
        return new Problem(503, "UNAVAILABLE", "Temporarily unavailable", "", detail);
    }

    public static Problem of(Refused refused) {
        return switch (refused.reason()) {
            case INVALID -> invalid(refused.field(), refused.message());
            case FORBIDDEN -> forbidden(refused.message());
            case NOT_FOUND -> notFound(refused.message());
            case CONFLICT ->
                new Problem(
                        409,
                        "CONFLICT",
                        "The request conflicts with the current state",
                        refused.field(),
                        refused.message());
            case QUOTA_EXCEEDED ->
                new Problem(409, "QUOTA_EXCEEDED", "A quota is used up", refused.field(), refused.message());
            case UNAVAILABLE -> unavailable(refused.message());
        };
    }

    /** Returns the error for an exception. An unexpected exception gets a 500 that reveals no internals. */
    public static Problem of(Throwable failure) {
        if (failure instanceof NotLeaderException notLeader) {
            String leader = notLeader.leader();
            return unavailable("nothing was changed: "
                    + (leader.isEmpty()
                            ? "the control shard has no leader now"
                            : "node '" + leader + "' leads the control shard")
                    + "; send the request again" + (leader.isEmpty() ? " shortly" : " to that node"));
        }
        if (failure instanceof LogUnavailableException || failure instanceof TimeoutException) {
            return unavailable("it is not known whether the change was made (" + failure.getMessage()
                    + "); sending the same request again is safe");
        }
        return new Problem(
                500, "INTERNAL", "Internal error", "", "the request failed unexpectedly: see the node's log");
    }

    public void send(RoutingContext ctx) {
        JsonObject body = new JsonObject()
                .put("type", "about:blank")
                .put("title", title)
                .put("status", status)
                .put("detail", detail)
                .put("code", code);
        if (!field.isEmpty()) {
            body.put("field", field);
        }
        if (status == 503) {
            ctx.response().putHeader("Retry-After", "1");
        }
        if (status == 401) {
            ctx.response().putHeader("WWW-Authenticate", "Bearer realm=\"sluice\"");
        }
        Responses.end(ctx, status, "application/problem+json", body.toBuffer());
    }
}
