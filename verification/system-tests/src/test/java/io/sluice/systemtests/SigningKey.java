package io.sluice.systemtests;

import io.sluice.benchmark.drivers.SqsCredentials;
import io.sluice.local.LocalNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;

/** A key that signs requests as clients of SQS do. */
record SigningKey(String account, String id, String secret) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Its home group is {@code orders}. */
    static SigningKey create(LocalNode node, String tenant) throws IOException {
        String path = "/v1/tenants/" + tenant;
        JsonObject wanted = new JsonObject()
                .put("name", "sdk")
                .put("permissions", JsonArray.of("publish:*/*", "consume:*/*", "manage:*/*"))
                .put("signing", new JsonObject().put("group", "orders"));
        JsonObject made = new JsonObject(node.admin("POST", path + "/keys", wanted.encode()));
        return new SigningKey(
                new JsonObject(node.admin("GET", path, "")).getString("account"),
                made.getJsonObject("signing").getString("accessKeyId"),
                made.getString("key"));
    }

    HttpResponse<String> call(LocalNode node, String action, JsonObject parameters) throws Exception {
        URI address = URI.create(node.http() + "/");
        byte[] body = parameters.encode().getBytes(StandardCharsets.UTF_8);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(address).POST(HttpRequest.BodyPublishers.ofByteArray(body));
        new SqsCredentials(address, "eu-central-1", id, secret)
                .jsonHeaders(action, body)
                .forEach(request::header);
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
