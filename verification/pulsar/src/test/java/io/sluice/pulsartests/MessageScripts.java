package io.sluice.pulsartests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.sluice.testsupport.Eventually;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.TableView;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.apache.pulsar.client.api.schema.GenericRecord;
import org.apache.pulsar.common.schema.KeyValue;
import org.apache.pulsar.common.schema.KeyValueEncodingType;

/** Scripts about the content of messages, and the topics that carry them. */
final class MessageScripts {
    /** A value with a schema. */
    public static final class Order {
        public String item;
        public int count;
    }

    /** The next version of {@link Order}. */
    public static final class NotedOrder {
        public String item;
        public int count;
        public String note;
    }

    private MessageScripts() {}

    static void fields(Script script, boolean batches) throws Exception {
        Consumer<byte[]> consumer = script.client
                .newConsumer()
                .topic(script.topic)
                .subscriptionName("s")
                .subscribe();
        for (CompressionType compression : CompressionType.values()) {
            Producer<byte[]> producer = script.client
                    .newProducer()
                    .topic(script.topic)
                    .producerName("writer-" + compression)
                    .initialSequenceId(script.random.nextInt(1_000))
                    .compressionType(compression)
                    .enableBatching(batches)
                    .batchingMaxPublishDelay(600, SECONDS)
                    .batchingMaxMessages(2 + script.random.nextInt(6))
                    .create();
            long startMs = System.currentTimeMillis();
            List<CompletableFuture<MessageId>> receipts = Stream.generate(
                            () -> randomMessage(script.random, producer).sendAsync())
                    .limit(25)
                    .toList();
            producer.flush();
            List<Message<byte[]>> messages = Script.take(consumer, receipts.size());
            messages.forEach(message -> script.note("message", describe(message)));
            List<MessageId> ids = messages.stream().map(Message::getMessageId).toList();
            List<MessageId> confirmed =
                    receipts.stream().map(CompletableFuture::join).toList();
            script.note("ids rise", rise(ids) + " " + rise(confirmed));
            script.note((batches ? "batched" : "single") + " messages have their receipts' ids", ids.equals(confirmed));
            script.note(
                    "publish times are the producer's",
                    messages.stream()
                            .mapToLong(Message::getPublishTime)
                            .allMatch(ms -> ms >= startMs && ms <= System.currentTimeMillis()));
            script.note("last sequence", producer.getLastSequenceId());
            producer.close();
        }
    }

    private static boolean rise(List<MessageId> ids) {
        return List.copyOf(new TreeSet<>(ids)).equals(ids);
    }

    private static TypedMessageBuilder<byte[]> randomMessage(Random random, Producer<byte[]> producer) {
        TypedMessageBuilder<byte[]> message = producer.newMessage();
        // The client compresses only above 4 KiB.
        message.value(
                switch (random.nextInt(6)) {
                    case 0 -> null;
                    case 1 -> new byte[0];
                    case 2 -> ("v" + random.nextInt()).repeat(1_000).getBytes(UTF_8);
                    default -> bytes(random, 1 + random.nextInt(200));
                });
        switch (random.nextInt(6)) {
            case 0 -> message.key("schlüssel-" + random.nextInt(9));
            case 1 -> message.keyBytes(bytes(random, 5));
            case 2 -> message.key("");
            case 3 -> message.key("long".repeat(200));
            default -> {}
        }
        if (random.nextInt(4) == 0) {
            message.orderingKey(bytes(random, random.nextInt(4)));
        }
        if (random.nextBoolean()) {
            message.eventTime(1 + random.nextInt(Integer.MAX_VALUE));
        }
        List<String> names = List.of("a", "A", "größe", "with space", "", "content-type", "traceparent");
        for (int left = random.nextInt(4); left > 0; left--) {
            message.property(names.get(random.nextInt(names.size())), "é".repeat(random.nextInt(3)));
        }
        return message;
    }

    private static byte[] bytes(Random random, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private static String describe(Message<byte[]> message) {
        byte[] value = message.getValue();
        return Arrays.asList(
                        value == null ? null : value.length + "#" + Arrays.hashCode(value),
                        message.hasKey()
                                ? message.getKey().length() + "#"
                                        + message.getKey().hashCode()
                                : null,
                        message.hasBase64EncodedKey(),
                        message.hasOrderingKey() ? HexFormat.of().formatHex(message.getOrderingKey()) : null,
                        new TreeMap<>(message.getProperties()),
                        message.getEventTime(),
                        message.getProducerName(),
                        message.getSequenceId(),
                        message.getRedeliveryCount(),
                        message.getTopicName(),
                        Arrays.toString(message.getSchemaVersion()),
                        message.isReplicated())
                .toString();
    }

    static void partitions(Script script) throws Exception {
        int count = 2 + script.random.nextInt(3);
        script.createPartitions(script.topic, count);
        script.note(
                "partitions",
                script.client.getPartitionsForTopic(script.topic, true).get());
        Consumer<String> consumer = script.consumer(SubscriptionType.Failover)
                .autoUpdatePartitionsInterval(1, SECONDS)
                .subscribe();
        script.fill(script.producer().create(), 40);
        List<Message<String>> messages = Script.take(consumer, 40);
        script.note("by partition", Script.by(Message::getTopicName, messages));
        script.note(
                "partitions of the ids",
                Script.by(each -> "p" + ((MessageIdAdv) each.getMessageId()).getPartitionIndex(), messages));
        script.note("last ids", consumer.getLastMessageIds().size());
        script.note(
                "a reader of all",
                new TreeSet<>(Script.readAll(script.reader(MessageId.earliest).create())));

        String path = AdminCalls.TOPICS + "/" + script.topic + "/partitions";
        script.note("more partitions", script.admin.status("POST", path, Integer.toString(count + 1)));
        script.producer().topic(script.topic + "-partition-" + count).create().send("added");
        Message<String> added = Script.next(consumer);
        script.note(added.getValue(), added.getTopicName());
        consumer.close();
    }

    static void patterns(Script script) throws Exception {
        script.createPartitions(script.topic + "-in-wide", 2);
        for (String suffix : List.of("-in-a", "-in-wide", "-out")) {
            script.producer()
                    .topic(script.topic + suffix)
                    .create()
                    .newMessage()
                    .key("k")
                    .value(suffix)
                    .send();
        }
        Consumer<String> consumer = script.client
                .newConsumer(Schema.STRING)
                .topicsPattern("persistent://public/default/" + script.topic + "-in-.*")
                .patternAutoDiscoveryPeriod(1, SECONDS)
                .subscriptionName("s")
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .subscribe();
        script.note("at first", Script.by(Message::getTopicName, Script.take(consumer, 2)));
        Producer<String> late =
                script.producer().topic(script.topic + "-in-Late:1").create();
        late.send("late");
        script.note("later", Script.by(Message::getTopicName, Script.rest(late, consumer)));
        consumer.close();
    }

    static void tableViews(Script script) throws Exception {
        Producer<String> producer = script.producer().create();
        script.fill(producer, 30);
        producer.newMessage().key("k" + script.random.nextInt(5)).value(null).send();
        producer.send("without a key");
        try (TableView<String> view =
                script.client.newTableView(Schema.STRING).topic(script.topic).create()) {
            script.note("at first", table(view));
            producer.newMessage()
                    .key("k" + script.random.nextInt(5))
                    .value(null)
                    .send();
            producer.newMessage().key("new").value("1").send();
            Eventually.holds("the new key", () -> view.containsKey("new"));
            script.note("later", table(view));
        }
        try (TableView<String> empty = script.client
                .newTableView(Schema.STRING)
                .topic(script.topic + "-empty")
                .create()) {
            script.note("of a new topic", table(empty));
        }
    }

    private static Map<String, String> table(TableView<String> view) {
        Map<String, String> table = new TreeMap<>();
        view.forEach(table::put);
        return table;
    }

    static void schemas(Script script, boolean json) throws Exception {
        Schema<Order> first = json ? Schema.JSON(Order.class) : Schema.AVRO(Order.class);
        Schema<NotedOrder> second = json ? Schema.JSON(NotedOrder.class) : Schema.AVRO(NotedOrder.class);
        Order order = new Order();
        order.item = "tea";
        order.count = script.random.nextInt(100);
        NotedOrder noted = new NotedOrder();
        noted.item = "milk";
        noted.note = "cold";
        Producer<Order> producer =
                script.client.newProducer(first).topic(script.topic).create();
        producer.send(order);
        producer.newMessage(second).value(noted).send();
        script.client.newProducer(first).topic(script.topic).create().send(order);

        List<Message<NotedOrder>> typed = Script.take(subscribe(script, second, "typed"), 3);
        for (Message<NotedOrder> message : typed) {
            NotedOrder value = message.getValue();
            boolean same =
                    Arrays.equals(message.getSchemaVersion(), typed.get(0).getSchemaVersion());
            script.note("typed", value.item + " " + value.count + " " + value.note + ", first version " + same);
        }
        script.note(
                "the first schema's version is 0", Arrays.equals(typed.get(0).getSchemaVersion(), new byte[8]));
        for (Message<GenericRecord> message : Script.take(subscribe(script, Schema.AUTO_CONSUME(), "any"), 3)) {
            GenericRecord value = message.getValue();
            script.note(
                    "generic " + value.getSchemaType(),
                    value.getFields().stream()
                            .map(field -> field.getName() + "=" + value.getField(field))
                            .toList());
        }
        Producer<byte[]> checked = script.client
                .newProducer(Schema.AUTO_PRODUCE_BYTES())
                .topic(script.topic)
                .create();
        script.attempt("bytes that fit the topic's schema", () -> checked.send(second.encode(noted)));
        script.attempt(
                "a producer with an incompatible schema",
                () -> script.producer().create());
        script.attempt("a consumer with an incompatible schema", () -> subscribe(script, Schema.INT64, "other"));
    }

    static void plainSchemas(Script script) throws Exception {
        script.producer().create().send("text");
        GenericRecord text =
                Script.next(subscribe(script, Schema.AUTO_CONSUME(), "any")).getValue();
        script.note("generic " + text.getSchemaType(), text.getNativeObject());
        Message<byte[]> raw = Script.next(subscribe(script, Schema.BYTES, "raw"));
        script.note("as bytes", new String(raw.getValue(), UTF_8));

        Schema<KeyValue<String, Integer>> pairs =
                Schema.KeyValue(Schema.STRING, Schema.INT32, KeyValueEncodingType.SEPARATED);
        String topic = script.topic + "-pairs";
        Producer<KeyValue<String, Integer>> producer =
                script.client.newProducer(pairs).topic(topic).create();
        Reader<KeyValue<String, Integer>> reader = script.client
                .newReader(pairs)
                .topic(topic)
                .startMessageId(MessageId.earliest)
                .create();
        producer.send(new KeyValue<>("k", script.random.nextInt()));
        producer.send(new KeyValue<>(null, 1));
        producer.send(new KeyValue<>("k", null));
        for (int i = 0; i < 3; i++) {
            script.note("pair", Script.next(reader).getValue());
        }
    }

    private static <T> Consumer<T> subscribe(Script script, Schema<T> schema, String name) throws Exception {
        return script.client
                .newConsumer(schema)
                .topic(script.topic)
                .subscriptionName(name)
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .subscribe();
    }
}
