package io.sluice.connect.jdbc;

import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.List;

/**
 * What a table does to this user's statements, beside storing their rows.
 *
 * @param hidesRows whether a policy may keep a DELETE from a row, without an error
 * @param hasHeirs whether other tables inherit from it; partitions do not count
 * @param trigger the name of a trigger that fires for ordinary sessions only, or empty
 */
public record TableRules(boolean hidesRows, boolean hasHeirs, boolean defersKey, String trigger) {
    private static final String POLICIES = """
            SELECT 1 FROM pg_policy WHERE polrelid = c.oid
               AND EXISTS (SELECT FROM unnest(polroles) r WHERE r = 0 OR pg_has_role(r, 'USAGE'))""";
    private static final String OF_POSTGRESQL = """
            SELECT (%s OR %s OR %s)::int,
                   (relhassubclass AND relkind = 'r')::int,
                   (SELECT condeferrable::int FROM pg_constraint WHERE conrelid = c.oid AND contype = 'p'),
                   (SELECT min(tgname::text) FROM pg_trigger WHERE NOT tgisinternal AND tgenabled = 'O'
                       AND tgrelid IN (SELECT c.oid UNION SELECT relid FROM pg_partition_tree(c.oid)))
              FROM pg_class c WHERE oid = ?::regclass""".formatted(hides('r'), hides('w'), hides('d'));
    private static final String OF_MARIADB = """
            SELECT 0, 0, 0, MIN(trigger_name) FROM information_schema.triggers
             WHERE event_object_schema = ? AND event_object_table = ?""";

    /**
     * A condition on {@code pg_class c}: a policy may hide rows from this user.
     *
     * @param command as in {@code pg_policy.polcmd}
     */
    public static String hides(char command) {
        String applying = POLICIES + " AND polcmd IN ('*', '" + command + "')";
        return "(row_security_active(c.oid) AND (EXISTS (" + applying + " AND NOT polpermissive) OR NOT EXISTS ("
                + applying + " AND pg_get_expr(polqual, polrelid) = 'true')))";
    }

    public static TableRules read(SqlSession session, SqlTable table) throws SQLException {
        if (session.dialect() == SqlDialect.POSTGRESQL
                && session.row("SELECT 1 WHERE has_schema_privilege(?, 'USAGE')", table.schema())
                        .isEmpty()) {
            throw new ConnectorProblem("the user may not use " + table.name() + ": GRANT USAGE ON SCHEMA "
                    + session.dialect().quote(table.schema()) + " TO " + session.user());
        }
        List<String> row = switch (session.dialect()) {
            case POSTGRESQL -> session.row(OF_POSTGRESQL, table.sql());
            case MARIADB -> session.row(OF_MARIADB, table.schema(), table.name());
            case H2 -> List.of("", "", "", "");
        };
        return new TableRules(
                row.get(0).equals("1"), row.get(1).equals("1"), row.get(2).equals("1"), row.get(3));
    }

    /** @param command {@code INSERT}, {@code UPDATE} or {@code DELETE} */
    static void requirePolicy(SqlSession session, SqlTable table, String command) throws SQLException {
        if (session.dialect() == SqlDialect.POSTGRESQL
                && !session.row(
                                "SELECT 1 FROM pg_class c WHERE oid = ?::regclass"
                                        + " AND row_security_active(oid) AND NOT EXISTS ("
                                        + POLICIES
                                        + " AND polpermissive AND polcmd::text"
                                        + " IN ('*', translate(left(?, 1), 'IUD', 'awd')))",
                                table.sql(),
                                command)
                        .isEmpty()) {
            throw hidden(session, table, "allows no " + command);
        }
    }

    /** Refuses a table of which a query may not show all rows. */
    public static void requireAllRows(SqlSession session, SqlTable table) throws SQLException {
        String query = "SELECT 1 FROM pg_class c WHERE oid = ?::regclass AND " + hides('r');
        if (session.dialect() == SqlDialect.POSTGRESQL
                && !session.row(query, table.sql()).isEmpty()) {
            throw hidden(session, table, "may hide rows");
        }
    }

    static ConnectorProblem hidden(SqlSession session, SqlTable table, String what) throws SQLException {
        return new ConnectorProblem(
                "the row security of " + table.name() + " " + what + ": ALTER ROLE " + session.user() + " BYPASSRLS");
    }
}
