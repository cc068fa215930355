package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's tools and its clients in other languages, with their default settings, on the default plan. */
@ExtendWith(SharedNodes.class)
class KafkaLibrariesIT {
    private static final Path JARS = Path.of("../../target/kafka").toAbsolutePath();
    private static final String TOPICS = "TopicCommand";
    private static final String GROUPS = "consumer.group.ConsumerGroupCommand";

    @TempDir
    private Path folder;

    private Account account;

    @BeforeEach
    void takeDefaultPlan(Account account) throws IOException {
        this.account = account;
        account.admin("PATCH", "", "{\"plan\":\"standard\"}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"features", "flood"})
    void kafkaJsWorks(String name) throws Exception {
        assertThat(ClientScript.node(account, "kafka/kafkajs.mjs", name).finish())
                .contains("passed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"confluent_kafka", "kafka"})
    void pythonClientWorks(String module) throws Exception {
        assertThat(ClientScript.python(account, module, "kafka/with_" + module + ".py")
                        .finish())
                .contains("passed");
        // The script for confluent-kafka asks this single node for three replicas.
        assertThat(account.ignoredSettings())
                .hasSize(module.equals("confluent_kafka") ? 1 : 0)
                .allSatisfy(event -> assertThat(event.toString()).contains("replication factor"));
    }

    @Test
    void kcatWritesAFileBeyondTheBurstAndReadsItInAGroup() throws Exception {
        List<String> lines =
                IntStream.range(0, 12_000).mapToObj(i -> "line " + i).toList();
        kcat(
                "-P",
                "-t",
                "orders",
                "-l",
                Files.write(folder.resolve("lines"), lines).toString());

        String read = kcat("-G", "billing", "-X", "auto.offset.reset=earliest", "-e", "-q", "orders");

        assertThat(read.lines().toList()).isEqualTo(lines);
    }

    @Test
    void kafkaJsCommitsAndAborts() throws Exception {
        assertThat(ClientScript.node(account, "kafka/kafkajs.mjs", "transaction")
                        .finish())
                .contains("passed");
    }

    @Test
    @SuppressWarnings("ReferenceEquality") // Compares identities.
    void javaClientIsFencedByItsSuccessor() throws Exception {
        try (var producer = KafkaClients.producer(account, "transactional.id=t");
                var successor = KafkaClients.producer(account, "transactional.id=t")) {
            for (var each : List.of(producer, successor)) {
                each.initTransactions();
                each.beginTransaction();
                each.send(new ProducerRecord<>("orders", each == producer ? "zombie" : "successor"))
                        .get();
            }
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
            successor.commitTransaction();
            assertThat(kcat("-C", "-t", "orders", "-c", "1", "-q").lines()).containsExactly("successor");
        }
    }

    @Test
    void toolsDescribeTopicsAndResetOffsets() throws Exception {
        assumeTrue(Files.exists(JARS), "not tested: build/tools.sh has not installed Kafka");
        tool(TOPICS, "--create --topic orders --partitions 2 --config retention.ms=86400000");
        assertThat(tool(TOPICS, "--describe")).contains("PartitionCount: 2", "retention.ms=86400000");
        try (var producer = KafkaClients.producer(account)) {
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>("orders", 1, null, "v")).get();
            }
        }

        tool(GROUPS, "--group billing --reset-offsets --topic orders:1 --to-offset 3 --execute");

        try (var member =
                KafkaClients.consumer(account, "group.id=audit", "group.protocol=consumer", "client.id=reader")) {
            member.subscribe(List.of("orders"));
            Eventually.gets(() -> member.poll(Duration.ofMillis(10)).isEmpty()
                    && !member.assignment().isEmpty());
            assertThat(tool(GROUPS, "--describe --all-groups"))
                    .containsPattern("billing +orders +1 +3 +10 +7 ")
                    .containsPattern("audit +orders +1 .* reader");
        }
    }

    private String kcat(String... arguments) throws Exception {
        List<String> all = new ArrayList<>();
        KafkaClients.librdkafka(account).forEach(setting -> all.addAll(List.of("-X", setting)));
        all.addAll(List.of(arguments));
        return ClientScript.program(account, "kcat", all.toArray(String[]::new)).finish();
    }

    private String tool(String name, String arguments) throws Exception {
        Path login = folder.resolve("client.properties");
        try (Writer out = Files.newBufferedWriter(login)) {
            KafkaClients.properties(account).store(out, null);
        }
        List<String> all = new ArrayList<>(List.of("-cp", JARS + "/*"));
        all.addAll(List.of("org.apache.kafka.tools." + name, "--command-config", login.toString()));
        all.addAll(List.of("--bootstrap-server", KafkaClients.bootstrap(account)));
        all.addAll(name.equals(GROUPS) ? List.of("--timeout", "60000") : List.of());
        all.addAll(List.of(arguments.split(" ")));
        return ClientScript.java(account, all).finish();
    }
}
