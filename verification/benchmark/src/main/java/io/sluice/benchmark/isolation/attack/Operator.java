package io.sluice.benchmark.isolation.attack;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Calls of the admin interface that an operator's automation makes for the attackers. */
final class Operator {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Order order;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(TIMEOUT)
            .build();

    Operator(Order order) {
        this.order = order;
    }

    /** @return whether the node did it */
    boolean call(String method, String path, String body) throws IOException {
        return send(method, path, body).statusCode() < 300;
    }

    /** @throws IOException if the node refuses */
    JsonObject ask(String method, String path, String body) throws IOException {
        HttpResponse<String> answer = send(method, path, body);
        if (answer.statusCode() >= 300) {
            throw new IOException(method + " " + path + " was refused: " + answer.body());
        }
        return new JsonObject(answer.body());
    }

    private HttpResponse<String> send(String method, String path, String body) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(Target.any(order.http()) + path))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + order.adminToken())
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
