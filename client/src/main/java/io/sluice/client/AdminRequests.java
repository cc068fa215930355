package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Sends the blocking HTTP requests of a {@link ManagedQueue} to the admin API, with a tenant's API key, and turns error
 * responses into exceptions. Safe for any thread.
 */
final class AdminRequests {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int OK = 200;
    private static final int PENDING = 202;
    private static final int INVALID = 400;

    private final HttpClient http;
    private final URI server;
    private final String authorization;

    AdminRequests(HttpClient http, URI server, String tenant, String key) {
        this.http = http;
        this.server = server;
        this.authorization =
                "Basic " + Base64.getEncoder().encodeToString((tenant + ":" + key).getBytes(StandardCharsets.UTF_8));
    }

    JsonObject send(String method, String path, @Nullable JsonObject body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(server.resolve(path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(TIMEOUT)
                .header("Authorization", authorization)
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body.encode()));
        if (body != null) {
            request.header("Content-Type", "application/json");
        }
        try {
            return read(http.send(request.build(), HttpResponse.BodyHandlers.ofString()));
        } catch (IOException e) {
            throw new SluiceException(ErrorCode.UNAVAILABLE, "no response from " + server + ": " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SluiceException(ErrorCode.UNAVAILABLE, "interrupted while waiting for " + server);
        }
    }

    private JsonObject read(HttpResponse<String> response) {
        JsonObject answer;
        try {
            answer = new JsonObject(response.body());
        } catch (DecodeException e) {
            throw new SluiceException(
                    ErrorCode.UNAVAILABLE,
                    server + " responded " + response.statusCode() + " without JSON: is it a node's HTTP port?");
        }
        String detail = answer.getString("detail", "status " + response.statusCode());
        return switch (response.statusCode()) {
            case OK -> answer;
            case PENDING ->
                throw new SluiceException(ErrorCode.UNAVAILABLE, "the change is accepted, but not effective yet");
            case INVALID -> throw new IllegalArgumentException(answer.getString("field", "request") + ": " + detail);
            default -> throw new SluiceException(code(answer.getString("code", "")), detail);
        };
    }

    private static ErrorCode code(String name) {
        return Arrays.stream(ErrorCode.values())
                .filter(code -> code.name().equals(name))
                .findFirst()
                .orElse(ErrorCode.INTERNAL);
    }
}
