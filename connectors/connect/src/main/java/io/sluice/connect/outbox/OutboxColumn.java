package io.sluice.connect.outbox;

import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Collection;
import java.util.HexFormat;
import java.util.UUID;

/**
 * A column as a query returns it, which for a domain is its base type.
 *
 * @param sql its quoted name
 */
record OutboxColumn(String sql, Kind kind) {
    enum Kind {
        INTEGER,
        UUID_VALUE,
        TEXT,
        BINARY,
        LARGE_OBJECT,
        OTHER
    }

    static OutboxColumn read(SqlSession session, SqlTable table, String name) throws SQLException {
        String sql = table.column(name).sql();
        try (PreparedStatement statement = session.prepare("SELECT " + sql + " FROM " + table.sql() + " WHERE 1 = 0");
                ResultSet none = statement.executeQuery()) {
            return new OutboxColumn(
                    sql,
                    kindOf(
                            none.getMetaData().getColumnTypeName(1),
                            none.getMetaData().getColumnType(1)));
        }
    }

    private static Kind kindOf(String typeName, int type) {
        if (typeName.equalsIgnoreCase("uuid")) {
            return Kind.UUID_VALUE;
        } else if (typeName.equals("oid")) {
            return Kind.LARGE_OBJECT;
        }
        return switch (type) {
            case Types.BIGINT, Types.INTEGER, Types.SMALLINT, Types.TINYINT -> Kind.INTEGER;
            case Types.CHAR, Types.VARCHAR, Types.LONGVARCHAR -> Kind.TEXT;
            case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB -> Kind.BINARY;
            default -> Kind.OTHER;
        };
    }

    /** Reads an id, as positions and errors name it. */
    String id(ResultSet row, int index) throws SQLException {
        return kind == Kind.BINARY ? HexFormat.of().formatHex(row.getBytes(index)) : row.getString(index);
    }

    /** An id as the value of a parameter. */
    Object value(String id) {
        return switch (kind) {
            case INTEGER, LARGE_OBJECT -> Long.valueOf(id);
            case UUID_VALUE -> UUID.fromString(id);
            case BINARY -> HexFormat.of().parseHex(id);
            case TEXT, OTHER -> id;
        };
    }

    /** Several ids as the value of one parameter, in PostgreSQL. */
    Object array(SqlSession session, Collection<String> ids) throws SQLException {
        return switch (kind) {
            case INTEGER, LARGE_OBJECT ->
                ids.stream().mapToLong(Long::parseLong).toArray();
            case UUID_VALUE -> session.connection().createArrayOf("uuid", ids.toArray());
            case BINARY -> ids.stream().map(HexFormat.of()::parseHex).toArray(byte[][]::new);
            case TEXT, OTHER -> ids.toArray(String[]::new);
        };
    }
}
