package io.sluice.connect;

import static io.sluice.connect.Rig.connector;
import static io.sluice.connect.Rig.eventually;
import static io.sluice.connect.Rig.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.connect.run.ConnectorStatus;
import io.sluice.testsupport.Eventually;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** What a capture does with tables that it cannot capture for a while. {@link CaptureIT} has the database. */
record PausedTableCases(Rig rig, String jdbc) {
    private static final String ITEMS =
            "CREATE TABLE items (id INT PRIMARY KEY, v TEXT); ALTER TABLE items REPLICA IDENTITY FULL";
    private static final String ALL = "tables: ['*'], queue: g/rows";

    private String capture(String settings) {
        return connector("capture", "cdc", jdbc, settings);
    }

    void aUniqueIndexIsAKeyAndATableWithoutOneHoldsUpOnlyItsChildren(String copy) throws Exception {
        sql(jdbc, ITEMS, """
                INSERT INTO items VALUES (1, 'a'), (2, 'b');
                CREATE TABLE links (a INT NOT NULL, b INT NOT NULL REFERENCES items ON DELETE CASCADE, n INT,
                  UNIQUE (n), UNIQUE (a) DEFERRABLE);
                CREATE UNIQUE INDEX ON links (a) WHERE b > 0;
                CREATE UNIQUE INDEX ON links (b, abs(a));
                CREATE UNIQUE INDEX pair ON links (b, a) INCLUDE (n);
                INSERT INTO links VALUES (1, 1, 1), (2, 2, 2);
                CREATE TABLE parts (id INT NOT NULL UNIQUE) PARTITION BY LIST (id);
                CREATE TABLE p1 PARTITION OF parts FOR VALUES IN (1);
                CREATE TABLE loose (id INT UNIQUE);
                CREATE TABLE child (id INT PRIMARY KEY REFERENCES loose (id));
                CREATE TABLE large (id INT PRIMARY KEY, v TEXT);
                INSERT INTO large VALUES (1, repeat('x', 5000000));
                INSERT INTO loose VALUES (7);
                INSERT INTO child VALUES (7)""");
        sql(copy, "CREATE TABLE large (id INT PRIMARY KEY, v TEXT); INSERT INTO large VALUES (1, 'old')");
        Queue<String> seen = rig.watch(
                "g/rows", each -> each.headers().get("op") + Rig.body(each).replace("\"", ""));
        try (ConnectorSet set = rig.start(capture(ALL) + connector("copy", "sink", copy, ALL + ", create: true"))) {
            ConnectorStatus status = set.statuses().get(0);
            awaitCopies(set, copy, "items", "links", "parts");
            assertThat(sql(copy, "TABLE large")).containsExactly("1|old");
            awaitPaused(status, "public.loose", "public.child", "public.large");
            assertThat(status.summary()).startsWith("capture: active: ").contains("loose has no primary key: add");
            assertThat(new StatusPages(set.statuses()).metrics())
                    .contains("paused{connector=\"capture\",table=\"public.child\",reason=\"its foreign keys");
            // The older index on n could now be the key. No statement may fail for lack of a replica identity.
            sql(jdbc, """
                    ALTER TABLE links ALTER n SET NOT NULL; UPDATE links SET a = 5, n = 5 WHERE a = 1;
                    CREATE TABLE p2 PARTITION OF parts FOR VALUES IN (2); INSERT INTO parts VALUES (2);
                    UPDATE parts SET id = 1; UPDATE loose SET id = id; DELETE FROM links WHERE a = 5;
                    ALTER TABLE loose ALTER id SET NOT NULL; UPDATE large SET v = 'short'""");
            awaitCopies(set, copy, "links", "parts", "loose", "child", "large");
            assertThat(seen).containsSubsequence("end-snapshot{}", "commit{}", "delete{b:1,a:5}");
            sql(jdbc, """
                    DROP INDEX pair; ALTER TABLE links DROP CONSTRAINT links_n_key; DELETE FROM items WHERE id = 2;
                    ALTER TABLE child ADD "ID" INT; INSERT INTO items VALUES (3, 'c')""");
            awaitCopies(set, copy, "items");
            awaitPaused(status, "public.links", "public.child");
            sql(jdbc, """
                    INSERT INTO links VALUES (6, 3, 6); ALTER TABLE links ADD id SERIAL PRIMARY KEY;
                    ALTER TABLE child DROP "ID\"""");
            awaitCopies(set, copy, "links", "child");
            Eventually.passes(() -> assertThat(status.pausedTables()).isEmpty());
            assertThat(Comparisons.of(List.of(set), line -> {}).allAreEqual()).isTrue();
            aTableThatIsDroppedWithinItsSnapshotKeepsItsCopy(set, copy);
        }
    }

    /** The longest row fits a message. A shorter one does not once it is escaped, so the snapshot sticks. */
    private void aTableThatIsDroppedWithinItsSnapshotKeepsItsCopy(ConnectorSet set, String copy) throws Exception {
        sql(jdbc, "INSERT INTO large VALUES (2, 'kept')");
        awaitCopies(set, copy, "large");
        sql(jdbc, """
                ALTER TABLE large ALTER v TYPE TEXT
                  USING CASE id WHEN 1 THEN repeat('x', 900000) ELSE repeat(chr(1), 850000) END;
                INSERT INTO items VALUES (4, 'd')""");
        eventually(() -> assertThat(set.statuses().get(0).summary()).startsWith("capture: failing"));
        sql(jdbc, "DROP TABLE large; INSERT INTO items VALUES (5, 'e')");
        awaitCopies(set, copy, "items");
        assertThat(sql(copy, "SELECT id, left(v, 9) FROM large")).containsExactlyInAnyOrder("1|short", "2|kept");
    }

    void aTableThatIsLockedOrUnreadableOrMissingHoldsUpNoOther(String password) throws Exception {
        sql(
                jdbc,
                ITEMS,
                ITEMS.replace("items", "others"),
                "CREATE TABLE busy (id INT NOT NULL UNIQUE); INSERT INTO busy VALUES (1)",
                "CREATE ROLE owning LOGIN REPLICATION PASSWORD '" + password + "'",
                "GRANT CREATE ON SCHEMA public TO owning; GRANT SELECT ON others TO owning",
                "CREATE PUBLICATION sluice_capture FOR TABLE others; ALTER PUBLICATION sluice_capture OWNER TO owning",
                "ALTER TABLE items OWNER TO owning; ALTER TABLE busy OWNER TO owning");
        CaptureModel model = new CaptureModel(rig, tables -> true);
        try (Connection reader = DriverManager.getConnection(jdbc)) {
            reader.setAutoCommit(false);
            reader.createStatement().execute("TABLE busy");
            try (ConnectorSet set = rig.start(capture("tables: [items, others, busy, late], queue: g/rows")
                    .replace("user=test", "user=owning"))) {
                model.awaitEqual(jdbc, "items", "others");
                sql(
                        jdbc,
                        "REVOKE SELECT ON others FROM owning; INSERT INTO others VALUES (1); UPDATE busy SET id = 2;"
                                + " INSERT INTO items VALUES (1)");
                model.awaitEqual(jdbc, "items");
                Map<String, String> paused = set.statuses().get(0).pausedTables();
                assertThat(paused).containsOnlyKeys("late", "public.busy", "public.others");
                assertThat(paused.get("public.busy")).contains("lock timeout");
                reader.rollback();
                sql(jdbc, paused.get("public.others").replaceAll(".*: | \\(or .*", ""));
                assertThat(model.awaitEqual(jdbc, "items", "others", "busy")).containsOnly("others", "busy");
                sql(jdbc, "REVOKE SELECT ON items, others, busy FROM owning; INSERT INTO items VALUES (2)");
                eventually(() -> assertThat(set.statuses().get(0).summary())
                        .contains("failing", "public.items is paused: the user may not read"));
            }
        }
    }

    void settingsMakeConnectorsStopInsteadOfPausingATableOrChangingAKey(String copy) throws Exception {
        sql(jdbc, ITEMS, ITEMS.replace("items", "others"), "INSERT INTO items VALUES (1, 'a')");
        try (ConnectorSet set = rig.start(capture(ALL + ", pauseTables: false")
                + connector("copy", "sink", copy, ALL + ", create: true, changeKeys: false"))) {
            awaitCopies(set, copy, "items");
            sql(jdbc, "ALTER TABLE items DROP CONSTRAINT items_pkey; INSERT INTO items VALUES (2, 'b')");
            eventually(() -> assertThat(set.statuses().get(0).toString()).contains("failing", "has no primary key"));
            assertThat(set.statuses().get(0).pausedTables()).isEmpty();

            sql(jdbc, "ALTER TABLE items ADD PRIMARY KEY (v)");
            Rig.awaitStatus(set, "remove changeKeys: false");
            assertThat(sql(copy, "TABLE items")).contains("1|a");
            sql(copy, "ALTER TABLE items DROP CONSTRAINT items_pkey, ADD PRIMARY KEY (v)");
            awaitCopies(set, copy, "items");
        }
    }

    private void awaitCopies(ConnectorSet set, String copy, String... tables) throws Exception {
        for (String table : tables) {
            List<String> rows = sql(jdbc, "TABLE " + table);
            eventually(() -> assertThat(sql(copy, "TABLE " + table))
                    .as("%s: %s", table, set.statuses())
                    .containsExactlyInAnyOrderElementsOf(rows));
        }
    }

    private static void awaitPaused(ConnectorStatus status, String... tables) {
        eventually(() -> assertThat(status.pausedTables()).containsOnlyKeys(tables));
    }
}
