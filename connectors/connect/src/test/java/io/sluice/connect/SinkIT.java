package io.sluice.connect;

import static io.sluice.connect.Rig.awaitStatus;
import static io.sluice.connect.Rig.connector;
import static io.sluice.connect.Rig.eventually;
import static io.sluice.connect.Rig.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.connect.jdbc.JdbcDatabase;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sinks into real databases: the copy is right, or the sink says why not, and its advice works. */
@Timeout(600)
@ExtendWith(SluiceExtension.class)
final class SinkIT {
    private static final String CREATING = "tables: ['*'], create: true";
    private static final String MAPPING = "table: t, columns: {id: $.id, v: $.v}";

    private static DatabaseServer postgres;
    private static DatabaseServer maria;

    private Rig rig;
    private ChangeScript script;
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
        script = new ChangeScript(rig);
        jdbc = postgres.url();
        sql(jdbc, "DROP SCHEMA public CASCADE", "CREATE SCHEMA public", "GRANT USAGE ON SCHEMA public TO PUBLIC");
    }

    private void use(SqlDialect dialect) throws SQLException {
        if (dialect == SqlDialect.MARIADB) {
            jdbc = maria.url();
            sql(jdbc, "DROP DATABASE shop", "CREATE DATABASE shop CHARSET utf8mb4");
        } else if (dialect == SqlDialect.H2) {
            jdbc = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        }
    }

    private String sink(String settings) {
        return connector("copy", "sink", jdbc, "queue: g/rows, " + settings);
    }

    private String asNewUser(String name, String connector) throws SQLException {
        sql(jdbc, "CREATE ROLE " + name + " LOGIN PASSWORD '" + postgres.password() + "'");
        return connector.replace("user=test", "user=" + name);
    }

    private String check(String connector) {
        return rig.parse(connector).runners().get(0).check();
    }

    private void awaitRows(ConnectorSet sink, String table, String... rows) throws Exception {
        eventually(() -> assertThat(sql(jdbc, "SELECT * FROM " + table))
                .as("%s", sink.statuses())
                .containsExactlyInAnyOrder(rows));
    }

    /** Runs the statement with which the sink's state ends. */
    private void follow(ConnectorSet sink, String beginning) throws Exception {
        eventually(() -> follow(sink.statuses().get(0).toString(), beginning));
    }

    private List<String> follow(String advice, String beginning) throws SQLException {
        assertThat(advice).contains(beginning);
        return sql(jdbc, advice.substring(advice.indexOf(beginning)));
    }

    private static Message row(String json) {
        return Message.of(json.replace('\'', '"'));
    }

    private static Message captured(String json) {
        return row(json).withKey("{}").withHeader("op", "insert");
    }

    private void admin(LocalCluster cluster, String method, String action) throws IOException {
        cluster.node(0).admin(method, "/v1/tenants/" + rig.tenant().name() + "/groups/g/queues/rows" + action, "");
    }

    private ChangeScript snapshotOfACycle() {
        return script.snapshotOfAll("a", "b")
                .table("a", "b:smallint:b")
                .table("b", "a:integer:a")
                .add("snapshot", "a", "{'id':1,'b':2}")
                .add("snapshot", "b", "{'id':2,'a':1}");
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void createsACycleAndAppliesWholeTransactions(SqlDialect dialect) throws Exception {
        use(dialect);
        String copy = sink(CREATING + ", batchSize: 2");
        assertThat(check(copy)).isNull();
        snapshotOfACycle().commit();
        IntStream.range(10, 30).forEach(id -> script.add("insert", "a", "{'id':" + id + ",'b':2}"));
        script.send();
        try (ConnectorSet sink = rig.start(copy)) {
            awaitRows(sink, "a", "1|2");
            eventually(() -> assertThat(sink.statuses().get(0).lagSeconds()).isPositive());
        }
        assertThat(sql(jdbc, "SELECT id FROM a")).containsExactly("1");
        assertThat(check(copy)).isNull();
        assertThatThrownBy(() -> sql(jdbc, "DELETE FROM b")).hasMessageContaining("foreign key");
        script.table("b", "a:integer:a", "note:text")
                .add("update", "b", "{'id':3,'a':1,'note':'x'}")
                .withOldId(2)
                .add("update", "a", "{'id':1,'b':3}");
        IntStream.range(10, 30).forEach(id -> script.add("delete", "a", "{'id':" + id + "}"));
        script.commit();
        try (ConnectorSet sink = rig.start(copy)) {
            awaitRows(sink, "b", "3|1|x");
            script.about("begin-snapshot", "b")
                    .table("b", "a:integer:a", "memo:text")
                    .add("snapshot", "b", "{'id':3,'a':1,'memo':'y'}")
                    .commit();
            awaitRows(sink, "a, b", "1|3|3|1|null|y");
            eventually(() -> assertThat(sink.statuses().get(0).summary()).contains("the source has no column b.note"));
            script.about("truncate", "a", "b")
                    .add("insert", "a", "{'id':5,'b':null}")
                    .commit();
            awaitRows(sink, "a", "5|null");
            eventually(() -> assertThat(sink.statuses().get(0).lagSeconds()).isZero());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void neitherCascadesNorCommitsAnOrphan(SqlDialect dialect) throws Exception {
        use(dialect);
        sql(
                jdbc,
                "CREATE TABLE a (id INT PRIMARY KEY, b INT)",
                "CREATE TABLE b (id INT PRIMARY KEY, a INT)",
                "ALTER TABLE a ADD FOREIGN KEY (b) REFERENCES b (id)",
                "ALTER TABLE b ADD FOREIGN KEY (a) REFERENCES a (id) ON DELETE CASCADE");
        snapshotOfACycle().commit();
        script.add("delete", "a", "{'id':1}")
                .add("insert", "a", "{'id':1,'b':null}")
                .commit();
        try (ConnectorSet sink = rig.start(sink("tables: [a, b]"))) {
            awaitRows(sink, "a, b", "1|null|2|1");
            script.add("insert", "a", "{'id':7,'b':8}").commit();
            awaitStatus(sink, "= 8 without its parent");
            sql(jdbc, "INSERT INTO b VALUES (8, NULL)");
            awaitRows(sink, "a", "1|null", "7|8");
            script.add("delete", "a", "{'id':1}").commit();
            awaitStatus(sink, "= 1 without its parent");
            follow(sink, "ALTER TABLE");
            awaitRows(sink, "a", "7|8");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void triesARefusedMessageAgainAfterItsTableHasChanged(SqlDialect dialect) throws Exception {
        use(dialect);
        new DatabaseContract(rig, jdbc).sinkTriesARefusedMessageAgainAfterItsTableHasChanged(dialect);
    }

    /** In PostgreSQL, its user cannot suspend foreign keys. */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aPausedCopyHoldsUpNoParentAndFollowsANewKey(SqlDialect dialect) throws Exception {
        use(dialect);
        String copy = sink(CREATING);
        if (dialect == SqlDialect.POSTGRESQL) {
            copy = asNewUser("pausing", copy);
            sql(jdbc, "GRANT CREATE ON SCHEMA public TO pausing");
        }
        sql(
                jdbc + (dialect == SqlDialect.POSTGRESQL ? "&user=pausing" : ""),
                "CREATE TABLE u (id INT NOT NULL UNIQUE)");
        script.snapshotOfAll("a", "b", "c", "u").table("a").table("u");
        script.table("b", "a:integer:a").table("c", "b:integer:b", "code:text");
        for (int id = 1; id <= 3; id++) {
            script.add("snapshot", "a", "{'id':%d}".formatted(id))
                    .add("snapshot", "b", "{'id':%d,'a':%1$d}".formatted(id))
                    .add("snapshot", "c", "{'id':%d,'b':%1$d,'code':'same'}".formatted(id));
        }
        script.add("update", "u", "{'id':1}").commit();
        script.add("forget", "b", "{'paused':true}")
                .add("forget", "c", "{'paused':true}")
                .commit();
        script.add("delete", "a", "{'id':1}").commit();
        try (ConnectorSet sink = rig.start(copy)) {
            awaitRows(sink, "c", "2|2|same", "3|3|same");
        }
        script.add("delete", "a", "{'id':2}").commit();
        try (ConnectorSet sink = rig.start(copy)) {
            awaitRows(sink, "b, c, u", "3|3|3|3|same|1");
            eventually(() -> assertThat(sink.statuses().get(0).summary()).contains("paused public.b"));
            script.add("insert", "c", "{'id':4,'b':3,'code':null}")
                    .about("begin-snapshot", "b", "c")
                    .table("b", "a:integer:a")
                    .keyedTable("c", "code", "b:integer:b", "code:text")
                    .add("snapshot", "c", "{'id':null,'b':null,'code':'new'}")
                    .commit();
            awaitRows(sink, "c", "null|null|new");
            eventually(() -> assertThat(sink.statuses().get(0).warningCount()).isZero());
        }
    }

    /** The source has dropped the foreign key with the parent's key, so the capture goes on with the child. */
    @Test
    void aChildWaitsForItsPausedParentAndNoCascadePassesAPausedCopy() throws Exception {
        String copy = asNewUser("waiting", sink(CREATING));
        sql(jdbc, "GRANT CREATE ON SCHEMA public TO waiting");
        script.snapshotOfAll("a", "b").table("a").table("b", "a:integer:a").commit();
        script.add("forget", "a", "{'paused':true}").commit();
        script.add("insert", "b", "{'id':1,'a':1}").commit();
        try (ConnectorSet sink = rig.start(copy)) {
            awaitStatus(sink, "or stop the sink and run ALTER TABLE");
            script.add("update", "b", "{'id':1,'a':null}").commit();
            awaitRows(sink, "b", "1|null");
            script.add("update", "b", "{'id':1,'a':1}").commit();
            awaitStatus(sink, "which the capture has paused");
            script.about("begin-snapshot", "a").table("a").add("snapshot", "a", "{'id':1}");
            script.add("forget", "b", "{'paused':true}").commit();
            awaitRows(sink, "a, b", "1|1|1");
            sql(jdbc, """
                    ALTER TABLE b DROP CONSTRAINT b_a_fkey, ADD FOREIGN KEY (a) REFERENCES a ON DELETE CASCADE;
                    CREATE TABLE notes (b INT REFERENCES b ON DELETE CASCADE); INSERT INTO notes VALUES (1)""");
            script.about("begin-snapshot", "a")
                    .table("a")
                    .add("snapshot", "a", "{'id':1}")
                    .commit();
            awaitStatus(sink, "emptying a would cascade");
            awaitRows(sink, "b, notes", "1|1|1");
        }
        sql(jdbc, """
                ALTER TABLE b DROP CONSTRAINT b_a_fkey, ADD FOREIGN KEY (a) REFERENCES a DEFERRABLE NOT VALID""");
        script.add("delete", "a", "{'id':1}").commit();
        try (ConnectorSet sink = rig.start(copy)) {
            awaitStatus(sink, "NOT VALID");
            awaitStatus(sink, "GRANT SET ON PARAMETER session_replication_role TO ");
            sql(jdbc, "GRANT SET ON PARAMETER session_replication_role TO waiting");
        }
        try (ConnectorSet sink = rig.start(copy)) {
            awaitRows(sink, "b LEFT JOIN a ON a.id = b.a", "1|1|null");
        }
    }

    @Test
    void aPauseKeepsOldOrphansAndANewKeyKeepsHeirsAndFiresNoTrigger() throws Exception {
        sql(jdbc, """
                CREATE TABLE a (id INT PRIMARY KEY); CREATE TABLE b (id INT PRIMARY KEY, a INT);
                ALTER TABLE b ADD FOREIGN KEY (a) REFERENCES a NOT VALID;
                CREATE TABLE c (id INT PRIMARY KEY, code TEXT);
                CREATE TABLE heir () INHERITS (c); INSERT INTO heir VALUES (9, 'heir');
                CREATE TRIGGER audit BEFORE UPDATE ON c FOR EACH ROW
                  EXECUTE FUNCTION suppress_redundant_updates_trigger()""");
        script.snapshotOfAll("a", "b", "c").table("a").table("b", "a:integer").table("c", "code:text");
        script.add("snapshot", "b", "{'id':1,'a':7}").commit();
        script.about("begin-snapshot", "a")
                .table("a")
                .add("forget", "b", "{'paused':true}")
                .commit();
        script.about("begin-snapshot", "c").keyedTable("c", "code", "code:text");
        script.add("snapshot", "c", "{'id':1,'code':'new'}").commit();
        try (ConnectorSet sink = rig.start(sink(CREATING))) {
            awaitStatus(sink, "would fire the trigger audit");
            sql(jdbc, "DROP TRIGGER audit ON c");
            awaitRows(sink, "c", "1|new", "9|heir");
            awaitRows(sink, "b", "1|7");
        }
    }

    @Test
    void anOrdinaryUserCopiesACycleAndIsToldOfTriggers() throws Exception {
        String copy = asNewUser("plain", sink(CREATING));
        follow(check(copy), "GRANT");
        snapshotOfACycle().commit();
        snapshotOfACycle().add("insert", "a", "{'id':3,'b':2}").commit();
        try (ConnectorSet sink = rig.start(copy)) {
            awaitRows(sink, "a", "1|2", "3|2");
        }
        sql(
                jdbc,
                "CREATE FUNCTION spoil() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.a = NULL; RETURN NEW; END'",
                "CREATE TRIGGER spoil BEFORE UPDATE ON b FOR EACH ROW EXECUTE FUNCTION spoil()");
        follow(check(copy), "GRANT SET");
        script.add("update", "b", "{'id':2,'a':3}").commit();
        try (ConnectorSet sink = rig.start(copy)) {
            awaitRows(sink, "b", "2|3");
        }
    }

    @Test
    void waitsForASnapshotAfterAGapOrAnotherTable(LocalCluster cluster) throws Exception {
        snapshotOfACycle().commit();
        try (ConnectorSet sink = rig.start(sink(CREATING + ", exclude: b"))) {
            awaitRows(sink, "a", "1|2");
        }
        try (ConnectorSet sink = rig.start(sink(CREATING))) {
            awaitStatus(sink, "skipped changes of public.b");
            snapshotOfACycle().commit();
            awaitRows(sink, "b", "2|1");
        }
        script.add("insert", "a", "{'id':3,'b':2}").commit();
        admin(cluster, "POST", "/purge");
        try (ConnectorSet sink = rig.start(sink(CREATING))) {
            awaitStatus(sink, "does not deliver message 13");
            script.add("insert", "a", "{'id':4,'b':2}").commit();
            snapshotOfACycle().add("insert", "a", "{'id':5,'b':2}").commit();
            awaitRows(sink, "a", "1|2", "5|2");
            awaitStatus(sink, "active");
            eventually(() -> assertThat(sink.statuses().get(0).messageCount()).isEqualTo(3));
        }
    }

    @Test
    void noticesAGapAtItsStartAndAStreamThatWentBack(LocalCluster cluster) throws Exception {
        sql(jdbc, "CREATE TABLE t (v TEXT)");
        String settings = "table: t, mode: insert, columns: {v: body}";
        rig.publish("g/rows", row("a"));
        admin(cluster, "POST", "/purge");
        rig.publish("g/rows", row("b"), row("c"));
        try (ConnectorSet sink = rig.start(sink(settings))) {
            awaitStatus(sink, "no longer has the messages 1 to 1");
        }
        try (ConnectorSet sink = rig.start(sink(settings + ", skipMissing: true"))) {
            awaitRows(sink, "t", "b", "c");
        }
        admin(cluster, "DELETE", "");
        rig.tenant().createQueue("g/rows", "{\"form\": \"stream\"}");
        rig.publish("g/rows", row("a"), row("b"));
        try (ConnectorSet sink = rig.start(sink(settings))) {
            awaitStatus(sink, "ends before offset 3");
        }
        sql(jdbc, "UPDATE sluice_positions SET reached = '2'");
        rig.publish("g/rows", row("d"));
        try (ConnectorSet sink = rig.start(sink(settings))) {
            awaitRows(sink, "t", "b", "c", "d");
        }
    }

    @Test
    void noticesARestoredDatabaseBehindAWorkQueue() throws Exception {
        sql(jdbc, "CREATE TABLE t (id INT PRIMARY KEY, v INT)");
        rig.tenant().createQueue("g/work");
        String copy = sink(MAPPING + ", form: work").replace("g/rows", "g/work");
        rig.publish("g/work", row("{'id':1}"));
        try (ConnectorSet sink = rig.start(copy)) {
            awaitRows(sink, "t", "1|null");
        }
        sql(jdbc, "DELETE FROM t", "UPDATE sluice_positions SET reached = ''");
        try (ConnectorSet sink = rig.start(copy)) {
            follow(sink, "DELETE FROM");
            awaitStatus(sink, "active");
        }
    }

    @ParameterizedTest
    @EnumSource
    void fillsIdentitiesFollowsATruncationAndStopsAtAMissingColumn(SqlDialect dialect) throws Exception {
        use(dialect);
        sql(
                jdbc,
                "CREATE TABLE t (id INT "
                        + (dialect == SqlDialect.MARIADB ? "AUTO_INCREMENT" : "GENERATED ALWAYS AS IDENTITY")
                        + " PRIMARY KEY, v DECIMAL(4, 1) UNIQUE, g INT GENERATED ALWAYS AS (v * 10)"
                        + (dialect == SqlDialect.H2 ? ")" : " STORED)"));
        String copy = sink("table: t, columns: {id: $.id, v: $.v, g: $.v}");
        assertThat(check(copy)).isNull();
        rig.publish(
                "g/rows",
                captured("{'id':5,'v':5}"),
                row("").withKey("truncate").withHeader("op", "truncate"),
                captured("{'id':7,'v':1}"),
                captured("{'id':7,'v':2.04}"),
                captured("{'id':8,'v':2}"),
                captured("{'id':7,'w':3}"));
        try (ConnectorSet sink = rig.start(copy)) {
            awaitStatus(sink, "has no column 'v'");
            awaitRows(sink, "t", "7|2.0|20");
            eventually(() -> assertThat(sink.statuses().get(0).summary()).contains("has rounded a value"));
        }
        try (ConnectorSet sink = rig.start(copy.replace("$.v", "$.w"))) {
            awaitRows(sink, "t", "7|3.0|30");
            eventually(() -> assertThat(sink.statuses().get(0).summary()).endsWith(": 1 dead letter"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void takesNoKeyForAnotherAndWaitsForAParent(SqlDialect dialect) throws Exception {
        use(dialect);
        boolean citext = dialect == SqlDialect.POSTGRESQL;
        sql(
                jdbc,
                citext ? "CREATE EXTENSION citext" : "SELECT 1",
                "CREATE TABLE p (id INT PRIMARY KEY)",
                "CREATE TABLE t (id " + (citext ? "CITEXT" : "VARCHAR(9)")
                        + " PRIMARY KEY, v INT, FOREIGN KEY (v) REFERENCES p (id))");
        rig.publish(
                "g/rows",
                row("{'id':'aB'}"),
                row("{'id':'Ab'}"),
                row("").withKey("AB"),
                row("{'id':'x'}"),
                row("").withKey("x"),
                row("{'id':'y'}"),
                captured("{'id':'aB','v':1}"));
        try (ConnectorSet sink = rig.start(sink(MAPPING))) {
            awaitRows(sink, "t", "aB|null", "y|null");
            sql(jdbc, "INSERT INTO p VALUES (1)");
            awaitRows(sink, "t", "aB|1", "y|null");
        }
        assertThat(rig.reasons()).singleElement().asString().contains("collation");
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aComparisonListsTheRowsThatDiffer(SqlDialect dialect) throws Exception {
        sql(
                jdbc,
                "CREATE TYPE mood AS ENUM ('glad')",
                """
                CREATE TABLE t AS SELECT id, 'a' AS v, 1.50 AS n, true AS b, 0.1::real AS r, now() AS z,
                    localtimestamp AS s, current_date AS d, '10:00'::time AS c, '10:00+02'::timetz AS o,
                    '1 day'::interval AS i, 'ab'::bytea AS y, '{"b": 1}'::jsonb AS j, 'x'::char(3) AS p, 5::money AS m,
                    B'101' AS f, 'glad'::mood AS e, '{glad}'::mood[] AS es, ARRAY[now(), NULL] AS zs,
                    '{{t},{f}}'::bool[] AS bs, '{ab}'::bytea[] AS ys, '[0:0]={1}'::int[] AS ns
                  FROM generate_series(1, 120) id""",
                "ALTER TABLE t ADD PRIMARY KEY (id), REPLICA IDENTITY FULL");
        String capture = connector("to-" + dialect.ordinal(), "cdc", jdbc, "queue: g/rows, tables: t");
        use(dialect);
        try (ConnectorSet both = rig.start(capture + sink(CREATING + ", schema: shop"))) {
            awaitRows(both, "(SELECT COUNT(*) FROM shop.t) c", "120");
            List<String> lines = new ArrayList<>();
            Comparisons comparisons = Comparisons.of(List.of(both), lines::add);
            assertThat(comparisons.allAreEqual()).as("%s", lines).isTrue();
            sql(jdbc, "UPDATE shop.t SET v = 'A', n = NULL WHERE id = 7", "UPDATE shop.t SET id = 200 WHERE id = 9");
            assertThat(comparisons.allAreEqual()).isFalse();
            assertThat(lines)
                    .map(line -> line.replaceAll("copy: public.t: |\"", ""))
                    .containsExactlyInAnyOrder(
                            "120 rows, 22 columns, equal",
                            "{id:7} differs in v, n",
                            "{id:200} is only in the copy",
                            "{id:9} is missing in the copy",
                            "120 rows, 22 columns, differences: 3");
        }
    }

    @Test
    void aCheckNamesEachMissingRightAndAHiddenRowStopsTheSink() throws Exception {
        sql(
                jdbc,
                "CREATE TABLE t (id INT PRIMARY KEY, v INT)",
                "INSERT INTO t VALUES (1, 1)",
                "ALTER TABLE t ENABLE ROW LEVEL SECURITY");
        String copy = asNewUser("limited", sink(MAPPING));
        follow(check(copy), "GRANT USAGE, CREATE");
        follow(check(copy), "GRANT SELECT");
        assertThat(check(copy)).contains("allows no INSERT");
        sql(jdbc, "CREATE POLICY large ON t USING (v > 1)");
        assertThat(check(copy)).isNull();
        rig.publish("g/rows", row("").withKey("1"));
        try (ConnectorSet sink = rig.start(copy)) {
            follow(sink, "ALTER ROLE");
            awaitRows(sink, "t");
        }
        use(SqlDialect.MARIADB);
        assertThat(check(sink(CREATING + ", schema: other"))).contains("GRANT CREATE", "`test`@`127.0.0.1`");
    }

    @ParameterizedTest
    @EnumSource
    void keepsEachValueOrRefusesIt(SqlDialect dialect) throws Exception {
        use(dialect);
        sql(postgres.url(), "CREATE DOMAIN price AS NUMERIC(5, 2)", "CREATE DOMAIN blob AS BYTEA");
        List<String[]> samples = Files.readAllLines(Path.of("src/test/resources/sink-values.txt")).stream()
                .map(line -> line.split(" *\\| *"))
                .filter(words -> words[0].matches("[PMH]*" + dialect.name().charAt(0) + "[PMH]*"))
                .toList();
        StringJoiner table = new StringJoiner(", ", "CREATE TABLE t (id INT PRIMARY KEY, ", ")");
        StringJoiner settings = new StringJoiner(", ", "table: t, round: false, columns: {id: $.id, ", "}");
        for (int i = 0; i < samples.size(); i++) {
            table.add("c" + i + " " + samples.get(i)[1]);
            settings.add("c" + i + ": $.c" + i);
            rig.publish("g/rows", row("{'id':" + i + ",'c" + i + "':" + samples.get(i)[2] + "}"));
        }
        sql(jdbc, table.toString());
        try (ConnectorSet sink = rig.start(sink(settings.toString()));
                SqlSession session = new JdbcDatabase(jdbc, "", "").open()) {
            ConnectorStatus status = sink.statuses().get(0);
            eventually(() -> assertThat(status.messageCount() + status.deadLetterCount())
                    .as("%s", status)
                    .isEqualTo(samples.size()));
            List<String> wrong = new ArrayList<>();
            for (int i = 0; i < samples.size(); i++) {
                String expected = samples.get(i)[3];
                boolean refused = expected.equals("refused");
                if (session.row("SELECT 1 FROM t WHERE id = " + i + (refused ? "" : " AND c" + i + " = " + expected))
                                .isEmpty()
                        != refused) {
                    wrong.add(String.join(" | ", samples.get(i)));
                }
            }
            assertThat(wrong).isEmpty();
        }
    }

    @Test
    void refusesAStreamWithPartitions() throws Exception {
        rig.tenant().createQueue("g/divided", "{\"form\":\"stream\",\"partitions\":2}");
        assertThat(check(connector("copy", "sink", jdbc, "queue: g/divided, " + CREATING)))
                .contains("has partitions");
    }
}
