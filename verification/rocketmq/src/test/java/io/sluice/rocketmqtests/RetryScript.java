package io.sluice.rocketmqtests;

import io.sluice.testsupport.Eventually;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** A push consumer fails each message a drawn number of times, until it succeeds or becomes a dead letter. */
final class RetryScript implements BrokerScript {
    private static final int MESSAGE_COUNT = 12;
    private static final int MAX_RETRIES = 2;
    private static final int ONE_SECOND_LEVEL = 1;
    private static final int DEAD_LETTER_LEVEL = -1;
    private static final int BROKERS_CHOICE_LEVEL = 0;
    private static final Map<Integer, Long> DELAYS_MS = Map.of(ONE_SECOND_LEVEL, 1_000L, BROKERS_CHOICE_LEVEL, 10_000L);

    private final ScriptClients clients;
    private final Random random;
    private final boolean ordered;
    private final Map<String, Plan> plans = new ConcurrentHashMap<>();
    private final Map<String, String> ids = new ConcurrentHashMap<>();
    private final Map<String, Long> failedMs = new ConcurrentHashMap<>();
    private final List<String> deliveries = new CopyOnWriteArrayList<>();

    /** @param level of the delay that the consumer asks for after a failure */
    private record Plan(int failureCount, int level) {
        boolean dies() {
            return failureCount > MAX_RETRIES || level == DEAD_LETTER_LEVEL;
        }

        int deliveryCount() {
            return level == DEAD_LETTER_LEVEL ? 1 : Math.min(failureCount, MAX_RETRIES) + 1;
        }
    }

    /** @param ordered such a consumer repeats a message by itself, and then sends it to its retry topic */
    RetryScript(ScriptClients clients, Random random, boolean ordered) {
        this.clients = clients;
        this.random = random;
        this.ordered = ordered;
    }

    @Override
    public void play() throws Exception {
        List<MessageQueue> queues = clients.queues(clients.topic);
        for (int number = 0; number < MESSAGE_COUNT; number++) {
            String name = "m%02d".formatted(number);
            plans.put(name, plan(number));
            MessageQueue queue = queues.get(random.nextInt(queues.size()));
            ids.put(
                    name,
                    clients.producer.send(clients.draw(random, name), queue).getMsgId());
        }
        clients.awaitDepth(clients.topic, MESSAGE_COUNT);
        clients.startConsumer(this::listen);
        int expected = plans.values().stream().mapToInt(Plan::deliveryCount).sum();
        Eventually.holds(expected + " deliveries", () -> deliveries.size() >= expected);
        long deadCount = plans.values().stream().filter(Plan::dies).count();
        for (MessageExt dead : clients.awaitMessages(MixAll.getDLQTopic(clients.group), deadCount)) {
            clients.note("dead: " + describe(dead));
        }
        deliveries.stream().sorted().forEach(clients::note);
    }

    private Plan plan(int number) {
        if (number == 0) {
            return new Plan(MAX_RETRIES + 1, ONE_SECOND_LEVEL);
        } else if (number <= 2 && !ordered) {
            return new Plan(1, number == 1 ? DEAD_LETTER_LEVEL : BROKERS_CHOICE_LEVEL);
        }
        return new Plan(random.nextInt(MAX_RETRIES + 2), ONE_SECOND_LEVEL);
    }

    private void listen(DefaultMQPushConsumer consumer) {
        consumer.setMaxReconsumeTimes(MAX_RETRIES);
        if (ordered) {
            consumer.setSuspendCurrentQueueTimeMillis(10);
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> succeeds(messages.get(0))
                    ? ConsumeOrderlyStatus.SUCCESS
                    : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
        } else {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                context.setDelayLevelWhenNextConsume(plans.get(ScriptClients.nameOf(messages.get(0))).level);
                return succeeds(messages.get(0))
                        ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                        : ConsumeConcurrentlyStatus.RECONSUME_LATER;
            });
        }
    }

    private boolean succeeds(MessageExt message) {
        String name = ScriptClients.nameOf(message);
        Plan plan = plans.get(name);
        long nowMs = System.currentTimeMillis();
        Long lastMs = failedMs.put(name, nowMs);
        boolean early = !ordered && lastMs != null && nowMs - lastMs < DELAYS_MS.getOrDefault(plan.level, 0L);
        deliveries.add(describe(message) + (early ? ", early" : ""));
        return message.getReconsumeTimes() >= plan.failureCount;
    }

    private String describe(MessageExt message) {
        return "%s, %d retries, first topic %s, the producer's id: %s, has an origin: %s"
                .formatted(
                        ScriptClients.describe(message),
                        message.getReconsumeTimes(),
                        message.getProperty(MessageConst.PROPERTY_RETRY_TOPIC),
                        message.getMsgId().equals(ids.get(ScriptClients.nameOf(message))),
                        MessageAccessor.getOriginMessageId(message) != null);
    }
}
