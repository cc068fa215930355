package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A tenant with every kind of state of the formats 1 and 2. */
record StoredTenant(JsonObject notes) implements Stored {
    private static final Duration LONGEST_DELAY = Duration.ofDays(3_650);
    private static final Duration LONGEST_DEDUPE_WINDOW = Duration.ofDays(7);
    private static final int WAIT_MS = 60_000;
    private static final String LARGE = "compressible ".repeat(200);
    private static final List<String> SQS_QUEUES = List.of("mails", "mails.fifo");
    private static final String QUEUES = """
            {"plain": {"labels": {"team": "billing"}, "maxMessages": 1000},
             "news": {"form": "topic", "ttlMs": 0, "subscriptions": {"all": "#", "paid": "*.paid"}},
             "leased": {}, "later": {}, "dead": {}, "paused": {"paused": true},
             "fair": {"fairBy": "key"}, "urgent": {"priority": true}, "keyed": {"orderByKey": true},
             "once": {"dedupeHeader": "id", "dedupeWindowMs": %d},
             "failing": {"deadLetterQueue": "dead", "maxDeliveries": 1}}
            """.formatted(LONGEST_DEDUPE_WINDOW.toMillis());
    private static final Map<String, Integer> HELD = Map.ofEntries(
            Map.entry("orders/plain", 3),
            Map.entry("orders/leased", 1),
            Map.entry("orders/later", 1),
            Map.entry("orders/dead", 1),
            Map.entry("orders/paused", 1),
            Map.entry("orders/fair", 4),
            Map.entry("orders/urgent", 2),
            Map.entry("orders/keyed", 3),
            Map.entry("orders/once", 1),
            Map.entry("orders/failing", 0),
            Map.entry("orders/mails", 1),
            Map.entry("orders/mails.fifo", 1),
            Map.entry("moved/plain", 2));

    static StoredTenant write(LocalNode node, String name, int leaseMs) throws Exception {
        String key = TestNode.onboard(node, name, JsonObject.of("queues", 77), "orders/plain", "moved/plain");
        StoredTenant tenant =
                new StoredTenant(JsonObject.of("name", name, "key", key, "writtenMs", System.currentTimeMillis()));
        for (Map.Entry<String, Object> queue : new JsonObject(QUEUES)) {
            tenant.define(node, queue.getKey(), (JsonObject) queue.getValue());
        }
        try (SluiceClient client = tenant.connect(node, "key")) {
            tenant.writeMove(node, client);
            tenant.writeSqs(node);
            writeMessages(client, leaseMs);
        }
        tenant.checkWithoutTaking(node);
        return tenant;
    }

    private static void writeMessages(SluiceClient client, int leaseMs) throws Exception {
        ConsumerOptions durable =
                ConsumerOptions.DEFAULT.withSubscription("own").withDurable(true);
        client.consumer("orders/news", durable.withFilter("us.#"), delivery -> {})
                .close();
        try (Publisher orders = client.publisher("orders", PublisherOptions.DEFAULT.withCompressAboveBytes(1_000))) {
            publish(orders, "plain", Message.of("acked"), Message.of("first").withHeader("from", "release"));
            publish(orders, "plain", Message.of(LARGE));
            publish(orders, "news", keyed("eu.new"), keyed("eu.paid"), keyed("us.paid"));
            publish(orders, "fair", keyed("a", "a1"), keyed("a", "a2"), keyed("a", "a3"), keyed("b", "b1"));
            publish(orders, "keyed", keyed("a", "a1"), keyed("a", "a2"), keyed("b", "b1"));
            publish(
                    orders,
                    "urgent",
                    Message.of("low").withPriority(0),
                    Message.of("high").withPriority(9));
            publish(orders, "later", Message.of("later").withDelayMs(LONGEST_DELAY.toMillis()));
            publish(orders, "once", Message.of("once").withHeader("id", "1"));
            for (String queue : List.of("paused", "failing", "leased")) {
                publish(orders, queue, Message.of(queue));
            }
            orders.transaction()
                    .ack(next(client.receiver("orders/plain")).receipt())
                    .publish("plain", Message.of("result"))
                    .commit()
                    .get(WAIT_MS, TimeUnit.MILLISECONDS);
        }
        take(client.receiver("orders/news").withSubscription("all"), "eu.new");
        assertThat(next(client.receiver("orders/failing")).receipt().nack().join())
                .isTrue();
        next(client.receiver("orders/leased").withLeaseMs(leaseMs));
    }

    private void writeMove(LocalNode node, SluiceClient client) throws Exception {
        try (Publisher moved = client.publisher("moved")) {
            publish(moved, "plain", Message.of("before the move"));
            notes.put("shard", moveToOtherShard(node, name(), "moved"));
            publish(moved, "plain", Message.of("after the move"));
        }
    }

    /** Returns the group's new shard, once the move is complete. */
    static int moveToOtherShard(LocalNode node, String tenant, String group) throws IOException {
        String path = "/v1/tenants/" + tenant + "/groups/" + group;
        int shard = 1 - get(node, path).getInteger("shard");
        node.admin("POST", path + "/move", JsonObject.of("shard", shard).encode());
        Eventually.holds(
                () -> get(node, path).getInteger("shard") == shard
                        && get(node, "/v1/pending?tenant=" + tenant).getInteger("count") == 0,
                () -> path + " does not move");
        return shard;
    }

    private void writeSqs(LocalNode node) throws Exception {
        SigningKey key = SigningKey.create(node, name());
        notes.put("signing", JsonArray.of(key.account(), key.id(), key.secret()));
        for (String queue : SQS_QUEUES) {
            JsonObject attributes = JsonObject.of("VisibilityTimeout", "77");
            if (queue.endsWith(".fifo")) {
                attributes.put("FifoQueue", "true").put("ContentBasedDeduplication", "true");
            }
            sqs(node, "CreateQueue", JsonObject.of("QueueName", queue, "Attributes", attributes));
            // SQS keeps a message for 14 days at most.
            define(node, queue, JsonObject.of("ttlMs", 0));
            JsonObject attribute = JsonObject.of("n", JsonObject.of("DataType", "Number", "StringValue", "42"));
            JsonObject message = at(node, queue)
                    .put("MessageBody", queue)
                    .put("MessageGroupId", "g")
                    .put("MessageAttributes", attribute);
            notes.put(queue, sqs(node, "SendMessage", message).getString("MessageId"));
        }
    }

    @Override
    public void checkWithoutTaking(LocalNode node) {
        String path = "/v1/tenants/" + name();
        assertThat(get(node, path + "/audit").encode()).contains("sdk");
        assertThat(get(node, path + "/groups/moved").getInteger("shard")).isEqualTo(notes.getInteger("shard"));
        checkImported(node);
    }

    @Override
    public void checkImported(LocalNode node) {
        assertThat(get(node, "/v1/tenants/" + name()).getJsonObject("limits").encode())
                .contains("\"queues\":77");
        for (Map.Entry<String, Object> queue : new JsonObject(QUEUES)) {
            JsonObject found = queue(node, "orders/" + queue.getKey());
            ((JsonObject) queue.getValue())
                    .forEach(option -> assertThat(found.getValue(option.getKey()))
                            .as("%s of %s", option.getKey(), found)
                            .isEqualTo(option.getValue()));
        }
        HELD.forEach((queue, count) -> Eventually.holds(
                () -> TestNode.held(queue(node, queue)) == count,
                () -> name() + ": " + queue + " does not hold " + count + " messages"));
        if (isWithin(LONGEST_DELAY)) {
            assertThat(queue(node, "orders/later").getLong("delayed")).isEqualTo(1);
        }
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        try (SluiceClient client = connect(node, "key");
                Publisher orders = client.publisher("orders")) {
            assertThat(take(client.receiver("orders/plain"), "first").headers()).containsEntry("from", "release");
            takeAll(client.receiver("orders/plain"), LARGE, "result");
            takeAll(client.receiver("moved/plain"), "before the move", "after the move");
            Receiver news = client.receiver("orders/news");
            publish(orders, "news", keyed("eu.today"));
            takeAll(news.withSubscription("all"), "eu.paid", "us.paid", "eu.today");
            takeAll(news.withSubscription("paid"), "eu.paid", "us.paid");
            takeAll(news.withSubscription("own"), "us.paid");
            takeAll(client.receiver("orders/fair"), "a1", "b1", "a2", "a3");
            takeAll(client.receiver("orders/urgent"), "high", "low");
            ReceivedMessage blocking = next(client.receiver("orders/keyed"));
            takeAll(client.receiver("orders/keyed"), "b1");
            assertThat(blocking.receipt().ack().join()).isTrue();
            takeAll(client.receiver("orders/keyed"), "a2");
            if (isWithin(LONGEST_DEDUPE_WINDOW)) {
                publish(orders, "once", Message.of("twice").withHeader("id", "1"));
            }
            takeAll(client.receiver("orders/once"), "once");
            takeAll(client.receiver("orders/paused"));
            define(node, "paused", JsonObject.of("paused", false));
            takeAll(client.receiver("orders/paused"), "paused");
            ReceivedMessage dead = take(client.receiver("orders/dead"), "failing");
            assertThat(dead.deadLetter().queue()).isEqualTo("failing");
            assertThat(dead.deadLetter().reason()).isEqualTo(DeadLetterReason.FAILED);
            assertThat(take(client.receiver("orders/leased"), "leased").deliveryCount())
                    .isEqualTo(2);
        }
        for (String queue : SQS_QUEUES) {
            checkSqs(node, queue);
        }
    }

    private void checkSqs(LocalNode node, String queue) throws Exception {
        JsonArray all = JsonArray.of("All");
        assertThat(sqs(node, "GetQueueAttributes", at(node, queue).put("AttributeNames", all))
                        .getJsonObject("Attributes")
                        .getString("VisibilityTimeout"))
                .isEqualTo("77");
        JsonObject receive = at(node, queue).put("WaitTimeSeconds", 20).put("MessageAttributeNames", all);
        JsonObject message =
                sqs(node, "ReceiveMessage", receive).getJsonArray("Messages").getJsonObject(0);
        assertThat(message.getString("Body")).isEqualTo(queue);
        assertThat(message.getString("MessageId")).isEqualTo(notes.getString(queue));
        assertThat(message.getJsonObject("MessageAttributes").getJsonObject("n").getString("StringValue"))
                .isEqualTo("42");
        sqs(node, "DeleteMessage", at(node, queue).put("ReceiptHandle", message.getString("ReceiptHandle")));
    }

    private void define(LocalNode node, String queue, JsonObject options) {
        TestNode.admin(node, "PUT", TestNode.path(name(), "orders/" + queue), options.encode());
        TestNode.awaitInForce(node, name());
    }

    /** The figures are missing while the shard changes its leader. */
    private JsonObject queue(LocalNode node, String queue) {
        return Eventually.succeeds(() -> {
            JsonObject found = get(node, TestNode.path(name(), queue));
            assertThat(found.fieldNames()).as(queue).contains("depth");
            return found;
        });
    }

    private JsonObject at(LocalNode node, String queue) {
        return JsonObject.of(
                "QueueUrl", node.http() + "/" + notes.getJsonArray("signing").getString(0) + "/" + queue);
    }

    private JsonObject sqs(LocalNode node, String action, JsonObject parameters) throws Exception {
        JsonArray key = notes.getJsonArray("signing");
        HttpResponse<String> answer =
                new SigningKey(key.getString(0), key.getString(1), key.getString(2)).call(node, action, parameters);
        assertThat(answer.statusCode()).as("%s: %s", action, answer.body()).isEqualTo(200);
        return answer.body().isEmpty() ? new JsonObject() : new JsonObject(answer.body());
    }

    static Message keyed(String key) {
        return keyed(key, key);
    }

    static Message keyed(String key, String body) {
        return Message.of(body).withKey(key);
    }

    static void publish(Publisher publisher, String queue, Message... messages) throws Exception {
        for (Message message : messages) {
            publisher.publish(queue, message).get(WAIT_MS, TimeUnit.MILLISECONDS);
        }
    }

    static ReceivedMessage next(Receiver receiver) {
        List<ReceivedMessage> received = Eventually.answered(() -> receiver.receive(1, WAIT_MS));
        assertThat(received).hasSize(1);
        return received.get(0);
    }

    static ReceivedMessage take(Receiver receiver, String body) {
        ReceivedMessage message = next(receiver);
        assertThat(new String(message.body(), StandardCharsets.UTF_8)).isEqualTo(body);
        assertThat(message.receipt().ack().join()).isTrue();
        return message;
    }

    static void takeAll(Receiver receiver, String... bodies) {
        List.of(bodies).forEach(body -> take(receiver, body));
        assertThat(Eventually.succeeds(() -> receiver.receive(1, 0))).isEmpty();
    }
}
