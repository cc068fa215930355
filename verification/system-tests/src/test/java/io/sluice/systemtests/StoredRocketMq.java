package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * A tenant with what RocketMQ's clients leave since format 6: topics, messages with their properties, timers and a half
 * message. Its consumer group has offsets, a lock, a dead letter, a retry that is due, and one that waits.
 */
record StoredRocketMq(JsonObject notes) implements Stored {
    private static final String ORDERS = "Orders";
    private static final String RETRIES = "%RETRY%" + RocketClients.GROUP;
    private static final String DEAD_LETTERS = "%DLQ%" + RocketClients.GROUP;
    private static final String RETRY_STREAM = "retry." + RocketClients.GROUP;
    private static final String DEAD_LETTER_STREAM = "dlq." + RocketClients.GROUP;
    private static final List<String> BODIES = List.of("retried", "dead", "waits", "unread");
    private static final int FLAG = 77;

    /** The queues of {@link #ORDERS}. */
    private static final int PLAIN = 0;

    private static final int SOON = 1;
    private static final int FAR = 2;
    private static final int HALF = 3;

    static StoredRocketMq write(LocalNode node, String name, int delayMs) throws Exception {
        TestNode.onboard(node, name, new JsonObject(), "orders/other");
        SigningKey key = SigningKey.create(node, name);
        StoredRocketMq stored = new StoredRocketMq(JsonObject.of("kind", "rocketmq", "name", name)
                .put("signing", JsonArray.of(key.id(), key.secret()))
                .put("writtenMs", System.currentTimeMillis()));
        try (RocketClients clients = stored.start(node, LocalTransactionState.UNKNOW)) {
            stored.writeMessages(clients, delayMs);
            List<MessageExt> pulled = clients.pull(ORDERS, PLAIN, BODIES.size());
            clients.sendBack(pulled.get(0), 1);
            clients.sendBack(pulled.get(1), -1);
            // The levels 1 and 8 stand for a second and for four minutes.
            clients.sendBack(pulled.get(2), delayMs > 1_000 ? 8 : 1);
            clients.pull(RETRIES, 0, 1);
            clients.commit(ORDERS, PLAIN, 3);
            clients.commit(RETRIES, 0, 1);
            assertThat(clients.lock(ORDERS, PLAIN, "holder")).isTrue();
            clients.sendHalf(message("half"), HALF);
        }
        for (String stream : List.of(ORDERS, RETRY_STREAM, DEAD_LETTER_STREAM)) {
            stored.retainForever(node, "orders/" + stream);
        }
        stored.checkWithoutTaking(node);
        return stored;
    }

    private void writeMessages(RocketClients clients, int delayMs) throws Exception {
        for (String body : BODIES) {
            notes.put(body, clients.send(message(body), PLAIN).getMsgId());
        }
        Message soon = message("soon");
        soon.setDelayTimeMs(delayMs);
        clients.send(soon, SOON);
        Message far = message("far");
        far.setDeliverTimeMs(notes.getLong("writtenMs") + StoredDeferrals.FAR.toMillis());
        notes.put("recallHandle", clients.send(far, FAR).getRecallHandle());
    }

    private static Message message(String body) {
        Message message = new Message(ORDERS, "paid", "order-4711", body.getBytes(UTF_8));
        message.setFlag(FLAG);
        message.putUserProperty("from", "release");
        return message;
    }

    private RocketClients start(LocalNode node, LocalTransactionState verdict) throws Exception {
        JsonArray key = notes.getJsonArray("signing");
        return new RocketClients(node.address("rocketmq"), key.getString(0), key.getString(1), verdict);
    }

    @Override
    public void checkWithoutTaking(LocalNode node) {
        String group =
                "/v1/tenants/" + name() + "/groups/orders/consumer-groups?id=%25ROCKETMQ%25" + RocketClients.GROUP;
        Eventually.succeeds(
                () -> assertThat(get(node, group).encode()).contains("\"partition\":0,\"offset\":3,\"endOffset\":4"));
        Eventually.succeeds(() -> assertThat(
                        get(node, TestNode.path(name(), "orders/" + ORDERS)).getInteger("prepared"))
                .isEqualTo(1));
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        try (RocketClients clients = start(node, LocalTransactionState.COMMIT_MESSAGE)) {
            assertThat(clients.send(message("today"), PLAIN).getQueueOffset()).isEqualTo(BODIES.size());
            assertThat(clients.committed(ORDERS, PLAIN)).isEqualTo(3);
            assertThat(clients.committed(RETRIES, 0)).isEqualTo(1);
            // The lock may have expired, so only its holder is sure to get it.
            assertThat(clients.lock(ORDERS, PLAIN, "holder")).isTrue();
            assertThat(clients.lock(ORDERS, PLAIN, "other")).isFalse();

            assertThat(check(clients, ORDERS, PLAIN, BODIES))
                    .allSatisfy(found -> assertThat(found.getMsgId())
                            .isEqualTo(notes.getString(new String(found.getBody(), UTF_8))));
            check(clients, ORDERS, SOON, List.of("soon"));
            check(clients, ORDERS, HALF, List.of("half"));
            assertThat(check(clients, RETRIES, 0, List.of("retried", "waits"))).allSatisfy(retry -> {
                assertThat(retry.getReconsumeTimes()).isEqualTo(1);
                assertThat(retry.getProperty("RETRY_TOPIC")).isEqualTo(ORDERS);
            });
            assertThat(check(clients, DEAD_LETTERS, 0, List.of("dead")).get(0).getProperty("ORIGIN_MESSAGE_ID"))
                    .isEqualTo(notes.getString("dead"));
            if (isWithin(StoredDeferrals.FAR)) {
                clients.recall(ORDERS, notes.getString("recallHandle"));
            }
        }
    }

    /** Checks and returns the first messages of a queue. */
    private static List<MessageExt> check(RocketClients clients, String topic, int queue, List<String> bodies) {
        List<MessageExt> messages = clients.pull(topic, queue, bodies.size());
        assertThat(messages).map(found -> new String(found.getBody(), UTF_8)).isEqualTo(bodies);
        assertThat(messages).allSatisfy(found -> {
            assertThat(found.getFlag()).isEqualTo(FLAG);
            assertThat(found.getProperties())
                    .containsAllEntriesOf(Map.of("TAGS", "paid", "KEYS", "order-4711", "from", "release"));
        });
        return messages;
    }
}
