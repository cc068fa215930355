package io.sluice.connect;

import static io.sluice.connect.Rig.awaitStatus;
import static io.sluice.connect.Rig.connector;
import static io.sluice.connect.Rig.eventually;
import static io.sluice.connect.Rig.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Sleep;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Connectors between a real node, PostgreSQL and MariaDB. */
@Timeout(600)
final class RealDatabasesIT {
    @RegisterExtension
    static final SluiceExtension sluice = SluiceExtension.nodes(1, "--gateway-resume-grace-ms", "1000");

    private static final String FOUR_ROWS = "INSERT INTO kept VALUES (1), (2), (3), (4)";

    private static DatabaseServer postgres;
    private static DatabaseServer maria;

    @BeforeAll
    static void start(@TempDir Path one, @TempDir Path other) throws Exception {
        postgres = DatabaseServer.postgres(one);
        maria = DatabaseServer.maria(other);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        for (DatabaseServer server : Arrays.asList(postgres, maria)) {
            if (server != null) {
                server.close();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PostgreSQL", "MariaDB"})
    void outboxAndSinkKeepTheirContract(String name, Tenant one, Tenant other) throws Exception {
        String jdbc = (name.equals("MariaDB") ? maria : postgres).url();
        new DatabaseContract(Rig.of(one), jdbc).outboxFindsLateRowsAndRepeatsNone();
        DatabaseContract contract = new DatabaseContract(Rig.of(other), jdbc);
        contract.sinkUpsertsDeletesAndSetsMisfitsAside();
        contract.aSuccessorFencesItsPredecessor();
    }

    @Test
    void captureKeepsValuesThroughAStateQueue(Tenant tenant) throws Exception {
        Rig rig = Rig.of(tenant);
        String jdbc = postgres.url();
        tenant.createQueue("g/state", "{\"form\": \"state\"}");
        sql(
                jdbc,
                "CREATE TABLE typed (a INT, b TEXT, c NUMERIC, d DATE, e TIMESTAMP, f TIMESTAMPTZ, g BYTEA, h JSONB, i UUID,"
                        + " j TEXT[], k BOOL, l FLOAT8, m TIME, n TEXT, o INT DEFAULT 7, PRIMARY KEY (a, b))",
                "CREATE TABLE twin (LIKE typed INCLUDING ALL)");
        String insert =
                "INSERT INTO typed SELECT ?, 'k.ü', 0.00000001, '1901-02-03', now(), now(), '\\x00ff', '{\"x\": [1]}',"
                        + " gen_random_uuid(), ARRAY['a\"b', 'c,d'], true, 0.1, '01:02:03.5', string_agg(md5(x::text), ''), NULL"
                        + " FROM generate_series(1, 500) x";
        String columns = Stream.of("abcdefghijklmno".split(""))
                .map(name -> name + ": $." + name)
                .collect(Collectors.joining(", "));
        String capture = connector("typed", "cdc", jdbc, "table: typed, queue: g/state");
        assertThat(rig.parse(capture).runners().get(0).check()).contains("REPLICA IDENTITY FULL");
        sql(jdbc, "ALTER TABLE typed REPLICA IDENTITY FULL", insert.replace("?", "1"), insert.replace("?", "2"));
        Callable<?> equal =
                () -> assertThat(sql(jdbc, "TABLE twin ORDER BY a")).isEqualTo(sql(jdbc, "TABLE typed ORDER BY a"));
        try (ConnectorSet both = rig.start(capture
                + connector(
                        "twin",
                        "sink",
                        jdbc,
                        "table: twin, queue: g/state, form: state, columns: {" + columns + "}"))) {
            eventually(equal);
            sql(
                    jdbc,
                    insert.replace("?", "3"),
                    "UPDATE typed SET k = false WHERE a = 1",
                    "UPDATE typed SET a = 4 WHERE a = 2");
            eventually(equal);
            String lsn = sql(jdbc, "CREATE TABLE unrelated ()", "SELECT pg_current_wal_lsn()")
                    .get(0);
            eventually(() -> assertThat(sql(
                            jdbc,
                            "SELECT slot_name FROM pg_replication_slots WHERE confirmed_flush_lsn >= '" + lsn + "'"))
                    .contains("sluice_typed"));
            sql(jdbc, "TRUNCATE typed");
            eventually(() -> assertThat(both.statuses().get(0).summary()).contains("still has the rows"));
        }
        eventually(() -> sql(jdbc, "SELECT pg_drop_replication_slot('sluice_typed')"));
        try (ConnectorSet again = rig.start(capture)) {
            awaitStatus(again, "no longer has all changes");
        }
    }

    /** A full queue stops the connector at a known row. The rows of a COPY share their LSN. */
    @Test
    void captureSurvivesAnEndWithinASnapshotAndWithinATransaction(Tenant tenant) throws Exception {
        Rig rig = Rig.of(tenant);
        String jdbc = postgres.url();
        String capture = connector("cut", "cdc", jdbc, "table: cut, queue: g/work, batchSize: 1");
        sql(
                jdbc,
                "CREATE TABLE cut (id INT PRIMARY KEY)",
                "ALTER TABLE cut REPLICA IDENTITY FULL",
                "INSERT INTO cut VALUES (1), (2)");
        tenant.createQueue("g/work", "{\"maxMessages\": 1}");
        try (ConnectorSet first = rig.start(capture)) {
            awaitStatus(first, "QUOTA_EXCEEDED");
        }
        tenant.createQueue("g/work", "{\"maxMessages\": 5}");
        sql(jdbc, "DELETE FROM cut WHERE id = 1");
        try (ConnectorSet second = rig.start(capture)) {
            eventually(() -> assertThat(second.statuses().get(0).messageCount()).isEqualTo(2));
            sql(jdbc, "COPY cut FROM PROGRAM 'seq 3 6'", "TRUNCATE cut");
            awaitStatus(second, "QUOTA_EXCEEDED");
            Queue<String> seen = new ConcurrentLinkedQueue<>();
            rig.client()
                    .consumer(
                            "g/work",
                            ConsumerOptions.DEFAULT.withAutoAck(true),
                            each -> seen.add(
                                    each.headers().get("op") + each.key().replaceAll("\\D", "")));
            eventually(() -> assertThat(seen).contains("truncate"));
            assertThat(seen)
                    .containsExactly(
                            "snapshot1",
                            "snapshot2",
                            "delete1",
                            "insert3",
                            "insert4",
                            "insert5",
                            "insert6",
                            "truncate");
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "sluice.release", matches = "\\d+", disabledReason = "records only when asked")
    void recordsACaptureWithinATransaction(Tenant tenant) throws Exception {
        Rig rig = Rig.of(tenant);
        String jdbc = databaseOfARelease();
        sql(jdbc, "INSERT INTO kept VALUES (0)");
        tenant.createQueue("g/work", "{\"maxMessages\": 3}");
        try (ConnectorSet capture = rig.start(captureOfARelease(jdbc))) {
            eventually(
                    () -> assertThat(capture.statuses().get(0).messageCount()).isEqualTo(1));
            sql(jdbc, FOUR_ROWS);
            awaitStatus(capture, "QUOTA_EXCEEDED");
        }
        ReleasedPositions.record("capture", rig, sql(jdbc, """
                SELECT format('CREATE TABLE sluice_positions (%s, PRIMARY KEY (connector))',
                    string_agg(attname || ' ' || format_type(atttypid, atttypmod), ', ' ORDER BY attnum))
                  FROM pg_attribute WHERE attrelid = 'sluice_positions'::regclass AND attnum > 0
                UNION ALL SELECT format('INSERT INTO sluice_positions SELECT (%L::sluice_positions).*', p)
                  FROM sluice_positions p
                UNION ALL SELECT format('CREATE PUBLICATION %I FOR TABLE %I', pubname, tablename)
                  FROM pg_publication_tables
                UNION ALL SELECT format('SELECT pg_create_logical_replication_slot(%L, %L)', slot_name, plugin)
                  FROM pg_replication_slots WHERE database = current_database()"""));
    }

    /** A slot cannot be made at a chosen LSN, so the checkpoint gets that of the new slot. */
    @ParameterizedTest
    @MethodSource(ReleasedPositions.ALL)
    void captureGoesOnWithinTheTransactionInWhichAReleaseEnded(ReleasedPositions release, Tenant tenant)
            throws Exception {
        Rig rig = Rig.of(tenant);
        String jdbc = databaseOfARelease();
        tenant.createQueue("g/work", "{\"form\": \"stream\"}");
        release.restoreDatabase("capture", jdbc);
        String lsn = sql(
                        jdbc,
                        "SELECT confirmed_flush_lsn - '0/0' FROM pg_replication_slots WHERE database = 'released'")
                .get(0);
        List<String> expected = new ArrayList<>(List.of("insert{\"id\":3}", "insert{\"id\":4}"));
        release.restoreCheckpoints("capture", rig, value -> {
            if (value.contains("\"tables\"")) {
                // This checkpoint names the recorded table by its OID, which the table here lacks. A snapshot follows.
                expected.add("truncatetruncate");
                IntStream.rangeClosed(1, 4).forEach(id -> expected.add("snapshot{\"id\":" + id + "}"));
            }
            return value.replaceFirst("(?<= |\"lsn\":)\\d+", lsn);
        });
        sql(jdbc, FOUR_ROWS);
        Queue<String> seen = rig.watch("g/work", each -> each.headers().get("op") + each.key());
        try (ConnectorSet unused = rig.start(captureOfARelease(jdbc))) {
            eventually(() -> assertThat(seen).hasSizeGreaterThanOrEqualTo(expected.size()));
        }
        assertThat(seen).containsExactlyElementsOf(expected);
    }

    private static String databaseOfARelease() throws Exception {
        eventually(() -> sql(postgres.url(), "DROP DATABASE IF EXISTS released", "CREATE DATABASE released"));
        String jdbc = postgres.url().replace("/postgres?", "/released?");
        sql(jdbc, "CREATE TABLE kept (id INT PRIMARY KEY)", "ALTER TABLE kept REPLICA IDENTITY FULL");
        return jdbc;
    }

    private static String captureOfARelease(String jdbc) {
        return connector("kept-rows", "cdc", jdbc, "table: kept, queue: g/work, batchSize: 1");
    }

    @Test
    void tablesEndEqualAfterKillsAndAFreeze(Tenant tenant, @TempDir Path folder) throws Exception {
        long seed = Long.getLong("sluice.test.seed", System.nanoTime());
        LoggerFactory.getLogger(getClass()).info("-Dsluice.test.seed={}", seed);
        Random random = new Random(seed);
        List<String> faults = new ArrayList<>(List.of("connector", "node", "postgres", "maria", "freeze"));
        Collections.shuffle(faults, random);
        Rig rig = Rig.of(tenant);
        tenant.createQueue("g/events", "{\"form\": \"stream\"}");
        List<ConnectProcess> instances = new ArrayList<>();
        try (TwoWayLoad load = new TwoWayLoad(postgres.url(), maria.url())) {
            Files.writeString(folder.resolve("both.yaml"), load.connectors());
            Callable<ConnectProcess> another = () -> {
                instances.add(ConnectProcess.start(folder, tenant.url(), "both.yaml"));
                return instances.get(instances.size() - 1);
            };
            another.call().await("capture: active");
            load.start();
            for (String fault : faults) {
                load.awaitProgress();
                Sleep.ms(random.nextInt(300), "the fault strikes at a random moment");
                LoggerFactory.getLogger(getClass()).info("fault: {}", fault);
                inject(fault, List.copyOf(instances), another, load);
            }
            load.awaitProgress();
            load.stopAndAwaitEqual();
            assertThat(rig.reasons()).isEmpty();
            for (ConnectProcess each : instances) {
                assertThat(each.output()).doesNotContain(tenant.key(), postgres.password(), maria.password());
            }
        } finally {
            for (ConnectProcess each : instances) {
                each.close();
            }
        }
    }

    private static void inject(
            String fault, List<ConnectProcess> instances, Callable<ConnectProcess> another, TwoWayLoad load)
            throws Exception {
        switch (fault) {
            case "connector" -> {
                instances.forEach(each -> each.process().destroyForcibly());
                another.call();
            }
            case "node" -> {
                sluice.cluster().kill(0);
                sluice.cluster().start(0);
            }
            case "freeze" -> {
                ConnectProcess frozen = instances.get(instances.size() - 1);
                frozen.signal("STOP");
                another.call().await("capture: active", "mirror: active", "send: active", "record: active");
                load.awaitProgress();
                frozen.signal("CONT");
            }
            default -> {
                DatabaseServer server = fault.equals("maria") ? maria : postgres;
                server.kill();
                server.start();
            }
        }
    }
}
