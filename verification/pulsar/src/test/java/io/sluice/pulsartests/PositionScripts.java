package io.sluice.pulsartests;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.ReaderBuilder;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionType;

/** Scripts about readers and seeks. */
final class PositionScripts {
    private static final int COUNT = 20;

    private PositionScripts() {}

    static void readers(Script script, boolean batches) throws Exception {
        Producer<String> producer = script.producer().enableBatching(batches).create();
        Reader<String> early = script.reader(MessageId.earliest).create();
        script.note("an empty topic has a message", early.hasMessageAvailable());
        List<MessageId> receipts = script.fill(producer, COUNT);
        List<MessageId> ids = new ArrayList<>();
        while (early.hasMessageAvailable()) {
            ids.add(Script.next(early).getMessageId());
        }
        script.note("read", ids.size());
        for (int at : List.of(0, script.random.nextInt(COUNT), script.random.nextInt(COUNT), COUNT - 1)) {
            MessageId stored = MessageId.fromByteArray(ids.get(at).toByteArray());
            script.note("after " + at, readAll(script.reader(stored)));
            script.note("from " + at, readAll(script.reader(stored).startMessageIdInclusive()));
            if (!batches) {
                script.note("after receipt " + at, readAll(script.reader(receipts.get(at))));
            }
            script.note(
                    "from receipt " + at,
                    readAll(script.reader(receipts.get(at)).startMessageIdInclusive()));
        }
        producer.send("last");
        script.note("from the latest", readAll(script.reader(MessageId.latest).startMessageIdInclusive()));
        script.note(
                "from an hour ago",
                readAll(script.client
                        .newReader(Schema.STRING)
                        .topic(script.topic)
                        .startMessageFromRollbackDuration(3_600, SECONDS)));
        Reader<String> late = script.reader(MessageId.latest).create();
        script.note("there is a message after the latest", late.hasMessageAvailable());
        producer.send("new");
        Message<String> last = Script.next(late);
        script.note("after the latest", last.getValue());
        script.note("it has the last id", late.getLastMessageIds().get(0).compareTo(last.getMessageId()));
    }

    private static List<String> readAll(ReaderBuilder<String> builder) throws IOException {
        try (Reader<String> reader = builder.create()) {
            return Script.readAll(reader);
        }
    }

    static void seeks(Script script, SubscriptionType type) throws Exception {
        Producer<String> producer = script.producer().enableBatching(false).create();
        Consumer<String> consumer = script.consumer(type)
                .isAckReceiptEnabled(true)
                .acknowledgmentGroupTime(0, SECONDS)
                .subscribe();
        List<MessageId> ids = script.fill(producer, COUNT);
        long betweenMs = pause();
        producer.newMessage().key("k").value("later").send();
        for (Message<String> message : Script.take(consumer, COUNT + 1)) {
            consumer.acknowledge(message);
        }
        int at = script.random.nextInt(COUNT - 1);
        consumer.seek(ids.get(at));
        script.note("at id " + at, Script.ordered(type, upTo("later", consumer)));
        consumer.seek(betweenMs);
        script.note("at a time", Script.ordered(type, upTo("later", consumer)));
        consumer.seek(MessageId.earliest);
        script.note("at the earliest", Script.ordered(type, Script.take(consumer, COUNT + 1)));
        consumer.seek(MessageId.latest);
        script.note("at the latest", Script.values(Script.rest(producer, consumer)));
    }

    private static List<Message<String>> upTo(String value, Consumer<String> consumer) throws Exception {
        List<Message<String>> messages = new ArrayList<>();
        do {
            messages.add(Script.next(consumer));
        } while (!messages.get(messages.size() - 1).getValue().equals(value));
        return messages;
    }

    static void readerSeeks(Script script) throws Exception {
        Producer<String> producer = script.producer().create();
        script.fill(producer, COUNT);
        long betweenMs = pause();
        producer.send("later");
        Reader<String> reader = script.reader(MessageId.earliest).create();
        List<MessageId> ids = new ArrayList<>();
        while (reader.hasMessageAvailable()) {
            ids.add(Script.next(reader).getMessageId());
        }
        for (int round = 0; round < 3; round++) {
            int at = script.random.nextInt(COUNT);
            reader.seek(ids.get(at));
            script.note("after id " + at, Script.readAll(reader));
        }
        reader.seek(betweenMs);
        script.note("at a time", Script.readAll(reader));
        reader.seek(System.currentTimeMillis() + 60_000);
        script.note("in the future", Script.readAll(reader));
        reader.seek(0);
        script.note("at time 0", Script.readAll(reader));
    }

    /** The ids of a batching producer have a batch index, which the ids of Sluice's deliveries lack. */
    static void receiptsInABatch(Script script) throws Exception {
        Producer<String> producer = script.producer().create();
        List<CompletableFuture<MessageId>> receipts =
                Stream.of("a", "b", "c", "d").map(producer::sendAsync).toList();
        producer.flush();
        MessageId third = receipts.get(2).get();
        Reader<String> reader = script.reader(third).create();
        script.note("a reader after the third receipt of a batch", Script.readAll(reader));
        reader.seek(third);
        script.note("a reader's seek to that receipt", Script.readAll(reader));
        Consumer<String> consumer = script.consumer(SubscriptionType.Exclusive).subscribe();
        Script.take(consumer, receipts.size());
        consumer.seek(third);
        script.note("a consumer's seek to that receipt", Script.values(Script.rest(producer, consumer)));
    }

    /** Returns a time that is clearly after all earlier messages, and before all later ones. */
    private static long pause() throws Exception {
        long betweenMs = System.currentTimeMillis() + 200;
        Eventually.holds("the clock", () -> System.currentTimeMillis() > betweenMs + 200);
        return betweenMs;
    }
}
