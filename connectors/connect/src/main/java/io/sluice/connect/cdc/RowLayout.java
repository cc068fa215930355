package io.sluice.connect.cdc;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.sluice.connect.postgres.PgCatalog;
import io.sluice.connect.postgres.PgTable;
import io.sluice.connect.postgres.PgType;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where the columns of a table are in a list of values.
 *
 * @param table {@code schema.table}
 */
record RowLayout(String table, List<Field> fields, List<Field> key) {
    /** @param index in the values, or -1 for a column that was added later */
    record Field(String name, PgType type, int index) {
        @Nullable
        String in(List<@Nullable String> values) {
            return index < 0 ? null : values.get(index);
        }
    }

    /** Turns a value that is not NULL into JSON. */
    interface Spelling {
        String of(Field field, String text);
    }

    /** For the rows of a snapshot. */
    static RowLayout of(PgCatalog catalog, PgTable table) {
        return of(
                catalog,
                table,
                table.columns().stream().map(PgTable.Column::name).toList());
    }

    /** All present columns of the table, for values with these names. */
    static RowLayout of(PgCatalog catalog, PgTable table, List<String> names) {
        return of(
                table,
                table.columns().stream()
                        .map(column -> new Field(column.name(), catalog.typeOf(column), names.indexOf(column.name())))
                        .toList());
    }

    static RowLayout of(PgTable table, List<Field> fields) {
        return new RowLayout(
                table.fullName(),
                fields,
                table.key().stream()
                        .flatMap(name ->
                                fields.stream().filter(field -> field.name().equals(name)))
                        .toList());
    }

    boolean haveSameKey(List<@Nullable String> one, List<@Nullable String> other) {
        return key.stream().allMatch(field -> Objects.equals(field.in(one), field.in(other)));
    }

    /** Names a row for people. */
    String nameOf(List<@Nullable String> values) {
        return "row " + json(key, values) + " of " + table;
    }

    static String json(List<Field> fields, List<@Nullable String> values) {
        return json(fields, values, (field, text) -> JsonValues.of(field.type(), text));
    }

    static String json(List<Field> fields, List<@Nullable String> values, Spelling spelling) {
        StringBuilder json = new StringBuilder(256).append('{');
        for (Field field : fields) {
            String text = field.in(values);
            JsonStringEncoder.getInstance().quoteAsString(field.name(), json.append(json.length() > 1 ? ",\"" : "\""));
            json.append("\":").append(text == null ? "null" : spelling.of(field, text));
        }
        return json.append('}').toString();
    }
}
