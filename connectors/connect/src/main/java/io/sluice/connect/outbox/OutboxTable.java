package io.sluice.connect.outbox;

import io.sluice.connect.jdbc.SqlColumn;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import java.nio.charset.StandardCharsets;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;

/** Reads and deletes the rows of an outbox. <em>Confined to:</em> the connector's thread. */
final class OutboxTable {
    /** Larger bodies are read one by one, so that a result set stays small. */
    private static final int INLINE_BYTES = 16 << 10;

    private static final int MAX_BODY_BYTES = 16 << 20;

    private final SqlSession session;
    private final SqlTable table;
    private final SqlColumn id;
    private final boolean binary;
    private final List<String> headers;
    private final String selectOldest;
    private final String selectBody;

    /** Names of columns; {@code key} is empty for messages without a key. */
    record Layout(String id, String key, String body, List<String> headers) {}

    record Row(long id, Message message) {}

    OutboxTable(SqlSession session, String name, Layout layout) throws SQLException {
        this.session = session;
        this.table = SqlTable.read(session, name);
        this.id = table.column(layout.id());
        this.headers = layout.headers();
        if (!id.isInteger() || !table.key().equals(List.of(id))) {
            throw new ConnectorProblem("column " + id.name() + " must be an integer and the primary key of " + name);
        }
        SqlColumn column = table.column(layout.body());
        this.binary = column.isBinary();
        String body = column.sql() + (!binary && session.dialect() == SqlDialect.POSTGRESQL ? "::text" : "");
        String bytes = "OCTET_LENGTH(" + body + ")";
        StringJoiner columns = new StringJoiner(", ")
                .add(id.sql())
                .add(bytes)
                .add("CASE WHEN " + bytes + " <= " + INLINE_BYTES + " THEN " + body + " END")
                .add(layout.key().isEmpty() ? "''" : table.column(layout.key()).sql());
        for (String header : headers) {
            columns.add(table.column(header).sql());
        }
        this.selectOldest = "SELECT " + columns + " FROM " + table.sql() + " ORDER BY " + id.sql() + " LIMIT ";
        this.selectBody = "SELECT " + body + " FROM " + table.sql() + " WHERE " + id.sql() + " = ?";
    }

    /** Tries the rights to read and to delete. */
    void check() throws SQLException {
        session.execute(selectOldest + 0);
        session.execute("DELETE FROM " + table.sql() + " WHERE 1 = 0");
    }

    /** The committed rows with the lowest ids. There is no cursor, so a row that commits late is found too. */
    List<Row> oldest(int maxCount, int maxBytes) throws SQLException {
        List<Row> batch = new ArrayList<>();
        long bytes = 0;
        try (PreparedStatement statement = session.prepare(selectOldest + maxCount);
                ResultSet rows = statement.executeQuery()) {
            while (rows.next() && (batch.isEmpty() || bytes + rows.getLong(2) <= maxBytes)) {
                Row row = rowOf(rows);
                bytes += MessageWriter.sizeBytes(row.message());
                batch.add(row);
            }
        }
        return batch;
    }

    private Row rowOf(ResultSet row) throws SQLException {
        long rowId = row.getLong(1);
        long bodyBytes = row.getLong(2);
        if (bodyBytes > MAX_BODY_BYTES) {
            throw new ConnectorProblem("row " + rowId + " has a body of " + bodyBytes + " bytes: shorten or delete it");
        }
        Message message = Message.of(bodyBytes > INLINE_BYTES ? largeBody(rowId) : body(row, 3))
                .withKey(Objects.requireNonNullElse(row.getString(4), ""));
        for (int i = 0; i < headers.size(); i++) {
            String value = row.getString(5 + i);
            message = value == null ? message : message.withHeader(headers.get(i), value);
        }
        return new Row(rowId, message);
    }

    private byte[] largeBody(long rowId) throws SQLException {
        try (PreparedStatement statement = session.prepare(selectBody, rowId);
                ResultSet row = statement.executeQuery()) {
            if (!row.next()) {
                throw new SQLException("another session deleted row " + rowId, "40000");
            }
            return body(row, 1);
        }
    }

    private byte[] body(ResultSet row, int index) throws SQLException {
        return binary
                ? Objects.requireNonNullElse(row.getBytes(index), new byte[0])
                : Objects.requireNonNullElse(row.getString(index), "").getBytes(StandardCharsets.UTF_8);
    }

    void delete(List<Long> ids) throws SQLException {
        session.delete(table, id, ids);
    }
}
