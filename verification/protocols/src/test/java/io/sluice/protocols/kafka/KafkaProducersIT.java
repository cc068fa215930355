package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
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
    void aRecordOverMessageBytesIsNamedAndTheLargestOfKafkaFitsTheStandardPlan(Account account) throws Exception {
        account.admin("PUT", "", "{\"plan\":\"standard\"}");
        makeTopic(account);
        try (KafkaProducer<String, String> producer =
                KafkaClients.producer(account, "max.request.size=2000000", "compression.type=gzip")) {
            for (int bytes : List.of(1, 1_200_000, 1)) {
                sent.add(producer.send(new ProducerRecord<>("t", 0, null, "v".repeat(bytes))));
                producer.flush();
            }
        }
        assertThat(sent.get(0).get().offset()).isZero();
        assertThatThrownBy(sent.get(1)::get)
                .hasCauseInstanceOf(RecordTooLargeException.class)
                .hasMessageContaining("a record of 1200024 bytes exceeds the tenant's messageBytes of 1114112");
        assertThat(sent.get(2).get().offset()).isOne();
        Eventually.gets(() -> account.admin("GET", "/events", "").encode().contains("a record for topic t exceeds"));

        // This record grows most: its key is stored with a hash, and its headers twice. Its batch has 1,048,588 bytes.
        List<Header> headers = List.of(new RecordHeader("text", new byte[16_000]), new RecordHeader("none", null));
        String key = "k".repeat(2_000);
        int spare = 1_048_588 - 61 - 18_000 - 26;
        try (KafkaProducer<String, String> producer = KafkaClients.producer(account, "max.request.size=2000000")) {
            assertThat(producer.send(new ProducerRecord<>("t", 1, key, "v".repeat(spare), headers))
                            .get()
                            .offset())
                    .isZero();
            assertThatThrownBy(producer.send(new ProducerRecord<>("t", 1, key, "v".repeat(spare + 1), headers))::get)
                    .hasMessageContaining("the batch has 1048589 bytes");
        }
    }

    @Test
    void theConfigsShowTheTenantsLargestRecord(Account account) throws Exception {
        account.admin("PUT", "", "{\"plan\":\"free\"}");
        makeTopic(account);
        try (Admin admin = KafkaClients.admin(account)) {
            ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
            ConfigResource broker = new ConfigResource(
                    ConfigResource.Type.BROKER,
                    admin.describeCluster().nodes().get().iterator().next().idString());
            var configs = admin.describeConfigs(List.of(topic, broker)).values();
            assertThat(List.of(
                            configs.get(topic).get().get("max.message.bytes"),
                            configs.get(broker).get().get("message.max.bytes"),
                            configs.get(broker).get().get("sluice.message.bytes")))
                    .allSatisfy(config -> assertThat(config.value()).isEqualTo("262144"));

            AlterConfigOp off = new AlterConfigOp(
                    new ConfigEntry("sluice.message.bytes.details.enable", "false"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(broker, List.of(off))).all().get();
            var shown = admin.describeConfigs(List.of(broker)).all().get().get(broker);
            assertThat(shown.get("message.max.bytes").value()).isEqualTo("1048588");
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
