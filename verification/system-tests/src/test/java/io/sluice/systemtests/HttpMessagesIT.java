package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.nodes.EmbeddedNodes;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Transactions, requests and selectors with plain HTTP calls. */
@Timeout(180)
class HttpMessagesIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final String tenant = "http-" + UUID.randomUUID();
    private String key;

    @BeforeEach
    void onboard() throws IOException {
        key = node.onboard(tenant, new JsonObject(), "jobs/mail", "jobs/dead", "bills/open");
    }

    private JsonObject admin(String method, String path, String json) throws IOException {
        return new JsonObject(node.local().admin(method, "/v1/tenants/" + tenant + path, json.replace('\'', '"')));
    }

    private String authorization() {
        return "Basic " + Base64.getEncoder().encodeToString((tenant + ":" + key).getBytes(StandardCharsets.UTF_8));
    }

    private CompletableFuture<JsonObject> begin(String op, String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.local().http() + "/messages/" + op))
                .header("Authorization", authorization())
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> new JsonObject(response.body()));
    }

    /** The code of the refusal, or OK. */
    private String post(String op, String json) {
        return begin(op, json).join().getString("code", "OK");
    }

    private JsonObject receive(String queue, String where) {
        return begin("receive", "{'queue':'%s','where':'%s','waitMs':60000}".formatted(queue, where))
                .join()
                .getJsonArray("messages")
                .getJsonObject(0);
    }

    private void publish(String queue, int total) {
        assertThat(post(
                        "publish",
                        "{'queue':'%s','body':'m%d','headers':{'total':'%d'}}".formatted(queue, total, total)))
                .isEqualTo("OK");
    }

    private String commit(String group, JsonObject acked, String to, boolean mandatory) {
        return post(
                "transaction",
                "{'group':'%s','ack':['%s'],'mandatory':%b,'publish':[{'queue':'%s','body':'result'}]}"
                        .formatted(group, acked.getString("receipt"), mandatory, to));
    }

    @Test
    void noOriginIsAllowedByDefault() throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(node.local().http() + "/messages/publish"))
                .header("Origin", "https://shop.example");
        HttpResponse<String> preflight = HTTP.send(
                request.copy()
                        .header("Access-Control-Request-Method", "POST")
                        .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(preflight.statusCode()).isEqualTo(403);
        assertThat(preflight.body()).contains("gateway.allowedOrigins");

        // A proxy may serve the page and this route under one origin.
        HttpResponse<String> call = HTTP.send(
                request.header("Authorization", authorization())
                        .POST(HttpRequest.BodyPublishers.ofString("{\"queue\":\"jobs/mail\",\"body\":\"m\"}"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(call.statusCode()).isEqualTo(200);
        assertThat(List.of(preflight, call))
                .allMatch(response -> response.headers()
                        .firstValue("Access-Control-Allow-Origin")
                        .isEmpty());
    }

    @Test
    void aSelectedMessageIsCommittedOnceAndOnlyWithARoute() throws IOException {
        admin("PUT", "/groups/bills/queues/news", "{'form':'topic'}");
        publish("jobs/mail", 2);
        publish("jobs/mail", 120);
        JsonObject large = receive("jobs/mail", "total > 100");
        assertThat(large.getString("body")).isEqualTo("m120");
        assertThat(commit("jobs", large, "bills/news", true)).isEqualTo("NO_ROUTE");
        assertThat(commit("jobs", large, "bills/open", true)).isEqualTo("OK");
        assertThat(commit("jobs", large, "bills/open", true)).isEqualTo("CONFLICT");
        assertThat(post(
                        "settle",
                        "{'action':'ack','receipts':['%s']}"
                                .formatted(receive("bills/open", "").getString("receipt"))))
                .isEqualTo("OK");
        node.awaitEmpty(tenant, "bills/open");
        node.awaitHeld(tenant, "jobs/mail", 1);
    }

    @Test
    void aRequeueCanHaveAReason() {
        publish("jobs/mail", 1);
        String settle = "{'action':'%s','reason':%s,'receipts':['%s']}";
        String receipt = receive("jobs/mail", "").getString("receipt");
        assertThat(begin("settle", settle.formatted("requeue", "7", receipt))
                        .join()
                        .encode())
                .contains("reason must be a string");
        assertThat(post("settle", settle.formatted("requeue", "'<b>busy</b>'", receipt)))
                .isEqualTo("OK");
        JsonObject again = receive("jobs/mail", "");
        assertThat(again.getJsonObject("headers").getMap())
                .containsEntry("total", "1")
                .containsEntry("sluice-failure-reason", "<b>busy</b>")
                .containsKeys("sluice-failure-time", "sluice-failure-consumer");
        assertThat(begin("settle", settle.formatted("ack", "'done'", again.getString("receipt")))
                        .join()
                        .encode())
                .contains("The reason is not stored");
    }

    @Test
    void settingsWithoutEffectGetWarnings() {
        assertThat(begin("publish", "{'queue':'jobs/mail','body':'a','ttlMs':60000}")
                        .join())
                .isEqualTo(JsonObject.of("confirmed", true));
        JsonObject published = begin("publish?delayMs=5", "{'queue':'jobs/mail','body':'b','afterMs':5,'priority':9}")
                .join();
        assertThat(published.getJsonArray("warnings").encode())
                .contains("'afterMs' has no effect", "'?delayMs' has no effect", "priority in a queue without");
        JsonObject received =
                begin("receive", "{'queue':'jobs/mail','leaseMillis':5}").join();
        assertThat(received.getJsonArray("warnings").encode()).contains("'leaseMillis' has no effect");
    }

    @Test
    void resultsGoIntoMemoryButNotOutOfIt() throws IOException {
        for (String group : List.of("live", "fast")) {
            admin("PUT", "/groups/" + group, "{'storage':'memory','queues':[{'name':'q'}]}");
        }
        publish("jobs/mail", 1);
        JsonObject onDisk = receive("jobs/mail", "");
        assertThat(commit("jobs", onDisk, "live/q", true)).isEqualTo("FORBIDDEN");
        assertThat(commit("jobs", onDisk, "live/q", false)).isEqualTo("OK");
        JsonObject inMemory = receive("live/q", "");
        assertThat(commit("live", inMemory, "bills/open", false)).isEqualTo("FORBIDDEN");
        assertThat(commit("bills", inMemory, "bills/open", false)).isEqualTo("FORBIDDEN");
        assertThat(commit("live", inMemory, "fast/q", false)).isEqualTo("OK");
        assertThat(receive("fast/q", "").getString("body")).isEqualTo("result");
    }

    @Test
    void aRequestGetsItsReplies() {
        var asked = begin("request", "{'queue':'jobs/mail','body':'?','count':2,'timeoutMs':60000}");
        String address = receive("jobs/mail", "").getJsonObject("headers").getString("reply-to");
        for (String text : List.of("noon", "twelve")) {
            assertThat(post("reply", "{'to':'%s','body':'%s'}".formatted(address, text)))
                    .isEqualTo("OK");
        }
        assertThat(asked.join().getJsonArray("replies"))
                .containsExactlyInAnyOrder(JsonObject.of("body", "noon"), JsonObject.of("body", "twelve"));
    }

    @Test
    void aRepeatedSequenceIsStoredOnce() throws IOException {
        for (int sequence : List.of(1, 1, 2)) {
            assertThat(post("publish", "{'queue':'jobs/mail','body':'a','producer':'till','seq':" + sequence + "}"))
                    .isEqualTo("OK");
        }
        assertThat(node.queue(tenant, "jobs/mail").getLong("depth")).isEqualTo(2);
    }

    @Test
    void aRedriveTakesASelector() throws IOException {
        publish("jobs/dead", 2);
        publish("jobs/dead", 120);
        String path = "/groups/jobs/queues/dead/redrive";
        assertThatThrownBy(() -> admin("POST", path, "{'where':'total >'}")).hasMessageContaining("at its end");
        admin("POST", path, "{'to':'mail','where':'total > 100'}");
        assertThat(receive("jobs/mail", "").getString("body")).isEqualTo("m120");
        node.awaitHeld(tenant, "jobs/dead", 1);
    }

    @Test
    void aTenantOverItsQuotaDeletesAKey() throws IOException {
        admin("PUT", "/groups/jobs/queues/prices", "{'form':'state'}");
        String value = "{'queue':'jobs/prices','key':'tea','body':'3.10'}";
        assertThat(post("publish", value)).isEqualTo("OK");
        admin("PATCH", "", "{'limits':{'storageBytes':1}}");
        Eventually.holds(() -> used("storageBytes") > 1, () -> "the storage is not reported");
        assertThat(post("publish", value)).isEqualTo("QUOTA_EXCEEDED");
        assertThat(post("publish", "{'queue':'jobs/mail','key':'tea','body':''}"))
                .isEqualTo("QUOTA_EXCEEDED");
        assertThat(post("publish", value.replace("3.10", ""))).isEqualTo("OK");
        node.awaitEmpty(tenant, "jobs/prices");
    }

    private long used(String limit) throws IOException {
        return admin("GET", "/usage", "")
                .getJsonObject("usage")
                .getJsonObject(limit)
                .getLong("used");
    }

    @Test
    void wrongAndAbandonedCallsLeaveNoConnection() throws IOException {
        URI server = URI.create(node.local().http());
        try (Socket socket = new Socket(server.getHost(), server.getPort())) {
            String head = "POST /messages/receive HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\nAuthorization: ";
            socket.getOutputStream().write((head + authorization() + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            Eventually.holds(() -> used("connections") == 1, () -> "the call is not counted");
        }
        for (String body : List.of("", "null", "[]", "{", "{'queue':'jobs/mail'}")) {
            assertThat(post("publish", body)).as(body).isEqualTo("BAD_FRAME");
        }
        assertThat(post("request", "{'queue':'jobs/none','body':'?','timeoutMs':60000}"))
                .isEqualTo("NOT_FOUND");
        assertThat(post("reply", "{'to':'nobody','body':'!'}")).isNotEqualTo("OK");
        key = "slk_wrong";
        assertThat(post("publish", "{}")).isEqualTo("UNAUTHENTICATED");
        Eventually.holds(() -> used("connections") == 0, () -> "a connection is left");
    }
}
