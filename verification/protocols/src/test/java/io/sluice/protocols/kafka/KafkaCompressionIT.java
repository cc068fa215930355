package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Real clients read a topic with {@code compression.type=zstd}, in which every second transaction was aborted. */
@ExtendWith(SharedNodes.class)
class KafkaCompressionIT {
    private static final int TRANSACTION_COUNT = 4;
    private static final int RECORD_COUNT = 500;
    private static final List<String> ALL = IntStream.range(0, TRANSACTION_COUNT * RECORD_COUNT)
            .mapToObj(i -> "order " + i + " is paid and packed".repeat(10))
            .toList();
    private static final List<String> COMMITTED = IntStream.range(0, ALL.size())
            .filter(i -> isCommitted(i / RECORD_COUNT))
            .mapToObj(ALL::get)
            .toList();

    private Account account;

    private static boolean isCommitted(int transaction) {
        return transaction % 2 == 0;
    }

    @BeforeEach
    void fillTopic(Account account) throws Exception {
        this.account = account;
        account.admin("PATCH", "", "{\"compression\":\"zstd\"}");
        try (var admin = KafkaClients.admin(account);
                var producer = KafkaClients.producer(account, "transactional.id=t", "compression.type=zstd")) {
            NewTopic topic = new NewTopic("orders", 1, (short) 1).configs(Map.of("compression.type", "zstd"));
            admin.createTopics(List.of(topic)).all().get();
            producer.initTransactions();
            for (int i = 0; i < TRANSACTION_COUNT; i++) {
                producer.beginTransaction();
                for (String value : ALL.subList(i * RECORD_COUNT, (i + 1) * RECORD_COUNT)) {
                    var unused = producer.send(new ProducerRecord<>("orders", value));
                }
                producer.flush();
                if (isCommitted(i)) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
    }

    @Test
    void javaReadsTheCommittedRecordsFromAFifthOfTheirBytes() {
        TopicPartition partition = new TopicPartition("orders", 0);
        try (var consumer = KafkaClients.consumer(account, "isolation.level=read_committed")) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            List<String> read = new ArrayList<>();
            Eventually.gets(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(each -> read.add(each.value()));
                return consumer.position(partition) == ALL.size();
            });

            assertThat(read).isEqualTo(COMMITTED);
            double receivedBytes = consumer.metrics().entrySet().stream()
                    .filter(each -> each.getKey().name().equals("incoming-byte-total")
                            && each.getKey().group().equals("consumer-metrics"))
                    .mapToDouble(each -> (Double) each.getValue().metricValue())
                    .sum();
            assertThat(receivedBytes).isBetween(1.0, String.join("", read).length() / 5.0);
        }
    }

    @Test
    void librdkafkaDecompressesTheCommittedRecords() throws Exception {
        List<String> arguments = new ArrayList<>(List.of("-C", "-t", "orders", "-e", "-q", "-d", "fetch"));
        KafkaClients.librdkafka(account).forEach(setting -> arguments.addAll(List.of("-X", setting)));

        String output = ClientScript.program(account, "kcat", arguments.toArray(String[]::new))
                .finish();

        assertThat(output).containsPattern("Enqueue \\d+ message.*zstd");
        assertThat(output.replaceAll("%\\d\\|.*\n", "").lines().toList()).isEqualTo(COMMITTED);
    }

    /** It sends Fetch 4, and reads uncommitted records. */
    @Test
    void kafkaPythonNeedsNoCodec() throws Exception {
        String output = ClientScript.python(account, "kafka", "kafka/without_zstd.py", "" + ALL.size())
                .finish();

        assertThat(output.lines().toList()).isEqualTo(ALL);
    }
}
