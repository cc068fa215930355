package io.sluice.connect.jdbc;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;

/** The supported databases, and the statements in which they differ. */
public enum SqlDialect {
    POSTGRESQL,
    MARIADB,
    H2;

    private static final int UNKNOWN_THREAD = 1094;
    private static final Set<Integer> DENIALS_OF_MARIADB = Set.of(1044, 1142, 1143);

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

    public String quote(String name) {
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

    /** Whether the user lacks a right. */
    public boolean isDenial(SQLException failure) {
        return this == MARIADB
                ? DENIALS_OF_MARIADB.contains(failure.getErrorCode())
                : "42501".equals(failure.getSQLState());
    }
}
