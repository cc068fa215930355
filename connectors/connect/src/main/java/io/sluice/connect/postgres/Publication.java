package io.sluice.connect.postgres;

import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A connector's publication, which says whose changes its slot gets. */
public record Publication(SqlSession session, String name) {
    /** From this version on, PostgreSQL refuses updates unless generated columns are published. */
    private static final int PUBLISHES_GENERATED = 18;

    private static final String GENERATED = "publish_generated_columns = stored";
    private static final String MEMBERS =
            " FROM pg_publication_rel r JOIN pg_publication p ON p.oid = prpubid WHERE pubname = ?";

    static String fullIdentity(PgTable.Leaf leaf) {
        return "ALTER TABLE " + leaf.sql() + " REPLICA IDENTITY FULL";
    }

    public boolean exists() throws SQLException {
        return is("true");
    }

    private boolean isOwned() throws SQLException {
        return is("pg_has_role(pubowner, 'USAGE')");
    }

    private boolean is(String condition) throws SQLException {
        return PgQueries.holds(session, "(SELECT " + condition + " FROM pg_publication p WHERE pubname = ?)", name);
    }

    /** Refuses a publication that leaves changes out, and a user who may not {@link #add} the tables. */
    public void check(List<PgTable> tables) throws SQLException {
        checkOperations(tables);
        if (!filtered().isEmpty()) {
            throw new ConnectorProblem(incomplete("SET TABLE " + list(tables, leaf -> true)));
        } else if (tables.stream().anyMatch(Publication::generates) && omitsGenerated()) {
            throw new ConnectorProblem(incomplete("SET (" + GENERATED + ")"));
        }
        List<PgTable> missing = missing(tables);
        if (!missing.isEmpty() && !(missing.stream().allMatch(PgTable::owned) && mayAdd())) {
            throw new ConnectorProblem(
                    "the user may not publish these tables, so their owner must run: " + adding(missing));
        }
    }

    /** As {@link #check}, but returns the problems of single tables, by {@code schema.table}. */
    public Map<String, String> problems(List<PgTable> tables) throws SQLException {
        checkOperations(tables);
        Map<String, String> problems = new LinkedHashMap<>();
        Set<String> filtered = filtered();
        boolean omitsGenerated = omitsGenerated();
        for (PgTable table : tables) {
            if (oidsOf(table).anyMatch(oid -> filtered.contains(oid.toString()))) {
                problems.put(
                        table.fullName(),
                        "publication " + name + " leaves rows or columns of " + table.sql()
                                + " out: drop the table from it, and add it again without WHERE or a list of columns");
            } else if (omitsGenerated && generates(table)) {
                problems.put(table.fullName(), incomplete("SET (" + GENERATED + ")"));
            }
        }
        boolean mayAdd = mayAdd();
        for (PgTable table : missing(tables)) {
            if (!mayAdd || !table.owned()) {
                problems.put(
                        table.fullName(),
                        "the user may not publish " + table.sql() + ", so its owner must run: "
                                + adding(List.of(table)));
            }
        }
        return problems;
    }

    private void checkOperations(List<PgTable> tables) throws SQLException {
        boolean partitioned = tables.stream().anyMatch(table -> table.kind().equals("p"));
        if (is("NOT (pubinsert AND pubupdate AND pubdelete AND pubtruncate)") || (partitioned && is("pubviaroot"))) {
            throw new ConnectorProblem(incomplete(
                    "SET (publish = 'insert, update, delete, truncate', publish_via_partition_root = false)"));
        }
    }

    private String incomplete(String remedy) {
        return "publication " + name + " leaves changes out: ALTER PUBLICATION " + name + " " + remedy;
    }

    /** The members with a condition or a list of columns. Older versions have neither. */
    private Set<String> filtered() throws SQLException {
        return new HashSet<>(PgQueries.texts(
                session,
                "SELECT prrelid" + MEMBERS
                        + " AND coalesce(to_json(r) ->> 'prqual', to_json(r) ->> 'prattrs') IS NOT NULL",
                name));
    }

    private boolean omitsGenerated() throws SQLException {
        return is("to_json(p) ->> 'pubgencols' = 'n'");
    }

    private static boolean generates(PgTable table) {
        return table.columns().stream().anyMatch(PgTable.Column::isGenerated);
    }

    private static Stream<Long> oidsOf(PgTable table) {
        return Stream.concat(
                table.isPublishedByLeaves() ? Stream.empty() : Stream.of(table.oid()),
                table.leaves().stream().map(PgTable.Leaf::oid));
    }

    private boolean mayAdd() throws SQLException {
        return exists() ? isOwned() : PgQueries.holds(session, "has_database_privilege(current_database(), 'CREATE')");
    }

    /** The tables whose changes it does not publish. */
    public List<PgTable> missing(List<PgTable> tables) throws SQLException {
        Set<String> published = new HashSet<>(PgQueries.texts(
                session,
                "SELECT prrelid" + MEMBERS + " UNION SELECT relid FROM pg_publication,"
                        + " pg_get_publication_tables(pubname::text) WHERE pubname = ?",
                name,
                name));
        Predicate<Long> has = oid -> published.contains(oid.toString());
        boolean all = is("puballtables");
        return tables.stream()
                .filter(table -> !all && !has.test(table.oid()))
                .filter(table -> (table.leaves().isEmpty() && !table.isPublishedByLeaves())
                        || !table.leaves().stream().map(PgTable.Leaf::oid).allMatch(has))
                .toList();
    }

    /** The statements that remove all other tables, if the user owns it. */
    public List<String> removals(List<PgTable> kept) throws SQLException {
        if (!isOwned()) {
            return List.of();
        }
        return PgQueries.texts(
                        session,
                        "SELECT prrelid::regclass::text" + MEMBERS + " AND prrelid <> ALL (?::oid[])"
                                + " AND prrelid NOT IN (SELECT pg_partition_ancestors(oid) FROM unnest(?::oid[]) oid)",
                        name,
                        PgQueries.oids(kept.stream().flatMap(Publication::oidsOf)),
                        PgQueries.oids(kept.stream()
                                .filter(table -> !table.isPublishedByLeaves())
                                .flatMap(Publication::oidsOf)))
                .stream()
                .map(other -> "ALTER PUBLICATION " + name + " DROP TABLE ONLY " + other)
                .toList();
    }

    /**
     * Gives a table its replica identity, and only then publishes it, since PostgreSQL refuses to update a published
     * table without one.
     *
     * @param missing whether it is {@link #missing}
     */
    public void add(PgTable table, boolean missing) throws SQLException {
        for (PgTable.Leaf leaf : table.leaves()) {
            if (!leaf.full()) {
                run(fullIdentity(leaf));
            }
        }
        if (missing) {
            run(adding(List.of(table)));
        }
    }

    /** Makes it without tables, unless it exists. A slot cannot read changes from a time without it. */
    public void create() throws SQLException {
        if (!exists()) {
            run(adding(List.of()));
        }
    }

    /** Commits the statement, and waits only a moment for its locks. */
    public void run(String statement) throws SQLException {
        session.commit();
        // The application's statements queue behind one that waits. Autovacuum gives way after a second.
        session.execute("SET LOCAL lock_timeout = 1200");
        try {
            session.execute(statement);
        } catch (SQLException e) {
            throw new SQLException(statement + ": " + e.getMessage(), e.getSQLState(), e);
        }
        session.commit();
    }

    private String adding(List<PgTable> tables) throws SQLException {
        String list = list(tables, leaf -> leaf.member() == 0);
        if (exists()) {
            return "ALTER PUBLICATION " + name + " ADD TABLE " + list;
        }
        boolean generated = session.connection().getMetaData().getDatabaseMajorVersion() >= PUBLISHES_GENERATED;
        return "CREATE PUBLICATION " + name + (list.isEmpty() ? "" : " FOR TABLE " + list)
                + (generated ? " WITH (" + GENERATED + ")" : "");
    }

    /** @param listed chooses among the partitions that are published one by one */
    private static String list(List<PgTable> tables, Predicate<PgTable.Leaf> listed) {
        return tables.stream()
                .flatMap(table -> table.isPublishedByLeaves()
                        ? table.leaves().stream().filter(listed).map(PgTable.Leaf::sql)
                        : Stream.of(table.rowsSql()))
                .collect(Collectors.joining(", "));
    }
}
