package io.sluice.protocols.kafka.scripts;

import io.sluice.testsupport.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Java's producers commit, abort and fence each other. Kafka's markers take offsets, so only values are noted. */
final class TransactionScript implements BrokerScript {
    private static final int PARTITIONS = 3;

    private final ScriptedBroker broker;
    private final String topic;
    private final Random random;
    private final List<String> notes;

    /** Each has begun a transaction. */
    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();

    TransactionScript(ScriptedBroker broker, String topic, Random random, List<String> notes) {
        this.broker = broker;
        this.topic = topic;
        this.random = random;
        this.notes = notes;
    }

    @Override
    public void beforeRestart() throws Exception {
        broker.make(topic, PARTITIONS);
        producers.addAll(List.of(begin(0), begin(1)));
        play();
        write(0, 0);
        write(1, 0);
    }

    @Override
    public void afterRestart() throws Exception {
        end(0, true);
        end(1, false);
        play();
        end(0, false);
        end(1, true);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producers
                    .get(0)
                    .send(new ProducerRecord<>(topic, partition, null, "last"))
                    .get();
        }
        end(0, true);
        read("read_committed");
        read("read_uncommitted");
    }

    private Properties settings(Map<String, String> more) {
        Properties all = new Properties();
        all.putAll(broker.settings());
        all.putAll(more);
        return all;
    }

    private KafkaProducer<String, String> begin(int who) {
        var producer = new KafkaProducer<>(
                settings(Map.of(
                        "transactional.id", topic + who, "transaction.timeout.ms", "900000", "max.block.ms", "240000")),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    private void play() throws Exception {
        for (int step = 0; step < 20; step++) {
            int who = random.nextInt(2);
            write(who, random.nextInt(PARTITIONS));
            switch (step == 10 ? 0 : 1 + random.nextInt(4)) {
                case 0 -> fence(who);
                case 1, 2 -> end(who, random.nextBoolean());
                case 3 -> stage(who);
                default -> notes.add(who + " goes on");
            }
        }
    }

    private void write(int who, int partition) throws Exception {
        producers
                .get(who)
                .send(new ProducerRecord<>(topic, partition, null, who + ":" + notes.size()))
                .get();
        notes.add(who + " writes to " + partition);
    }

    @SuppressWarnings("removal") // No consumer is a member of the group.
    private void stage(int who) {
        producers
                .get(who)
                .sendOffsetsToTransaction(
                        Map.of(new TopicPartition(topic, who), new OffsetAndMetadata(notes.size())),
                        new ConsumerGroupMetadata(topic));
    }

    private void fence(int who) {
        try (var zombie = producers.set(who, begin(who))) {
            zombie.commitTransaction();
            notes.add("the zombie has committed");
        } catch (ProducerFencedException | InvalidProducerEpochException fenced) {
            notes.add("the zombie is fenced");
        }
    }

    private void end(int who, boolean commit) throws Exception {
        var producer = producers.get(who);
        if (commit) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
        producer.beginTransaction();
        try (var consumer = consumer("read_committed")) {
            notes.add(who
                    + (commit ? " commits " : " aborts ")
                    + consumer.committed(Set.of(new TopicPartition(topic, who))));
        }
    }

    private KafkaConsumer<String, String> consumer(String level) {
        return new KafkaConsumer<>(
                settings(Map.of(
                        "group.id",
                        topic,
                        "isolation.level",
                        level,
                        "enable.auto.commit",
                        "false",
                        "fetch.max.wait.ms",
                        "50")),
                new StringDeserializer(),
                new StringDeserializer());
    }

    private void read(String level) {
        try (var consumer = consumer(level)) {
            for (int index = 0; index < PARTITIONS; index++) {
                TopicPartition partition = new TopicPartition(topic, index);
                consumer.assign(List.of(partition));
                consumer.seek(partition, 0);
                Eventually.gets(() -> {
                    consumer.poll(Duration.ofMillis(100))
                            .forEach(each -> notes.add(level + ": " + partition + " has " + each.value()));
                    return notes.contains(level + ": " + partition + " has last");
                });
            }
        }
    }

    @Override
    public void close() {
        producers.forEach(producer -> producer.close(Duration.ZERO));
    }
}
