package io.sluice.connect.cdc;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.change.OlderSpelling;
import io.sluice.connect.change.TableDescription;
import io.sluice.connect.postgres.PgTable;
import io.sluice.protocol.Message;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes the messages of a capture.
 *
 * @param many whether it has the setting {@code tables}. Otherwise a message's key is the row's primary key
 */
record ChangeMessages(boolean many) {
    private static final ObjectMapper JSON = new ObjectMapper();

    Message row(String operation, RowLayout layout, List<@Nullable String> values) {
        boolean deleted = operation.equals(ChangeLayout.DELETE);
        if (many) {
            return message(operation, layout.table(), RowLayout.json(deleted ? layout.key() : layout.fields(), values));
        }
        ObjectNode ways = JSON.createObjectNode();
        RowLayout.Spelling older =
                (field, text) -> OlderValues.of(field.type(), text, way -> ways.put(field.name(), way));
        Message message = message(
                operation,
                RowLayout.json(layout.key(), values, older),
                deleted ? "" : RowLayout.json(layout.fields(), values, older));
        return ways.isEmpty() ? message : message.withHeader(OlderSpelling.HEADER, ways.toString());
    }

    /** @param before null for an insert @param after null for a delete */
    List<Message> change(
            RowLayout layout, @Nullable List<@Nullable String> before, @Nullable List<@Nullable String> after) {
        if (after == null) {
            return List.of(row(ChangeLayout.DELETE, layout, Objects.requireNonNull(before)));
        } else if (before == null || layout.haveSameKey(before, after)) {
            return List.of(row(before == null ? ChangeLayout.INSERT : ChangeLayout.UPDATE, layout, after));
        }
        return many
                ? List.of(row(ChangeLayout.UPDATE, layout, after)
                        .withHeader(ChangeLayout.OLD_KEY, RowLayout.json(layout.key(), before)))
                : List.of(row(ChangeLayout.DELETE, layout, before), row(ChangeLayout.INSERT, layout, after));
    }

    Message truncate(List<PgTable> tables) {
        return many ? about(ChangeLayout.TRUNCATE, tables) : message(ChangeLayout.TRUNCATE, ChangeLayout.TRUNCATE, "");
    }

    static Message about(String operation, List<PgTable> tables) {
        return message(
                operation,
                operation,
                JSON.valueToTree(Map.of(
                                ChangeLayout.TABLES,
                                tables.stream().map(PgTable::fullName).toList()))
                        .toString());
    }

    /** Begins a snapshot of all tables but the paused ones. */
    static Message beginningAll(List<PgTable> tables, List<String> paused) {
        ObjectNode body = JSON.createObjectNode();
        tables.stream().map(PgTable::fullName).forEach(body.putArray(ChangeLayout.TABLES)::add);
        paused.forEach(table -> body.withArrayProperty(ChangeLayout.PAUSED).add(table));
        return message(ChangeLayout.BEGIN_SNAPSHOT, ChangeLayout.BEGIN_SNAPSHOT, body.toString());
    }

    static Message pausing(String table) {
        return message(
                ChangeLayout.FORGET,
                table,
                JSON.createObjectNode().put(ChangeLayout.PAUSED, true).toString());
    }

    static Message describing(TableDescription table) {
        return message(
                ChangeLayout.TABLE, table.fullName(), JSON.valueToTree(table).toString());
    }

    static Message marker(String operation) {
        return message(operation, operation, "{}");
    }

    private static Message message(String operation, String key, String body) {
        return Message.of(body).withKey(key).withHeaders(Map.of(ChangeLayout.OP, operation));
    }
}
