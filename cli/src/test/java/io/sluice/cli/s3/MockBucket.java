package io.sluice.cli.s3;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A server on loopback that answers as a store does, by a part of the request's URL. It refuses all else with 403. */
final class MockBucket implements AutoCloseable {
    final Map<String, String> bodies = new ConcurrentHashMap<>();
    final Map<String, String> objectHeaders = new ConcurrentHashMap<>();
    /** Host, URL and authorization. */
    final List<String> requests = new CopyOnWriteArrayList<>();

    volatile String refusal = "AccessDenied";

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final int port = vertx.createHttpServer()
            .requestHandler(this::answer)
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();

    String url(String host) {
        return "http://" + host + ":" + port;
    }

    private void answer(HttpServerRequest request) {
        String url = request.uri();
        requests.add(request.getHeader("Host") + url + " " + request.getHeader("Authorization"));
        String part = bodies.keySet().stream().filter(url::contains).findAny().orElse(null);
        if (request.method().equals(HttpMethod.HEAD)) {
            objectHeaders.forEach(request.response()::putHeader);
            request.response().end();
        } else if (part == null) {
            request.response().setStatusCode(403).end("<Error><Code>" + refusal + "</Code></Error>");
        } else {
            request.response().end(bodies.get(part));
        }
    }

    @Override
    public void close() {
        vertx.close().await();
    }
}
