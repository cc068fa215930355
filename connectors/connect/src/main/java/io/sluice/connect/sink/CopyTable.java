package io.sluice.connect.sink;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.connect.jdbc.ForeignKey;
import io.sluice.connect.jdbc.RowStatements;
import io.sluice.connect.jdbc.SqlColumn;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A table that a {@link SchemaSink} writes, with the source's column names. Any thread can convert rows. */
final class CopyTable {
    private final SqlTable table;
    private final RowStatements statements;
    private final List<ForeignKey> toParents;
    private final List<ForeignKey> fromChildren;
    private final Map<String, ColumnValues> converters = new HashMap<>();

    private volatile Layout lastLayout = new Layout(List.of(), List.of(), List.of());

    /** The fields of a row, and those of them that are written, with their columns. */
    private record Layout(List<String> fields, List<String> writtenFields, List<SqlColumn> columns) {
        boolean fits(JsonNode body) {
            for (String field : fields) {
                if (!body.has(field)) {
                    return false;
                }
            }
            return body.size() == fields.size();
        }
    }

    record Row(CopyTable copy, List<SqlColumn> columns, List<@Nullable Object> values) {}

    CopyTable(SqlSession session, SqlTable table, List<ForeignKey> all, ColumnValues.Rounding rounding)
            throws SQLException {
        this.table = table;
        this.statements = new RowStatements(session, table, false);
        this.toParents = all.stream()
                .filter(key -> key.child().table().equals(table.sql()))
                .toList();
        this.fromChildren = all.stream()
                .filter(key -> key.parent().table().equals(table.sql()))
                .toList();
        table.columns()
                .forEach(
                        column -> converters.put(column.name(), new ColumnValues(session.dialect(), column, rounding)));
    }

    SqlTable table() {
        return table;
    }

    RowStatements statements() {
        return statements;
    }

    List<ForeignKey> toParents() {
        return toParents;
    }

    List<ForeignKey> fromChildren() {
        return fromChildren;
    }

    boolean refersTo(CopyTable other) {
        return toParents.stream().anyMatch(key -> key.parent().table().equals(other.table.sql()));
    }

    Row row(JsonNode body) throws Misfit {
        Layout layout = lastLayout;
        if (!layout.fits(body)) {
            List<String> fields = body.propertyStream().map(Map.Entry::getKey).toList();
            List<String> written =
                    fields.stream().filter(field -> !column(field).isComputed()).toList();
            layout = new Layout(
                    fields, written, written.stream().map(this::column).toList());
            lastLayout = layout;
        }
        List<@Nullable Object> values = new ArrayList<>(layout.columns().size());
        for (int i = 0; i < layout.columns().size(); i++) {
            values.add(convert(
                    layout.columns().get(i), body.path(layout.writtenFields().get(i))));
        }
        return new Row(this, layout.columns(), values);
    }

    private SqlColumn column(String field) {
        if (table.columns().stream().noneMatch(column -> column.name().equalsIgnoreCase(field))) {
            throw new ConnectorProblem("table " + table.name() + " no longer has the column " + field
                    + ", which the source's rows have: add it again. To fill it, " + SchemaReplay.NEW_SNAPSHOT);
        }
        return table.column(field);
    }

    /** Whether a row or a key of the source has a value for each column of the copy's key. */
    boolean hasKeyIn(JsonNode body) {
        for (SqlColumn column : table.key()) {
            JsonNode value = valueOf(column, body);
            if (value.isMissingNode() || value.isNull()) {
                return false;
            }
        }
        return true;
    }

    private static JsonNode valueOf(SqlColumn column, JsonNode body) {
        JsonNode exact = body.path(column.name());
        return exact.isMissingNode()
                ? body.propertyStream()
                        .filter(field -> field.getKey().equalsIgnoreCase(column.name()))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElse(exact)
                : exact;
    }

    /** @param body has passed {@link #hasKeyIn} */
    List<@Nullable Object> key(JsonNode body) throws Misfit {
        List<@Nullable Object> values = new ArrayList<>();
        for (SqlColumn column : table.key()) {
            values.add(convert(column, valueOf(column, body)));
        }
        return values;
    }

    private @Nullable Object convert(SqlColumn column, JsonNode value) throws Misfit {
        try {
            return Objects.requireNonNull(converters.get(column.name())).convert(BodyParser.text(value));
        } catch (Misfit e) {
            throw new Misfit("table " + table.name() + ", " + e.getMessage());
        }
    }
}
