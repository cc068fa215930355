package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static io.sluice.systemtests.StoredTenant.publish;
import static io.sluice.systemtests.StoredTenant.take;
import static io.sluice.systemtests.StoredTenant.takeAll;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.client.Transaction;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A tenant with the storage of format 6: its log entries are compressed, and a stream, a work queue and a topic are
 * consolidated. Each of them has single messages, and then a batch.
 *
 * @param notes has the offset and the timestamp of each message of the stream, from before its consolidation
 */
record StoredHistory(JsonObject notes) implements Stored {
    /**
     * With these, a node consolidates the few messages of this tenant at once. A shard that is not idle waits for the
     * square of that number of runs.
     */
    static final List<String> WRITER_FLAGS = List.of("--log-consolidate-after-ms=0", "--log-consolidate-runs=4");

    /** Each queue is named after its form. */
    private static final List<String> FORMS = List.of("stream", "work", "topic");

    private static final String CONSOLIDATED = "sluice_shard_consolidated_messages_total";
    private static final int SINGLE_COUNT = 20;
    private static final List<String> BODIES = IntStream.range(0, SINGLE_COUNT + 10)
            .mapToObj(number -> "message " + number + " is compressible".repeat(30))
            .toList();

    /** Only the leader of a shard has the metrics, so this asks all nodes. */
    static StoredHistory write(List<LocalNode> nodes, String name) throws Exception {
        LocalNode node = nodes.get(0);
        String key = TestNode.onboard(node, name, new JsonObject(), "g/work");
        StoredHistory stored = new StoredHistory(JsonObject.of("kind", "history", "name", name, "key", key));
        stored.run(node, "tenant put", "--compression zstd");
        stored.putQueue(node, "g/stream", JsonObject.of("form", "stream"));
        stored.putQueue(node, "g/topic", JsonObject.of("form", "topic", "ttlMs", 0, "defaultSubscription", "all"));
        double consolidatedBefore = sum(nodes, CONSOLIDATED);
        try (SluiceClient client = stored.connect(node, "key")) {
            stored.writeMessages(client);
            Eventually.succeeds(() -> assertThat(sum(nodes, CONSOLIDATED) - consolidatedBefore)
                    .as("consolidated messages")
                    .isGreaterThan(2 * SINGLE_COUNT));
            // The queues then begin within an index page.
            take(client.receiver("g/work"), BODIES.get(0));
            take(client.receiver("g/topic"), BODIES.get(0));
        }
        String tenant = "\\{.*tenant=\"" + name + "\"";
        Eventually.succeeds(() -> assertThat(sum(nodes, "sluice_compression_stored_bytes_total" + tenant))
                .isLessThan(sum(nodes, "sluice_compression_plain_bytes_total" + tenant)));
        stored.checkWithoutTaking(node);
        return stored;
    }

    private void writeMessages(SluiceClient client) throws Exception {
        try (Publisher publisher = client.publisher("g");
                Inbox live = Inbox.of(client, "g/stream")) {
            for (String body : BODIES.subList(0, SINGLE_COUNT)) {
                for (String form : FORMS) {
                    publish(publisher, form, Message.of(body));
                }
            }
            for (String form : FORMS) {
                Transaction batch = publisher.transaction();
                BODIES.subList(SINGLE_COUNT, BODIES.size()).forEach(body -> batch.publish(form, Message.of(body)));
                batch.commit().join();
            }
            notes.put("places", new JsonArray(read(live, BODIES)));
        }
    }

    /** @param series a regular expression for the beginning of its lines */
    private static double sum(List<LocalNode> nodes, String series) throws IOException {
        double sum = 0;
        for (LocalNode node : nodes) {
            sum += node.admin("GET", "/metrics", "")
                    .lines()
                    .filter(line -> line.matches(series + ".*"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
        return sum;
    }

    @Override
    public void checkWithoutTaking(LocalNode node) throws Exception {
        assertThat(get(node, "/v1/tenants/" + name()).getString("compression")).isEqualTo("zstd");
        List<?> places = notes.getJsonArray("places").getList();
        try (SluiceClient client = connect(node, "key")) {
            for (int first : List.of(0, SINGLE_COUNT / 2)) {
                ConsumerOptions replay = ConsumerOptions.DEFAULT.withStart(StartPosition.offset(first + 1));
                try (Inbox inbox = Inbox.of(client, "g/stream", replay)) {
                    assertThat(read(inbox, BODIES.subList(first, BODIES.size())))
                            .isEqualTo(places.subList(first, BODIES.size()));
                }
            }
        }
    }

    /** Checks the bodies, and returns the offset and the timestamp of each message. */
    private static List<String> read(Inbox inbox, List<String> bodies) throws InterruptedException {
        List<String> places = new ArrayList<>();
        for (String body : bodies) {
            Delivery delivery = inbox.next();
            delivery.ack();
            assertThat(Inbox.text(delivery)).isEqualTo(body);
            places.add(delivery.offset() + " at " + delivery.timestampMs());
        }
        return places;
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        try (SluiceClient client = connect(node, "key");
                Publisher publisher = client.publisher("g")) {
            for (String form : List.of("work", "topic")) {
                publish(publisher, form, Message.of("today"));
                try (Inbox inbox = Inbox.of(client, "g/" + form)) {
                    assertThat(inbox.take(BODIES.size() - 1)).isEqualTo(BODIES.subList(1, BODIES.size()));
                    assertThat(inbox.take(1)).containsExactly("today");
                }
                takeAll(client.receiver("g/" + form));
            }
        }
        Eventually.succeeds(() -> assertThat(sum(List.of(node), "sluice_shard_index_page_reads_total"))
                .isPositive());
    }
}
