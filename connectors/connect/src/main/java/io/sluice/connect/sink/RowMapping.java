package io.sluice.connect.sink;

import io.sluice.client.DamagedBodyException;
import io.sluice.client.Delivery;
import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.jdbc.SqlColumn;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.connect.sink.RowChange.Effect;
import io.sluice.connect.sink.SinkSettings.Mode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns messages into the values of a table's columns. Safe for any thread. */
final class RowMapping {
    /** A parsed body takes many times its size. */
    private static final int MAX_BODY_BYTES = 4 << 20;

    private static final Set<String> CAPTURED = Set.of(
            ChangeLayout.SNAPSHOT,
            ChangeLayout.INSERT,
            ChangeLayout.UPDATE,
            ChangeLayout.DELETE,
            ChangeLayout.TRUNCATE);

    private final SqlTable table;
    private final Mode mode;
    private final Map<SqlColumn, Source> paths = new LinkedHashMap<>();
    private final List<Source> written;
    private final List<String> neededFields;
    private final BodyParser parser = new BodyParser();

    private record Source(SqlColumn column, ValuePath path, ColumnValues values, boolean needed) {
        @Nullable
        Object read(MessageContent message) throws Misfit {
            Object value = path.read(message);
            if (value == null && needed) {
                throw new Misfit("column " + column.name() + ": the message has no value for it");
            }
            if (message.hasOlderSpelling() && value instanceof String text && !takesAsItIs(text)) {
                // A path into such a value, as to the x of a point, finds nothing in its text.
                value = Objects.requireNonNullElse(path.read(message.respelled()), text);
            }
            return values.convert(value);
        }

        /** Whether the column stores the Base64 as bytes, or the JSON as a document. */
        private boolean takesAsItIs(String text) {
            String type = column.typeName().toLowerCase(Locale.ROOT);
            return column.isBinary()
                    || type.matches("_?jsonb?")
                    || (text.startsWith("{") && (type.contains("text") || type.contains("char")));
        }
    }

    RowMapping(SqlDialect dialect, SqlTable table, SinkSettings settings, ColumnValues.Rounding rounding) {
        this.table = table;
        this.mode = settings.mode();
        settings.columns().forEach((name, path) -> {
            SqlColumn column = table.column(name);
            paths.put(
                    column,
                    new Source(
                            column,
                            ValuePath.parse(path),
                            new ColumnValues(dialect, column, rounding),
                            column.required() || table.key().contains(column)));
        });
        written = paths.values().stream()
                .filter(source -> !source.column().isComputed())
                .toList();
        neededFields = settings.allowMissingFields()
                ? List.of()
                : settings.columns().values().stream()
                        .map(ValuePath::field)
                        .filter(Objects::nonNull)
                        .toList();
        if (written.isEmpty()) {
            throw new ConnectorProblem("the database computes all of the sink's columns: add another one to columns");
        }
        if (mode != Mode.INSERT && table.key().isEmpty()) {
            throw new ConnectorProblem("table " + table.name() + " has no primary key: add one, or a unique index on"
                    + " NOT NULL columns that the sink writes, or use mode: insert");
        }
        for (SqlColumn column : table.columns()) {
            boolean needed = (mode != Mode.DELETE && column.required())
                    || (mode != Mode.INSERT && table.key().contains(column));
            if (needed && !paths.containsKey(column)) {
                throw new ConnectorProblem("column " + column.name() + " needs a value: add it to columns");
            }
        }
    }

    SqlTable table() {
        return table;
    }

    /** The columns that {@link Effect#WRITE} has values for. */
    List<SqlColumn> written() {
        return written.stream().map(Source::column).toList();
    }

    /** Whether the connector cdc has made the message. */
    static boolean isCaptured(Delivery delivery) {
        return CAPTURED.contains(delivery.headers().getOrDefault(ChangeLayout.OP, ""))
                && (delivery.key().startsWith("{") || delivery.key().equals(ChangeLayout.TRUNCATE));
    }

    private static boolean isOfManyTables(Delivery delivery) {
        return ChangeLayout.BEGIN_SNAPSHOT.equals(delivery.headers().get(ChangeLayout.OP));
    }

    synchronized RowChange map(Delivery delivery) {
        try {
            if (isOfManyTables(delivery)) {
                return RowChange.without(
                        delivery,
                        Effect.STOP,
                        "the queue has the changes of many tables: use a sink of another name,"
                                + " with tables in place of table and columns");
            }
            byte[] body = delivery.body();
            if (body.length > MAX_BODY_BYTES && (delivery.isCompressed() || !isCaptured(delivery))) {
                throw new Misfit("the body has over " + MAX_BODY_BYTES + " bytes");
            } else if (body.length == 0) {
                return ChangeLayout.TRUNCATE.equals(delivery.headers().get(ChangeLayout.OP))
                        ? RowChange.without(delivery, Effect.TRUNCATE, "")
                        : new RowChange(delivery, Effect.DELETE, deletedKey(delivery), /* bodyBytes= */ 0, "");
            }
            MessageContent message = new MessageContent(delivery, body, parser);
            for (String field : neededFields) {
                if (!message.json().has(field) && isCaptured(delivery)) {
                    return RowChange.without(
                            delivery,
                            Effect.STOP,
                            "the source's row " + delivery.key() + " has no column '" + field
                                    + "': correct the sink's columns, or set allowMissingFields: true to write NULL");
                }
            }
            return mode == Mode.DELETE
                    ? new RowChange(delivery, Effect.DELETE, key(message), body.length, "")
                    : new RowChange(delivery, Effect.WRITE, row(message), body.length, "");
        } catch (Misfit | DamagedBodyException e) {
            return RowChange.without(delivery, Effect.SET_ASIDE, String.valueOf(e.getMessage()));
        }
    }

    private List<@Nullable Object> row(MessageContent message) throws Misfit {
        List<@Nullable Object> values = new ArrayList<>(written.size());
        for (Source source : written) {
            values.add(source.read(message));
        }
        return values;
    }

    private List<@Nullable Object> key(MessageContent message) throws Misfit {
        List<@Nullable Object> values = new ArrayList<>();
        for (SqlColumn column : table.key()) {
            values.add(Objects.requireNonNull(paths.get(column)).read(message));
        }
        return values;
    }

    /** The key of a message without a body is a JSON object that stands in for the body, or the primary key itself. */
    private List<@Nullable Object> deletedKey(Delivery delivery) throws Misfit {
        String key = delivery.key();
        if (mode == Mode.INSERT || key.isEmpty()) {
            throw new Misfit("the body is empty; a deletion needs a message key, and the mode upsert or delete");
        } else if (key.startsWith("{") || table.key().size() > 1) {
            return key(new MessageContent(delivery, key.getBytes(StandardCharsets.UTF_8), parser));
        }
        return Collections.singletonList(
                Objects.requireNonNull(paths.get(table.key().get(0))).values().convert(key));
    }
}
