package io.sluice.connect.jdbc;

import java.sql.Types;

/**
 * A column as the database describes it.
 *
 * @param sql its quoted name
 * @param type one of {@link Types}
 * @param required whether an insert must give it a value
 */
public record SqlColumn(String name, String sql, int type, String typeName, boolean required) {
    public boolean isBinary() {
        return type == Types.BINARY || type == Types.VARBINARY || type == Types.LONGVARBINARY || type == Types.BLOB;
    }

    public boolean isInteger() {
        return type == Types.BIGINT || type == Types.INTEGER || type == Types.SMALLINT || type == Types.TINYINT;
    }
}
