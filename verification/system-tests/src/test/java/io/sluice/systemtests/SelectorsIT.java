package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Selectors through public interfaces, on each form. */
@Timeout(240)
class SelectorsIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);
    private static final List<String> FORMS = List.of("work", "topic", "stream");
    private static final ConsumerOptions SELECTING =
            ConsumerOptions.DEFAULT.withWhere("third = 0 AND XPATH '/order[@half=0]'");

    /** Publishes to a queue of each form. Each consumer must get every sixth message, and no other. */
    private static final class Orders {
        private final Map<String, Set<Integer>> received = new LinkedHashMap<>();
        private final Publisher publisher;
        private int count;

        Orders(SluiceClient client) {
            for (String form : FORMS) {
                Set<Integer> numbers = ConcurrentHashMap.newKeySet();
                received.put(form, numbers);
                ConsumerOptions options = form.equals("work")
                        ? SELECTING
                        : SELECTING.withSubscription("s").withDurable(true);
                client.consumer("g/" + form, options, delivery -> {
                    numbers.add(Integer.valueOf(delivery.key()));
                    delivery.ack();
                });
            }
            publisher = client.publisher(
                    "g",
                    PublisherOptions.DEFAULT
                            .withProducerName("orders")
                            .withCompressAboveBytes(1_000)
                            .withOutcomeTimeoutMs(120_000));
        }

        /** Every fifth body is large enough to be compressed. */
        void publish() {
            for (int end = count + 300; count < end; count++) {
                String body =
                        "<order half='" + count % 2 + "'>" + "text ".repeat(count % 5 == 0 ? 2_000 : 1) + "</order>";
                for (String form : FORMS) {
                    var unused = publisher.publish(
                            form, Message.of(body).withKey("" + count).withHeader("third", "" + count % 3));
                }
            }
        }

        void check() throws Exception {
            assertThat(publisher.awaitOutcomes(120_000)).isTrue();
            for (Set<Integer> numbers : received.values()) {
                Eventually.holds(() -> numbers.size() >= count / 6, received::toString);
                assertThat(numbers).allMatch(number -> number % 6 == 0);
            }
        }
    }

    @Test
    void eachFormDeliversItsMatchesAlsoAfterAKill() throws Exception {
        String key = node.onboard("forms", new JsonObject(), "g/work");
        for (String form : FORMS) {
            node.define("forms", "g/" + form, JsonObject.of("form", form));
        }
        try (SluiceClient client = node.connect("forms", key)) {
            Orders orders = new Orders(client);
            orders.publish();
            orders.check();
            orders.publish();
            node.killAndRestart();
            orders.check();
            node.awaitHeld("forms", "g/work", 500);
            Receiver replay = client.receiver("g/stream")
                    .with(new SubscriptionSpec("replay", "77", true).withStart(StartPosition.EARLIEST));
            assertThat(replay.receive(10, 20_000)).hasSize(1);
        }
    }

    @Test
    void screeningContinuesOnANewLeaderAndInAnotherShard(@TempDir Path data) throws Exception {
        try (TestCluster cluster = TestCluster.start(data, "--log-shards", "2", "--cluster-name", "three")) {
            String key = cluster.onboard(0, "forms", "g/work");
            for (String form : FORMS) {
                cluster.define(0, "forms", "g/" + form, JsonObject.of("form", form));
            }
            String group = "/v1/tenants/forms/groups/g";
            int shard = new JsonObject(cluster.node(0).admin("GET", group, "")).getInteger("shard");
            try (SluiceClient client = cluster.connect(0, "forms", key)) {
                Orders orders = new Orders(client);
                orders.publish();
                TestNode.move(cluster.node(0), "forms", "g", 1 - shard);
                orders.check();
                for (LocalNode each : cluster.local().nodes()) {
                    Eventually.succeeds(() -> assertThat(each.admin("GET", group + "/queues/topic/subscriptions", ""))
                            .contains("third = 0"));
                }
                int leader = cluster.leaderOf(0, "forms", "g");
                orders.publish();
                cluster.local().kill(leader);
                orders.publish();
                orders.check();
            }
        }
    }

    @Test
    void batchesThatExceedTheirStepsArriveWholeAndInOrder() throws Exception {
        String key = node.onboard("costly", new JsonObject(), "g/work");
        node.define("costly", "g/topic", JsonObject.of("form", "topic"));
        try (SluiceClient client = node.connect("costly", key);
                Publisher publisher = client.publisher("g")) {
            for (int i = 0; i < 4; i++) {
                client.consumer(
                        "g/topic",
                        ConsumerOptions.DEFAULT.withWhere("a LIKE '%" + "a".repeat(100) + i + "'"),
                        Delivery::ack);
            }
            Inbox all = Inbox.of(client, "g/topic");
            List<String> bodies =
                    IntStream.range(0, 500).mapToObj(Integer::toString).toList();
            for (String body : bodies) {
                var unused = publisher.publish("topic", Message.of(body).withHeader("a", "a".repeat(300)));
            }
            assertThat(all.take(500)).isEqualTo(bodies);
            assertThat(publisher.awaitOutcomes(60_000)).isTrue();
        }
    }

    /** Both clients speak JSON. */
    @ParameterizedTest
    @EnumSource
    void otherLanguagesSelect(ClientScript.Language language) throws Exception {
        language.assumeInstalled();
        String tenant = language.name().toLowerCase(Locale.ROOT);
        String key = node.onboard(tenant, new JsonObject(), "g/work");
        try (SluiceClient client = node.connect(tenant, key);
                Publisher publisher = client.publisher("g")) {
            publisher
                    .publish("work", Message.of("pencil").withHeader("total", "2"))
                    .get();
            publisher
                    .publish("work", Message.of("piano").withHeader("total", "4000"))
                    .get();
        }
        try (ClientScript script = new ClientScript(
                language,
                "where",
                Map.of("SLUICE_URL", node.local().http(), "SLUICE_TENANT", tenant, "SLUICE_KEY", key))) {
            assertThat(script.awaitEnd())
                    .satisfiesExactly(
                            refusal -> assertThat(refusal).contains("use =, <>"),
                            body -> assertThat(body).isEqualTo("piano"));
        }
        node.awaitHeld(tenant, "g/work", 1);
    }

    @Test
    void theCommandLineShowsSelectors(@TempDir Path dir) throws Exception {
        String key = node.onboard("shown", new JsonObject(), "g/work");
        node.define(
                "shown",
                "g/topic",
                JsonObject.of(
                        "form",
                        "topic",
                        "subscriptions",
                        JsonObject.of("a", "#"),
                        "selectors",
                        JsonObject.of("a", "total > 100")));
        assertThat(new Cli(dir, node, "shown", key)
                        .call("queue subscriptions g/topic")
                        .out())
                .contains("SELECTOR", "total > 100");
    }

    private static void declare(String name, String selector) throws Exception {
        node.define(
                "wrong",
                "g/topic",
                JsonObject.of(
                        "form",
                        "topic",
                        "subscriptions",
                        JsonObject.of("a", "#"),
                        "selectors",
                        JsonObject.of(name, selector)));
    }

    @Test
    void mistakesAreRefusedWithTheirRemedy() throws Exception {
        try (SluiceClient client = node.connect("wrong", node.onboard("wrong", new JsonObject(), "g/work"))) {
            assertThatThrownBy(() -> client.consumer("g/work", SELECTING.withWhere("a != 1"), Delivery::ack))
                    .hasMessageContaining("use =, <>");
            assertThatThrownBy(() -> declare("a", "n = NULL")).hasMessageContaining("write IS NULL");
            assertThatThrownBy(() -> declare("b", "n = 1")).hasMessageContaining("add it to subscriptions");
            node.define("wrong", "g/topic", JsonObject.of("form", "topic"));
            client.consumer(
                    "g/topic", SELECTING.withWhere("n=1").withSubscription("a").withDurable(true), Delivery::ack);
            declare("a", "n = 1");
            assertThatThrownBy(() -> client.consumer(
                            "g/topic", SELECTING.withWhere("n = 2").withSubscription("a"), Delivery::ack))
                    .hasMessageContaining("has the selector");
        }
    }
}
