package io.sluice.connect;

import static io.sluice.connect.Rig.awaitStatus;
import static io.sluice.connect.Rig.connector;
import static io.sluice.connect.Rig.eventually;
import static io.sluice.connect.Rig.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.Checkpoint;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.run.QueueProbes;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.protocol.StreamExtent;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Connectors between a real node and embedded H2. */
@ExtendWith(SluiceExtension.class)
@Timeout(300)
final class ConnectorsIT {
    private final String jdbc = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final String inserting =
            connector("in", "sink", jdbc, "table: t, queue: g/rows, mode: insert, columns: {v: body}");
    private Rig rig;

    @BeforeEach
    void prepare(Tenant tenant) throws Exception {
        rig = Rig.of(tenant);
        sql(jdbc, "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, v VARCHAR(5))");
    }

    private void awaitValues(String... values) throws Exception {
        eventually(() -> assertThat(sql(jdbc, "SELECT v FROM t ORDER BY id")).containsExactly(values));
    }

    @Test
    void outboxFindsLateRowsAndRepeatsNone() throws Exception {
        new DatabaseContract(rig, jdbc).outboxFindsLateRowsAndRepeatsNone();
    }

    @Test
    void sinkTriesARefusedMessageAgainAfterItsTableHasChanged() throws Exception {
        new DatabaseContract(rig, jdbc).sinkTriesARefusedMessageAgainAfterItsTableHasChanged(SqlDialect.H2);
    }

    @Test
    void misfitsThatArriveTogetherShareOneReadingOfTheCatalogue() throws Exception {
        try (ConnectorSet sink = rig.start(inserting)) {
            awaitStatus(sink, "active");
            sql(jdbc, "SET QUERY_STATISTICS TRUE");
            rig.publish(
                    "g/rows", Collections.nCopies(50, Message.of("too long")).toArray(Message[]::new));
            eventually(
                    () -> assertThat(sink.statuses().get(0).deadLetterCount()).isEqualTo(50));
        }
        assertThat(sql(
                        jdbc,
                        "SELECT execution_count FROM information_schema.query_statistics"
                                + " WHERE sql_statement LIKE 'SELECT column_name%'"))
                .singleElement()
                .isIn("1", "2", "3", "4", "5");
    }

    @Test
    void sinkUpsertsDeletesAndSetsMisfitsAside() throws Exception {
        new DatabaseContract(rig, jdbc).sinkUpsertsDeletesAndSetsMisfitsAside();
    }

    @Test
    void aFormerHolderCanCommitNeitherRowsNorMessages() throws Exception {
        new DatabaseContract(rig, jdbc).aSuccessorFencesItsPredecessor();
        SluiceClient client = rig.client();
        String id = Checkpoint.create(client, "g/positions", "test");
        Checkpoint former = Checkpoint.open(client, "g/positions", id);
        assertThatThrownBy(() -> Checkpoint.open(client, "g/positions", id)).hasMessageContaining("ALREADY_EXISTS");
        former.close();
        Checkpoint current = Checkpoint.open(client, "g/positions", id);
        former.commit(client.transaction().publish("g/rows", Message.of("stale")), "1");
        assertThatThrownBy(former::await).hasMessageContaining("CONFLICT");
        current.commit(client.transaction().publish("g/rows", Message.of("fresh")), "1");
        current.await();
        Queue<String> seen = rig.watch("g/rows", Rig::body);
        eventually(() -> assertThat(seen).containsExactly("fresh"));
    }

    @Test
    void aStandbyGoesOnWithoutRepeatingARowOrADeadLetter() throws Exception {
        rig.publish("g/rows", Message.of("a"));
        try (ConnectorSet first = rig.start(inserting);
                ConnectorSet second = rig.parse(inserting)) {
            awaitValues("a");
            awaitStatus(second.start(), "standby");
            // Fails the commit that follows the dead letter.
            sql(jdbc, "ALTER TABLE sluice_positions ADD CONSTRAINT stuck CHECK (reached LIKE '1 %')");
            rig.publish("g/rows", Message.of("too long"), Message.of("b"));
            eventually(() -> assertThat(first.statuses().get(0).failureCount()).isPositive());
            first.close();
            sql(jdbc, "ALTER TABLE sluice_positions DROP CONSTRAINT stuck");
            awaitValues("a", "b");
        }
        assertThat(rig.reasons()).hasSize(1);
    }

    @Test
    void aSinkStopsAtAGapAndAtANewStream(LocalCluster cluster) throws Exception {
        rig.publish("g/rows", Message.of("a"));
        try (ConnectorSet unused = rig.start(inserting)) {
            awaitValues("a");
        }
        String path = "/v1/tenants/" + rig.tenant().name() + "/groups/g/queues/rows";
        cluster.node(0).admin("DELETE", path, "");
        rig.tenant().createQueue("g/rows", "{\"form\": \"stream\", \"maxMessages\": 2}");
        rig.publish("g/rows", Message.of("b"), Message.of("c"));
        try (ConnectorSet sink = rig.start(inserting)) {
            awaitStatus(sink, "another message at offset 1");
            rig.publish("g/rows", Message.of("d"), Message.of("e"));
            awaitStatus(sink, "no longer has the messages 2 to 2");
        }
        try (ConnectorSet unused = rig.start(inserting.replace("mode:", "skipMissing: true, mode:"))) {
            awaitValues("a", "d", "e");
        }
    }

    @Test
    void gapsFromBeforeTheEndOfCompactionCountAsLost() throws Exception {
        try (var producer = transactingProducer()) {
            producer.initTransactions();
            begin(producer, "x").abortTransaction();
            begin(producer, "a").commitTransaction();
            rig.tenant().createQueue("g/rows", "{\"form\": \"stream\", \"compact\": true}");
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("rows", "key", "open")).get();
            rig.tenant().createQueue("g/rows", "{\"form\": \"stream\", \"compact\": false, \"maxMessages\": 9}");
            eventually(
                    () -> assertThat(QueueProbes.extent(rig.client(), "g/rows").intactFrom())
                            .isEqualTo(3));
        }
    }

    private KafkaProducer<String, String> transactingProducer() throws Exception {
        Map<String, Object> settings = rig.tenant().kafkaProperties();
        String login = String.valueOf(settings.get("sasl.jaas.config"));
        settings.put("sasl.jaas.config", login.replace("\" password", "/g\" password"));
        settings.put("transactional.id", "writer");
        settings.put("transaction.timeout.ms", 300_000);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    @Test
    void aSinkPassesAbortedRecordsAndWaitsBehindOpenOnes() throws Exception {
        try (var producer = transactingProducer()) {
            producer.initTransactions();
            begin(producer, "x").abortTransaction();
            begin(producer, "a");
            assertThat(QueueProbes.extent(rig.client(), "g/rows").endsAt(0)).isTrue();
            try (ConnectorSet sink = rig.start(inserting)) {
                awaitStatus(sink, "active");
                producer.commitTransaction();
                begin(producer, "y").abortTransaction();
                begin(producer, "b").commitTransaction();
                begin(producer, "z").abortTransaction();
                awaitValues("a", "b");
            }
        }
        ConsumerOptions asJetAsks = ConsumerOptions.DEFAULT.withStart(StreamExtent.PROBE);
        assertThatThrownBy(() -> rig.client().consumer("g/rows", asJetAsks, Delivery::ack))
                .hasMessageContaining("(intact from 1, last readable 4)");
        sql(jdbc, "UPDATE sluice_positions SET reached = '1'");
        rig.tenant().createQueue("g/rows", "{\"form\": \"stream\", \"maxMessages\": 2}");
        eventually(() -> {
            rig.publish("g/rows", Message.of("c"));
            return assertThat(QueueProbes.extent(rig.client(), "g/rows").isIntactFrom(2))
                    .isFalse();
        });
        try (ConnectorSet sink = rig.start(inserting)) {
            awaitStatus(sink, "no longer has the messages 2 to");
        }
    }

    private static KafkaProducer<String, String> begin(KafkaProducer<String, String> producer, String value)
            throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("rows", value)).get();
        return producer;
    }

    @Test
    void mapsXmlOfAWorkQueueAndDeletesByIt() throws Exception {
        rig.tenant().createQueue("g/work");
        String sink = connector(
                "in",
                "sink",
                jdbc,
                "table: t, queue: g/work, form: work, columns: {id: 'xpath:/o/@id', v: 'xpath:/o/v'}");
        rig.publish(
                "g/work",
                Message.of("<!DOCTYPE o [<!ENTITY e 'x'>]><o id='3'><v>&e;</v></o>"),
                Message.of("<o id='1' xmlns='urn:a' xmlns:b='urn:b'><b:v>a</b:v></o>"),
                Message.of("<o id='2'/>"));
        try (ConnectorSet unused = rig.start(sink)) {
            awaitValues("a", "null");
        }
        assertThat(rig.reasons()).singleElement().asString().contains("not XML", "DOCTYPE");
        rig.publish("g/work", Message.of("<o id='2'/>"));
        try (ConnectorSet unused = rig.start(sink.replace("form:", "mode: delete, form:"))) {
            awaitValues("a");
        }
    }

    @Test
    void aCheckNamesTheMistakeAndChangesNothing() throws Exception {
        rig.tenant().createQueue("g/topic", "{\"form\": \"topic\"}");
        assertThat(check("", "")).isNull();
        assertThat(check("table: t", "table: _")).contains("no table '_'");
        assertThat(check("{v:", "{v; DROP:")).contains("no column", "ID, V");
        assertThat(check("insert", "upsert")).contains("column ID needs a value");
        assertThat(check("g/rows", "g/none")).contains("no queue g/none");
        assertThat(check("g/rows", "g/topic")).contains("cannot be read as a stream");
        assertThat(check("mode:", "positions: topic, mode:")).contains("--set form=state");
        assertThat(check("mode: insert, columns: {", "form: work, columns: {id: key, "))
                .contains("is not a work queue");
        assertThat(sql(jdbc, "SHOW TABLES")).hasSize(1);
    }

    private String check(String right, String wrong) {
        return rig.parse(inserting.replace(right, wrong)).runners().get(0).check();
    }

    @Test
    void theFirstExampleOfTheManualRuns(@TempDir Path folder) throws Exception {
        Path root = Path.of("..", "..").toRealPath();
        String example = Files.readString(root.resolve("docs/connectors/overview.md"))
                .split("## First example\n")[1]
                .split("\n## ")[0];
        for (Matcher queue =
                        Pattern.compile("--queue (\\w+/\\w+)(?::form=(\\w+))?").matcher(example);
                queue.find(); ) {
            rig.tenant()
                    .createQueue(
                            queue.group(1),
                            "{\"form\": \"" + Objects.requireNonNullElse(queue.group(2), "work") + "\"}");
        }
        Path files = Files.createDirectories(folder.resolve("connectors/example"));
        for (String name : List.of("orders.yaml", "shop.sql", "warehouse.sql")) {
            Files.copy(root.resolve("connectors/example").resolve(name), files.resolve(name));
        }
        try (ConnectProcess connect = ConnectProcess.start(
                folder, rig.tenant().url(), find("\\./sluice connect (\\S+)", example), "--http", "0")) {
            connect.await(find("# (to-warehouse: .*)", example), "from-shop: 3 messages");
            String address = find("(http://[\\d.:]+)/health", connect.output());
            assertThat(URI.create(address + "/health").toURL().openStream())
                    .hasContent("from-shop: active\nto-warehouse: active: 1 dead letter");
            eventually(() -> assertThat(URI.create(address + "/metrics").toURL().openStream())
                    .asString(StandardCharsets.UTF_8)
                    .contains(
                            "sluice_connect_messages_total{connector=\"to-warehouse\"} 2",
                            "sluice_connect_set_aside_messages{connector=\"to-warehouse\"} 1"));
            assertThat(connect.output()).doesNotContain(rig.tenant().key());
        }
        assertThat(sql("jdbc:h2:" + folder.resolve("data/example/warehouse"), "SELECT * FROM orders ORDER BY id"))
                .containsExactly("4711|Ada|19.90", "4712|Grace|5.00");
    }

    private static String find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
