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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A table that a {@link SchemaSink} writes, whose columns have the names of the source's. <em>Confined to:</em> the connector's thread. */
final class CopyTable {
    private final SqlTable table;
    private final RowStatements statements;
    private final List<ForeignKey> toParents;
    private final List<ForeignKey> fromChildren;
    private final Map<String, ColumnValues> converters = new HashMap<>();

    /** The fields of the last row, and those of them that are written, with their columns. */
    private Set<String> fields = Set.of();

    private List<String> writtenFields = List.of();
    private List<SqlColumn> written = List.of();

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

    /** The columns of the values that {@link #row} has returned last. */
    List<SqlColumn> written() {
        return written;
    }

    List<@Nullable Object> row(JsonNode body) throws Misfit {
        if (!hasSameFields(body)) {
            fields = body.propertyStream().map(Map.Entry::getKey).collect(Collectors.toCollection(LinkedHashSet::new));
            writtenFields =
                    fields.stream().filter(field -> !column(field).isComputed()).toList();
            written = writtenFields.stream().map(this::column).toList();
        }
        List<@Nullable Object> values = new ArrayList<>(written.size());
        for (int i = 0; i < written.size(); i++) {
            values.add(convert(written.get(i), body.path(writtenFields.get(i))));
        }
        return values;
    }

    private boolean hasSameFields(JsonNode body) {
        for (String field : fields) {
            if (!body.has(field)) {
                return false;
            }
        }
        return body.size() == fields.size();
    }

    private SqlColumn column(String field) {
        if (table.columns().stream().noneMatch(column -> column.name().equalsIgnoreCase(field))) {
            throw new ConnectorProblem("table " + table.name() + " no longer has the column " + field
                    + ", which the source's rows have: add it again");
        }
        return table.column(field);
    }

    List<@Nullable Object> key(JsonNode body) throws Misfit {
        List<@Nullable Object> values = new ArrayList<>();
        for (SqlColumn column : table.key()) {
            JsonNode value = body.has(column.name())
                    ? body.path(column.name())
                    : body.propertyStream()
                            .filter(field -> field.getKey().equalsIgnoreCase(column.name()))
                            .map(Map.Entry::getValue)
                            .findFirst()
                            .orElseThrow(() -> new Misfit("column " + column.name()
                                    + " is not in the source's primary key of " + table.name()));
            values.add(convert(column, value));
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
