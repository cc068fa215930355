package io.sluice.cli.s3;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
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

    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);

    MockBucket() throws IOException {
        server.createContext("/", this::answer);
        server.start();
    }

    String url(String host) {
        return "http://" + host + ":" + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String url = exchange.getRequestURI().toString();
        requests.add(exchange.getRequestHeaders().getFirst("Host") + url + " "
                + exchange.getRequestHeaders().getFirst("Authorization"));
        try (exchange) {
            if (exchange.getRequestMethod().equals("HEAD")) {
                objectHeaders.forEach(exchange.getResponseHeaders()::add);
                exchange.sendResponseHeaders(200, -1);
                return;
            }
            String part =
                    bodies.keySet().stream().filter(url::contains).findAny().orElse(null);
            byte[] body = (part == null ? "<Error><Code>" + refusal + "</Code></Error>" : bodies.get(part))
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(part == null ? 403 : 200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
