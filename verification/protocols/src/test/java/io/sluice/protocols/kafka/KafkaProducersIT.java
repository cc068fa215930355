package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka's Java producer. A record that doubles, is lost or overtakes another shifts the offsets. */
@ExtendWith(SharedNodes.class)
class KafkaProducersIT {
    private static final int PARTITIONS = 3;

    private final List<Future<RecordMetadata>> sent = new ArrayList<>();

    private static void makeTopic(Account account) throws Exception {
        try (Admin admin = KafkaClients.admin(account)) {
            admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 1)))
                    .all()
                    .get();
        }
    }

    private void send(KafkaProducer<String, String> producer, int count) {
        for (int i = 0; i < count; i++) {
            sent.add(producer.send(new ProducerRecord<>("t", sent.size() % PARTITIONS, null, "v".repeat(100))));
        }
    }

    private void assertDenseOffsets() throws Exception {
        for (int i = 0; i < sent.size(); i++) {
            assertThat(sent.get(i).get().offset()).isEqualTo(i / PARTITIONS);
        }
    }

    @Test
    void aProducerIsPacedOnTheStandardPlanAndOutlivesItsTopic(Account account) throws Exception {
        account.admin("PUT", "", "{\"plan\":\"standard\"}");
        makeTopic(account);
        try (KafkaProducer<String, String> producer = KafkaClients.producer(account);
                Admin admin = KafkaClients.admin(account)) {
            long beganNs = System.nanoTime();
            send(producer, 21_000);
            assertDenseOffsets();
            assertThat(System.nanoTime() - beganNs).isGreaterThan(TimeUnit.SECONDS.toNanos(2));
            admin.deleteTopics(List.of("t")).all().get();
            makeTopic(account);
            sent.clear();
            send(producer, 1_500);
            assertDenseOffsets();
        }
    }
}
