package io.sluice.connect.postgres;

import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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

    /** Refuses a publication that leaves changes out, and a user who may not {@link #align} it. */
    public void check(List<PgTable> tables) throws SQLException {
        String alter = "ALTER PUBLICATION " + name;
        String incomplete = "publication " + name + " leaves changes out: " + alter;
        boolean partitioned = tables.stream().anyMatch(table -> table.kind().equals("p"));
        if (is("NOT (pubinsert AND pubupdate AND pubdelete AND pubtruncate)") || (partitioned && is("pubviaroot"))) {
            throw new ConnectorProblem(incomplete
                    + " SET (publish = 'insert, update, delete, truncate', publish_via_partition_root = false)");
        }
        // Older versions lack these columns.
        if (PgQueries.holds(
                session,
                "EXISTS (SELECT" + MEMBERS
                        + " AND coalesce(to_json(r) ->> 'prqual', to_json(r) ->> 'prattrs') IS NOT NULL)",
                name)) {
            throw new ConnectorProblem(incomplete + " SET TABLE " + list(tables));
        }
        if (tables.stream().flatMap(table -> table.columns().stream()).anyMatch(PgTable.Column::isGenerated)
                && is("to_json(p) ->> 'pubgencols' = 'n'")) {
            throw new ConnectorProblem(incomplete + " SET (" + GENERATED + ")");
        }
        List<PgTable> missing = missing(tables);
        if (!missing.isEmpty() && !(missing.stream().allMatch(PgTable::owned) && mayAdd())) {
            throw new ConnectorProblem(
                    "the user may not publish these tables, so their owner must run: " + adding(missing));
        }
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
                .filter(table -> table.leaves().isEmpty()
                        || !table.leaves().stream().map(PgTable.Leaf::oid).allMatch(has))
                .toList();
    }

    /**
     * Makes it publish these tables, and no others if the user owns it. Returns whether anything has changed.
     *
     * <p>A table gets its replica identity first, since PostgreSQL refuses to update a published table without one.
     */
    public boolean align(List<PgTable> tables) throws SQLException {
        List<String> statements = new ArrayList<>(tables.stream()
                .flatMap(table -> table.leaves().stream())
                .filter(leaf -> !leaf.full())
                .map(Publication::fullIdentity)
                .toList());
        if (isOwned()) {
            String wanted = PgQueries.oids(tables.stream()
                    .flatMap(table -> Stream.concat(
                            Stream.of(table.oid()), table.leaves().stream().map(PgTable.Leaf::oid))));
            PgQueries.texts(
                            session,
                            "SELECT prrelid::regclass::text" + MEMBERS + " AND prrelid <> ALL (?::oid[])"
                                    + " AND prrelid NOT IN (SELECT pg_partition_ancestors(oid)"
                                    + " FROM unnest(?::oid[]) oid)",
                            name,
                            wanted,
                            wanted)
                    .forEach(other -> statements.add("ALTER PUBLICATION " + name + " DROP TABLE ONLY " + other));
        }
        List<PgTable> missing = missing(tables);
        if (!missing.isEmpty()) {
            statements.add(adding(missing));
        }
        session.commit();
        for (String statement : statements) {
            // The application's statements queue behind one that waits. Autovacuum gives way after a second.
            session.execute("SET LOCAL lock_timeout = 1200");
            try {
                session.execute(statement);
            } catch (SQLException e) {
                throw new SQLException(statement + ": " + e.getMessage(), e.getSQLState(), e);
            }
            session.commit();
        }
        return !statements.isEmpty();
    }

    private String adding(List<PgTable> tables) throws SQLException {
        if (exists()) {
            return "ALTER PUBLICATION " + name + " ADD TABLE " + list(tables);
        }
        boolean generated = session.connection().getMetaData().getDatabaseMajorVersion() >= PUBLISHES_GENERATED;
        return "CREATE PUBLICATION " + name + " FOR TABLE " + list(tables)
                + (generated ? " WITH (" + GENERATED + ")" : "");
    }

    private static String list(List<PgTable> tables) {
        return tables.stream().map(PgTable::rowsSql).collect(Collectors.joining(", "));
    }
}
