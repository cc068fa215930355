package io.sluice.pulsartests;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.sluice.testsupport.Eventually;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pulsar.client.api.BatcherBuilder;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.DeadLetterPolicy;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;

/** Scripts about acks, redeliveries, and the consumers that share a subscription. */
final class SubscriptionScripts {
    private SubscriptionScripts() {}

    static void acks(Script script, SubscriptionType type) throws Exception {
        Producer<String> producer = script.producer()
                .batcherBuilder(type == SubscriptionType.Key_Shared ? BatcherBuilder.KEY_BASED : BatcherBuilder.DEFAULT)
                .create();
        ConsumerBuilder<String> consumers =
                script.consumer(type).isAckReceiptEnabled(true).acknowledgmentGroupTime(0, SECONDS);
        Consumer<String> consumer = consumers.subscribe();
        script.fill(producer, 40);
        for (int round = 0; round < 3; round++) {
            List<Message<String>> messages = new ArrayList<>(Script.rest(producer, consumer));
            script.note("round " + round, Script.ordered(type, messages));
            script.note("redelivery counts after a close", Script.redeliveryCounts(messages));
            messages.sort(Comparator.comparing(Message::getValue));
            for (Message<String> message : messages) {
                if (script.random.nextInt(3) == 0) {
                    consumer.acknowledge(message);
                }
            }
            consumer.close();
            consumer = consumers.subscribe();
        }
        consumer.unsubscribe();
        consumer = consumers
                .subscriptionInitialPosition(SubscriptionInitialPosition.Latest)
                .subscribe();
        script.note("after an unsubscribe", Script.values(Script.rest(producer, consumer)));
    }

    static void cumulativeAcks(Script script, SubscriptionType type) throws Exception {
        Producer<String> producer = script.producer()
                .enableBatching(type == SubscriptionType.Exclusive)
                .create();
        ConsumerBuilder<String> consumers = script.consumer(type).isAckReceiptEnabled(true);
        Consumer<String> consumer = consumers.subscribe();
        script.fill(producer, 60);
        for (int round = 0; round < 4; round++) {
            List<Message<String>> messages = Script.rest(producer, consumer);
            script.note("round " + round, Script.values(messages));
            script.note("redelivery counts", Script.redeliveryCounts(messages));
            consumer.acknowledgeCumulative(messages.get(script.random.nextInt(12)));
            if (round == 1 && type == SubscriptionType.Failover) {
                consumer.redeliverUnacknowledgedMessages();
            } else {
                consumer.close();
                consumer = consumers.subscribe();
            }
        }
    }

    static void negativeAcks(Script script, SubscriptionType type) throws Exception {
        Producer<String> producer = script.producer().enableBatching(false).create();
        Consumer<String> consumer = script.consumer(type)
                .isAckReceiptEnabled(true)
                .acknowledgmentGroupTime(0, SECONDS)
                .negativeAckRedeliveryDelay(50, MILLISECONDS)
                .subscribe();
        script.fill(producer, 10);
        List<Message<String>> messages = new ArrayList<>(Script.take(consumer, 10));
        messages.sort(Comparator.comparing(Message::getValue));
        Message<String> failing = messages.remove(script.random.nextInt(10));
        for (Message<String> message : messages) {
            consumer.acknowledge(message);
        }
        for (int round = 0; round < 3; round++) {
            consumer.negativeAcknowledge(failing);
            failing = Script.next(consumer);
            script.note("after a negative ack", failing.getValue() + " " + failing.getRedeliveryCount());
        }
        consumer.redeliverUnacknowledgedMessages();
        failing = Script.next(consumer);
        script.note("after a request for all", failing.getValue());
        script.note("the redelivery count after that", failing.getRedeliveryCount());
        consumer.acknowledge(failing);
        script.note("left", Script.values(Script.rest(producer, consumer)));
    }

    static void ackTimeouts(Script script, SubscriptionType type) throws Exception {
        try (Consumer<String> consumer = script.consumer(type)
                .ackTimeout(1, SECONDS)
                .ackTimeoutTickTime(100, MILLISECONDS)
                .subscribe()) {
            script.producer().create().send("slow");
            for (Message<String> message : Script.take(consumer, 3)) {
                script.note(message.getValue(), message.getRedeliveryCount());
            }
        }
    }

    /** Sluice makes the consumer active that came first. Pulsar chooses by a hash, unless one has priority. */
    static void failover(Script script) throws Exception {
        Producer<String> producer = script.producer().enableBatching(false).create();
        ConsumerBuilder<String> consumers =
                script.consumer(SubscriptionType.Failover).isAckReceiptEnabled(true);
        Consumer<String> first = consumers.clone().consumerName("a").subscribe();
        Consumer<String> second =
                consumers.clone().consumerName("b").priorityLevel(1).subscribe();
        script.fill(producer, 20);
        List<Message<String>> messages = Script.take(first, 20);
        script.note("the first", Script.values(messages));
        script.note("the second meanwhile", second.receive(300, MILLISECONDS));
        first.acknowledgeCumulative(messages.get(script.random.nextInt(19)));
        first.close();
        script.note("the second", Script.values(Script.rest(producer, second)));
    }

    static void sharing(Script script, SubscriptionType type) throws Exception {
        BlockingQueue<Map.Entry<String, Message<String>>> deliveries = new LinkedBlockingQueue<>();
        for (String name : List.of("a", "b", "c")) {
            script.consumer(type)
                    .consumerName(name)
                    .receiverQueueSize(5)
                    .messageListener((consumer, message) -> {
                        deliveries.add(Map.entry(name, message));
                        consumer.acknowledgeAsync(message).join();
                    })
                    .subscribe();
        }
        Producer<String> producer = script.producer().enableBatching(false).create();
        List<CompletableFuture<?>> receipts = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            receipts.add(producer.newMessage()
                    .key("k" + script.random.nextInt(50))
                    .value("%03d".formatted(i))
                    .sendAsync());
        }
        receipts.forEach(CompletableFuture::join);
        Eventually.holds("all deliveries", () -> deliveries.size() >= 150);
        script.note(
                "messages",
                Script.ordered(
                        type, deliveries.stream().map(Map.Entry::getValue).toList()));
        script.note(
                "they are spread",
                deliveries.stream().map(Map.Entry::getKey).distinct().count() > 1);
        if (type == SubscriptionType.Key_Shared) {
            script.note(
                    "pairs of a key and a consumer",
                    deliveries.stream()
                            .map(each -> each.getKey() + each.getValue().getKey())
                            .distinct()
                            .count());
        }
    }

    static void deadLetters(Script script, boolean retryTopic) throws Exception {
        int limit = 1 + script.random.nextInt(2);
        Consumer<String> dead = script.consumer(SubscriptionType.Shared, script.topic + "-s-DLQ")
                .subscribe();
        Consumer<String> consumer = script.consumer(SubscriptionType.Shared)
                .enableRetry(retryTopic)
                .negativeAckRedeliveryDelay(50, MILLISECONDS)
                .deadLetterPolicy(
                        DeadLetterPolicy.builder().maxRedeliverCount(limit).build())
                .subscribe();
        Producer<String> producer = script.producer().create();
        producer.newMessage()
                .key("k")
                .property("own", "1")
                .eventTime(7)
                .value("poison")
                .send();
        for (int i = 0; i <= limit; i++) {
            Message<String> message = Script.next(consumer);
            script.note("attempt", describe(message));
            if (retryTopic) {
                consumer.reconsumeLater(message, 1, SECONDS);
            } else {
                consumer.negativeAcknowledge(message);
            }
        }
        script.note("dead letter", describe(Script.next(dead)));
        script.note("left", Script.values(Script.rest(producer, consumer)));
    }

    private static String describe(Message<String> message) {
        Map<String, String> properties = new TreeMap<>(message.getProperties());
        properties.replaceAll((name, value) -> name.contains("MESSAGE_ID") ? "an id" : value);
        return List.of(
                        message.getValue(),
                        message.getKey(),
                        message.getEventTime(),
                        message.getRedeliveryCount(),
                        message.getTopicName(),
                        properties)
                .toString();
    }

    static void delays(Script script, SubscriptionType type) throws Exception {
        Consumer<String> consumer = script.consumer(type).subscribe();
        Producer<String> producer = script.producer().enableBatching(false).create();
        producer.newMessage().value("overdue").deliverAt(1_000).send();
        script.note("first", Script.next(consumer).getValue());
        long dueMs = System.currentTimeMillis() + 8_000;
        CompletableFuture<MessageId> receipt = producer.newMessage()
                .value("delayed")
                .key("k")
                .property("own", "1")
                .deliverAt(dueMs)
                .sendAsync();
        Message<String> message = Script.next(consumer);
        // Pulsar may deliver one tick of a second early.
        script.note("a delay holds for " + type, System.currentTimeMillis() >= dueMs - 1_100);
        script.note("then", describe(message));
        script.note(
                "a delayed message has its receipt's id", message.getMessageId().equals(receipt.get()));
    }
}
