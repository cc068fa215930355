package io.sluice.connect;

import static io.sluice.connect.Rig.awaitStatus;
import static io.sluice.connect.Rig.eventually;
import static io.sluice.connect.Rig.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ReceivedMessage;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The outbox with unusual tables, and when either side goes back in time. */
@ExtendWith(SluiceExtension.class)
@Timeout(300)
final class OutboxIT {
    private static DatabaseServer postgres;
    private static DatabaseServer maria;

    private Rig rig;
    private Queue<String> seen;
    private String jdbc;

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

    @BeforeEach
    void prepare(Tenant tenant) throws Exception {
        rig = Rig.of(tenant);
        seen = rig.watch("g/rows", Rig::body);
        jdbc = postgres.url();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            PostgreSQL | UUID        | gen_random_uuid()
            PostgreSQL | CHAR(50)    | concat('@a =:ü', gen_random_uuid())
            PostgreSQL | BYTEA       | uuid_send(gen_random_uuid())
            MariaDB    | UUID        | UUID()
            MariaDB    | BINARY(16)  | UNHEX(MD5(RAND()))
            H2         | UUID        | RANDOM_UUID()
            """)
    void otherIdsKeepTheirOrderThroughAFailure(String database, String type, String id) throws Exception {
        jdbc = Map.of("PostgreSQL", jdbc, "MariaDB", maria.url(), "H2", "jdbc:h2:mem:ids;DB_CLOSE_DELAY=-1")
                .get(database);
        create(type, "TEXT, place INT");
        sql(
                jdbc,
                IntStream.range(0, 9)
                        .mapToObj(i -> "INSERT INTO outbox VALUES (" + id + ", '" + i + "', " + i + ")")
                        .toArray(String[]::new));
        sql(
                jdbc,
                "CREATE TABLE pin (id " + type + ", FOREIGN KEY (id) REFERENCES outbox (id))",
                "INSERT INTO pin SELECT id FROM outbox WHERE place = 4");
        try (ConnectorSet running = rig.start(outbox(database.equals("PostgreSQL") ? "" : ", order: place"))) {
            awaitStatus(running, "failing");
            sql(jdbc, "DELETE FROM pin");
            expect("012345678".split(""));
        }
    }

    @Test
    void aRestoredDatabaseMayGiveOutTheIdsOfTheLastBatchAgain() throws Exception {
        create("BIGINT", "TEXT");
        String backup;
        try (ConnectorSet running = rig.start(outbox(""))) {
            awaitStatus(running, "active");
            backup = sql(jdbc, "SELECT reached FROM sluice_positions").get(0);
            sql(jdbc, "INSERT INTO outbox VALUES (1, 'pay')");
            expect("pay");
        }
        sql(jdbc, "UPDATE sluice_positions SET reached = '" + backup + "'", "INSERT INTO outbox VALUES (1, 'pay')");
        runUntil("pay", "pay");
    }

    @Test
    void anOldCheckpointDeletesNoNewRow() throws Exception {
        create("BIGINT", "TEXT");
        sql(jdbc, "INSERT INTO outbox VALUES (1, 'a')");
        runUntil("a");
        ReceivedMessage backup = rig.client()
                .receiver("g/positions")
                .withSubscription("backup")
                .withFilter(
                        sql(jdbc, "SELECT checkpoint_id FROM sluice_positions").get(0))
                .receive(1, 60_000)
                .get(0);
        sql(jdbc, "INSERT INTO outbox VALUES (2, 'b')");
        runUntil("a", "b");
        rig.publish("g/positions", Message.of(backup.body()).withKey(backup.key()));
        sql(jdbc, "INSERT INTO outbox VALUES (1, 'a')");
        runUntil("a", "b", "a");
    }

    @Test
    void aRowThatStaysIsPublishedOnceAndSoIsTheNextWithItsId() throws Exception {
        create("BIGINT", "TEXT");
        sql(
                jdbc,
                "CREATE RULE keep AS ON DELETE TO outbox WHERE old.body = 'kept' DO INSTEAD NOTHING",
                "INSERT INTO outbox VALUES (1, 'kept')");
        for (int run = 0; run < 2; run++) {
            try (ConnectorSet running = rig.start(outbox(""))) {
                awaitStatus(running, "row 1 is published, but DELETE leaves it");
            }
        }
        sql(jdbc, "TRUNCATE outbox", "INSERT INTO outbox VALUES (1, 'new')");
        runUntil("kept", "new");
    }

    @Test
    void aChildTableLosesNoRowWithARepeatedId() throws Exception {
        create("BIGINT", "TEXT");
        sql(
                jdbc,
                "CREATE TABLE child () INHERITS (outbox)",
                "INSERT INTO outbox VALUES (1, 'a')",
                "INSERT INTO child VALUES (1, 'b')");
        try (ConnectorSet running = rig.start(outbox(""))) {
            awaitStatus(running, "have the id 1");
            sql(jdbc, "UPDATE child SET id = 2");
            expect("a", "b");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {"OID | lo_from_bytea(0, 'order')", "BYTEA | 'order'"})
    void largeObjectsAndDomainsArePublishedByTheirContent(String type, String value) throws Exception {
        sql(jdbc, "CREATE DOMAIN own_" + type + " AS " + type);
        create("BIGINT", "own_" + type);
        sql(jdbc, "INSERT INTO outbox VALUES (1, " + value + "), (2, NULL)");
        runUntil("order", "");
    }

    @Test
    void theCheckNamesMissingRightsAndItsAdviceWorks() throws Exception {
        create("BIGINT", "TEXT");
        sql(
                jdbc,
                "INSERT INTO outbox VALUES (1, 'a')",
                "ALTER TABLE outbox ENABLE ROW LEVEL SECURITY",
                "CREATE ROLE relay LOGIN PASSWORD '" + postgres.password() + "'",
                "GRANT CREATE ON SCHEMA public TO relay",
                "GRANT SELECT ON outbox TO relay");
        String asRelay = outbox("").replace("user=test", "user=relay");
        assertThat(problem(asRelay)).contains("permission denied");
        sql(jdbc, "GRANT DELETE ON outbox TO relay");
        for (String statement : List.of("SELECT", "DELETE")) {
            String problem = problem(asRelay);
            assertThat(problem).contains("FOR " + statement);
            sql(jdbc, problem.split("`")[1]);
        }
        try (ConnectorSet unused = rig.start(asRelay)) {
            expect("a");
        }
    }

    private String problem(String connector) {
        return rig.parse(connector).runners().get(0).check();
    }

    private void create(String id, String body) throws SQLException {
        sql(
                jdbc,
                "DROP TABLE IF EXISTS pin, outbox, sluice_positions CASCADE",
                "CREATE TABLE outbox (id " + id + " PRIMARY KEY, body " + body + ")");
    }

    private String outbox(String more) {
        return Rig.connector("out", "outbox", jdbc, "table: outbox, queue: g/rows, key: '', pollMs: 10" + more);
    }

    private void runUntil(String... bodies) throws Exception {
        try (ConnectorSet unused = rig.start(outbox(""))) {
            expect(bodies);
        }
    }

    /** Waits until the outbox is empty, and compares all that was published. */
    private void expect(String... bodies) throws Exception {
        eventually(() -> assertThat(sql(jdbc, "SELECT COUNT(*) FROM outbox")).containsExactly("0"));
        rig.publish("g/rows", Message.of("end"));
        eventually(() -> assertThat(seen.remove("end")).isTrue());
        assertThat(seen).containsExactly(bodies);
    }
}
