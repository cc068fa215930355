package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.proto.trace.v1.Span;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.Receipt;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SharedNodes.class)
@Timeout(180)
class TracingIT {
    private static final String QUEUES = "/groups/shop/queues/";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String context = SpanCollector.newTraceparent();
    private final Message order =
            Message.of("secret").withKey("k ü&1").withHeaders(Map.of("message-id", "o-1", "traceparent", context));

    @Test
    void followsAMessageThroughNacksIntoTheDeadLetterQueue(Account account) throws Exception {
        SluiceClient client = shop(account);
        client.publisher("shop").publish("orders", order).join();
        client.consumer("shop/orders", ConsumerOptions.DEFAULT, got -> got.nack(true, 0));
        assertThat(events(account, "orders/trace?id=o-1", 6))
                .containsExactly("published", "delivered", "nacked", "delivered", "nacked", "dead-lettered");

        Receipt receipt = client.receiver("shop/dead").receive(1, 20_000).get(0).receipt();
        client.transaction()
                .ack(receipt)
                .publish("shop/small", Message.of("done"))
                .commit()
                .join();

        assertThat(events(account, "dead/trace?key=k+%C3%BC%261", 8)).endsWith("dead-lettered", "delivered", "acked");
        assertThat(events(account, "orders/trace?id=" + context.split("-", -1)[1], 8))
                .hasSize(8);
        assertThat(events(account, "small/trace?id=o-1", 0)).isEmpty();
        List<Span> spans = SharedNodes.SPANS.await(context, "", 11);
        assertThat(spans)
                .hasSize(11)
                .extracting(Span::getName)
                .containsOnly(
                        "publish shop/orders",
                        "wait shop/orders",
                        "deliver shop/orders",
                        "settle shop/orders",
                        "remove shop/orders",
                        "wait shop/dead",
                        "deliver shop/dead",
                        "settle shop/dead");
        assertThat(spans.toString()).contains("STATUS_CODE_ERROR").doesNotContain("secret", "\"o-1\"");

        String narrow = account.newKey("narrow", "consume:shop/orders");
        String path = account.node().http() + "/v1/tenants/" + account.name() + QUEUES;
        assertThat(call(account, narrow, path + "orders/trace?id=o-1", "").encode())
                .contains("k ü&1")
                .doesNotContain("shop/dead");
        assertThat(call(account, narrow, path + "dead/trace?id=o-1", "").getInteger("status"))
                .isEqualTo(403);
        assertThat(account.admin("GET", QUEUES + "orders/trace?id=o-1", "").encode())
                .doesNotContain("k ü&1");
    }

    @Test
    void showsRejectedAndExpiredMessages(Account account) throws Exception {
        Publisher publisher = shop(account).publisher("shop");
        publisher.publish("small", Message.of("first")).join();
        assertThatThrownBy(() -> publisher.publish("small", order).join()).hasMessageContaining("small");
        publisher
                .publish("orders", Message.of("brief").withKey("brief").withTtlMs(1))
                .join();

        assertThat(events(account, "small/trace?id=o-1", 1)).containsOnly("rejected");
        assertThat(events(account, "orders/trace?key=brief", 2)).containsExactly("published", "dropped");
        assertThatThrownBy(() -> account.admin("GET", QUEUES + "orders/trace", ""))
                .hasMessageContaining("by its id or by its message key");
        assertThatThrownBy(() -> account.admin("GET", QUEUES + "odrers/trace?id=1", ""))
                .hasMessageContaining("no queue 'odrers'");
    }

    @Test
    @InCluster
    void joinsTheEventsOfThreeNodes(Account account) {
        shop(account);
        // A leader may change meanwhile and swallow an answer, so each attempt has a message of its own.
        String traced = Eventually.gets(() -> passThroughAllNodes(account));

        Eventually.gets(
                () -> account.admin("GET", QUEUES + "dead/trace?key=" + traced, "").getJsonArray("events").stream()
                                .map(event -> ((JsonObject) event).getString("node"))
                                .distinct()
                                .count()
                        == 3);
        assertThat(events(account, "dead/trace?key=" + traced, 3))
                .startsWith("published")
                .endsWith("delivered", "acked");
        assertThat(SharedNodes.SPANS.await(traced, "settle", 1))
                .extracting(span -> SpanCollector.attribute(span, "sluice.event"))
                .containsExactly("acked");
    }

    /** Returns the message's key and context, or null. */
    private String passThroughAllNodes(Account account) throws Exception {
        String traced = SpanCollector.newTraceparent();
        JsonObject sent = post(
                account,
                0,
                "publish",
                JsonObject.of(
                        "queue", "shop/dead", "body", "x", "key", traced, "headers", Map.of("traceparent", traced)));
        JsonArray got = post(
                        account, 1, "receive", JsonObject.of("queue", "shop/dead", "waitMs", 5_000, "maxMessages", 100))
                .getJsonArray("messages");
        JsonObject last = got.getJsonObject(got.size() - 1);
        JsonObject settled = post(
                account, 2, "settle", JsonObject.of("action", "ack", "receipts", List.of(last.getString("receipt"))));
        return !sent.containsKey("code")
                        && traced.equals(last.getString("key"))
                        && settled.getJsonArray("states").contains("done")
                ? traced
                : null;
    }

    private static SluiceClient shop(Account account) {
        Eventually.gets(() -> account.admin("PUT", "/groups/shop", """
                {"queues": [{"name": "dead"}, {"name": "small", "maxMessages": 1},
                  {"name": "orders", "maxDeliveries": 2, "deadLetterQueue": "dead"}]}"""));
        return Eventually.gets(account::connect);
    }

    private static List<String> events(Account account, String query, int count) {
        return Eventually.gets(() -> {
            JsonArray events = account.admin("GET", QUEUES + query, "").getJsonArray("events");
            if (events.size() < count) {
                throw new IOException("so far: " + events);
            }
            return events.stream()
                    .map(event -> ((JsonObject) event).getString("event"))
                    .toList();
        });
    }

    private JsonObject post(Account account, int node, String op, JsonObject body) throws Exception {
        return call(account, account.key(), account.cluster().node(node).http() + "/messages/" + op, body.encode());
    }

    private JsonObject call(Account account, String key, String url, String body) throws Exception {
        byte[] login = (account.name() + ":" + key).getBytes(StandardCharsets.UTF_8);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
        if (!body.isEmpty()) {
            request.POST(HttpRequest.BodyPublishers.ofString(body));
        }
        return new JsonObject(
                http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
    }
}
