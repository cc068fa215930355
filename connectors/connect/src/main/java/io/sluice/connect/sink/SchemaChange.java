package io.sluice.connect.sink;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sluice.client.DamagedBodyException;
import io.sluice.client.Delivery;
import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.change.TableDescription;
import io.sluice.connect.settings.ConnectorProblem;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A message of a capture of many tables, with its body parsed. */
record SchemaChange(
        Delivery delivery,
        String op,
        long seq,
        String table,
        JsonNode body,
        @Nullable JsonNode oldKey,
        int bodyBytes,
        CopyTable.@Nullable Row converted)
        implements SinkFeed.Mapped {
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    /** Any other message gets the {@code seq} 0. */
    static SchemaChange of(Delivery delivery) {
        Map<String, String> headers = delivery.headers();
        String oldKey = headers.get(ChangeLayout.OLD_KEY);
        try {
            byte[] body = delivery.body();
            return new SchemaChange(
                    delivery,
                    headers.getOrDefault(ChangeLayout.OP, ""),
                    Long.parseLong(headers.getOrDefault(ChangeLayout.SEQ, "0")),
                    delivery.key(),
                    BodyParser.json(body),
                    oldKey == null ? null : BodyParser.json(oldKey.getBytes(StandardCharsets.UTF_8)),
                    body.length,
                    null);
        } catch (Misfit | DamagedBodyException | NumberFormatException e) {
            return new SchemaChange(delivery, "", /* seq= */ 0, "", JSON.missingNode(), null, /* bodyBytes= */ 0, null);
        }
    }

    /** Converts its row ahead, while the database works. If that fails, {@link #row} will say why in its turn. */
    SchemaChange convertedFor(@Nullable CopyTable copy) {
        if (copy == null
                || !(op.equals(ChangeLayout.INSERT)
                        || op.equals(ChangeLayout.UPDATE)
                        || op.equals(ChangeLayout.SNAPSHOT))) {
            return this;
        }
        try {
            return new SchemaChange(delivery, op, seq, table, body, oldKey, bodyBytes, copy.row(body));
        } catch (Misfit | ConnectorProblem e) {
            return this;
        }
    }

    CopyTable.Row row(CopyTable copy) throws Misfit {
        return converted != null && converted.copy() == copy ? converted : copy.row(body);
    }

    boolean describesTables() {
        return op.equals(ChangeLayout.BEGIN_SNAPSHOT) || op.equals(ChangeLayout.TABLE);
    }

    List<String> tables() {
        return body.path(ChangeLayout.TABLES)
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    boolean pausesTable() {
        return body.path(ChangeLayout.PAUSED).asBoolean();
    }

    /** The tables that a snapshot of all tables leaves out. */
    List<String> pausedTables() {
        return body.path(ChangeLayout.PAUSED)
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    TableDescription description() {
        return JSON.convertValue(body, TableDescription.class);
    }
}
