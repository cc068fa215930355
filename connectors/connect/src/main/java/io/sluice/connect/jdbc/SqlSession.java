package io.sluice.connect.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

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
        try (PreparedStatement statement = prepare(sql, values);
                ResultSet rows = statement.executeQuery()) {
            List<String> row = new ArrayList<>();
            int columnCount = rows.next() ? rows.getMetaData().getColumnCount() : 0;
            for (int i = 1; i <= columnCount; i++) {
                row.add(Objects.requireNonNullElse(rows.getString(i), ""));
            }
            return row;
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
