package io.sluice.connect;

import static io.sluice.connect.Rig.awaitStatus;
import static io.sluice.connect.Rig.connector;
import static io.sluice.connect.Rig.eventually;
import static io.sluice.connect.Rig.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.Checkpoint;
import io.sluice.client.ConsumerOptions;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Change data capture from a real PostgreSQL. Each test has its own database. */
@Timeout(600)
@ExtendWith(SluiceExtension.class)
final class CaptureIT {
    private static final String ITEMS =
            "CREATE TABLE items (id INT PRIMARY KEY, v TEXT); ALTER TABLE items REPLICA IDENTITY FULL";
    private static final String ALL = "tables: ['*'], queue: g/rows";
    private static final String ONE = "table: items, queue: g/rows";

    private static DatabaseServer postgres;

    private Rig rig;
    private String jdbc;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        postgres = DatabaseServer.postgres(folder);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (postgres != null) {
            postgres.close();
        }
    }

    @BeforeEach
    void prepare(Tenant tenant) throws Exception {
        rig = Rig.of(tenant);
        dropSlots();
        jdbc = newDatabase();
    }

    private static void dropSlots() throws Exception {
        eventually(() -> sql(postgres.url(), "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"));
    }

    private static String newDatabase() throws SQLException {
        String name = "d" + UUID.randomUUID().toString().replace("-", "");
        sql(postgres.url(), "CREATE DATABASE " + name);
        return postgres.url().replace("/postgres?", "/" + name + "?");
    }

    private String capture(String settings) {
        return connector("capture", "cdc", jdbc, settings);
    }

    private String check(String connectors) {
        return rig.parse(connectors).check().get("capture");
    }

    /** Runs the statement at the end of a problem. */
    private void followAdvice(String problem) throws SQLException {
        sql(jdbc, problem.substring(problem.lastIndexOf(": ") + 2).replace(" (or add the table to exclude)", ""));
    }

    private void followAdvice(ConnectorSet connectors, String cause) throws Exception {
        awaitStatus(connectors, cause);
        followAdvice(connectors.statuses().get(0).toString());
    }

    private Queue<String> watch() {
        return rig.watch(
                "g/rows", each -> each.headers().get("op") + Rig.body(each).replace("\"", ""));
    }

    private static void expect(Queue<String> seen, String... messages) throws Exception {
        eventually(() -> assertThat(seen).containsExactly(messages));
        seen.clear();
    }

    @Test
    void everyTypeOfTheCatalogueArrivesUnchangedOrIsRefusedByName() throws Exception {
        TypeSamples samples = new TypeSamples(jdbc);
        String copy = newDatabase();
        samples.create(jdbc);
        samples.create(copy);
        for (String type : TypeSamples.others(jdbc)) {
            sql(jdbc, "CREATE TABLE odd (id INT PRIMARY KEY, strange " + type + ")");
            assertThat(check(capture("tables: [odd], queue: g/rows"))).as(type).contains("column strange", type);
            sql(jdbc, "DROP TABLE odd");
        }
        sql(jdbc, "ALTER TABLE typed REPLICA IDENTITY FULL");
        sql(copy, "CREATE TABLE mapped (LIKE typed INCLUDING ALL)", "CREATE SCHEMA made");
        samples.insert(jdbc, 0);
        rig.tenant().createQueue("g/one", "{\"form\": \"stream\"}");
        Queue<String> older = rig.watch("g/one", Rig::body);
        try (ConnectorSet set = rig.start(capture(ALL)
                + connector("one", "cdc", jdbc, "table: typed, queue: g/one")
                + connector("same", "sink", copy, ALL)
                + connector("made", "sink", copy, ALL + ", schema: made, create: true")
                + connector("mapped", "sink", copy, "table: mapped, queue: g/one, columns: " + samples.mapping()))) {
            awaitCounts(set, samples.count());
            samples.insert(jdbc, samples.count());
            awaitCounts(set, 2 * samples.count());
        }
        assertThat(rig.reasons()).isEmpty();
        List<String> expected = samples.read(jdbc, "typed");
        for (String table : List.of("typed", "made.typed", "mapped")) {
            List<String> rows = new ArrayList<>(samples.read(copy, table));
            assertThat(rows.size()).isEqualTo(expected.size());
            rows.removeAll(expected);
            assertThat(rows).as("wrong rows of " + table).isEmpty();
        }
        eventually(() -> assertThat(older.size()).isEqualTo(expected.size()));
        samples.assertSpelledAsInFormat3(older);
    }

    private static void awaitCounts(ConnectorSet set, int count) throws Exception {
        eventually(() ->
                assertThat(set.statuses()).allMatch(each -> each.messageCount() + each.deadLetterCount() >= count));
    }

    @Test
    void aSinkStillReadsTheJsonOfPointsAndPairs() throws Exception {
        sql(
                jdbc,
                "CREATE EXTENSION hstore",
                ITEMS,
                "ALTER TABLE items ADD p POINT, ADD h HSTORE, ADD b BIT(8), ADD q TSQUERY",
                "INSERT INTO items VALUES (1, '', '(1.5,2)', 'a=>b', '00000011', 'a')",
                "CREATE TABLE copy (id INT PRIMARY KEY, x REAL, p POINT, h JSONB, b BYTEA, q TEXT)");
        try (ConnectorSet unused = rig.start(capture(ONE)
                + connector(
                        "copy",
                        "sink",
                        jdbc,
                        "table: copy, queue: g/rows, columns: {id: $.id, x: $.p.x, p: $.p, h: $.h, b: $.b, q: $.q}"))) {
            eventually(() ->
                    assertThat(sql(jdbc, "TABLE copy")).containsExactly("1|1.5|(1.5,2)|{\"a\": \"b\"}|\\x03|'a'"));
        }
    }

    @Test
    void followsChangesOfSchemaWithASnapshotOnlyWhereRowsChangedWithoutEvents() throws Exception {
        String[] names = "added defaulted rewritten renamed readded relabelled vacuumed remade".split(" ");
        sql(jdbc, "CREATE TYPE mood AS ENUM ('ok')", "CREATE TABLE dropped (id INT PRIMARY KEY)");
        for (String name : names) {
            sql(
                    jdbc,
                    "CREATE TABLE " + name + " (id INT PRIMARY KEY, v INT)",
                    "INSERT INTO " + name + " VALUES (1, 1)");
        }
        sql(jdbc, "ALTER TABLE relabelled ADD m mood DEFAULT 'ok'");
        CaptureModel model = new CaptureModel(rig, tables -> true);
        try (ConnectorSet unused = rig.start(capture(ALL))) {
            model.awaitEqual(
                    jdbc, Stream.concat(Stream.of(names), Stream.of("dropped")).toArray(String[]::new));
        }
        for (String name : names) {
            sql(jdbc, "INSERT INTO " + name + " VALUES (2, 2)");
        }
        sql(
                jdbc,
                "ALTER TABLE added ADD w TEXT",
                "INSERT INTO added VALUES (3, 3, 'w')",
                "ALTER TABLE defaulted ADD w INT DEFAULT 7",
                "ALTER TABLE rewritten ALTER v TYPE INT USING v * 100",
                "ALTER TABLE renamed RENAME v TO w",
                "ALTER TABLE readded DROP v, ADD v INT",
                "ALTER TYPE mood RENAME VALUE 'ok' TO 'fine'",
                "VACUUM FULL vacuumed",
                "DROP TABLE dropped, remade",
                "CREATE TABLE remade (id INT PRIMARY KEY, v INT)");
        try (ConnectorSet unused = rig.start(capture(ALL))) {
            assertThat(model.awaitEqual(jdbc, names))
                    .containsOnly("defaulted", "rewritten", "renamed", "readded", "relabelled", "remade");
            sql(
                    jdbc,
                    "ALTER TYPE mood ADD VALUE 'new'",
                    "TRUNCATE vacuumed, added",
                    "BEGIN; UPDATE rewritten SET id = 5 WHERE id = 1;"
                            + " ALTER TABLE rewritten ALTER id TYPE BIGINT USING -id;"
                            + " INSERT INTO rewritten VALUES (9, 9); INSERT INTO added VALUES (9); COMMIT");
            assertThat(model.awaitEqual(jdbc, names)).containsOnly("rewritten");
        }
    }

    @Test
    void followsPartitionsChildrenGeneratedColumnsAndLargeValues() throws Exception {
        sql(jdbc, """
                CREATE TABLE parts (id INT PRIMARY KEY, v TEXT) PARTITION BY LIST (id);
                CREATE TABLE p1 PARTITION OF parts FOR VALUES IN (1);
                CREATE TABLE p2 (v TEXT, id INT NOT NULL);
                ALTER TABLE parts ATTACH PARTITION p2 FOR VALUES IN (2);
                CREATE TABLE p3 (LIKE parts);
                CREATE TABLE items (id INT GENERATED ALWAYS AS (n * 2) STORED PRIMARY KEY, n INT, "it's ?" TEXT,
                  has BOOL GENERATED ALWAYS AS ('["a"]'::jsonb ? "it's ?") STORED);
                CREATE TYPE mood AS ENUM ('ok');
                ALTER TABLE items ADD m mood;
                CREATE TABLE child () INHERITS (items);
                INSERT INTO child (n) VALUES (50);
                INSERT INTO items VALUES (DEFAULT, 1, 'a'), (DEFAULT, 2, NULL), (DEFAULT, 3, E'\\t\\n\\\\N''');
                INSERT INTO items (n, "it's ?") SELECT 4, string_agg(md5(x::text), '') FROM generate_series(1, 500) x;
                INSERT INTO parts VALUES (1, 'a');
                INSERT INTO p3 VALUES (3, 'c')""");
        CaptureModel model = new CaptureModel(rig, tables -> true);
        try (ConnectorSet unused = rig.start(capture(ALL + ", exclude: [child, p3]"))) {
            model.awaitEqual(jdbc, "parts", "ONLY items");
            sql(
                    jdbc,
                    "UPDATE items SET n = n + 10",
                    "DELETE FROM items WHERE n = 12",
                    "UPDATE parts SET id = 2",
                    "CREATE TABLE p4 PARTITION OF parts FOR VALUES IN (4)",
                    "INSERT INTO parts VALUES (1, 'b')");
            assertThat(model.awaitEqual(jdbc, "parts", "ONLY items")).isEmpty();
            sql(jdbc, "ALTER TYPE mood ADD VALUE 'new'", "UPDATE items SET m = 'new'");
            assertThat(model.awaitEqual(jdbc, "parts", "ONLY items")).isEmpty();
            for (String statement : List.of(
                    "TRUNCATE p1", "ALTER TABLE parts ATTACH PARTITION p3 FOR VALUES IN (3)", "DROP TABLE p2")) {
                sql(jdbc, statement);
                assertThat(model.awaitEqual(jdbc, "parts", "ONLY items"))
                        .as(statement)
                        .containsOnly("parts");
            }
        }
    }

    @Test
    void eachCommitIsAStateOfTheSourceWhileTablesAreAddedAndSessionsEnd() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            sql(
                    jdbc,
                    "CREATE TABLE " + name + " (id INT PRIMARY KEY)",
                    "INSERT INTO " + name + " SELECT generate_series(1, 300)");
        }
        CaptureModel model = new CaptureModel(
                rig,
                tables -> tables.values().stream().map(Map::keySet).distinct().count() == 1);
        AtomicBoolean writing = new AtomicBoolean(true);
        FutureTask<Void> load = new FutureTask<>(() -> {
            for (int id = 1; writing.get(); id++) {
                String move = "DELETE FROM # WHERE id = %s; INSERT INTO # VALUES (%s); SELECT pg_sleep(0.005);"
                        .formatted(id, id + 300);
                sql(
                        jdbc,
                        "BEGIN;" + move.replace("#", "c") + move.replace("#", "b") + move.replace("#", "a") + "COMMIT");
            }
            return null;
        });
        new Thread(load).start();
        try {
            for (String tables : List.of("a", "a, b, c", "a, b, c")) {
                try (ConnectorSet set = rig.start(capture("queue: g/rows, batchSize: 5, tables: [" + tables + "]"))) {
                    awaitCounts(set, 350);
                    sql(jdbc, "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots");
                }
            }
        } finally {
            writing.set(false);
        }
        load.get();
        try (ConnectorSet unused = rig.start(capture(ALL))) {
            model.awaitEqual(jdbc, "a", "b", "c");
        }
        assertThat(sql(jdbc, "SELECT slot_name FROM pg_replication_slots")).containsExactly("sluice_capture");
    }

    @Test
    void oneTableKeepsItsOlderChangesBeforeTheSnapshotOfARewrite() throws Exception {
        sql(
                jdbc,
                ITEMS,
                "INSERT INTO items VALUES (1, '5')",
                "CREATE TABLE child () INHERITS (items)",
                "CREATE PUBLICATION sluice_capture FOR TABLE items");
        Queue<String> seen = watch();
        try (ConnectorSet unused = rig.start(capture(ONE))) {
            expect(seen, "snapshot{id:1,v:5}");
        }
        sql(jdbc, "UPDATE items SET v = '77'", "ALTER TABLE items ALTER v TYPE INT USING length(v)");
        try (ConnectorSet unused = rig.start(capture(ONE))) {
            expect(seen, "update{id:1,v:77}", "snapshot{id:1,v:2}");
            sql(jdbc, "ALTER TABLE items DROP v", "UPDATE items SET id = 2");
            expect(seen, "delete", "insert{id:2}");
        }
        sql(jdbc, "DROP TABLE items CASCADE", ITEMS, "INSERT INTO items VALUES (3, 'c')");
        try (ConnectorSet unused = rig.start(capture(ONE))) {
            expect(seen, "truncate", "snapshot{id:3,v:c}");
        }
        sql(jdbc, "UPDATE items SET v = 'no number'", "ALTER TABLE items ALTER v TYPE INT USING length(v)");
        try (ConnectorSet set = rig.start(capture(ONE))) {
            followAdvice(set, "another type");
            expect(seen, "truncate", "snapshot{id:3,v:9}");
        }
    }

    @Test
    void stopsAfterEitherSideWentBackAndGoesOnAsAdvised() throws Exception {
        sql(jdbc, ITEMS, "INSERT INTO items VALUES (1, 'a')");
        Queue<String> seen = watch();
        try (ConnectorSet unused = rig.start(capture(ONE))) {
            expect(seen, "snapshot{id:1,v:a}");
        }
        String beat = sql(jdbc, "SELECT reached FROM sluice_positions").get(0);
        String id = sql(jdbc, "SELECT checkpoint_id FROM sluice_positions").get(0);
        String backup;
        try (Checkpoint checkpoint = Checkpoint.open(rig.client(), "g/positions", id)) {
            backup = "token " + checkpoint.value();
        }
        try (ConnectorSet set = rig.start(capture(ONE))) {
            sql(jdbc, "UPDATE items SET v = 'b'");
            expect(seen, "update{id:1,v:b}");
            sql(jdbc, "UPDATE sluice_positions SET reached = '" + beat + "'");
            followAdvice(set, "went back in time");
            expect(seen, "truncate", "snapshot{id:1,v:b}");
        }
        for (String restored : List.of(backup, "")) {
            rig.publish("g/positions", Message.of(restored).withKey(id));
            try (ConnectorSet set = rig.start(capture(ONE))) {
                followAdvice(set, "no longer has all changes");
                expect(seen, "truncate", "snapshot{id:1,v:b}");
            }
        }
        dropSlots();
        followAdvice(check(capture(ONE)));
        assertThat(check(capture(ONE))).isEmpty();
    }

    @Test
    void aDatabaseFromBeforeTheFirstStartReplacesTheRowsOfOneTable() throws Exception {
        sql(jdbc, ITEMS, "INSERT INTO items VALUES (1, 'a'), (2, 'b')");
        Queue<String> seen = watch();
        try (ConnectorSet unused = rig.start(capture(ONE))) {
            expect(seen, "snapshot{id:1,v:a}", "snapshot{id:2,v:b}");
        }
        dropSlots();
        sql(jdbc, "DROP TABLE sluice_positions", "DROP PUBLICATION sluice_capture", "DELETE FROM items WHERE id = 2");
        try (ConnectorSet unused = rig.start(capture(ONE))) {
            expect(seen, "truncate", "snapshot{id:1,v:a}");
        }
    }

    @Test
    void aDeferrableKeyOfOneTableWorksUntilTwoRowsShareIt() throws Exception {
        sql(jdbc, ITEMS.replace("KEY", "KEY DEFERRABLE"), "INSERT INTO items VALUES (1, 'a')");
        Queue<String> seen = watch();
        try (ConnectorSet set = rig.start(capture(ONE))) {
            expect(seen, "snapshot{id:1,v:a}");
            sql(jdbc, "INSERT INTO items VALUES (5, 'b')", "UPDATE items SET id = 2 WHERE id = 5");
            expect(seen, "insert{id:5,v:b}", "delete", "insert{id:2,v:b}");
            sql(jdbc, "UPDATE items SET id = id + 1");
            eventually(() -> assertThat(set.statuses().get(0).failureCount()).isGreaterThan(1));
            followAdvice(set, "may have shared the key {\"id\":2}");
            expect(seen, "delete", "insert{id:2,v:a}", "truncate", "snapshot{id:2,v:a}", "snapshot{id:3,v:b}");
        }
    }

    @Test
    void aPolicyThatShowsAllRowsNeedsNoFurtherRight() throws Exception {
        sql(
                jdbc,
                ITEMS,
                "INSERT INTO items VALUES (1, 'a')",
                "ALTER TABLE items ENABLE ROW LEVEL SECURITY",
                "CREATE ROLE trusted LOGIN REPLICATION PASSWORD '" + postgres.password() + "'",
                "GRANT CREATE ON SCHEMA public TO trusted",
                "GRANT SELECT ON items TO trusted",
                "CREATE POLICY every ON items FOR SELECT TO trusted USING (true)",
                "CREATE PUBLICATION sluice_capture FOR TABLE items");
        String copy = newDatabase();
        sql(copy, ITEMS);
        try (ConnectorSet set = rig.start(capture(ONE).replace("user=test", "user=trusted")
                + connector("copy", "sink", copy, ONE + ", columns: {id: $.id, v: $.v}"))) {
            eventually(() -> assertThat(sql(copy, "TABLE items")).containsExactly("1|a"));
            Comparisons comparisons = Comparisons.of(List.of(set), line -> {});
            assertThat(comparisons.allAreEqual()).isTrue();
            sql(jdbc, "CREATE POLICY few ON items AS RESTRICTIVE USING (id > 1)");
            awaitStatus(set, "BYPASSRLS");
            assertThatThrownBy(comparisons::allAreEqual).hasMessageContaining("BYPASSRLS");
        }
    }

    @Test
    void aSinkRefusesItsOwnSourceAndNamesATableThatNeverComes() throws Exception {
        sql(jdbc, ITEMS, "INSERT INTO items VALUES (1, 'a')");
        List<String> version = sql(jdbc, "SELECT xmin FROM items");
        assertThatThrownBy(() -> rig.parse(capture(ALL + ", exclude: 'a, b'"))).hasMessageContaining("write a list");
        String all = capture(ALL)
                + connector("own", "sink", jdbc, ALL)
                + connector("other", "sink", jdbc, "queue: g/rows, tables: [late], schema: made, create: true");
        assertThat(rig.parse(all).check().get("own")).contains("would overwrite");
        try (ConnectorSet set = rig.start(all)) {
            awaitStatus(set, "own: failing: the sink would overwrite");
            eventually(() -> assertThat(set.statuses().get(2).summary()).contains("no captured table matches 'late'"));
            sql(jdbc, "CREATE TABLE late (id INT PRIMARY KEY)");
            eventually(() -> sql(jdbc, "TABLE made.late"));
            assertThat(set.statuses().get(2).warningCount()).isZero();
        }
        assertThat(sql(jdbc, "SELECT xmin FROM items")).isEqualTo(version);
    }

    @Test
    void aSnapshotSplitsItsBatchAndWaitsForRoomAndForARowThatIsTooLarge() throws Exception {
        sql(
                jdbc,
                ITEMS,
                "INSERT INTO items SELECT n, CASE WHEN n = 8 THEN repeat('x', 5000000) END"
                        + " FROM generate_series(1, 9) n");
        rig.tenant().createQueue("g/work", "{\"maxMessages\": 3}");
        String capture = capture("table: items, queue: g/work");
        assertThat(check(capture)).contains("row {\"id\":8} of public.items cannot be published");
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        try (ConnectorSet set = rig.start(capture)) {
            awaitStatus(set, "QUOTA_EXCEEDED");
            rig.client()
                    .consumer(
                            "g/work",
                            ConsumerOptions.DEFAULT.withAutoAck(true),
                            each -> seen.add(each.headers().get("op").charAt(0)
                                    + each.key().replaceAll("\\D", "")));
            awaitStatus(set, "row {\"id\":8}");
            sql(jdbc, "UPDATE items SET v = 'short' WHERE id = 8");
            expect(seen, "s1 s2 s3 s4 s5 s6 s7 s9 u8".split(" "));
            sql(jdbc, "UPDATE items SET v = repeat('x', 5000000) WHERE id = 1", "DELETE FROM items WHERE id <> 2");
            followAdvice(set, "row {\"id\":1}");
            expect(seen, "t", "s2");
        }
    }

    @Test
    void aNewSnapshotEndsTheOpenTransactionOfASinkOnTheSameServer() throws Exception {
        sql(jdbc, ITEMS);
        String copy = newDatabase();
        try (ConnectorSet set = rig.start(capture(ALL) + connector("copy", "sink", copy, ALL + ", create: true"))) {
            eventually(() -> sql(copy, "TABLE items"));
            sql(jdbc, "INSERT INTO items VALUES (1, 'a'), (2, repeat('x', 5000000))", "UPDATE items SET v = 'b'");
            followAdvice(set, "cannot be published");
            eventually(() -> assertThat(sql(copy, "TABLE items")).containsOnly("1|b", "2|b"));
        }
    }

    @Test
    void aUniqueIndexIsAKeyAndATableWithoutOneHoldsUpOnlyItsChildren() throws Exception {
        new PausedTableCases(rig, jdbc).aUniqueIndexIsAKeyAndATableWithoutOneHoldsUpOnlyItsChildren(newDatabase());
    }

    @Test
    void settingsMakeConnectorsStopInsteadOfPausingATableOrChangingAKey() throws Exception {
        new PausedTableCases(rig, jdbc).settingsMakeConnectorsStopInsteadOfPausingATableOrChangingAKey(newDatabase());
    }

    @Test
    void aTableThatIsLockedOrUnreadableOrMissingHoldsUpNoOther() throws Exception {
        new PausedTableCases(rig, jdbc).aTableThatIsLockedOrUnreadableOrMissingHoldsUpNoOther(postgres.password());
    }

    @Test
    void checkNamesEachMissingRightWithAStatementThatGrantsIt() throws Exception {
        sql(
                jdbc,
                "CREATE UNLOGGED TABLE items (id INT PRIMARY KEY)",
                "INSERT INTO items VALUES (1)",
                "ALTER TABLE items ENABLE ROW LEVEL SECURITY",
                "CREATE ROLE reader LOGIN PASSWORD '" + postgres.password() + "'",
                "GRANT CREATE ON SCHEMA public TO reader");
        String capture = capture(ALL).replace("user=test", "user=reader");
        for (String remedy : List.of(
                "REPLICATION", "SET LOGGED", "GRANT SELECT", "BYPASSRLS", "IDENTITY FULL", "CREATE PUBLICATION")) {
            String problem = check(capture);
            assertThat(problem).contains(remedy);
            followAdvice(problem);
        }
        sql(jdbc, "ALTER PUBLICATION sluice_capture SET (publish = 'insert')");
        followAdvice(check(capture));
        assertThat(check(capture)).isEmpty();
        CaptureModel model = new CaptureModel(rig, tables -> true);
        try (ConnectorSet unused = rig.start(capture)) {
            model.awaitEqual(jdbc, "items");
        }
    }

    @Test
    void checkTriesThePermissionsAndQuotasOfTheTenant(LocalCluster cluster) throws Exception {
        sql(jdbc, ITEMS, "INSERT INTO items VALUES (1, repeat('x', 5000))");
        String tenant = "/v1/tenants/" + rig.tenant().name();
        String key = new JsonObject(cluster.node(0)
                        .admin(
                                "POST",
                                tenant + "/keys",
                                "{\"name\": \"narrow\", \"permissions\": [\"consume:g/*\", \"publish:g/positions\"]}"))
                .getString("key");
        Map<String, String> narrow =
                Map.of("SLUICE_URL", rig.tenant().url().replace(rig.tenant().key(), key));
        assertThat(ConnectorSet.parse("connectors:\n" + capture(ONE), narrow)
                        .check()
                        .get("capture"))
                .contains("may not publish to g/rows");
        for (String quota : List.of("messageBytes", "storageBytes", "connections")) {
            cluster.node(0)
                    .admin(
                            "PUT",
                            tenant,
                            JsonObject.of(
                                            "limits",
                                            JsonObject.of("messageBytes", 100_000)
                                                    .put(quota, quota.equals("connections") ? 2 : 4000))
                                    .encode());
            eventually(() -> assertThat(check(capture(ONE) + connector("other", "cdc", jdbc, ONE)))
                    .contains(quota));
        }
    }

    @Test
    void checkRefusesKeysQueuesAndSlotsThatWouldNotWork() throws Exception {
        sql(jdbc, ITEMS, "CREATE TABLE loose (id INT)", "CREATE TABLE late (id INT PRIMARY KEY DEFERRABLE)");
        rig.tenant().createQueue("g/state", "{\"form\": \"state\"}");
        assertThat(check(capture(ALL + ", exclude: late"))).contains("loose has no primary key");
        assertThat(check(capture(ALL + ", exclude: loose"))).contains("late is deferrable");
        assertThat(check(capture("tables: [items, itmes], queue: g/rows"))).contains("no table matches 'itmes'");
        assertThat(check(capture("tables: [items], queue: g/state"))).contains("use a stream");
        sql(
                jdbc,
                "SELECT pg_create_physical_replication_slot('s' || n)"
                        + " FROM generate_series(2, current_setting('max_replication_slots')::int) n");
        assertThat(check(capture(ONE))).isEmpty();
        assertThat(check(capture(ONE) + connector("other", "cdc", jdbc, ONE))).contains("max_replication_slots");
    }
}
