package io.sluice.app.operator;

import io.sluice.app.start.Readiness;
import io.sluice.config.SluiceConfig;
import io.sluice.gateway.api.FailedLogins;
import io.sluice.metrics.MicrometerMeters;
import io.sluice.tenantmanager.api.AdminTokens;
import io.sluice.tenantmanager.api.Credential;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves what is not a client's WebSocket: health to anyone, metrics and the admin interface to the operator.
 *
 * <p>Safe for any event loop.
 */
public final class OperatorRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(OperatorRoutes.class);
    private static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";

    /** A body of 10,000 bytes and more. */
    private static final int LARGE_BODY_DIGITS = 5;

    private static final int READ_ANSWER_MS = 500;

    private final Vertx vertx;
    private final Readiness readiness;
    private final MicrometerMeters meters;
    private final Predicate<@Nullable String> isOperator;
    private final Predicate<@Nullable String> admits;
    private final FailedLogins wrongTokens = new FailedLogins();
    private final Handler<HttpServerRequest> admin;
    private final ConsoleRoutes console = new ConsoleRoutes(System.getProperty("sluice.console.dir", ""));

    /** @param admits whether an Authorization header is right: any other is answered late */
    public OperatorRoutes(
            Vertx vertx,
            Readiness readiness,
            MicrometerMeters meters,
            Predicate<@Nullable String> isOperator,
            Predicate<@Nullable String> admits,
            Handler<HttpServerRequest> admin) {
        this.vertx = vertx;
        this.readiness = readiness;
        this.meters = meters;
        this.isOperator = isOperator;
        this.admits = admits;
        this.admin = admin;
    }

    boolean isFromOperator(HttpServerRequest request) {
        return isOperator.test(request.getHeader(HttpHeaders.AUTHORIZATION));
    }

    /** Every path. A wrong token is answered like a wrong key: later, the more of them come from its address. */
    public void all(HttpServerRequest request) {
        String given = request.getHeader(HttpHeaders.AUTHORIZATION);
        if (given != null && admits.test(given)) {
            serve(request);
            return;
        }
        boolean unread = leaveBodyUnread(request);
        long delayMs = given == null
                ? 0
                : wrongTokens.countAndGetDelayMs(request.remoteAddress().hostAddress(), System.nanoTime());
        if (delayMs == 0) {
            serve(request);
            return;
        }
        request.pause();
        vertx.setTimer(delayMs, id -> {
            if (!request.response().closed()) {
                serve(request);
                if (!unread) {
                    request.resume();
                }
            }
        });
    }

    /**
     * Reads no more of a stranger's request if its body is large: the connection ends soon after the answer, so that
     * the client can read it. Answers whether it is so.
     */
    private boolean leaveBodyUnread(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        boolean small = length == null || length.length() < LARGE_BODY_DIGITS;
        if (small && request.getHeader(HttpHeaders.TRANSFER_ENCODING) == null) {
            return false;
        }
        request.pause();
        HttpServerResponse response = request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        response.endHandler(answered ->
                vertx.setTimer(READ_ANSWER_MS, id -> request.connection().close()));
        return true;
    }

    private void serve(HttpServerRequest request) {
        String path = request.path();
        if (path != null && path.equals("/metrics")) {
            metrics(request);
        } else if (path != null && (path.startsWith("/v1/") || path.startsWith("/api/"))) {
            admin.handle(request);
        } else if (!console.serves(request)) {
            health(request);
        }
    }

    /** What clients' listeners serve when the operator has a listener of its own: no token of the operator counts. */
    public void clients(HttpServerRequest request) {
        String given = request.getHeader(HttpHeaders.AUTHORIZATION);
        if ("/metrics".equals(request.path()) || given != null && given.regionMatches(true, 0, "Bearer ", 0, 7)) {
            boolean unused = leaveBodyUnread(request);
            problem(request, 404, "Not found", "the operator's paths are at admin.host and admin.port");
        } else {
            all(request);
        }
    }

    /** What the clients' HTTP port serves with these settings. */
    public Handler<HttpServerRequest> atGateway(SluiceConfig.AdminSettings settings, AdminTokens adminTokens) {
        if (settings.host().isEmpty()) {
            return this::all;
        }
        return request -> {
            if (!showsJwt(request, adminTokens)) {
                clients(request);
            } else if (Boolean.parseBoolean(settings.signOnAtGateway())) {
                all(request);
            } else {
                boolean unused = leaveBodyUnread(request);
                problem(
                        request,
                        404,
                        "Not found",
                        "this port does not accept operators' roles: open the console at admin.tlsPort or"
                                + " admin.port of admin.host, or have admin.signOnAtGateway set");
            }
        };
    }

    /** A configured admin token may look like a JWT. */
    private static boolean showsJwt(HttpServerRequest request, AdminTokens adminTokens) {
        String given = request.getHeader(HttpHeaders.AUTHORIZATION);
        String token = given != null && given.regionMatches(true, 0, "Bearer ", 0, 7)
                ? given.substring(7).strip()
                : "";
        return new Credential.Key("", token).isToken() && !adminTokens.contains(token);
    }

    private void health(HttpServerRequest request) {
        String path = request.path() == null ? "" : request.path();
        switch (path) {
            case "/healthz" -> alive(request);
            case "/readyz" -> ready(request);
            case "/ws" -> {
                request.response().putHeader(HttpHeaders.UPGRADE, "websocket");
                problem(request, 426, "Upgrade required", "clients connect here with a WebSocket: ws://HOST:PORT/ws");
            }
            default -> problem(request, 404, "Not found", "there is nothing at " + path);
        }
    }

    private void alive(HttpServerRequest request) {
        String failure = readiness.failure();
        JsonObject body = failure.isEmpty()
                ? JsonObject.of("status", "up")
                : JsonObject.of("status", "stalled", "reason", failure);
        answer(request, failure.isEmpty() ? 200 : 503, "application/json", body.encode());
    }

    private void ready(HttpServerRequest request) {
        List<String> missing = readiness.missing();
        JsonObject body = new JsonObject().put("ready", missing.isEmpty()).put("missing", new JsonArray(missing));
        answer(request, missing.isEmpty() ? 200 : 503, "application/json", body.encode());
    }

    private void metrics(HttpServerRequest request) {
        if (!isFromOperator(request)) {
            request.response().putHeader("WWW-Authenticate", "Bearer");
            problem(
                    request,
                    401,
                    "Unauthenticated",
                    "/metrics needs Authorization: Bearer <admin token>; a tenant's API key reads"
                            + " /v1/tenants/TENANT/metrics");
            return;
        }
        // A scrape reads thousands of series: not on a loop that serves messages.
        vertx.executeBlocking(meters::scrape, false)
                .onSuccess(text -> answer(request, 200, TEXT, text))
                .onFailure(cause -> {
                    LOG.error("the scrape failed", cause);
                    problem(request, 500, "Internal error", "the scrape failed; see the node's log");
                });
    }

    private static void problem(HttpServerRequest request, int status, String title, String detail) {
        JsonObject body = new JsonObject()
                .put("type", "about:blank")
                .put("title", title)
                .put("status", status)
                .put("detail", detail);
        answer(request, status, "application/problem+json", body.encode());
    }

    private static void answer(HttpServerRequest request, int status, String type, String body) {
        if (request.response().ended() || request.response().closed()) {
            return;
        }
        request.response()
                .setStatusCode(status)
                .putHeader(HttpHeaders.CONTENT_TYPE, type)
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
                .end(body);
    }
}
