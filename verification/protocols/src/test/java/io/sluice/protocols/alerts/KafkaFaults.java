package io.sluice.protocols.alerts;

import io.sluice.protocols.kafka.KafkaClients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Causes the faults of Kafka consumer groups, in a topic with two partitions. */
final class KafkaFaults {
    private static final TopicPartition FIRST = new TopicPartition("t", 0);

    private KafkaFaults() {}

    static void partition(FaultyTeam team) throws Exception {
        feed(team, Map.of(), true);
        KafkaConsumer<String, String> member = join(team);
        team.repeat(() -> {
            member.poll(Duration.ofMillis(200));
            member.seek(FIRST, 0);
            member.commitSync();
        });
    }

    static void noOffsets(FaultyTeam team) throws Exception {
        feed(team, Map.of(), false);
        KafkaConsumer<String, String> member = join(team);
        team.repeat(() -> member.poll(Duration.ofMillis(200)));
    }

    static void noMembers(FaultyTeam team) throws Exception {
        feed(team, Map.of(), true);
    }

    static void behind(FaultyTeam team) throws Exception {
        feed(team, Map.of(), true);
        KafkaProducer<String, String> producer = team.keep(KafkaClients.producer(team.account));
        Admin admin = team.keep(KafkaClients.admin(team.account));
        AtomicLong offset = new AtomicLong();
        team.repeat(() -> {
            for (int i = 0; i < 1_000; i++) {
                var unused = producer.send(new ProducerRecord<>("t", 0, null, "v"));
            }
            producer.flush();
            admin.alterConsumerGroupOffsets("billing", Map.of(FIRST, new OffsetAndMetadata(offset.incrementAndGet())))
                    .all()
                    .get();
        });
    }

    static void retention(FaultyTeam team) throws Exception {
        feed(team, Map.of("retention.ms", "10000"), true);
    }

    static void transaction(FaultyTeam team) throws Exception {
        feed(team, Map.of(), false);
        KafkaProducer<String, String> producer =
                KafkaClients.producer(team.account, "transactional.id=open", "transaction.timeout.ms=900000");
        team.keep(() -> producer.close(Duration.ZERO));
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("t", 0, null, "v")).get();
    }

    static void healthy(FaultyTeam team) throws Exception {
        feed(team, Map.of(), false);
        KafkaConsumer<String, String> member = join(team);
        team.repeat(() -> {
            member.poll(Duration.ofMillis(200));
            member.commitSync();
        });
    }

    /** @param committed whether the consumer group begins with a committed offset in the first partition */
    private static void feed(FaultyTeam team, Map<String, String> configs, boolean committed) throws Exception {
        try (Admin admin = KafkaClients.admin(team.account)) {
            admin.createTopics(List.of(new NewTopic("t", 2, (short) 1).configs(configs)))
                    .all()
                    .get();
            if (committed) {
                admin.alterConsumerGroupOffsets("billing", Map.of(FIRST, new OffsetAndMetadata(0)))
                        .all()
                        .get();
            }
        }
        KafkaProducer<String, String> producer = team.keep(KafkaClients.producer(team.account));
        team.repeat(() -> {
            producer.send(new ProducerRecord<>("t", 0, null, "v")).get();
            producer.send(new ProducerRecord<>("t", 1, null, "v")).get();
        });
    }

    private static KafkaConsumer<String, String> join(FaultyTeam team) {
        KafkaConsumer<String, String> member = team.keep(KafkaClients.consumer(
                team.account, "group.id=billing", "enable.auto.commit=false", "auto.offset.reset=earliest"));
        member.subscribe(List.of("t"));
        return member;
    }
}
