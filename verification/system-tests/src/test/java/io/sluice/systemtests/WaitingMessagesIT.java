package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.protocol.Partitions;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Confirmed messages that wait in outboxes count for what a change drops, and come back with a deleted queue. */
@Timeout(120)
class WaitingMessagesIT {
    private static final String QUEUE = "/groups/g/queues/q";

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--log-shards", "2");

    private static final TestNode node = new TestNode(sluice);

    private Tenant shop;

    @BeforeEach
    void take(Tenant tenant) {
        shop = tenant;
    }

    private JsonObject admin(String method, String path, String body) throws IOException {
        return new JsonObject(node.local().admin(method, "/v1/tenants/" + shop.name() + path, body.replace('\'', '"')));
    }

    private long drops(String method, String path, String body) throws IOException {
        return admin(method, path + "?dryRun=true", body).getJsonArray("consequences", new JsonArray()).stream()
                .mapToLong(each -> ((JsonObject) each).getLong("messages", 0L))
                .sum();
    }

    private void awaitDepth(String queue, long depth) {
        Eventually.holds(() -> admin("GET", queue, "").getLong("depth") == depth, () -> "the depth is not " + depth);
    }

    /** Two results reach g/q, and five wait in the group of another shard. */
    private void commitResults(String options) throws IOException {
        shop.createQueue("from/in", "{}");
        shop.createQueue("g/q", ("{'maxMessages':2,'overflow':'reject'" + options + "}").replace('\'', '"'));
        TestNode.move(node.local(), shop.name(), "from", 0);
        TestNode.move(node.local(), shop.name(), "g", 1);
        try (SluiceClient client = shop.connect();
                Publisher publisher = client.publisher("from")) {
            for (int i = 0; i < 7; i++) {
                publisher
                        .transaction()
                        .publish("g/q", Message.of("m" + i))
                        .commit()
                        .join();
            }
        }
        awaitDepth(QUEUE, 2);
        // The outbox has released those two.
        Eventually.holds(() -> drops("DELETE", QUEUE, "") == 7, () -> "the deletion does not count 7 messages");
    }

    @Test
    void resultsCountForEachChangeThatDropsThem() throws IOException {
        commitResults(",'form':'topic','subscriptions':{'s':'#'}");

        assertThat(drops("DELETE", "/groups/g", "")).isEqualTo(7);
        assertThat(drops("DELETE", "", "")).isEqualTo(7);
        assertThat(drops("POST", QUEUE + "/purge", "")).isEqualTo(2);
        assertThat(drops("PATCH", QUEUE, "{'overflow':'drop-oldest'}")).isEqualTo(5);
        assertThat(drops("PATCH", QUEUE, "{'overflow':'drop-oldest','maxMessages':7}"))
                .isZero();
        assertThat(drops("PATCH", QUEUE, "{'ttlMs':1}")).isEqualTo(7);
        assertThat(drops("PATCH", QUEUE, "{'form':'stream','overflow':'drop-oldest'}"))
                .isEqualTo(5);
        assertThat(drops("POST", "/groups/g/policies", "{'name':'p','pattern':'^q','definition':{'message-ttl':1}}"))
                .isEqualTo(7);
        admin("PATCH", QUEUE, "{'subscriptions':{}}");
        assertThat(drops("DELETE", QUEUE + "/subscriptions/s", "")).isEqualTo(7);
        assertThat(drops("DELETE", "/groups/from", "")).isZero();

        admin("DELETE", "/groups/from?purge=true", "");
        assertThat(drops("DELETE", QUEUE, "")).isEqualTo(7);
    }

    @Test
    void delayedMessagesCountForTheirQueueTheirBindingAndTheirTenant() throws IOException {
        String binding = "{'source':'later','destination':'q','key':''}";
        shop.createQueue("g/q", "{}");
        shop.createQueue("g/in", "{\"ttlMs\":1,\"deadLetterExchange\":\"later\"}");
        admin(
                "POST",
                "/groups/g/exchanges",
                "{'name':'later','type':'x-delayed-message','arguments':{'x-delayed-type':'fanout'}}");
        admin("POST", "/groups/g/bindings", binding);
        try (SluiceClient client = shop.connect();
                Publisher publisher = client.publisher("g")) {
            publisher
                    .publish("in", Message.of("m").withHeader("x-delay", "3600000"))
                    .join();
        }
        Eventually.holds(
                () -> admin("GET", "/groups/g/exchanges", "").encode().contains("\"delayed\":1"), () -> "not held");

        assertThat(drops("DELETE", QUEUE, "")).isOne();
        assertThat(drops("DELETE", "/groups/g/queues/in", "")).isZero();
        assertThat(drops("DELETE", "/groups/g", "")).isOne();
        assertThat(drops("DELETE", "", "")).isOne();
        assertThatThrownBy(() -> admin("DELETE", QUEUE + "?keepMessages=true&purge=true", ""))
                .hasMessageContaining("up to 1 message at risk");
        assertThatThrownBy(() -> admin("POST", "/groups/g/bindings/delete?keepMessages=true", binding))
                .hasMessageContaining("up to 1 message at risk");
    }

    @Test
    void deadLettersReachTheirConsumersThoughTheyAloneAreFarOverTheQuota() throws IOException {
        shop.createQueue("g/q", "{\"deadLetterExchange\":\"amq.fanout\"}");
        shop.createQueue("g/old", "{}");
        List<String> targets = List.of("a", "b");
        for (String target : targets) {
            shop.createQueue("g/" + target, "{}");
            admin("POST", "/groups/g/bindings", "{'source':'amq.fanout','destination':'" + target + "','key':''}");
        }
        try (SluiceClient client = shop.connect();
                Publisher publisher = client.publisher("g")) {
            for (int i = 0; i < 12; i++) {
                publisher.publish("q", Message.of("m".repeat(10_000))).join();
                publisher.publish("old", Message.of("m".repeat(30_000))).join();
            }
            admin("DELETE", "/groups/g/queues/old", "");
            lowerQuota(publisher);
            long count = admin("GET", QUEUE, "").getLong("depth");
            admin("PATCH", QUEUE, "{'ttlMs':1}");
            Eventually.holds(
                    () -> admin("GET", "/groups/g/queues/a", "").getLong("depth") > 0, () -> "no dead letter moves");
            assertThat(admin("GET", QUEUE, "").getLong("deadLettering")).isPositive();
            // What returns now has not passed the allowance, and no consumer removes it.
            admin("POST", "/groups/g/queues/old/undelete", "");

            awaitAcks(client, targets, 2 * count);
        }
    }

    @Test
    void dueDelayedMessagesLeaveTheirDeadLettersRoomToMove() throws IOException {
        shop.createQueue("g/q", "{}");
        admin(
                "POST",
                "/groups/g/exchanges",
                "{'name':'later','type':'x-delayed-message','arguments':{'x-delayed-type':'fanout'}}");
        shop.createQueue("g/in", "{\"deadLetterExchange\":\"later\"}");
        for (String name : List.of("x", "y")) {
            shop.createQueue("g/" + name, "{\"deadLetterExchange\":\"amq.fanout\"}");
            admin("POST", "/groups/g/bindings", "{'source':'later','destination':'" + name + "','key':''}");
            shop.createQueue("g/last-" + name, "{}");
            admin("POST", "/groups/g/bindings", "{'source':'amq.fanout','destination':'last-" + name + "','key':''}");
        }
        try (SluiceClient client = shop.connect();
                Publisher publisher = client.publisher("g")) {
            publisher.publish("q", Message.of("m".repeat(50_000))).join();
            for (int i = 0; i < 6; i++) {
                publisher
                        .publish("in", Message.of("m".repeat(10_000)).withHeader("x-delay", "" + (1 + 50 * i)))
                        .join();
            }
            lowerQuota(publisher);
            admin("PATCH", "/groups/g/queues/in", "{'ttlMs':1}");
            Eventually.holds(
                    () -> admin("GET", "/groups/g/queues/y", "").getLong("depth") == 6, () -> "not all are due");
            admin("PATCH", "/groups/g/queues/x", "{'ttlMs':1}");
            admin("PATCH", "/groups/g/queues/y", "{'ttlMs':1}");

            awaitAcks(client, List.of("last-x", "last-y"), 24);
        }
    }

    private void lowerQuota(Publisher publisher) throws IOException {
        admin("PATCH", "", "{'limits':{'storageBytes':10000}}");
        Eventually.holds(
                () -> publisher
                        .publish("q", Message.of("probe"))
                        .handle((done, refusal) -> refusal != null)
                        .join(),
                () -> "the quota refuses nothing");
    }

    private static void awaitAcks(SluiceClient client, List<String> queues, long count) {
        AtomicLong acked = new AtomicLong();
        for (String queue : queues) {
            client.consumer("g/" + queue, ConsumerOptions.DEFAULT, delivery -> {
                delivery.ack();
                acked.incrementAndGet();
            });
        }
        Eventually.holds(() -> acked.get() == count, () -> acked + " of " + count + " copies arrived");
    }

    @Test
    void anImportNamesTheResultsForADeletedQueueAndDoesNotCountThem() throws Exception {
        commitResults("");
        assertThat(importCopy("whole").getLong("messages")).isEqualTo(7);
        admin("DELETE", QUEUE, "");

        JsonObject report = importCopy("without");
        assertThat(report.getLong("messages")).isZero();
        assertThat(report.getJsonArray("notes").encode()).contains("are dropped: 5");
    }

    private JsonObject importCopy(String name) throws Exception {
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest export = request("/v1/tenants/" + shop.name() + "/archive").build();
        byte[] archive = Eventually.succeeds(() -> {
            HttpResponse<byte[]> answer = http.send(export, HttpResponse.BodyHandlers.ofByteArray());
            assertThat(answer.statusCode()).isEqualTo(200);
            return answer.body();
        });
        HttpRequest upload = request("/v1/imports?dryRun=true&as=" + name)
                .POST(HttpRequest.BodyPublishers.ofByteArray(archive))
                .build();
        return new JsonObject(
                http.send(upload, HttpResponse.BodyHandlers.ofString()).body());
    }

    private static HttpRequest.Builder request(String path) throws IOException {
        return HttpRequest.newBuilder(URI.create(node.local().http() + path))
                .header("Authorization", "Bearer " + node.local().adminToken());
    }

    @Test
    void erasingAGroupCountsItsDeletedQueues() throws IOException {
        commitResults("");
        admin("DELETE", QUEUE, "");

        assertThat(admin("DELETE", "/groups/g?purge=true&dryRun=true", "").encode())
                .contains("is erased with 7 messages");
    }

    @Test
    void messagesThatWaitForAFullPartitionCount() throws IOException {
        shop.createQueue("g/q", "{\"partitions\":3,\"maxMessages\":4}");
        List<String> keys = IntStream.range(0, 99)
                .mapToObj(i -> "k" + i)
                .filter(key -> Partitions.ofKey(key, 3) == 2)
                .toList();
        try (SluiceClient client = shop.connect();
                Publisher named = client.publisher("g", PublisherOptions.DEFAULT.withProducerName("till"))) {
            for (int i = 0; i < 7; i++) {
                named.transaction()
                        .publish("q", Message.of("m").withKey(keys.get(i)))
                        .commit()
                        .join();
                long forwarding = Math.max(0, i - 3);
                Eventually.holds(
                        () -> admin("GET", QUEUE, "").getLong("forwarding", 0L) == forwarding, () -> "not forwarded");
            }
        }

        assertThatThrownBy(() -> admin("PATCH", QUEUE + "?keepMessages=true", "{'overflow':'drop-oldest'}"))
                .hasMessageContaining("drops 3 of 4 messages");
        assertThat(drops("PATCH", QUEUE, "{'ttlMs':1}")).isEqualTo(7);
        assertThat(drops("PATCH", QUEUE, "{'form':'stream','overflow':'drop-oldest'}"))
                .isEqualTo(3);
        assertThat(drops("POST", QUEUE + "/purge", "")).isEqualTo(7);
        assertThat(drops("DELETE", QUEUE, "")).isEqualTo(7);
        assertThat(drops("DELETE", "", "")).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {QUEUE, "/groups/g"})
    void resultsComeBackWithTheirTargetUnderAnotherName(String deleted) throws IOException {
        commitResults("");
        assertThat(admin("DELETE", deleted, "").getJsonObject("kept").getLong("messages"))
                .isEqualTo(7);
        // The outbox survives a move of its group, and holds up no other.
        shop.createQueue("other/q", "{}");
        TestNode.move(node.local(), shop.name(), "other", 0);
        TestNode.move(node.local(), shop.name(), "from", 1);
        try (SluiceClient client = shop.connect();
                Publisher publisher = client.publisher("from")) {
            publisher
                    .transaction()
                    .publish("other/q", Message.of("passes"))
                    .commit()
                    .join();
        }
        awaitDepth("/groups/other/queues/q", 1);

        admin("POST", deleted + "/undelete?as=back", "");
        String queue = deleted.equals(QUEUE) ? "/groups/g/queues/back" : "/groups/back/queues/q";
        admin("PATCH", queue, "{'maxMessages':100}");
        awaitDepth(queue, 7);
    }

    @ParameterizedTest
    @ValueSource(strings = {QUEUE, "/groups/g"})
    void anErasureDropsAndCountsThem(String deleted) throws IOException {
        commitResults("");
        String id = admin("DELETE", deleted, "").getJsonObject("kept").getString("id");

        admin("DELETE", "/deleted/" + id, "");
        String dropped = "sluice_dropped_total{reason=\"deleted\",tenant=\"" + shop.name() + "\"} 7";
        Eventually.holds(() -> node.local().admin("GET", "/metrics", "").contains(dropped), () -> "no " + dropped);
    }
}
