package io.sluice.gatewayeventbus;

import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

/**
 * The HTTP requests of SockJS. Pages of any origin may make them: the answers are the same for all, and no cookie logs
 * a client in. Stateless.
 */
final class SockJsRequests {
    static final int MAX_BODY_BYTES = 16 * 1024;

    private static final String ONLY_WEB_SOCKET =
            "Sluice serves SockJS over WebSocket only. The WebSocket may just have"
                    + " been too slow: connect again. Otherwise allow the transport 'websocket' in the client, and WebSocket"
                    + " upgrades in each proxy";

    private SockJsRequests() {}

    static boolean isFor(HttpServerRequest request) {
        String path = request.path();
        return path != null && (path + "/").startsWith(EventBusProtocol.PATH + "/");
    }

    static void answer(HttpServerRequest request, int entropy) {
        HttpServerResponse response = allowOrigin(request).putHeader("Cache-Control", "no-store");
        String path = request.path().substring(EventBusProtocol.PATH.length());
        // A client that falls back to polling passes the reason of a close frame on to its program.
        String close = BridgeOutput.sockJsClose(ONLY_WEB_SOCKET);
        if (request.method().equals(HttpMethod.OPTIONS)) {
            response.putHeader("Access-Control-Allow-Methods", "OPTIONS, GET, POST")
                    .putHeader("Access-Control-Allow-Headers", "Content-Type")
                    .setStatusCode(204)
                    .end();
        } else if (path.equals("/info")) {
            String info =
                    "{\"websocket\":true,\"cookie_needed\":false,\"origins\":[\"*:*\"],\"entropy\":" + entropy + "}";
            end(response, "application/json", info);
        } else if (path.isEmpty() || path.equals("/")) {
            end(response, "text/plain", "Welcome to SockJS!\n");
        } else if (path.endsWith("/xhr") || path.endsWith("/xhr_streaming")) {
            end(response, "application/javascript", close + "\n");
        } else if (path.endsWith("/eventsource")) {
            end(response, "text/event-stream", "\r\ndata: " + close + "\r\n\r\n");
        } else {
            end(response.setStatusCode(path.endsWith("/websocket") ? 400 : 404), "text/plain", ONLY_WEB_SOCKET + "\n");
        }
    }

    /** SockJS asks with credentials, and browsers then accept no wildcard. */
    private static HttpServerResponse allowOrigin(HttpServerRequest request) {
        String origin = request.getHeader("Origin");
        HttpServerResponse response = request.response().putHeader("Vary", "Origin");
        return origin == null
                ? response.putHeader("Access-Control-Allow-Origin", "*")
                : response.putHeader("Access-Control-Allow-Origin", origin)
                        .putHeader("Access-Control-Allow-Credentials", "true");
    }

    private static void end(HttpServerResponse response, String type, String body) {
        response.putHeader("Content-Type", type + "; charset=UTF-8").end(body);
    }
}
