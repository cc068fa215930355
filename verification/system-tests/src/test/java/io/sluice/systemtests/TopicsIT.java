package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.ManagedQueue;
import io.sluice.client.PeekedMessage;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.Receipt;
import io.sluice.client.Receiver;
import io.sluice.client.RedriveOptions;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Topics through public interfaces: each subscription gets every message that it should, over kills of the node. */
@Timeout(240)
class TopicsIT {
    private static final int COUNT = 30_000;
    private static final String TOPIC = "orders/events";

    /** Takes snapshots often, so that kills meet them at work. */
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, TestNode.smallLog());

    private static final TestNode node = new TestNode(sluice);

    /** Numbers of the messages that a subscription got. */
    private static Consumer collect(SluiceClient client, ConsumerOptions options, Set<Integer> into) {
        return client.batchConsumer(TOPIC, options, batch -> {
            batch.forEach(delivery -> into.add(delivery.bodyView().getInt()));
            batch.ackAll();
        });
    }

    private static Message message(int number) {
        byte[] body = ByteBuffer.allocate(200).putInt(number).array();
        return Message.of(body).withKey(number % 3 == 0 ? "orders.eu.paid" : "orders.us.paid");
    }

    private static String onboard(String tenant) throws Exception {
        String key = node.onboard(tenant, new JsonObject(), "orders/jobs");
        JsonObject subscriptions = new JsonObject().put("archive", "#").put("eu", "orders.eu.#");
        node.define(tenant, TOPIC, new JsonObject().put("form", "topic").put("subscriptions", subscriptions));
        return key;
    }

    @Test
    void eachSubscriptionGetsItsMessagesOverKills() throws Exception {
        String key = onboard("topics");
        Set<Integer> shared = ConcurrentHashMap.newKeySet();
        Set<Integer> eu = ConcurrentHashMap.newKeySet();
        ConsumerOptions billing =
                ConsumerOptions.DEFAULT.withSubscription("billing").withDurable(true);
        try (SluiceClient client = node.connect("topics", key);
                SluiceClient other = node.connect("topics", key);
                Consumer first = collect(client, billing, shared);
                Consumer second = collect(other, billing, shared);
                Consumer filtered = collect(other, ConsumerOptions.DEFAULT.withSubscription("eu"), eu);
                Publisher publisher = client.publisher(
                        "orders",
                        PublisherOptions.DEFAULT.withProducerName("events").withOutcomeTimeoutMs(120_000))) {
            assertThat(first.bounds().ttlMs()).isEqualTo(7 * 86_400_000L);
            for (int i = 0; i < COUNT; i++) {
                var unused = publisher.publish("events", message(i));
                if (i == COUNT / 3 || i == 2 * COUNT / 3) {
                    node.killAndRestart();
                }
            }
            assertThat(publisher.awaitOutcomes(60_000)).isTrue();
            Eventually.holds(() -> shared.size() == COUNT, () -> "billing got " + shared.size());
            Eventually.holds(() -> eu.size() == COUNT / 3, () -> "eu got " + eu.size());
            assertThat(eu).allMatch(number -> number % 3 == 0);
            assertThat(second.ended()).isNotDone();
            assertThat(filtered.ended()).isNotDone();
            archive(client);
        }
        assertThat(node.queue("topics", TOPIC).getLong("bytes")).isZero();
    }

    @Test
    void receiptsSettleMessagesInTheirOwnSubscriptionOnly() throws Exception {
        try (SluiceClient client = node.connect("pulled", onboard("pulled"));
                Publisher publisher = client.publisher("orders")) {
            publisher.publish("events", message(0)).get();
            Receiver topic = client.receiver(TOPIC);
            Receipt eu = topic.withSubscription("eu").receive(1, 0).get(0).receipt();
            Receipt archive =
                    topic.withSubscription("archive").receive(1, 0).get(0).receipt();

            assertThat(eu.ack().get()).isTrue();
            assertThat(eu.ack().get()).isFalse();
            publisher
                    .transaction()
                    .ack(archive)
                    .publish("jobs", message(1))
                    .commit()
                    .get();
        }
        node.awaitEmpty("pulled", TOPIC);
    }

    /** It was declared with the queue and had no consumer until now. */
    private static void archive(SluiceClient client) throws Exception {
        JsonObject behind = subscriptions("topics").getJsonObject(0);
        assertThat(behind.getString("name")).isEqualTo("archive");
        assertThat(behind.getLong("lag")).isEqualTo(COUNT);
        assertThat(behind.getLong("missed")).isZero();
        Set<Integer> all = ConcurrentHashMap.newKeySet();
        try (Consumer late = collect(client, ConsumerOptions.DEFAULT.withSubscription("archive"), all)) {
            Eventually.holds(() -> all.size() == COUNT, () -> late + " got " + all.size());
            // Before any consumer closes: a message that was seen may still be unacked, or come again after a kill.
            node.awaitEmpty("topics", TOPIC);
        }
    }

    private static JsonArray subscriptions(String tenant) throws Exception {
        String path = TestNode.path(tenant, TOPIC) + "/subscriptions";
        return new JsonObject(node.local().admin("GET", path, "")).getJsonArray("subscriptions");
    }

    @Test
    void aSubscriptionIsPurgedAndDeleted() throws Exception {
        String key = onboard("dropped");
        try (SluiceClient client = node.connect("dropped", key);
                Publisher publisher = client.publisher("orders")) {
            for (int i = 0; i < 9; i++) {
                var unused = publisher.publish("events", message(i));
            }
            assertThat(publisher.awaitOutcomes(60_000)).isTrue();
        }
        String eu = TestNode.path("dropped", TOPIC) + "/subscriptions/eu";
        node.local().admin("POST", eu + "/purge", "");
        assertThat(lags()).containsExactly(9L, 0L);
        assertThat(node.queue("dropped", TOPIC).getJsonObject("dropped").getLong("purged"))
                .isEqualTo(3);
        node.define("dropped", TOPIC, new JsonObject().put("subscriptions", new JsonObject().put("archive", "#")));
        node.local().admin("DELETE", eu, "");
        assertThat(lags()).containsExactly(9L);
    }

    private static List<Long> lags() throws Exception {
        return subscriptions("dropped").stream()
                .map(subscription -> ((JsonObject) subscription).getLong("lag"))
                .toList();
    }

    private static ManagedQueue managed(String key, String queue) {
        return new ManagedQueue(
                HttpClient.newHttpClient(), URI.create(node.local().http()), "managed", key, queue);
    }

    @Test
    void theJavaClientPeeksAtDeadLettersAndSendsThemBackToAPausedSubscription() throws Exception {
        onboard("managed");
        node.define("managed", TOPIC, new JsonObject().put("deadLetterQueue", "jobs"));
        JsonObject wanted = new JsonObject()
                .put("name", "ops")
                .put("permissions", JsonArray.of("manage:*/*", "consume:*/*", "publish:*/*"));
        String key = new JsonObject(node.local().admin("POST", "/v1/tenants/managed/keys", wanted.encode()))
                .getString("key");
        ManagedQueue dead = managed(key, "orders/jobs");
        ManagedQueue topic = managed(key, TOPIC);
        try (SluiceClient client = node.connect("managed", key);
                Publisher publisher = client.publisher("orders")) {
            client.consumer(
                    TOPIC, ConsumerOptions.DEFAULT.withSubscription("archive"), delivery -> delivery.nack(false, 0));
            for (int i = 0; i < 4; i++) {
                publisher.publish("events", message(i).withHeader("n", "v" + i)).join();
            }
            node.awaitHeld("managed", "orders/jobs", 4);
            List<PeekedMessage> found =
                    dead.peek(ManagedQueue.State.READY, 0, 10).messages();
            assertThat(found.get(1).body()).isEqualTo(message(1).body());
            assertThat(found.get(1).headers()).containsEntry("n", "v1");
            assertThat(found.get(1).deadLetter().subscription()).isEqualTo("archive");

            topic.setPaused("archive", true);
            assertThat(dead.redrive(List.of(), "")).isZero();
            assertThat(dead.discard(List.of(found.get(0).position()))).isEqualTo(1);
            assertThat(dead.redrive(List.of(found.get(1).position()), "")).isEqualTo(1);
            assertThat(dead.redrive(RedriveOptions.DEFAULT.withPerSecond(1_000)))
                    .isEqualTo(2);
            Eventually.holds(() -> dead.redriveProgress().moved() == 2, () -> "the redrive does not end");
            dead.stopRedrive();
            assertThat(subscriptions("managed").getJsonObject(0).getMap())
                    .containsEntry("lag", 3)
                    .containsEntry("paused", true);
            topic.setPaused("archive", false);
            node.awaitHeld("managed", "orders/jobs", 3);
        }
        dead.setPaused(true);
        dead.purge();
        node.awaitEmpty("managed", "orders/jobs");
        assertThatThrownBy(() -> topic.purge("nobody")).hasMessageStartingWith("NOT_FOUND");
        assertThatThrownBy(() -> topic.purge("..")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> topic.redrive(RedriveOptions.DEFAULT)).hasMessageContaining("is a topic");
        assertThatThrownBy(() -> topic.discard(List.of(1L))).hasMessageContaining("not a work queue: purge");
    }
}
