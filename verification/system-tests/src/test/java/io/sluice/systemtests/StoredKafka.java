package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.drivers.KafkaLogin;
import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A tenant with what Kafka's clients leave since format 4: topics, their configs, records, and a consumer group. */
record StoredKafka(JsonObject notes) implements Stored {
    private static final String GROUP = "billing";
    private static final long TIMESTAMP_MS = 1_700_000_000_000L;
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);
    private static final TopicPartition PRICES = new TopicPartition("prices", 0);
    private static final Map<TopicPartition, OffsetAndMetadata> COMMITTED =
            Map.of(FIRST, new OffsetAndMetadata(2, "note"), SECOND, new OffsetAndMetadata(1));

    /** Returns an API key that may also create topics. */
    static String onboard(LocalNode node, String name) {
        String tenant = """
                {"plan": "unlimited",
                 "keys": [{"name": "app", "permissions": ["publish:*/*", "consume:*/*", "manage:*/*"]}]}""";
        String key = TestNode.admin(node, "PUT", "/v1/tenants/" + name, tenant)
                .getJsonArray("keys")
                .getJsonObject(0)
                .getString("key");
        TestNode.awaitInForce(node, name);
        return key;
    }

    static StoredKafka write(LocalNode node, String name) throws Exception {
        StoredKafka stored = new StoredKafka(JsonObject.of("kind", "kafka", "name", name, "key", onboard(node, name)));
        try (Admin admin = Admin.create(settings(node, stored))) {
            admin.createTopics(List.of(
                            new NewTopic("orders", 2, (short) 1).configs(Map.of("retention.ms", "-1")),
                            new NewTopic("prices", 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                    .all()
                    .get();
            stored.writeRecords(node);
            admin.deleteRecords(Map.of(FIRST, RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            stored.notes.put("topicId", topicId(admin));
        }
        try (KafkaConsumer<String, String> member = stored.consumer(node)) {
            member.subscribe(List.of("orders"));
            poll(member, 1);
            member.commitSync(COMMITTED);
        }
        stored.checkWithoutTaking(node);
        return stored;
    }

    private void writeRecords(LocalNode node) throws Exception {
        try (KafkaProducer<String, String> producer = producer(node)) {
            for (int offset = 0; offset < 3; offset++) {
                send(producer, FIRST, "k", "first " + offset);
                send(producer, SECOND, null, "second " + offset);
            }
            send(producer, PRICES, "tea", "3.10");
            send(producer, PRICES, "milk", "1.20");
            send(producer, PRICES, "tea", "3.40");
        }
    }

    @Override
    public void checkWithoutTaking(LocalNode node) throws Exception {
        String group = "/v1/tenants/" + name() + "/groups/kafka/consumer-groups?id=" + GROUP;
        Eventually.succeeds(() -> assertThat(get(node, group).encode())
                .contains(
                        "\"partition\":0,\"offset\":2,\"endOffset\":3",
                        "\"partition\":1,\"offset\":1,\"endOffset\":3"));
        try (Admin admin = Admin.create(settings(node, this))) {
            assertThat(topicId(admin)).isEqualTo(notes.getString("topicId"));
        }
    }

    /** An imported topic is a new one to its clients. */
    @Override
    public void checkImported(LocalNode node) throws Exception {
        try (Admin admin = Admin.create(settings(node, this))) {
            assertThat(admin.listConsumerGroupOffsets(GROUP)
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .isEqualTo(COMMITTED);
            assertThat(config(admin, "orders", "retention.ms")).isEqualTo("-1");
            assertThat(config(admin, "prices", "cleanup.policy")).isEqualTo("compact");
        }
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        checkImported(node);
        try (KafkaProducer<String, String> producer = producer(node)) {
            assertThat(send(producer, FIRST, "k", "today")).isEqualTo(3);
        }
        try (KafkaConsumer<String, String> member = consumer(node)) {
            member.subscribe(List.of("orders"));
            List<ConsumerRecord<String, String>> records = poll(member, 4);
            assertThat(records)
                    .map(one -> one.partition() + "@" + one.offset() + " " + one.key() + "=" + one.value())
                    .containsExactlyInAnyOrder(
                            "0@2 k=first 2", "0@3 k=today", "1@1 null=second 1", "1@2 null=second 2");
            assertThat(records).allSatisfy(one -> {
                assertThat(one.timestamp()).isEqualTo(TIMESTAMP_MS);
                assertThat(one.headers().headers("h"))
                        .map(header -> new String(header.value(), UTF_8))
                        .containsExactly("1", "2");
            });
            assertThat(member.beginningOffsets(List.of(FIRST, SECOND))).isEqualTo(Map.of(FIRST, 1L, SECOND, 0L));

            member.unsubscribe();
            member.assign(List.of(PRICES));
            // Compaction may have dropped the first record.
            member.seek(PRICES, 1);
            assertThat(poll(member, 2))
                    .map(one -> one.offset() + " " + one.key() + "=" + one.value())
                    .containsExactly("1 milk=1.20", "2 tea=3.40");
        }
    }

    private static String topicId(Admin admin) throws Exception {
        return admin.describeTopics(List.of("orders"))
                .allTopicNames()
                .get()
                .get("orders")
                .topicId()
                .toString();
    }

    private static String config(Admin admin, String topic, String name) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin.describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .get(name)
                .value();
    }

    /** Returns the record's offset. */
    private static long send(KafkaProducer<String, String> producer, TopicPartition to, String key, String value)
            throws Exception {
        ProducerRecord<String, String> one = new ProducerRecord<>(to.topic(), to.partition(), TIMESTAMP_MS, key, value);
        one.headers().add("h", "1".getBytes(UTF_8)).add("h", "2".getBytes(UTF_8));
        return producer.send(one).get().offset();
    }

    static List<ConsumerRecord<String, String>> poll(KafkaConsumer<String, String> consumer, int count) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        Eventually.holds(
                () -> {
                    consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                    return records.size() >= count;
                },
                () -> "fewer than " + count + " records came: " + records);
        return records;
    }

    private KafkaProducer<String, String> producer(LocalNode node) {
        return new KafkaProducer<>(settings(node, this), new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<String, String> consumer(LocalNode node) {
        Map<String, Object> settings = settings(node, this);
        settings.putAll(Map.of(
                "group.id",
                GROUP,
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                50));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    static Map<String, Object> settings(LocalNode node, Stored tenant) {
        String server = node.address("kafka").replaceFirst(".*//", "");
        return new HashMap<>(
                KafkaLogin.settings(server, tenant.name(), tenant.notes().getString("key")));
    }
}
