package io.sluice.connect.postgres;

import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Refuses tables whose copy would be wrong, each with its remedy.
 *
 * @param many whether the connector has a list of tables. It then sets their replica identity itself
 */
public record TableChecks(SqlSession session, boolean many) {
    /** PostgreSQL writes their values, but does not read them. */
    private static final Set<String> INTERNAL_TYPES = Set.of(
            "pg_node_tree",
            "pg_ndistinct",
            "pg_dependencies",
            "pg_mcv_list",
            "pg_brin_bloom_summary",
            "pg_brin_minmax_multi_summary",
            "gtsvector");

    /** Throws the first problem. */
    public void check(PgCatalog catalog) throws SQLException {
        if (!catalog.unmatched().isEmpty()) {
            throw new ConnectorProblem(PgCatalog.noMatch(catalog.unmatched().get(0)));
        }
        String user = PgQueries.user(session);
        catalog.tables().forEach(table -> check(catalog, table, user));
        checkIdentities(catalog.tables());
    }

    /** Returns the first problem of each table that has one, by {@code schema.table}. */
    public Map<String, String> problems(PgCatalog catalog) throws SQLException {
        String user = PgQueries.user(session);
        Map<String, String> problems = new LinkedHashMap<>();
        for (PgTable table : catalog.tables()) {
            try {
                check(catalog, table, user);
                checkIdentities(List.of(table));
            } catch (ConnectorProblem e) {
                problems.put(table.fullName(), String.valueOf(e.getMessage()));
            }
        }
        return problems;
    }

    /** Whether neither the application's updates nor Debezium fail because the table is published. */
    public static boolean mayStayPublished(PgTable table) {
        return table.leaves().stream().allMatch(PgTable.Leaf::identified)
                && table.columns().stream().noneMatch(column -> column.virtual() || hasNamesake(table, column));
    }

    private void check(PgCatalog catalog, PgTable table, String user) {
        for (PgTable.Leaf leaf : table.leaves()) {
            refuse(leaf.foreign(), leaf.sql() + " is a view or a foreign table: capture ordinary tables");
            refuse(!leaf.logged(), leaf.sql() + " is unlogged: ALTER TABLE " + leaf.sql() + " SET LOGGED");
            refuse(
                    !leaf.full() && leaf.narrowed(),
                    "a publication lists columns of " + leaf.sql() + ", so PostgreSQL would refuse its updates with"
                            + " REPLICA IDENTITY FULL: publish it without a list of columns");
        }
        refuse(
                table.key().isEmpty(),
                "table " + table.sql() + " has no primary key: add one, or a unique index on NOT NULL columns that is"
                        + " not partial or deferrable and has no expression");
        refuse(
                many && table.deferrable(),
                "the primary key of " + table.sql() + " is deferrable, so two rows can share it"
                        + " for a while: drop it and add it again as NOT DEFERRABLE");
        refuse(
                !table.readable(),
                "the user may not read " + table.sql() + ": GRANT USAGE ON SCHEMA \"" + table.schema() + "\" TO " + user
                        + "; GRANT SELECT ON " + table.sql() + " TO " + user);
        refuse(
                table.filtered(),
                "policies would hide rows of " + table.sql() + " from the snapshot: ALTER ROLE " + user + " BYPASSRLS");
        table.columns().forEach(column -> check(table, column, catalog.typeOf(column)));
    }

    private void checkIdentities(List<PgTable> tables) {
        List<String> statements = tables.stream()
                .flatMap(table -> table.leaves().stream())
                .filter(leaf -> !leaf.full() && !(many && leaf.owned()))
                .map(Publication::fullIdentity)
                .toList();
        refuse(!statements.isEmpty(), "updates would lack large values: " + String.join("; ", statements));
    }

    private static boolean hasNamesake(PgTable table, PgTable.Column column) {
        return table.columns().stream()
                .anyMatch(other ->
                        other.number() != column.number() && other.name().equalsIgnoreCase(column.name()));
    }

    private void check(PgTable table, PgTable.Column column, PgType type) {
        String subject = "column " + column.sql() + " of " + table.sql();
        refuse(
                INTERNAL_TYPES.contains(
                        Objects.requireNonNullElse(type.element(), type).name()),
                subject + " has the internal type " + column.type() + ": change its type to text");
        refuse(
                hasNamesake(table, column),
                subject + " differs from another one only in case, which Debezium does not read: rename it");
        refuse(
                column.virtual(),
                subject + " is virtual, and PostgreSQL would refuse updates once it is published:"
                        + " add it again as STORED");
    }

    private void refuse(boolean wrong, String problem) {
        if (wrong) {
            throw new ConnectorProblem(problem + (many ? " (or add the table to exclude)" : ""));
        }
    }
}
