package io.sluice.connect.jdbc;

import java.sql.Types;

/**
 * A column as the database describes it. A domain counts as its base type.
 *
 * @param sql its quoted name
 * @param type one of {@link Types}
 * @param required whether an insert must give it a value
 */
public record SqlColumn(String name, String sql, int type, String typeName, boolean required, Details details) {
    /** Where a column's values come from. */
    public enum Origin {
        WRITTEN,
        /** {@code GENERATED ALWAYS AS IDENTITY}: an insert can override the value, but no update can change it. */
        IDENTITY,
        /** The database computes it from other columns. */
        COMPUTED
    }

    /**
     * What decides whether a value arrives unchanged.
     *
     * @param definition the type with its modifiers, such as {@code numeric(5,2)}
     * @param size characters, bytes or bits, or {@link #UNBOUNDED}
     * @param scale digits behind the point, also of seconds, or {@link #UNBOUNDED}
     * @param foldsText whether its collation may take different texts for equal
     */
    public record Details(String definition, int size, int scale, Origin origin, boolean foldsText) {
        public static final int UNBOUNDED = Integer.MAX_VALUE;
    }

    public boolean isBinary() {
        return type == Types.BINARY || type == Types.VARBINARY || type == Types.LONGVARBINARY || type == Types.BLOB;
    }

    public boolean isInteger() {
        return type == Types.BIGINT || type == Types.INTEGER || type == Types.SMALLINT || type == Types.TINYINT;
    }

    public boolean isComputed() {
        return details.origin() == Origin.COMPUTED;
    }

    public boolean isIdentity() {
        return details.origin() == Origin.IDENTITY;
    }
}
