package io.sluice.connect.postgres;

import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.List;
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

    public void check(PgCatalog catalog) throws SQLException {
        String user = PgQueries.user(session);
        for (PgTable table : catalog.tables()) {
            for (PgTable.Leaf leaf : table.leaves()) {
                refuse(leaf.foreign(), leaf.sql() + " is a view or a foreign table: capture ordinary tables");
                refuse(!leaf.logged(), leaf.sql() + " is unlogged: ALTER TABLE " + leaf.sql() + " SET LOGGED");
            }
            refuse(table.key().isEmpty(), "table " + table.sql() + " has no primary key: add one");
            refuse(
                    many && table.deferrable(),
                    "the primary key of " + table.sql() + " is deferrable, so two rows can share it"
                            + " for a while: drop it and add it again as NOT DEFERRABLE");
            refuse(
                    !table.readable(),
                    "the user may not read " + table.sql() + ": GRANT USAGE ON SCHEMA \"" + table.schema() + "\" TO "
                            + user + "; GRANT SELECT ON " + table.sql() + " TO " + user);
            refuse(
                    table.filtered(),
                    "policies would hide rows of " + table.sql() + " from the snapshot: ALTER ROLE " + user
                            + " BYPASSRLS");
            table.columns().forEach(column -> check(table, column, catalog.typeOf(column)));
        }
        List<String> statements = catalog.tables().stream()
                .flatMap(table -> table.leaves().stream())
                .filter(leaf -> !leaf.full() && !(many && leaf.owned()))
                .map(Publication::fullIdentity)
                .toList();
        refuse(!statements.isEmpty(), "updates would lack large values: " + String.join("; ", statements));
    }

    private void check(PgTable table, PgTable.Column column, PgType type) {
        String subject = "column " + column.sql() + " of " + table.sql();
        refuse(
                INTERNAL_TYPES.contains(
                        Objects.requireNonNullElse(type.element(), type).name()),
                subject + " has the internal type " + column.type() + ": change its type to text");
        refuse(
                table.columns().stream()
                                .filter(other -> other.name().equalsIgnoreCase(column.name()))
                                .count()
                        > 1,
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
