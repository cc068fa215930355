package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The timeouts of transactions, with Java's producer. */
@ExtendWith(SharedNodes.class)
class KafkaTransactionTimeoutsIT {
    private static final int TIMEOUT_MS = 2_000;
    private static final List<TopicPartition> PARTITIONS =
            List.of(new TopicPartition("t", 0), new TopicPartition("t", 1), new TopicPartition("t", 2));

    /** Each is the first call of one producer after its timeout. */
    @SuppressWarnings("removal") // No consumer is a member of the group.
    private static Map<String, Consumer<KafkaProducer<String, String>>> firstCalls() {
        return Map.of(
                "flush",
                producer -> {
                    send(producer, 1, "late");
                    producer.flush();
                },
                "send",
                producer -> send(producer, 1, "late"),
                "add",
                producer -> send(producer, 2, "late"),
                "offsets",
                producer -> producer.sendOffsetsToTransaction(
                        Map.of(PARTITIONS.get(0), new OffsetAndMetadata(1)), new ConsumerGroupMetadata("g")),
                "commit",
                producer -> {});
    }

    @Test
    void aProducerAbortsAndGoesOnWhicheverCallMeetsTheTimeout(Account account) throws Exception {
        Map<String, KafkaProducer<String, String>> producers = new HashMap<>();
        try (Admin admin = withTopic(account)) {
            for (String id : firstCalls().keySet()) {
                producers.put(id, begin(account, id, TIMEOUT_MS));
            }
            for (String id : producers.keySet()) {
                awaitTimeout(admin, id);
                var producer = producers.get(id);
                assertThatThrownBy(() -> {
                            firstCalls().get(id).accept(producer);
                            producer.commitTransaction();
                        })
                        .as(id)
                        .isInstanceOf(KafkaException.class)
                        .isNotInstanceOf(ProducerFencedException.class);
                producer.abortTransaction();
                producer.beginTransaction();
                send(producer, 1, id);
                producer.commitTransaction();
            }
            assertThat(committed(account, producers.size())).containsExactlyInAnyOrderElementsOf(producers.keySet());
            Eventually.passes(() -> assertThat(account.admin("GET", "/events?kind=transaction-timed-out", "")
                            .encode())
                    .contains("transactional id offsets was aborted", "raise transaction.timeout.ms"));
        } finally {
            producers.values().forEach(producer -> producer.close(Duration.ZERO));
        }
    }

    @Test
    void aProducerThatWasReplacedAfterItsTimeoutIsFenced(Account account) throws Exception {
        try (Admin admin = withTopic(account);
                var zombie = begin(account, "id", TIMEOUT_MS)) {
            awaitTimeout(admin, "id");
            admin.fenceProducers(List.of("id")).all().get();
            assertThatThrownBy(zombie::abortTransaction).isInstanceOf(ProducerFencedException.class);
        }
    }

    @Test
    void aThrottledTransactionOutlastsItsTimeout(Account account) throws Exception {
        withTopic(account).close();
        account.admin("PATCH", "", "{\"limits\":{\"publish.messagesPerSecond\":{\"rate\":200,\"burst\":200}}}");
        try (var producer = begin(account, "id", TIMEOUT_MS)) {
            long beganNs = System.nanoTime();
            for (int i = 1; i < 2_000; i++) {
                send(producer, i % PARTITIONS.size(), "record " + i);
                if (i % 200 == 0) {
                    producer.flush();
                }
            }
            producer.commitTransaction();
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs))
                    .isGreaterThan(2L * TIMEOUT_MS);
        }
        assertThat(committed(account, 2_000)).hasSize(2_000).doesNotHaveDuplicates();
    }

    @Test
    void aTransactionGoesOnInARecreatedTopic(Account account) throws Exception {
        try (Admin admin = withTopic(account);
                var producer = begin(account, "id", 300_000)) {
            admin.deleteTopics(List.of("t")).all().get();
            Eventually.gets(() -> !account.admin("GET", "/groups", "").encode().contains("kafka~1"));
            Eventually.gets(() -> create(admin));
            send(producer, 1, "again");
            producer.commitTransaction();
        }
        assertThat(committed(account, 1)).containsExactly("again");
    }

    private static Admin withTopic(Account account) throws Exception {
        Admin admin = KafkaClients.admin(account);
        create(admin);
        return admin;
    }

    private static boolean create(Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("t", PARTITIONS.size(), (short) 1)))
                .all()
                .get();
        return true;
    }

    /** Its transaction has one record in partition 1. */
    private static KafkaProducer<String, String> begin(Account account, String id, int timeoutMs) throws Exception {
        var producer = KafkaClients.producer(account, "transactional.id=" + id, "transaction.timeout.ms=" + timeoutMs);
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("t", 1, null, "first")).get();
        return producer;
    }

    private static void send(KafkaProducer<String, String> producer, int partition, String value) {
        // A failure also fails the commit.
        var unused = producer.send(new ProducerRecord<>("t", partition, null, value));
    }

    private static void awaitTimeout(Admin admin, String id) {
        Eventually.gets(() ->
                admin.describeTransactions(List.of(id)).description(id).get().state()
                        == TransactionState.COMPLETE_ABORT);
    }

    private static List<String> committed(Account account, int count) {
        List<String> values = new ArrayList<>();
        try (var consumer =
                KafkaClients.consumer(account, "isolation.level=read_committed", "auto.offset.reset=earliest")) {
            consumer.assign(PARTITIONS);
            Eventually.gets(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(each -> values.add(each.value()));
                return values.size() >= count;
            });
        }
        return values;
    }
}
