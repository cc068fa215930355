package io.sluice.pulsartests;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.impl.BatchMessageIdImpl;
import org.apache.pulsar.client.impl.MessageIdImpl;

/** Scripts that ack messages by their ids, through consumers that do not have them. */
final class AckScripts {
    private static final int DELAY_MS = 8_000;

    private AckScripts() {}

    private static ConsumerBuilder<String> withReceipts(Script script, SubscriptionType type) {
        return script.consumer(type).isAckReceiptEnabled(true);
    }

    /** The consumer buffers few messages, so the last ones are still unread. */
    static void byId(Script script, SubscriptionType type) throws Exception {
        Producer<String> producer = script.producer().enableBatching(false).create();
        Consumer<String> holder =
                withReceipts(script, type).receiverQueueSize(2).subscribe();
        List<MessageId> ids = script.fill(producer, 20);
        Message<String> held = Script.take(holder, 3).get(1);
        if (type == SubscriptionType.Exclusive) {
            holder.close();
        }
        try (Consumer<String> other =
                withReceipts(script, type).receiverQueueSize(1).subscribe()) {
            MessageId stored = MessageId.fromByteArray(held.getMessageId().toByteArray());
            script.attempt("an ack of what another consumer has got", () -> other.acknowledge(stored));
            script.attempt("an ack of unread messages", () -> other.acknowledge(List.of(ids.get(15), ids.get(17))));
            if (type == SubscriptionType.Exclusive || type == SubscriptionType.Failover) {
                script.attempt("a cumulative ack of unread messages", () -> other.acknowledgeCumulative(ids.get(12)));
            }
        }
        holder.close();
        script.note("left", sorted(Script.rest(producer, script.consumer(type).subscribe())));
    }

    static void delayed(Script script) throws Exception {
        Producer<String> producer = script.producer().create();
        Consumer<String> consumer =
                withReceipts(script, SubscriptionType.Shared).subscribe();
        Consumer<String> other = script.consumer(SubscriptionType.Shared)
                .subscriptionName("other")
                .subscribe();
        List<MessageId> ids = new ArrayList<>();
        for (String value : List.of("acked before", "kept", "acked after")) {
            ids.add(producer.newMessage()
                    .value(value)
                    .deliverAfter(DELAY_MS, MILLISECONDS)
                    .send());
        }
        script.note("different ids", Set.copyOf(ids).size());
        script.attempt("an ack before the due time", () -> consumer.acknowledge(ids.get(0)));
        script.note("another subscription gets", sorted(Script.take(other, 3)));
        script.note("this one gets", sorted(Script.take(consumer, 2)));
        script.attempt("an ack after the due time", () -> consumer.acknowledge(ids.get(2)));
        consumer.close();
        Consumer<String> next = script.consumer(SubscriptionType.Shared).subscribe();
        script.note("left", sorted(Script.rest(producer, next)));
    }

    static void inABatch(Script script) throws Exception {
        Producer<String> producer = script.producer().create();
        List<CompletableFuture<MessageId>> receipts =
                Stream.of("a", "b", "c", "d").map(producer::sendAsync).toList();
        producer.flush();
        MessageIdAdv third = (MessageIdAdv) receipts.get(2).get(40, SECONDS);
        MessageId sized = new BatchMessageIdImpl(third.getLedgerId(), third.getEntryId(), -1, 2, 4, null);
        script.note("left after an ack of a receipt with its batch's size", leftAfter(script, producer, "s", sized));
        script.note("left after an ack of a receipt as it is", leftAfter(script, producer, "t", third));
    }

    private static List<String> leftAfter(Script script, Producer<String> producer, String name, MessageId id)
            throws Exception {
        ConsumerBuilder<String> builder =
                withReceipts(script, SubscriptionType.Shared).subscriptionName(name);
        try (Consumer<String> acking = builder.subscribe()) {
            acking.acknowledge(id);
        }
        try (Consumer<String> next = builder.subscribe()) {
            return sorted(Script.rest(producer, next));
        }
    }

    static void beyondTheEnd(Script script) throws Exception {
        Producer<String> producer = script.producer().enableBatching(false).create();
        MessageIdAdv last = (MessageIdAdv) producer.send("first");
        MessageId future = new MessageIdImpl(last.getLedgerId(), last.getEntryId() + 1, -1);
        try (Consumer<String> consumer =
                withReceipts(script, SubscriptionType.Shared).subscribe()) {
            script.attempt("an ack of an id beyond the end", () -> consumer.acknowledge(future));
        }
        producer.send("second");
        Consumer<String> next = script.consumer(SubscriptionType.Shared).subscribe();
        script.note("left", sorted(Script.rest(producer, next)));
    }

    private static List<String> sorted(List<Message<String>> messages) {
        return Script.values(messages).stream().sorted().toList();
    }
}
