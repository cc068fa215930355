package io.sluice.connect.jdbc;

import io.sluice.connect.settings.ConnectorProblem;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A connection and its dialect. <em>Confined to:</em> one thread. */
public record SqlSession(Connection connection, SqlDialect dialect) implements AutoCloseable {
    /** Returns the number of changed rows. */
    public int execute(String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = prepare(sql, values)) {
            statement.execute();
            return statement.getUpdateCount();
        }
    }

    /** Returns the first row as texts, with an empty one for NULL, or an empty list if there is no row. */
    public List<String> row(String sql, Object... values) throws SQLException {
        return rows(sql, values).stream().findFirst().orElse(List.of());
    }

    /** Returns all rows as texts, with an empty one for NULL. */
    public List<List<String>> rows(String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = prepare(sql, values);
                ResultSet found = statement.executeQuery()) {
            List<List<String>> rows = new ArrayList<>();
            while (found.next()) {
                List<String> row = new ArrayList<>();
                for (int i = 1; i <= found.getMetaData().getColumnCount(); i++) {
                    row.add(Objects.requireNonNullElse(found.getString(i), ""));
                }
                rows.add(row);
            }
            return rows;
        }
    }

    /** Sets the values of all rows, one after the other. */
    public void bind(PreparedStatement statement, List<List<@Nullable Object>> rows) throws SQLException {
        int index = 1;
        for (List<@Nullable Object> row : rows) {
            for (Object value : row) {
                bind(statement, index++, value);
            }
        }
    }

    /** MariaDB's driver searches all its codecs for each call of setObject. */
    private void bind(PreparedStatement statement, int index, @Nullable Object value) throws SQLException {
        if (value == null || value instanceof byte[] || value instanceof BigDecimal) {
            statement.setObject(index, value);
        } else if (dialect == SqlDialect.POSTGRESQL) {
            // PostgreSQL converts a text to uuid, json or an enum only if it comes without a type.
            statement.setObject(index, value.toString(), Types.OTHER);
        } else if (value instanceof Long number) {
            statement.setLong(index, number);
        } else if (value instanceof String text) {
            statement.setString(index, text);
        } else {
            statement.setObject(index, value);
        }
    }

    /** Some statements of this session. */
    @FunctionalInterface
    public interface Work {
        void run() throws SQLException;
    }

    /** Waits up to an hour for each answer, for work that takes as long as its tables are large. */
    public void patiently(Work work) throws SQLException {
        int usualMs = connection.getNetworkTimeout();
        connection.setNetworkTimeout(Runnable::run, Math.max(usualMs, (int) TimeUnit.HOURS.toMillis(1)));
        try {
            work.run();
        } finally {
            if (!connection.isClosed()) {
                connection.setNetworkTimeout(Runnable::run, usualMs);
            }
        }
    }

    /** The user's name, as GRANT takes it. */
    public String user() throws SQLException {
        String name = dialect.quote(row("SELECT CURRENT_USER").get(0));
        return dialect == SqlDialect.MARIADB ? name.replaceFirst("@([^@]*)$", "`@`$1") : name;
    }

    /** Runs a statement that changes nothing. @param grant what the user lacks if it is denied, as GRANT takes it */
    public void requireRight(String sql, String grant) throws SQLException {
        try {
            execute(sql);
        } catch (SQLException e) {
            if (!dialect.isDenial(e)) {
                throw e;
            }
            rollback();
            throw new ConnectorProblem(
                    String.valueOf(e.getMessage()).lines().findFirst().orElse("") + ": GRANT " + grant + " TO "
                            + user());
        }
    }

    /** Tries the right to create a table, and creates none. @param schema empty for the current one */
    public void requireCreate(String schema, String table) throws SQLException {
        if (dialect == SqlDialect.MARIADB) {
            String database = dialect.quote(schema.isEmpty() ? String.valueOf(connection.getCatalog()) : schema);
            execute("SET @sluice_trial = ?", "CREATE TABLE " + database + "." + dialect.quote(table) + " (id INT)");
            requireRight(
                    "PREPARE sluice_trial FROM @sluice_trial",
                    "CREATE, ALTER, SELECT, INSERT, UPDATE, DELETE ON " + database + ".*");
        } else if (dialect == SqlDialect.POSTGRESQL) {
            String name = schema.isEmpty() ? Objects.requireNonNullElse(connection.getSchema(), "public") : schema;
            List<String> right = row(
                    "SELECT has_schema_privilege(oid, 'CREATE')::int,"
                            + " 'USAGE, CREATE ON SCHEMA ' || quote_ident(nspname)"
                            + " FROM pg_namespace WHERE nspname = ?",
                    name);
            if (right.isEmpty()) {
                right = row("SELECT has_database_privilege(current_database(), 'CREATE')::int,"
                        + " 'CREATE ON DATABASE ' || quote_ident(current_database())");
            }
            if (!right.get(0).equals("1")) {
                throw new ConnectorProblem(
                        "the user may not create " + table + ": GRANT " + right.get(1) + " TO " + user());
            }
        }
    }

    public PreparedStatement prepare(String sql, Object... values) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }

    /** Deletes exactly these rows. A range or a list would make MariaDB wait for uncommitted rows beside them. */
    public void delete(SqlTable table, SqlColumn id, List<Long> ids) throws SQLException {
        String delete = "DELETE FROM " + table.sql() + " WHERE " + id.sql();
        if (dialect == SqlDialect.POSTGRESQL) {
            execute(delete + " = ANY (?)", (Object)
                    ids.stream().mapToLong(Long::longValue).toArray());
            return;
        }
        try (PreparedStatement statement = prepare(delete + " = ?")) {
            for (long each : ids) {
                statement.setLong(1, each);
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    public void commit() throws SQLException {
        connection.commit();
    }

    public void rollback() throws SQLException {
        connection.rollback();
    }

    /** All three drivers roll an open transaction back. */
    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
