package io.sluice.connect.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.outbox.OutboxColumn.Kind;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/** Reads and deletes the rows of an outbox. <em>Confined to:</em> the connector's thread. */
final class OutboxTable {
    /** Larger bodies are read one by one, so that a result set stays small. */
    private static final int INLINE_BYTES = 16 << 10;

    private static final int MAX_BODY_BYTES = 16 << 20;

    /** PostgreSQL knows the transaction and the statement that wrote each row. */
    private static final String AS_INSERTED = "age(xmin) DESC, cmin::text::bigint, ctid";

    private static final String LACKS_POLICY = """
            SELECT 1 FROM pg_class c WHERE c.oid = ?::regclass AND row_security_active(c.oid) AND NOT EXISTS (
                SELECT FROM pg_policy, unnest(polroles) AS holder
                WHERE polrelid = c.oid AND polpermissive AND polcmd::text IN ('*', ?)
                    AND CASE WHEN holder = 0 THEN true ELSE pg_has_role(holder, 'USAGE') END)""";

    private final SqlSession session;
    private final boolean postgres;
    private final SqlTable table;
    private final boolean hasChildren;
    private final Layout layout;
    private final OutboxColumn id;
    private final OutboxColumn body;
    private final String select;
    private final String selectOldest;

    /** Names of columns; {@code key} and {@code order} may be empty. */
    record Layout(String id, String key, String body, List<String> headers, String order) {}

    record Row(String id, Message message) {}

    OutboxTable(SqlSession session, String name, Layout layout) throws SQLException {
        this.session = session;
        this.postgres = session.dialect() == SqlDialect.POSTGRESQL;
        this.table = SqlTable.read(session, name);
        this.hasChildren = postgres
                && !session.row(
                                "SELECT 1 FROM pg_class WHERE oid = ?::regclass AND relkind = 'r' AND relhassubclass",
                                table.sql())
                        .isEmpty();
        this.layout = layout;
        this.id = OutboxColumn.read(session, table, layout.id());
        this.body = OutboxColumn.read(session, table, layout.body());
        if (id.kind() == Kind.OTHER || !table.key().equals(List.of(table.column(layout.id())))) {
            throw new ConnectorProblem("column " + layout.id() + " must be the primary key of " + name
                    + ", and an integer, a UUID, a text or binary");
        }
        // A large object tells its size only when it is read.
        String bytes =
                body.kind() == Kind.LARGE_OBJECT ? String.valueOf(INLINE_BYTES + 1) : "OCTET_LENGTH(" + content() + ")";
        StringJoiner columns = new StringJoiner(", ")
                .add(id.sql())
                .add(bytes)
                .add("CASE WHEN " + bytes + " <= " + INLINE_BYTES + " THEN " + content() + " END")
                .add(layout.key().isEmpty() ? "''" : table.column(layout.key()).sql());
        for (String header : layout.headers()) {
            columns.add(table.column(header).sql());
        }
        this.select = "SELECT " + columns + " FROM " + table.sql();
        this.selectOldest = select + " ORDER BY " + order() + " LIMIT ";
    }

    private String content() {
        return switch (body.kind()) {
            case LARGE_OBJECT -> "lo_get(" + body.sql() + ", 0, " + (MAX_BODY_BYTES + 1) + ")";
            case BINARY -> body.sql();
            default -> body.sql() + (postgres ? "::text" : "");
        };
    }

    private String order() {
        String first =
                layout.order().isEmpty() ? "" : table.column(layout.order()).sql() + ", ";
        return first + (postgres && id.kind() != Kind.INTEGER ? AS_INSERTED : id.sql());
    }

    /** Whether something tells in which order the rows were inserted. */
    boolean knowsOrder() {
        return postgres || id.kind() == Kind.INTEGER || !layout.order().isEmpty();
    }

    /** Tries the rights to read and to delete. */
    void check() throws SQLException {
        session.execute(selectOldest + 0);
        session.execute("DELETE FROM " + table.sql() + " WHERE 1 = 0");
        if (postgres) {
            requirePolicy("SELECT", "r");
            requirePolicy("DELETE", "d");
        }
        if (body.kind() == Kind.LARGE_OBJECT) {
            session.execute("SELECT lo_get(" + body.sql() + ", 0, 1) FROM " + table.sql() + " LIMIT 1");
        }
    }

    /** Without a policy the statement succeeds, and finds no row. */
    private void requirePolicy(String statement, String code) throws SQLException {
        if (!session.row(LACKS_POLICY, table.sql(), code).isEmpty()) {
            throw new ConnectorProblem("row-level security lets this user " + statement + " no row of " + table.name()
                    + ": run `CREATE POLICY sluice_" + statement.toLowerCase(Locale.ROOT) + " ON " + table.sql()
                    + " FOR " + statement + " TO "
                    + session.row("SELECT quote_ident(current_user)").get(0) + " USING (true)`");
        }
    }

    /** The oldest committed rows. There is no cursor, so a row that commits late is found too. */
    List<Row> oldest(int maxCount, int maxBytes) throws SQLException {
        List<Row> batch = new ArrayList<>();
        long bytes = 0;
        try (PreparedStatement statement = session.prepare(selectOldest + maxCount);
                ResultSet rows = statement.executeQuery()) {
            while (rows.next() && (batch.isEmpty() || bytes + rows.getLong(2) <= maxBytes)) {
                Row row = rowOf(rows);
                bytes += MessageWriter.sizeBytes(row.message()) + row.id().length();
                if (!batch.isEmpty() && bytes > maxBytes) {
                    break;
                }
                batch.add(row);
            }
        }
        if (hasChildren && !batch.isEmpty()) {
            requireUnique(batch);
        }
        return batch;
    }

    /** A primary key does not hold across inheriting tables, and a deletion would take an unpublished row along. */
    private void requireUnique(List<Row> batch) throws SQLException {
        Optional<String> repeated = firstId(
                " FROM " + table.sql() + " WHERE " + id.sql() + " = ANY (?) GROUP BY 1 HAVING COUNT(*) > 1",
                id.array(session, batch.stream().map(Row::id).toList()));
        if (repeated.isPresent()) {
            throw new ConnectorProblem("several rows of " + table.name() + " and its child tables have the id "
                    + repeated.get() + ": give each an id of its own");
        }
    }

    Optional<Row> find(String rowId) throws SQLException {
        try (PreparedStatement statement = session.prepare(select + whereId(), id.value(rowId));
                ResultSet row = statement.executeQuery()) {
            return row.next() ? Optional.of(rowOf(row)) : Optional.empty();
        }
    }

    private String whereId() {
        return " WHERE " + id.sql() + " = ?";
    }

    private Row rowOf(ResultSet row) throws SQLException {
        String rowId = id.id(row, 1);
        long bodyBytes = row.getLong(2);
        requireFit(rowId, bodyBytes);
        Message message = Message.of(bodyBytes > INLINE_BYTES ? largeBody(rowId) : body(row, 3))
                .withKey(Objects.requireNonNullElse(row.getString(4), ""));
        for (int i = 0; i < layout.headers().size(); i++) {
            String value = row.getString(5 + i);
            message = value == null
                    ? message
                    : message.withHeader(layout.headers().get(i), value);
        }
        return new Row(rowId, message);
    }

    private static void requireFit(String rowId, long bodyBytes) {
        if (bodyBytes > MAX_BODY_BYTES) {
            throw new ConnectorProblem(
                    "row " + rowId + " has a body of over " + MAX_BODY_BYTES + " bytes: shorten or delete it");
        }
    }

    private byte[] largeBody(String rowId) throws SQLException {
        try (PreparedStatement statement =
                        session.prepare("SELECT " + content() + " FROM " + table.sql() + whereId(), id.value(rowId));
                ResultSet row = statement.executeQuery()) {
            if (!row.next()) {
                throw new SQLException("another session deleted row " + rowId, "40000");
            }
            byte[] content = body(row, 1);
            requireFit(rowId, content.length);
            return content;
        }
    }

    private byte[] body(ResultSet row, int index) throws SQLException {
        return body.kind() == Kind.BINARY || body.kind() == Kind.LARGE_OBJECT
                ? Objects.requireNonNullElse(row.getBytes(index), new byte[0])
                : Objects.requireNonNullElse(row.getString(index), "").getBytes(UTF_8);
    }

    /** Deletes the rows, and returns the id of one that stays without an error, as under a policy or a trigger. */
    Optional<String> delete(Collection<String> ids) throws SQLException {
        if (ids.isEmpty()) {
            return Optional.empty();
        }
        String from = " FROM " + table.sql() + " WHERE " + id.sql();
        if (postgres) {
            Object array = id.array(session, ids);
            session.execute("DELETE" + from + " = ANY (?)", array);
            // The count proves nothing, since a rule may have deleted other rows.
            return firstId(from + " = ANY (?)", array);
        }
        Object[] values = ids.stream().map(id::value).toArray();
        // A range or a list would make MariaDB wait for uncommitted rows beside them.
        try (PreparedStatement statement = session.prepare("DELETE" + from + " = ?")) {
            for (Object value : values) {
                statement.setObject(1, value);
                statement.addBatch();
            }
            if (IntStream.of(statement.executeBatch()).allMatch(count -> count == 1)) {
                return Optional.empty();
            }
        }
        return firstId(from + " IN (?" + ", ?".repeat(values.length - 1) + ")", values);
    }

    private Optional<String> firstId(String from, Object... values) throws SQLException {
        try (PreparedStatement statement = session.prepare("SELECT " + id.sql() + from, values);
                ResultSet row = statement.executeQuery()) {
            return row.next() ? Optional.of(id.id(row, 1)) : Optional.empty();
        }
    }
}
