package io.sluice.rocketmqtests;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** Delays messages in each way that the client offers, and recalls some. */
final class TimerScript implements BrokerScript {
    private static final int MESSAGE_COUNT = 16;
    /** RocketMQ rounds a timer down to a whole second. */
    private static final long PRECISION_MS = 1_000;
    /** A recall must come in time on a loaded machine too. */
    private static final long RECALLED_DELAY_MS = 9_000;

    private final ScriptClients clients;
    private final Random random;
    private final Map<String, Long> dueMs = new HashMap<>();
    private final Map<String, String> ids = new HashMap<>();

    TimerScript(ScriptClients clients, Random random) {
        this.clients = clients;
        this.random = random;
    }

    @Override
    public void play() throws Exception {
        List<MessageQueue> queues = clients.queues(clients.topic);
        SendResult delivered = send("delivered", queues.get(0), 1_000, message -> message.setDelayTimeMs(1_000));
        for (int number = 0; number < MESSAGE_COUNT; number++) {
            schedule("m%02d".formatted(number), queues.get(random.nextInt(queues.size())), number % 6);
        }
        long lastMs = RECALLED_DELAY_MS + 2 * PRECISION_MS;
        send("the-last", queues.get(0), lastMs, message -> message.setDelayTimeMs(lastMs));
        for (MessageExt message : clients.awaitMessages(clients.topic, dueMs.size())) {
            String name = ScriptClients.nameOf(message);
            clients.note("%s, queue %d, the producer's id: %s, early: %s"
                    .formatted(
                            ScriptClients.describe(message),
                            message.getQueueId(),
                            message.getMsgId().equals(ids.get(name)),
                            message.getStoreTimestamp() + PRECISION_MS < dueMs.getOrDefault(name, 0L)));
        }
        recall("a recall after the delivery", delivered);
    }

    private void schedule(String name, MessageQueue queue, int way) throws Exception {
        long delayMs = 1_000L * (2 + random.nextInt(3));
        long nowMs = System.currentTimeMillis();
        int level = 1 + random.nextInt(2);
        switch (way) {
            case 0 -> send(name, queue, level == 1 ? 1_000 : 5_000, message -> message.setDelayTimeLevel(level));
            case 1 -> send(name, queue, delayMs, message -> message.setDelayTimeSec(delayMs / 1_000));
            case 2 -> send(name, queue, delayMs, message -> message.setDelayTimeMs(delayMs));
            case 3 -> send(name, queue, delayMs, message -> message.setDeliverTimeMs(nowMs + delayMs));
            case 4 -> send(name, queue, 0, message -> message.setDeliverTimeMs(nowMs - delayMs));
            default -> {
                SendResult sent = send(name, queue, 0, message -> message.setDelayTimeMs(RECALLED_DELAY_MS));
                dueMs.remove(name);
                recall("a recall of " + name, sent);
                recall("a second recall of " + name, sent);
            }
        }
    }

    private SendResult send(String name, MessageQueue queue, long delayMs, Consumer<Message> timer) throws Exception {
        Message message = clients.draw(random, name);
        timer.accept(message);
        dueMs.put(
                name,
                message.getDeliverTimeMs() > 0 ? message.getDeliverTimeMs() : System.currentTimeMillis() + delayMs);
        SendResult sent = clients.producer.send(message, queue);
        ids.put(name, sent.getMsgId());
        clients.note("%s: %s in queue %d"
                .formatted(name, sent.getSendStatus(), sent.getMessageQueue().getQueueId()));
        String kind = message.getDelayTimeLevel() > 0 ? "a delay level" : "a timer";
        clients.note(kind + " can be recalled: " + (sent.getRecallHandle() != null));
        return sent;
    }

    private void recall(String what, SendResult sent) throws Exception {
        clients.attempt(
                what,
                () -> "names the message: "
                        + sent.getMsgId()
                                .equals(clients.producer.recallMessage(clients.topic, sent.getRecallHandle())));
    }
}
