package io.sluice.connect.sink;

import io.sluice.client.DamagedBodyException;
import io.sluice.client.Delivery;
import io.sluice.connect.jdbc.SqlColumn;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.settings.ConnectorProblem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Turns messages into the values of a table's columns. Safe for any thread. */
final class RowMapping {
    /** A parsed body takes many times its size. */
    private static final int MAX_BODY_BYTES = 4 << 20;

    private final SqlDialect dialect;
    private final SqlTable table;
    private final Mode mode;
    private final Map<SqlColumn, ValuePath> paths = new LinkedHashMap<>();
    private final BodyParser parser = new BodyParser();

    enum Mode {
        INSERT,
        UPSERT,
        DELETE
    }

    RowMapping(SqlDialect dialect, SqlTable table, Mode mode, Map<String, String> columns) {
        this.dialect = dialect;
        this.table = table;
        this.mode = mode;
        columns.forEach((name, path) -> paths.put(table.column(name), ValuePath.parse(path)));
        if (mode != Mode.INSERT && table.key().isEmpty()) {
            throw new ConnectorProblem("table " + table.name() + " has no primary key: add one, or use mode: insert");
        }
        for (SqlColumn column : table.columns()) {
            boolean needed = (mode != Mode.DELETE && column.required())
                    || (mode != Mode.INSERT && table.key().contains(column));
            if (needed && !paths.containsKey(column)) {
                throw new ConnectorProblem("column " + column.name() + " needs a value: add it to columns");
            }
        }
    }

    String writeSql() {
        List<SqlColumn> columns = List.copyOf(paths.keySet());
        return mode == Mode.UPSERT ? dialect.upsert(table, columns) : dialect.insert(table, columns);
    }

    String deleteSql() {
        return "DELETE FROM " + table.sql() + " WHERE "
                + table.key().stream().map(column -> column.sql() + " = ?").collect(Collectors.joining(" AND "));
    }

    synchronized RowChange map(Delivery delivery) {
        try {
            byte[] body = delivery.body();
            if (body.length > MAX_BODY_BYTES) {
                throw new Misfit("the body has over " + MAX_BODY_BYTES + " bytes");
            }
            MessageContent message = new MessageContent(delivery, body, parser);
            if (body.length == 0) {
                return new RowChange(delivery, true, deletedKey(delivery), 0, null);
            }
            return new RowChange(
                    delivery,
                    mode == Mode.DELETE,
                    mode == Mode.DELETE ? key(message) : row(message),
                    body.length,
                    null);
        } catch (Misfit | DamagedBodyException e) {
            return new RowChange(delivery, false, List.of(), 0, e.getMessage());
        }
    }

    private List<@Nullable Object> row(MessageContent message) throws Misfit {
        List<@Nullable Object> values = new ArrayList<>(paths.size());
        for (Map.Entry<SqlColumn, ValuePath> path : paths.entrySet()) {
            values.add(convert(path.getKey(), path.getValue().read(message)));
        }
        return values;
    }

    private List<@Nullable Object> key(MessageContent message) throws Misfit {
        List<@Nullable Object> values = new ArrayList<>();
        for (SqlColumn column : table.key()) {
            values.add(convert(column, Objects.requireNonNull(paths.get(column)).read(message)));
        }
        return values;
    }

    /** The key of a message without a body is a JSON object that stands in for the body, or the primary key itself. */
    private List<@Nullable Object> deletedKey(Delivery delivery) throws Misfit {
        String key = delivery.key();
        if ("truncate".equals(delivery.headers().get("op"))) {
            throw new Misfit("the source table was truncated, which a sink does not repeat");
        } else if (mode == Mode.INSERT || key.isEmpty()) {
            throw new Misfit("the body is empty; a deletion needs a message key, and the mode upsert or delete");
        } else if (key.startsWith("{") || table.key().size() > 1) {
            return key(new MessageContent(delivery, key.getBytes(StandardCharsets.UTF_8), parser));
        }
        return Collections.singletonList(convert(table.key().get(0), key));
    }

    private @Nullable Object convert(SqlColumn column, @Nullable Object value) throws Misfit {
        if (value == null && (column.required() || table.key().contains(column))) {
            throw new Misfit("column " + column.name() + ": the message has no value for it");
        }
        return ColumnValues.convert(dialect, column, value);
    }
}
