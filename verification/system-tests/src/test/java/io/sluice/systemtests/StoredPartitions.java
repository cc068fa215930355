package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static io.sluice.systemtests.Answers.sluice;
import static io.sluice.systemtests.StoredTenant.keyed;
import static io.sluice.systemtests.StoredTenant.next;
import static io.sluice.systemtests.StoredTenant.publish;
import static io.sluice.systemtests.StoredTenant.take;
import static io.sluice.systemtests.StoredTenant.takeAll;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import io.sluice.client.Publisher;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.sluice.protocol.Partitions;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A tenant with state that came with format 4: partitions, policies, delayed and hashing exchanges, levels of priority,
 * wide messages, the default dead-letter queue, a hold of expiry and a device key.
 */
record StoredPartitions(JsonObject notes) implements Stored {
    private static final Duration DELAY = Duration.ofDays(3_650);
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f", "g", "h");
    private static final Map<String, Object> WIDE_HEADERS =
            IntStream.range(0, 300).boxed().collect(toMap(number -> "h" + number, number -> number));

    static StoredPartitions write(LocalNode node, String name) throws Exception {
        StoredPartitions stored = new StoredPartitions(
                JsonObject.of("kind", "partitions", "name", name, "writtenMs", System.currentTimeMillis()));
        stored.define(node);
        try (SluiceClient client = stored.connect(node, "key")) {
            stored.writeMessages(node, client);
        }
        stored.writeRabbit(node);
        sluice(node, "expiry hold " + name);
        sluice(node, "queue put " + name + " held/expired --set ttlMs=1");
        TestNode.awaitInForce(node, name);
        stored.notes.put("definitions", stored.definitions(node));
        stored.checkWithoutTaking(node);
        return stored;
    }

    private void define(LocalNode node) throws Exception {
        String yaml = Files.readString(Path.of("src/test/resources/stored/partitions.yaml"));
        Path file = Files.writeString(node.data().resolveSibling(name() + ".yaml"), yaml.replace("TENANT", name()));
        sluice(node, "apply -f '" + file + "'");
        Files.delete(file);
        TestNode.awaitInForce(node, name());
        notes.put(
                "key",
                TestNode.admin(node, "POST", path("/keys/app/rotate"), "{\"oldValidMs\":0}")
                        .getString("key"));
        String devices = "{\"names\": [\"meter-1\"], \"permissions\": [\"publish:parts/history\"]}";
        notes.put(
                "deviceKey",
                TestNode.admin(node, "POST", path("/device-keys"), devices)
                        .getJsonArray("keys")
                        .getJsonObject(0)
                        .getString("key"));
    }

    private void writeMessages(LocalNode node, SluiceClient client) throws Exception {
        try (Publisher parts = client.publisher("parts")) {
            for (String key : KEYS) {
                publish(parts, "orders", keyed(key, key + 1), keyed(key, key + 2));
                publish(parts, "history", keyed(key));
            }
            take(
                    client.receiver("parts~1/history").withSubscription("audit"),
                    keysOf(1, 3).get(0));
            // Partition 0 forwards the results of a transaction, and partition 1 has room for one.
            for (String body : List.of("forwarded", "in the outbox")) {
                parts.transaction()
                        .publish("full", keyed(keysOf(1, 2).get(0), body))
                        .commit()
                        .join();
                awaitFigure(node, "parts~1/full", "depth", 1);
            }
        }
        publish(client.publisher("held"), "expired", Message.of("held"));
        publish(client.publisher("amqp"), "failing", Message.of("poison"));
        publish(client.publisher("amqp"), "short", Message.of("1"), Message.of("2"), Message.of("3"));
        assertThat(next(client.receiver("amqp/failing")).receipt().nack().join())
                .isTrue();
    }

    private void writeRabbit(LocalNode node) throws Exception {
        try (Connection connection = rabbit(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (int priority : List.of(20, 200, 100)) {
                send(channel, "", "levels", new BasicProperties.Builder().priority(priority));
            }
            send(channel, "", "wide", new BasicProperties.Builder().headers(WIDE_HEADERS));
            send(channel, "later", "due", new BasicProperties.Builder().headers(Map.of("x-delay", DELAY.toMillis())));
            send(channel, "spread", "old", new BasicProperties.Builder());
        }
    }

    @Override
    public void checkWithoutTaking(LocalNode node) throws Exception {
        Answers.assertHolds(name(), definitions(node), notes.getValue("definitions"));
        connect(node, "deviceKey").close();
        for (int partition = 0; partition < 4; partition++) {
            awaitFigure(
                    node,
                    "parts~" + partition + "/orders",
                    "depth",
                    2 * keysOf(partition, 4).size());
        }
        awaitFigure(node, "parts/full", "forwarding", 1);
        awaitFigure(node, "held/expired", "depth", 1);
        if (isWithin(DELAY)) {
            assertThat(get(node, path("/groups/amqp/exchanges")).encode()).contains("\"delayed\":1");
        }
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        try (SluiceClient client = connect(node, "key")) {
            checkPartitions(client);
            takeAll(client.receiver("held/expired"), "held");
            takeAll(client.receiver("amqp/amq.dead-letters"), "poison");
            publish(client.publisher("amqp"), "short", Message.of("4"));
            takeAll(client.receiver("amqp/short"), "3", "4");
        }
        try (Connection connection = rabbit(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (int priority : List.of(200, 100, 20)) {
                assertThat(fetch(channel, "levels").getProps().getPriority()).isEqualTo(priority);
            }
            assertThat(fetch(channel, "wide").getProps().getHeaders()).isEqualTo(WIDE_HEADERS);
            send(channel, "spread", "today", new BasicProperties.Builder());
            for (String key : List.of("old", "today")) {
                assertThat(fetch(channel, "hashed").getBody()).asString(UTF_8).isEqualTo(key);
            }
        }
    }

    /** Today's messages of a key must follow the stored ones in their partition. */
    private static void checkPartitions(SluiceClient client) throws Exception {
        try (Publisher parts = client.publisher("parts")) {
            for (String key : KEYS) {
                publish(parts, "orders", keyed(key, key + 3));
            }
        }
        for (int partition = 0; partition < 4; partition++) {
            Receiver orders = client.receiver("parts~" + partition + "/orders");
            List<String> keys = keysOf(partition, 4);
            List<String> bodies = Stream.generate(() -> next(orders))
                    .limit(3L * keys.size())
                    .map(message -> message.receipt().ack().join() ? new String(message.body(), UTF_8) : "no ack")
                    .toList();
            for (String key : keys) {
                assertThat(bodies).containsSubsequence(key + 1, key + 2, key + 3);
            }
            takeAll(orders);
        }
        for (int partition = 0; partition < 3; partition++) {
            Receiver audit = client.receiver("parts~" + partition + "/history").withSubscription("audit");
            List<String> keys = keysOf(partition, 3);
            for (int taken = partition == 1 ? 1 : 0; taken < keys.size(); taken++) {
                assertThat(take(audit, keys.get(taken)).offset()).isEqualTo(taken + 1);
            }
            takeAll(audit);
        }
        takeAll(client.receiver("parts~1/full"), "forwarded", "in the outbox");
    }

    private static List<String> keysOf(int partition, int count) {
        List<String> keys = KEYS.stream()
                .filter(key -> Partitions.ofKey(key, count) == partition)
                .toList();
        assertThat(keys).as("keys of partition %d of %d", partition, count).isNotEmpty();
        return keys;
    }

    private void awaitFigure(LocalNode node, String queue, String figure, int value) {
        Eventually.holds(
                () -> get(node, TestNode.path(name(), queue)).getInteger(figure, -1) == value,
                () -> name() + ": " + figure + " of " + queue + " is not " + value);
    }

    private Connection rabbit(LocalNode node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri("amqp://" + node.address("amqp").replaceFirst(".*//", ""));
        factory.setUsername(name());
        factory.setPassword(notes.getString("key"));
        return factory.newConnection();
    }

    private static void send(Channel channel, String exchange, String key, BasicProperties.Builder properties)
            throws Exception {
        channel.basicPublish(exchange, key, properties.build(), key.getBytes(UTF_8));
        channel.waitForConfirmsOrDie(60_000);
    }

    private static GetResponse fetch(Channel channel, String queue) throws IOException {
        GetResponse message = channel.basicGet(queue, true);
        assertThat(message).as(queue).isNotNull();
        return message;
    }

    /** The export fails while a shard has no leader. */
    private Object definitions(LocalNode node) {
        return Json.decodeValue(Eventually.succeeds(() -> sluice(node, "export --definitions --json " + name())));
    }

    private String path(String below) {
        return "/v1/tenants/" + name() + below;
    }
}
