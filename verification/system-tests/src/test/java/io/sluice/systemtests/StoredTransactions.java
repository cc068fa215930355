package io.sluice.systemtests;

import static io.sluice.systemtests.Answers.get;
import static io.sluice.systemtests.StoredKafka.poll;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A tenant with the Kafka transactions of format 5: a committed one, an aborted one, and two open ones. Each writes its
 * id to two partitions, and has an offset for a consumer group of each protocol.
 *
 * <p>An outage does not count for a transaction's timeout, so both are still open in a data directory of any age. A
 * restore or an import aborts them.
 */
record StoredTransactions(JsonObject notes) implements Stored {
    private static final int MAX_TIMEOUT_MS = 900_000;

    /** In the order of their records. The first stages the offset 1, the second 2, and so on. */
    private static final List<String> IDS = List.of("committed", "aborted", "to-commit", "to-fence");

    /** Each consumer group is named after its {@code group.protocol}. */
    private static final List<String> GROUPS = List.of("classic", "consumer");

    private static final TopicPartition INPUT = new TopicPartition("input", 0);
    private static final List<TopicPartition> OUTPUTS =
            List.of(new TopicPartition("output", 0), new TopicPartition("output", 1));

    static StoredTransactions write(LocalNode node, String name) throws Exception {
        StoredTransactions stored = new StoredTransactions(
                JsonObject.of("kind", "transactions", "name", name, "key", StoredKafka.onboard(node, name)));
        try (Admin admin = Admin.create(StoredKafka.settings(node, stored))) {
            Map<String, String> forever = Map.of("retention.ms", "-1");
            admin.createTopics(List.of(
                            new NewTopic("input", 1, (short) 1).configs(forever),
                            new NewTopic("output", 2, (short) 1).configs(forever)))
                    .all()
                    .get();
            stored.commit(node, "source", List.of(INPUT, INPUT, INPUT, INPUT, INPUT));
            stored.writeTransactions(node);
            TransactionDescription open = admin.describeTransactions(List.of("to-commit"))
                    .description("to-commit")
                    .get();
            stored.notes.put("producerId", open.producerId()).put("producerEpoch", open.producerEpoch());
        }
        stored.checkWithoutTaking(node);
        return stored;
    }

    private void writeTransactions(LocalNode node) throws Exception {
        try (KafkaConsumer<String, String> first = member(node, GROUPS.get(0));
                KafkaConsumer<String, String> second = member(node, GROUPS.get(1))) {
            poll(first, 1);
            poll(second, 1);
            for (String id : IDS) {
                KafkaProducer<String, String> producer = producer(node, id);
                try {
                    begin(producer, id, OUTPUTS);
                    producer.sendOffsetsToTransaction(offsetsOf(id), first.groupMetadata());
                    producer.sendOffsetsToTransaction(offsetsOf(id), second.groupMetadata());
                    if (id.equals("committed")) {
                        producer.commitTransaction();
                    } else if (id.equals("aborted")) {
                        producer.abortTransaction();
                    }
                } finally {
                    // An orderly close would abort an open transaction.
                    producer.close(Duration.ZERO);
                }
            }
        }
    }

    @Override
    public void checkWithoutTaking(LocalNode node) throws Exception {
        Eventually.succeeds(() -> assertThat(get(node, "/v1/tenants/" + name() + "/groups/kafka/transactions")
                        .getJsonArray("transactions"))
                .map(JsonObject.class::cast)
                .map(row -> row.getString("id") + " " + row.getString("state"))
                .hasSameElementsAs(isCopy() ? List.of() : List.of("to-commit open", "to-fence open")));
        try (Admin admin = Admin.create(StoredKafka.settings(node, this))) {
            for (String group : GROUPS) {
                assertThat(admin.listConsumerGroupOffsets(group)
                                .partitionsToOffsetAndMetadata()
                                .get())
                        .isEqualTo(offsetsOf("committed"));
                assertThat(admin.describeConsumerGroups(List.of(group))
                                .all()
                                .get()
                                .get(group)
                                .type())
                        .isEqualTo(GroupType.parse(group));
            }
        }
        checkOutputs(node, "read_uncommitted", IDS, IDS.size());
        checkOutputs(node, "read_committed", List.of("committed"), isCopy() ? IDS.size() : IDS.indexOf("to-commit"));
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        if (!isCopy()) {
            ResumedTransaction.end(
                    node,
                    this,
                    new EndTxnRequestData()
                            .setTransactionalId("to-commit")
                            .setProducerId(notes.getLong("producerId"))
                            .setProducerEpoch(notes.getInteger("producerEpoch").shortValue())
                            .setCommitted(true));
        }
        commit(node, "to-fence", OUTPUTS);
        checkOutputs(
                node,
                "read_committed",
                isCopy() ? List.of("committed", "new") : List.of("committed", "to-commit", "new"),
                IDS.size() + 1);
        for (String group : GROUPS) {
            try (KafkaConsumer<String, String> member = member(node, group)) {
                assertThat(poll(member, 1).get(0).offset())
                        .as("the first offset for the group %s", group)
                        .isEqualTo(offsetsOf(isCopy() ? "committed" : "to-commit")
                                .get(INPUT)
                                .offset());
            }
        }
    }

    private void checkOutputs(LocalNode node, String isolation, List<String> values, long endOffset) {
        try (KafkaConsumer<String, String> reader = consumer(node, Map.of("isolation.level", isolation))) {
            Eventually.succeeds(() -> assertThat(reader.endOffsets(OUTPUTS).values())
                    .as(isolation)
                    .containsOnly(endOffset));
            for (TopicPartition partition : OUTPUTS) {
                reader.assign(List.of(partition));
                assertThat(poll(reader, values.size()))
                        .map(ConsumerRecord::value)
                        .as("%s of %s", isolation, partition)
                        .isEqualTo(values);
            }
        }
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsetsOf(String id) {
        return Map.of(INPUT, new OffsetAndMetadata(IDS.indexOf(id) + 1, id));
    }

    private void commit(LocalNode node, String id, List<TopicPartition> partitions) throws Exception {
        try (KafkaProducer<String, String> producer = producer(node, id)) {
            begin(producer, "new", partitions);
            producer.commitTransaction();
        }
    }

    private static void begin(KafkaProducer<String, String> producer, String value, List<TopicPartition> partitions)
            throws Exception {
        producer.initTransactions();
        producer.beginTransaction();
        for (TopicPartition to : partitions) {
            producer.send(new ProducerRecord<>(to.topic(), to.partition(), null, value))
                    .get();
        }
    }

    private KafkaProducer<String, String> producer(LocalNode node, String id) {
        Map<String, Object> settings = StoredKafka.settings(node, this);
        settings.putAll(Map.of("transactional.id", id, "transaction.timeout.ms", MAX_TIMEOUT_MS));
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<String, String> member(LocalNode node, String group) {
        KafkaConsumer<String, String> member = consumer(node, Map.of("group.id", group, "group.protocol", group));
        member.subscribe(List.of(INPUT.topic()));
        return member;
    }

    private KafkaConsumer<String, String> consumer(LocalNode node, Map<String, Object> more) {
        Map<String, Object> settings = StoredKafka.settings(node, this);
        settings.putAll(Map.of("enable.auto.commit", false, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 50));
        settings.putAll(more);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }
}
