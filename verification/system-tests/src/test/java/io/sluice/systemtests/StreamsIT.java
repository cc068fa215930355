package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.Receipt;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Streams and changes of form through public interfaces. */
@Timeout(180)
class StreamsIT {
    private static final String QUEUE = "orders/history";
    private static final ConsumerOptions AUDIT =
            ConsumerOptions.DEFAULT.withSubscription("audit").withDurable(true);

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, TestNode.smallLog());

    private static final TestNode node = new TestNode(sluice);

    /** The number in a message is the offset that it must get. */
    static Message message(long offset) {
        return Message.of(ByteBuffer.allocate(100).putLong(offset).array());
    }

    private static void publish(SluiceClient client, int count) {
        try (Publisher publisher = client.publisher("orders")) {
            LongStream.rangeClosed(1, count)
                    .forEach(offset ->
                            publisher.publish("history", message(offset)).join());
        }
    }

    static void reads(SluiceClient client, ConsumerOptions options, long first, long last) {
        List<Long> offsets = Collections.synchronizedList(new ArrayList<>());
        try (var consumer = client.consumer(QUEUE, options, delivery -> {
            offsets.add(delivery.bodyView().getLong() == delivery.offset() ? delivery.offset() : -1);
            delivery.ack();
        })) {
            Eventually.holds(() -> offsets.size() > last - first, () -> consumer + " got " + offsets.size());
        }
        assertThat(offsets)
                .isEqualTo(LongStream.rangeClosed(first, last).boxed().toList());
    }

    private static void seek(String subscription, String to) throws IOException {
        node.local()
                .admin(
                        "POST",
                        TestNode.path("replay", QUEUE) + "/subscriptions/" + subscription + "/seek",
                        JsonObject.of("to", to).encode());
    }

    @Test
    void ordersByKeysThatItHasNotNoted() throws Exception {
        String key = node.onboard("late-order", new JsonObject(), "orders/jobs");
        node.define("late-order", QUEUE, JsonObject.of("form", "stream"));
        try (SluiceClient client = node.connect("late-order", key);
                Publisher publisher = client.publisher("orders")) {
            LongStream.rangeClosed(1, 3_000)
                    .mapToObj(offset ->
                            publisher.publish("history", message(offset).withKey(offset <= 5 ? "held" : "k" + offset)))
                    .toList()
                    .forEach(CompletableFuture::join);
            node.define("late-order", QUEUE, JsonObject.of("orderByKey", true));
            CompletableFuture<Long> held = new CompletableFuture<>();
            client.consumer(
                    QUEUE,
                    AUDIT.withStart(StartPosition.EARLIEST).withPrefetch(1, 1 << 20),
                    delivery -> held.complete(delivery.offset()));
            assertThat(held.get()).isEqualTo(1);
            reads(client, AUDIT, 6, 3_000);
        }
    }

    @Test
    void warnsThatTheDefaultBoundHoldsBesideAnAge() throws Exception {
        node.onboard("aged", new JsonObject(), "orders/jobs");
        String path = TestNode.path("aged", QUEUE);
        JsonObject aged = JsonObject.of("form", "stream", "maxAgeMs", 60_000);
        for (String query : List.of("?dryRun=true", "")) {
            assertThat(new JsonObject(node.local().admin("PUT", path + query, aged.encode())).getJsonArray("warnings"))
                    .singleElement()
                    .asString()
                    .contains(QUEUE, "5,000,000");
        }
        assertThat(node.local().admin("PUT", path, aged.put("maxMessages", 0).encode()))
                .doesNotContain("warnings");
    }

    @Test
    void replaysWhatItRetainsAfterAKill() throws Exception {
        String key = node.onboard("replay", new JsonObject(), "orders/jobs");
        node.define("replay", QUEUE, JsonObject.of("form", "stream", "maxMessages", 100));
        try (SluiceClient client = node.connect("replay", key)) {
            publish(client, 120);
            reads(client, AUDIT.withStart(StartPosition.EARLIEST), 21, 120);
        }
        seek("audit", "30");
        node.killAndRestart();
        assertThat(node.queue("replay", QUEUE).getMap())
                .containsEntry("firstOffset", 21)
                .containsEntry("nextOffset", 121);
        JsonObject page =
                new JsonObject(node.local().admin("GET", TestNode.path("replay", QUEUE) + "/subscriptions", ""));
        assertThat(page.getJsonArray("subscriptions").getJsonObject(0).getLong("offset"))
                .isEqualTo(30);
        try (SluiceClient client = node.connect("replay", key)) {
            reads(client, AUDIT.withStart(StartPosition.EARLIEST), 30, 120);
            reads(client, AUDIT.withSeek(StartPosition.offset(110)), 110, 120);
            seek("audit", "2020-01-01T00:00:00Z");
            ReceivedMessage pulled = client.receiver(QUEUE)
                    .withSubscription("audit")
                    .receive(2, 0)
                    .get(1);
            assertThat(pulled.offset()).isEqualTo(22);
            seek("audit", "earliest");
            assertThat(pulled.receipt().ack().get()).isFalse();
        }
        assertThatThrownBy(() -> seek("audit", "122")).hasMessageContaining("use 21 to 121");
        assertThatThrownBy(() -> seek("audit", "yesterday")).hasMessageContaining("earliest, latest");
        assertThatThrownBy(() -> seek("nobody", "latest")).hasMessageContaining("no subscription nobody");
    }

    @Test
    void receiptsOutliveEveryChangeOfForm() throws Exception {
        try (SluiceClient client = node.connect("forms", node.onboard("forms", new JsonObject(), QUEUE))) {
            List<String> forms = List.of("topic", "stream", "work", "stream", "topic", "work");
            publish(client, forms.size());
            for (String form : forms) {
                Receipt receipt = client.receiver(QUEUE).receive(1, 0).get(0).receipt();
                node.local()
                        .admin(
                                "PATCH",
                                TestNode.path("forms", QUEUE) + "?force=true",
                                JsonObject.of("form", form).encode());
                assertThat(receipt.ack().get()).as(form).isTrue();
            }
        }
        node.awaitEmpty("forms", QUEUE);
    }

    @ParameterizedTest
    @EnumSource
    void otherLanguagesStartAndSeek(ClientScript.Language language) throws Exception {
        language.assumeInstalled();
        String tenant = language.name().toLowerCase(Locale.ROOT);
        String key = node.onboard(tenant, new JsonObject(), "orders/jobs");
        node.define(tenant, QUEUE, JsonObject.of("form", "stream"));
        try (SluiceClient client = node.connect(tenant, key)) {
            publish(client, 3);
        }
        try (ClientScript script = new ClientScript(
                language,
                "stream",
                Map.of("SLUICE_URL", node.local().http(), "SLUICE_TENANT", tenant, "SLUICE_KEY", key))) {
            assertThat(script.awaitEnd()).containsExactly("2", "3", "1", "2", "3");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "new | {'form':'stream','ttlMs':5} | cannot have ttlMs",
                "new | {'form':'stream','maxMessages':0} | would grow without end",
                "new | {'form':'stream','overflow':'reject'} | acks do not remove messages",
                "new | {'maxAgeMs':5} | is not a stream",
                "new | {'defaultSubscription':'a b'} | defaultSubscription",
                "dead | {'form':'stream'} | another deadLetterQueue",
                "history | {'form':'work'} | set defaultSubscription"
            })
    void refusesOptionsThatDoNotFit(String queue, String options, String why) throws Exception {
        node.onboard("rules", new JsonObject(), "orders/dead");
        node.define("rules", QUEUE, JsonObject.of("form", "stream", "deadLetterQueue", "dead"));
        assertThatThrownBy(() -> node.define("rules", "orders/" + queue, new JsonObject(options.replace('\'', '"'))))
                .hasMessageContaining(why);
    }
}
