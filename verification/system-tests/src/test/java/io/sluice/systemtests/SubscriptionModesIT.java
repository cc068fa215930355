package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The modes of subscriptions, through the clients and the admin API. */
@Timeout(120)
class SubscriptionModesIT {
    private static final String LOG = "g/log";
    private static final ConsumerOptions DURABLE =
            ConsumerOptions.DEFAULT.withSubscription("a").withDurable(true);

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);

    private Tenant tenant;

    @BeforeEach
    void define(Tenant made) throws IOException {
        tenant = made;
        tenant.createQueue(LOG, JsonObject.of("form", "stream").encode());
    }

    private String admin(String method, String below, JsonObject body) throws IOException {
        return node.local()
                .admin(method, TestNode.path(tenant.name(), LOG) + below, body.isEmpty() ? "" : body.encode());
    }

    private String shownMode() throws IOException {
        return new JsonObject(admin("GET", "/subscriptions", new JsonObject()))
                .getJsonArray("subscriptions")
                .getJsonObject(0)
                .getString("mode");
    }

    private void putMode(String name, String mode) throws IOException {
        admin("PUT", "/subscriptions/" + name + "/mode", JsonObject.of("mode", mode));
    }

    @Test
    void aConsumerLearnsThatItTakesOver() throws Exception {
        try (SluiceClient client = tenant.connect()) {
            ConsumerOptions single = DURABLE.withMode(SubscriptionMode.SINGLE);
            BlockingQueue<Boolean> ofFirst = new LinkedBlockingQueue<>();
            BlockingQueue<Boolean> ofSecond = new LinkedBlockingQueue<>();
            Consumer first = client.consumer(LOG, single, Delivery::ack);
            client.consumer(LOG, single, Delivery::ack).whenActiveChanges(ofSecond::add);
            first.whenActiveChanges(ofFirst::add);
            assertThat(ofFirst.poll(10, TimeUnit.SECONDS)).isTrue();
            assertThat(ofSecond.poll(10, TimeUnit.SECONDS)).isFalse();
            first.close();
            assertThat(ofFirst.poll(10, TimeUnit.SECONDS)).isFalse();
            assertThat(ofSecond.poll(10, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void aHigherPriorityTakesOverAndIsListed() throws Exception {
        try (SluiceClient client = tenant.connect()) {
            ConsumerOptions single = DURABLE.withMode(SubscriptionMode.SINGLE);
            BlockingQueue<Boolean> ofBackup = new LinkedBlockingQueue<>();
            client.consumer(LOG, single, Delivery::ack).whenActiveChanges(ofBackup::add);
            assertThat(ofBackup.poll(10, TimeUnit.SECONDS)).isTrue();
            Consumer primary = client.consumer(LOG, single.withPriority(7), Delivery::ack);
            assertThat(ofBackup.poll(10, TimeUnit.SECONDS)).isFalse();
            assertThat(node.local().admin("GET", "/v1/tenants/" + tenant.name() + "/connections", ""))
                    .containsPattern("\"priority\" ?: ?7");
            primary.close();
            assertThat(ofBackup.poll(10, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void keyedGivesEachKeyOfABacklogToOneConsumerInOrder() throws Exception {
        try (SluiceClient client = tenant.connect();
                Publisher publisher = client.publisher("g", PublisherOptions.DEFAULT)) {
            for (int i = 0; i < 600; i++) {
                publisher.publish("log", Message.of("m").withKey("k" + i % 6), (sequence, rejection) -> {});
            }
            assertThat(publisher.awaitOutcomes(10_000)).isTrue();
            ConsumerOptions keyed = DURABLE.withMode(SubscriptionMode.KEYED).withAutoAck(true);
            List<Long> first = new CopyOnWriteArrayList<>();
            List<Long> second = new CopyOnWriteArrayList<>();
            client.consumer(LOG, keyed, got -> first.add(got.offset()));
            client.consumer(LOG, keyed.withSeek(StartPosition.EARLIEST), got -> second.add(got.offset()));
            Eventually.holds(() -> first.size() + second.size() == 600, () -> "messages are missing");
            for (long key = 0; key < 6; key++) {
                long own = key;
                assertThat(List.of(first, second))
                        .extracting(all ->
                                all.stream().filter(offset -> offset % 6 == own).toList())
                        .allSatisfy(offsets -> assertThat(offsets).isSorted())
                        .extracting(List::size)
                        .containsExactlyInAnyOrder(0, 100);
            }
            assertThat(List.of(first, second)).noneMatch(List::isEmpty);
        }
    }

    @Test
    void anOperatorChangesAndDeclaresTheMode() throws Exception {
        try (SluiceClient client = tenant.connect()) {
            Consumer consumer = client.consumer(LOG, DURABLE, Delivery::ack);
            assertThat(shownMode()).isEqualTo("default");
            assertThatThrownBy(() -> putMode("a", "keyed")).hasMessageContaining("close its consumers");
            assertThatThrownBy(() -> putMode("a", "failover")).hasMessageContaining("mode");
            assertThatThrownBy(() -> putMode("b", "keyed")).hasMessageContaining("no subscription b");
            consumer.close();
            putMode("a", "keyed");
            assertThat(shownMode()).isEqualTo("keyed");

            BlockingQueue<Boolean> told = new LinkedBlockingQueue<>();
            client.consumer(LOG, DURABLE, Delivery::ack).whenActiveChanges(told::add);
            JsonObject declared = JsonObject.of("subscriptions", JsonObject.of("a", "#"));
            assertThatThrownBy(() -> admin("PATCH", "", declared.put("modes", JsonObject.of("b", "single"))))
                    .hasMessageContaining("is not declared");
            assertThatThrownBy(() -> admin("PATCH", "", declared.put("modes", JsonObject.of("a", "failover"))))
                    .hasMessageContaining("must be shared, single or keyed");
            admin("PATCH", "", declared.put("modes", JsonObject.of("a", "single")));
            assertThat(told.poll(10, TimeUnit.SECONDS))
                    .as("it has subscribed again")
                    .isTrue();
            assertThatThrownBy(() -> putMode("a", "default")).hasMessageContaining("option modes");
        }
    }

    /** Returns the mode of subscription a in the queue or partition. */
    private String modeIn(String address) throws IOException {
        return new JsonObject(node.local().admin("GET", TestNode.path(tenant.name(), address) + "/subscriptions", ""))
                .getJsonArray("subscriptions")
                .getJsonObject(0)
                .getString("mode");
    }

    @ParameterizedTest
    @CsvSource({"topic, false, false", "topic, false, true", "stream, true, false", "stream, false, true"})
    void anAddedPartitionGetsTheModeWithoutAConsumer(String form, boolean keepUnacked, boolean declared)
            throws Exception {
        JsonObject subscriptions = declared ? JsonObject.of("a", "#") : new JsonObject();
        admin("PATCH", "", JsonObject.of("form", form, "keepUnacked", keepUnacked, "subscriptions", subscriptions));
        try (SluiceClient client = tenant.connect()) {
            client.consumer(LOG, DURABLE.withMode(SubscriptionMode.SINGLE), Delivery::ack)
                    .close();
        }

        admin("PATCH", "?force=true", JsonObject.of("partitions", 2));

        assertThat(modeIn("g~1/log")).isEqualTo("single");
    }

    @Test
    void aChangeThatOnePartitionRefusesNamesThoseThatHaveTheMode() throws Exception {
        admin("PATCH", "?force=true", JsonObject.of("partitions", 3, "subscriptions", JsonObject.of("a", "#")));
        try (SluiceClient client = tenant.connect()) {
            client.consumer("g~1/log", DURABLE, Delivery::ack);

            assertThatThrownBy(() -> putMode("a", "single"))
                    .hasMessageContainingAll("409", "partition 1: ", "partitions that have mode single now: 0, 2");

            assertThat(modeIn("g~2/log")).isEqualTo("single");
            assertThat(shownMode()).isEqualTo("default");
        }
    }

    @Test
    void aSafeChangeCannotDeclareAUsedSubscriptionWithAnotherMode() throws Exception {
        try (SluiceClient client = tenant.connect()) {
            client.consumer(LOG, DURABLE.withMode(SubscriptionMode.KEYED), Delivery::ack);
            JsonObject declared = JsonObject.of("subscriptions", JsonObject.of("a", "#", "new", "#"));

            declared.put("modes", JsonObject.of("a", "shared"));
            assertThatThrownBy(() -> admin("PATCH", "?safe=true&safeSettings=true", declared))
                    .hasMessageContainingAll("subscription 'a'", "from keyed to shared", "1 consumer");

            admin(
                    "PATCH",
                    "?safe=true&safeSettings=true",
                    declared.put("modes", JsonObject.of("a", "keyed", "new", "single")));
        }
    }

    @ParameterizedTest
    @EnumSource
    void otherLanguagesHaveModesToo(ClientScript.Language language) throws Exception {
        language.assumeInstalled();
        var settings =
                Map.of("SLUICE_URL", node.local().http(), "SLUICE_TENANT", tenant.name(), "SLUICE_KEY", tenant.key());
        try (ClientScript script = new ClientScript(language, "modes", settings)) {
            assertThat(script.awaitEnd()).endsWith("closed");
        }
        assertThat(shownMode()).isEqualTo("keyed");
    }
}
