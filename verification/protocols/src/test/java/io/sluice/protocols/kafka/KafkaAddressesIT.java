package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.InCluster;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The addresses that Kafka's clients are told. */
@ExtendWith(SharedNodes.class)
class KafkaAddressesIT {
    @Test
    void aClientOfTheTlsPortStaysThere(Account account) throws Exception {
        Properties tls = KafkaClients.tlsProperties(account, "group.id=g", "auto.offset.reset=earliest");
        try (Admin admin = Admin.create(tls);
                var producer = new KafkaProducer<>(tls, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(tls, new StringDeserializer(), new StringDeserializer())) {
            assertThat(admin.describeCluster().nodes().get())
                    .extracting(Node::port)
                    .containsExactly(account.port("kafkas"));
            producer.send(new ProducerRecord<>("t", "secret")).get();
            consumer.subscribe(List.of("t"));
            assertThat(consumer.poll(Duration.ofMinutes(1)))
                    .extracting(each -> each.value())
                    .containsExactly("secret");
            assertThat(account.admin("GET", "/groups/kafka/consumer-groups", "").encode())
                    .contains("\"members\":1");
        }
        assertThat(account.admin("GET", "", "").getJsonObject("endpoints").getString("kafkas"))
                .isEqualTo(account.node().address("kafkas"));
    }

    @Test
    @InCluster
    void everyNodeIsABrokerAndTheLeaderOfAShardLeadsItsPartitions(Account account) throws Exception {
        try (Admin admin = KafkaClients.admin(account)) {
            Eventually.gets(() -> admin.describeCluster().nodes().get().stream()
                    .map(Node::port)
                    .collect(Collectors.toSet())
                    .equals(Set.of(account.port("kafka", 0), account.port("kafka", 1), account.port("kafka", 2))));
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
            Eventually.gets(() -> leader(admin).port() == account.port("kafka", account.leaderOf("kafka")));
        }
    }

    private static Node leader(Admin admin) throws Exception {
        return admin.describeTopics(List.of("t"))
                .allTopicNames()
                .get()
                .get("t")
                .partitions()
                .get(0)
                .leader();
    }
}
