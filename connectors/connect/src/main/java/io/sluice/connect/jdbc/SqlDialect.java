package io.sluice.connect.jdbc;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The supported databases, and the statements in which they differ. */
public enum SqlDialect {
    POSTGRESQL,
    MARIADB,
    H2;

    private static final int UNKNOWN_THREAD = 1094;

    static SqlDialect of(String url) {
        return Arrays.stream(values())
                .filter(dialect -> url.startsWith("jdbc:" + dialect.name().toLowerCase(Locale.ROOT) + ":"))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("must begin with jdbc:postgresql:, jdbc:mariadb: or jdbc:h2:"));
    }

    /** Makes commits durable, and has values that do not fit refused instead of cut. */
    String setup() {
        return switch (this) {
            case POSTGRESQL ->
                "SELECT set_config('synchronous_commit', 'on', false)"
                        + " WHERE current_setting('synchronous_commit') = 'off'";
            case MARIADB -> "SET time_zone = '+00:00', sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO'";
            case H2 -> "SET WRITE_DELAY 0";
        };
    }

    String quote(String name) {
        String mark = this == MARIADB ? "`" : "\"";
        return mark + name.replace(mark, mark + mark) + mark;
    }

    /** Ends the earlier session with this label. A frozen instance would otherwise keep its locks for ever. */
    void evict(SqlSession session, String label) throws SQLException {
        if (this == POSTGRESQL) {
            session.execute(
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = ?"
                            + " AND datname = current_database() AND pid <> pg_backend_pid()",
                    label);
            session.execute("SELECT set_config('application_name', ?, false)", label);
            session.commit();
        } else if (this == MARIADB) {
            String holder = session.row("SELECT IS_USED_LOCK(?)", label).get(0);
            try {
                if (!holder.isEmpty()) {
                    session.execute("KILL " + Long.parseLong(holder));
                }
            } catch (SQLException e) {
                if (e.getErrorCode() != UNKNOWN_THREAD) {
                    throw e;
                }
            }
            if (!session.row("SELECT GET_LOCK(?, 30)", label).get(0).equals("1")) {
                throw new SQLException("the session of an earlier instance has not ended yet", "40000");
            }
        }
    }

    public String insert(SqlTable table, List<SqlColumn> columns) {
        return "INSERT INTO " + table.sql() + names(columns) + marks(columns);
    }

    /** Inserts a row, or updates the one with its primary key. */
    public String upsert(SqlTable table, List<SqlColumn> columns) {
        return switch (this) {
            case H2 -> "MERGE INTO " + table.sql() + names(columns) + " KEY" + names(table.key()) + marks(columns);
            case POSTGRESQL ->
                insert(table, columns) + " ON CONFLICT" + names(table.key()) + " DO UPDATE SET "
                        + list(columns, column -> column.sql() + " = EXCLUDED." + column.sql());
            // Any unique index triggers this update. The NULL makes it fail for a row with another primary key.
            case MARIADB ->
                insert(table, columns) + " ON DUPLICATE KEY UPDATE "
                        + list(
                                columns,
                                column -> (table.key().contains(column)
                                                ? "# = IF(# = VALUES(#), #, NULL)"
                                                : "# = VALUES(#)")
                                        .replace("#", column.sql()));
        };
    }

    private static String names(List<SqlColumn> columns) {
        return " (" + list(columns, SqlColumn::sql) + ")";
    }

    private static String marks(List<SqlColumn> columns) {
        return " VALUES (" + list(columns, column -> "?") + ")";
    }

    private static String list(List<SqlColumn> columns, Function<SqlColumn, String> text) {
        return columns.stream().map(text).collect(Collectors.joining(", "));
    }
}
