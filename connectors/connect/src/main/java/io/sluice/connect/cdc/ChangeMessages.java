package io.sluice.connect.cdc;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sluice.protocol.Message;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** Turns Debezium's records into messages: the primary key and the new row as JSON. Stateless. */
final class ChangeMessages {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<String, String> OPERATIONS =
            Map.of("r", "snapshot", "c", "insert", "u", "update", "d", "delete", "t", "truncate");

    private ChangeMessages() {}

    /** Returns null for heartbeats and other records that are no change of the table. */
    static @Nullable Message of(SourceRecord record) throws IOException {
        if (!(record.value() instanceof Struct change) || change.schema().field("op") == null) {
            return null;
        }
        String operation = OPERATIONS.get(change.getString("op"));
        if (operation == null) {
            return null;
        }
        Struct row = change.getStruct("after");
        return Message.of(row == null ? "" : JSON.writeValueAsString(plain(row)))
                .withKey(operation.equals("truncate") ? operation : JSON.writeValueAsString(plain(record.key())))
                .withHeader("op", operation);
    }

    private static @Nullable Object plain(@Nullable Object value) {
        if (value instanceof Struct struct) {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            for (Field field : struct.schema().fields()) {
                fields.put(field.name(), plain(struct.getWithoutDefault(field.name())));
            }
            return fields;
        }
        return value instanceof List<?> list
                ? list.stream().map(ChangeMessages::plain).toList()
                : value;
    }
}
