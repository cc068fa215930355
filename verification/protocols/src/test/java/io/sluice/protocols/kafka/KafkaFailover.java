package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedKill;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Clients behind one address keep their group and their open transaction when their coordinator dies. */
public final class KafkaFailover implements SharedKill.Scenario {
    @Override
    public void run(SharedKill shared) throws Exception {
        Account account = shared.newAccount();
        Properties tls = behindTheBalancer(account);
        SharedNodes.BALANCER.balance(IntStream.range(0, 3)
                .mapToObj(node -> account.port("kafkas", node))
                .toList());
        try (Admin admin = Admin.create(tls);
                var producer = new KafkaProducer<>(tls, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(tls, new StringDeserializer(), new StringDeserializer());
                var withEpochs = withEpochs(tls);
                var transacting = transacting(tls)) {
            admin.createTopics(List.of(new NewTopic("t", 4, (short) 3))).all().get();
            int coordinator = shared.victim();
            // So the group's requests must be relayed, and the producer loses its node.
            SharedNodes.BALANCER.balance(List.of(account.port("kafkas", coordinator)));
            producer.send(new ProducerRecord<>("t", 0, "", "first")).get();
            abortOneAndOpenAnother(transacting);
            SharedNodes.BALANCER.balance(List.of(
                    account.port("kafkas", (coordinator + 1) % 3), account.port("kafkas", (coordinator + 2) % 3)));
            consumer.subscribe(List.of("t"));
            assertThat(read(consumer, 1)).containsExactly("first");
            int generation = consumer.groupMetadata().generationId();
            withEpochs.subscribe(List.of("t"));
            assertThat(read(withEpochs, 1)).containsExactly("first");
            int epoch = withEpochs.groupMetadata().generationId();

            shared.awaitTurn();
            List<String> values =
                    IntStream.range(0, 400).mapToObj(String::valueOf).toList();
            for (int i = 0; i < values.size(); i++) {
                var unused = producer.send(new ProducerRecord<>("t", i % 4, "", values.get(i)));
                if (i == values.size() / 2) {
                    shared.kill();
                    consumer.commitSync();
                }
            }
            assertThat(read(consumer, values.size())).containsExactlyInAnyOrderElementsOf(values);
            assertThat(consumer.groupMetadata().generationId()).isEqualTo(generation);
            assertThat(read(withEpochs, values.size())).containsExactlyInAnyOrderElementsOf(values);
            assertThat(withEpochs.groupMetadata().generationId()).isEqualTo(epoch);
            assertOneBrokerHasTheGroup(admin, 1 + values.size());
            assertCommits(transacting, withEpochs);
        }
        assertThat(account.admin("GET", "", "").getJsonObject("endpoints").getString("kafkas"))
                .isEqualTo(SharedNodes.BALANCER.address());
    }

    private static Properties behindTheBalancer(Account account) {
        return KafkaClients.tlsProperties(
                account,
                "bootstrap.servers=" + SharedNodes.BALANCER.address(),
                "group.id=g",
                "auto.offset.reset=earliest",
                "enable.auto.commit=false");
    }

    private static KafkaConsumer<String, String> withEpochs(Properties classic) {
        Properties all = new Properties();
        all.putAll(classic);
        all.setProperty("group.id", "epochs");
        all.setProperty("group.protocol", "consumer");
        all.setProperty("isolation.level", "read_committed");
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    private static KafkaProducer<String, String> transacting(Properties plain) {
        Properties all = new Properties();
        all.putAll(plain);
        all.setProperty("transactional.id", "pay");
        all.setProperty("transaction.timeout.ms", "600000");
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private static void abortOneAndOpenAnother(KafkaProducer<String, String> transacting) throws Exception {
        transacting.initTransactions();
        transacting.beginTransaction();
        transacting.send(new ProducerRecord<>("paid", "aborted")).get();
        transacting.abortTransaction();
        transacting.beginTransaction();
        transacting.send(new ProducerRecord<>("paid", "before")).get();
    }

    private static void assertCommits(KafkaProducer<String, String> open, KafkaConsumer<String, String> member)
            throws Exception {
        var offsets = Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(7));
        open.send(new ProducerRecord<>("paid", "after")).get();
        open.sendOffsetsToTransaction(offsets, member.groupMetadata());
        open.commitTransaction();
        assertThat(member.committed(offsets.keySet())).isEqualTo(offsets);
        member.unsubscribe();
        member.subscribe(List.of("paid"));
        assertThat(read(member, 2)).containsExactlyInAnyOrder("before", "after");
    }

    private static List<String> read(KafkaConsumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        Eventually.gets(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(each -> values.add(each.value()));
            return values.size() >= count;
        });
        consumer.commitSync();
        return values;
    }

    private static void assertOneBrokerHasTheGroup(Admin admin, long offsetSum) throws Exception {
        assertThat(admin.describeCluster().nodes().get())
                .extracting(node -> node.id() + " " + node.host() + ":" + node.port())
                .containsExactly("0 " + SharedNodes.BALANCER.address());
        assertThat(admin.listGroups().all().get())
                .extracting(each -> each.groupId())
                .containsExactlyInAnyOrder("g", "epochs");
        assertThat(admin.describeConsumerGroups(List.of("g"))
                        .all()
                        .get()
                        .get("g")
                        .members())
                .hasSize(1);
        assertThat(admin.listConsumerGroupOffsets("g").partitionsToOffsetAndMetadata().get().values().stream()
                        .mapToLong(OffsetAndMetadata::offset)
                        .sum())
                .isEqualTo(offsetSum);
    }
}
