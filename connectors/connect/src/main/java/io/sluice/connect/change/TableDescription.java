package io.sluice.connect.change;

import java.util.List;

/**
 * The body of a {@link ChangeLayout#TABLE} message.
 *
 * @param key the columns of the primary key, or of the unique index that stands in for it
 */
public record TableDescription(
        String schema, String name, List<Column> columns, List<String> key, List<ForeignKey> foreignKeys) {
    /**
     * @param type as it was declared
     * @param baseType a built-in type of PostgreSQL that holds all its values
     * @param labels the values of an enum, or none
     */
    public record Column(
            String name, String type, String baseType, boolean nullable, boolean generated, List<String> labels) {}

    /** @param table {@code schema.table}, which need not be captured */
    public record ForeignKey(String name, List<String> columns, String table, List<String> references) {}

    /** The key of the table's messages. */
    public String fullName() {
        return schema + "." + name;
    }
}
