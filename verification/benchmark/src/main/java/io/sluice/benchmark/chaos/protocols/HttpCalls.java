package io.sluice.benchmark.chaos.protocols;

import io.sluice.local.LocalNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Messages over HTTP, received with leases. */
public final class HttpCalls implements ProtocolClient {
    public static final String NAME = "http";
    private static final String QUEUE = GROUP + "/" + NAME;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final JsonArray receipts = new JsonArray();
    private final String url;
    private final String authorization;

    public HttpCalls(LocalNode node, TenantLogin login) {
        this.url = node.http() + "/messages/";
        this.authorization = "Basic " + base64((login.tenant() + ":" + login.key()).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void publish(int number, String key, byte[] body) throws IOException, InterruptedException {
        JsonObject message = JsonObject.of("queue", QUEUE, "key", key, "bodyBase64", base64(body));
        post("publish", message.put("headers", JsonObject.of(ID_HEADER, String.valueOf(number))));
    }

    @Override
    public List<Consumed> receive() throws IOException, InterruptedException {
        JsonObject request =
                JsonObject.of("queue", QUEUE, "maxMessages", BATCH_COUNT, "waitMs", WAIT_MS, "leaseMs", LEASE_MS);
        List<Consumed> messages = new ArrayList<>();
        receipts.clear();
        for (Object each : post("receive", request).getJsonArray("messages")) {
            JsonObject message = (JsonObject) each;
            receipts.add(message.getString("receipt"));
            byte[] body = Base64.getDecoder().decode(message.getString("bodyBase64", ""));
            messages.add(new Consumed(message.getString("key", ""), body, message.getInteger("deliveryCount")));
        }
        return messages;
    }

    @Override
    public boolean ack() throws IOException, InterruptedException {
        return post("settle", JsonObject.of("action", "ack", "receipts", receipts)).getJsonArray("states").stream()
                .allMatch("done"::equals);
    }

    private JsonObject post(String op, JsonObject body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + op))
                .timeout(Duration.ofMillis(TIMEOUT_MS))
                .header("Authorization", authorization)
                .POST(HttpRequest.BodyPublishers.ofString(body.encode()))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(op + ": " + response.body());
        }
        return new JsonObject(response.body());
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
