package io.sluice.connect;

import static io.sluice.connect.Rig.awaitStatus;
import static io.sluice.connect.Rig.connector;
import static io.sluice.connect.Rig.eventually;
import static io.sluice.connect.Rig.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.connect.jdbc.JdbcDatabase;
import io.sluice.connect.jdbc.PositionRow;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.protocol.Message;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Queue;

/** What outbox and sink do in every database. */
record DatabaseContract(Rig rig, String jdbc) {
    void outboxFindsLateRowsAndRepeatsNone() throws Exception {
        sql(
                jdbc,
                "CREATE TABLE outbox (id BIGINT PRIMARY KEY, message_key VARCHAR(9), body TEXT, kind VARCHAR(9))",
                // Refuses a deletion after its row was sent.
                "CREATE TABLE pin (id BIGINT, FOREIGN KEY (id) REFERENCES outbox (id))");
        String outbox = connector("out", "outbox", jdbc, "table: outbox, queue: g/rows, headers: [kind]");
        Queue<String> seen = rig.watch("g/rows", each -> each.key() + each.headers() + Rig.body(each));
        String large = "ü".repeat(20_000);
        try (ConnectorSet first = rig.start(outbox);
                Connection late = DriverManager.getConnection(jdbc)) {
            awaitStatus(first, "active");
            late.setAutoCommit(false);
            late.createStatement().execute("INSERT INTO outbox VALUES (2, 'b', 'late', NULL)");
            sql(jdbc, "INSERT INTO outbox VALUES (1, 'a', 'one', 'x'), (3, 'a', '" + large + "', NULL)");
            eventually(
                    () -> assertThat(sql(jdbc, "SELECT COUNT(*) FROM outbox")).containsExactly("0"));
            late.createStatement().execute("INSERT INTO pin VALUES (2)");
            late.commit();
            awaitStatus(first, "failing");
            sql(jdbc, "DELETE FROM pin");
            eventually(
                    () -> assertThat(sql(jdbc, "SELECT COUNT(*) FROM outbox")).containsExactly("0"));
        }
        sql(jdbc, "INSERT INTO outbox VALUES (2, NULL, 'same id', NULL)");
        try (ConnectorSet unused = rig.start(outbox)) {
            eventually(() -> assertThat(seen).contains("{}same id"));
        }
        assertThat(seen).containsExactly("a{kind=x}one", "a{}" + large, "b{}late", "{}same id");
    }

    void sinkUpsertsDeletesAndSetsMisfitsAside() throws Exception {
        sql(
                jdbc,
                "CREATE TABLE people (id INT PRIMARY KEY, name VARCHAR(12) NOT NULL UNIQUE, owes DECIMAL(22, 2), born DATE)");
        rig.publish(
                "g/rows",
                person(1, "Ada", "1"),
                person(2, "'); DROP --", "12345678901234567890.12"),
                person(1, "Zoë 🙂", "null"),
                person(3, "far too long a name", "0"),
                person(4, "Zoë 🙂", "0"),
                person(5, "Bob", "1e999999999"),
                Message.of("{"),
                Message.of("{}"),
                person(6, "Eve", "0"),
                person(7, "Kim", "0"),
                Message.of("").withKey("6"),
                Message.of("").withKey("{\"id\":7}"),
                person(8, "Eve", "0"));
        try (ConnectorSet unused = rig.start(connector(
                "in",
                "sink",
                jdbc,
                "table: people, queue: g/rows, columns: {id: $.id, name: $.name, owes: '$.owes[0]', born: $.born}"))) {
            eventually(() -> assertThat(sql(jdbc, "SELECT id FROM people")).contains("8"));
        }
        assertThat(sql(jdbc, "SELECT * FROM people ORDER BY id"))
                .containsExactly(
                        "1|Zoë 🙂|null|1990-01-31",
                        "2|'); DROP --|12345678901234567890.12|1990-01-31",
                        "8|Eve|0.00|1990-01-31");
        assertThat(rig.reasons())
                .hasSize(5)
                .asString()
                .containsSubsequence("too long", "'1E+999999999' is no", "not JSON", "has no value");
    }

    /** Each message follows its statement at once, long before the sink would read the definition by the clock. */
    void sinkTriesARefusedMessageAgainAfterItsTableHasChanged(SqlDialect dialect) throws Exception {
        boolean maria = dialect == SqlDialect.MARIADB;
        String alter = "ALTER TABLE shaped " + (maria ? "MODIFY " : "ALTER COLUMN ");
        String type = maria ? " " : " SET DATA TYPE ";
        String moods = "CREATE TYPE mood AS ENUM ('a'%s)";
        boolean named = dialect == SqlDialect.POSTGRESQL;
        sql(
                jdbc,
                named ? moods.formatted("") : "SELECT 1",
                "CREATE TABLE shaped (id INT NOT NULL UNIQUE, n DECIMAL(3, 1), i SMALLINT, v INT NOT NULL, m "
                        + (named ? "mood)" : "ENUM ('a'))"));
        List<List<String>> steps = List.of(
                List.of("'n':1.25,'v':0", alter + "n" + type + "DECIMAL(5, 2)"),
                List.of("'i':100000,'v':0", alter + "i" + type + "INT"),
                List.of("'v':null", alter + (maria ? "v INT NULL" : "v DROP NOT NULL")),
                List.of("'i':'text'", alter + "i" + type + "VARCHAR(9)"),
                List.of(
                        "'m':'b'",
                        named
                                ? "ALTER TYPE mood RENAME TO former; " + moods.formatted(", 'b'")
                                        + "; ALTER TABLE shaped ALTER m TYPE mood USING m::text::mood"
                                : alter + "m" + type + "ENUM ('a', 'b')"),
                List.of(
                        "'n':'again'",
                        "DROP TABLE shaped",
                        "CREATE TABLE shaped (id INT, n VARCHAR(9) PRIMARY KEY, i INT, v INT, m INT)"));
        try (ConnectorSet sink = rig.start(connector(
                "in",
                "sink",
                jdbc,
                "table: shaped, queue: g/rows, round: false, columns: {id: $.id, n: $.n, i: $.i, v: $.v, m: $.m}"))) {
            ConnectorStatus status = sink.statuses().get(0);
            publishAndAwait(status, "'v':0");
            for (List<String> step : steps) {
                sql(jdbc, step.subList(1, step.size()).toArray(String[]::new));
                publishAndAwait(status, step.get(0));
            }
            assertThat(rig.reasons()).isEmpty();
            assertThat(status.failureCount()).as("%s", status).isZero();
        }
        assertThat(sql(jdbc, "SELECT n FROM shaped")).containsExactly("again");
    }

    /** So many rows make PostgreSQL's driver prepare the statement on the server. */
    private void publishAndAwait(ConnectorStatus status, String fields) throws Exception {
        long count = status.messageCount() + status.deadLetterCount() + 6;
        Message row = Message.of(("{'id':" + count + "," + fields + "}").replace('\'', '"'));
        rig.publish("g/rows", row, row, row, row, row, row);
        eventually(() -> assertThat(status.messageCount() + status.deadLetterCount())
                .as("%s", status)
                .isEqualTo(count));
    }

    void aSuccessorFencesItsPredecessor() throws Exception {
        JdbcDatabase database = new JdbcDatabase(jdbc, "", "");
        sql(jdbc, "CREATE TABLE fenced (id INT PRIMARY KEY)");
        try (SqlSession frozen = database.open();
                SqlSession standby = database.open()) {
            PositionRow first = new PositionRow(frozen, "fence", "");
            PositionRow second = new PositionRow(standby, "fence", "");
            first.prepare();
            first.create("fence.1");
            first.claim("fence.1");
            frozen.execute("INSERT INTO fenced VALUES (1)");
            if (database.dialect() != SqlDialect.H2) {
                frozen.execute("UPDATE sluice_positions SET reached = 'locked' WHERE connector = 'fence'");
            }
            second.claim("fence.1");
            assertThatThrownBy(() -> first.commit("1")).isInstanceOf(SQLException.class);
            assertThat(second.read()).isEmpty();
        }
        assertThat(sql(jdbc, "SELECT * FROM fenced")).isEmpty();
    }

    private static Message person(int id, String name, String owes) {
        return Message.of(
                "{\"id\":" + id + ",\"name\":\"" + name + "\",\"owes\":[" + owes + "],\"born\":\"1990-01-31\"}");
    }
}
