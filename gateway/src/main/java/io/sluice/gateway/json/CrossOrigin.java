package io.sluice.gateway.json;

import io.sluice.protocol.ErrorCode;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.List;
import java.util.Set;

/**
 * Lets web pages of the allowed origins make {@link JsonHttpCall}s, by cross-origin resource sharing (CORS).
 *
 * <p>It never allows a browser's own credentials, such as a client certificate. A page must set the header
 * {@code Authorization} itself, and for that the browser first asks with a <em>preflight</em> request. Immutable.
 */
final class CrossOrigin {
    private static final String ANY = "*";
    private static final String PREFLIGHT_CACHE_SECONDS = "600";

    private final Set<String> origins;

    CrossOrigin(List<String> origins) {
        this.origins = Set.copyOf(origins);
    }

    /** Adds the headers that every response to the request needs. Returns true if it has responded to a preflight. */
    boolean intercept(HttpServerRequest request) {
        HttpServerResponse response = request.response();
        if (!origins.isEmpty()) {
            response.putHeader(HttpHeaders.VARY, "Origin");
        }
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        if (origin == null) {
            return false;
        }
        boolean allowed = origins.contains(ANY) || origins.contains(origin);
        if (allowed) {
            response.putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, origins.contains(ANY) ? ANY : origin)
                    .putHeader(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, "Retry-After");
        }
        if (!isPreflight(request)) {
            return false;
        }
        if (allowed) {
            // The wildcard admits headers such as traceparent, but never Authorization.
            response.putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS, "Authorization, Content-Type, *")
                    .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_METHODS, "POST")
                    .putHeader(HttpHeaders.ACCESS_CONTROL_MAX_AGE, PREFLIGHT_CACHE_SECONDS)
                    .setStatusCode(204)
                    .end();
        } else {
            String remedy = "the page's origin is not allowed: ask an operator to add it to gateway.allowedOrigins";
            JsonHttpResponse.refusal(ErrorCode.FORBIDDEN, remedy, 0).send(response);
        }
        return true;
    }

    /** A request with a body is no preflight. It takes the usual path, which limits bodies. */
    private static boolean isPreflight(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return request.method().equals(HttpMethod.OPTIONS)
                && request.headers().contains(HttpHeaders.ACCESS_CONTROL_REQUEST_METHOD)
                && !request.headers().contains(HttpHeaders.TRANSFER_ENCODING)
                && (length == null || length.equals("0"));
    }
}
