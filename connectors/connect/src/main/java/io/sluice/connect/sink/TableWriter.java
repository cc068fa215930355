package io.sluice.connect.sink;

import io.sluice.client.DamagedBodyException;
import io.sluice.client.Delivery;
import io.sluice.client.Transaction;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.Tenure;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import java.nio.charset.StandardCharsets;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Commits changes of rows in their order, together with the position, and dead-letters those that do not fit.
 * <em>Confined to:</em> the connector's thread.
 */
final class TableWriter {
    /** SQL states for cardinality, data, constraints, check options, oversized rows and errors raised by triggers. */
    private static final Pattern CAUSED_BY_DATA = Pattern.compile("(21|22|23|44|45).*|01000|54000|P0001");

    private static final int REASON_CHARS = 500;

    private final Tenure tenure;
    private final ConnectorSpec spec;
    private final String deadLetters;
    private final String writeSql;
    private final String deleteSql;

    /** An earlier run may have ended between this dead letter and the position behind it. */
    private final long lastDeadOffset;

    TableWriter(Tenure tenure, ConnectorSpec spec, String deadLetters, RowMapping mapping) {
        this.tenure = tenure;
        this.spec = spec;
        this.deadLetters = deadLetters;
        this.writeSql = mapping.writeSql();
        this.deleteSql = mapping.deleteSql();
        this.lastDeadOffset = StreamMark.parse(tenure.checkpoint().value()).offset();
    }

    /** Halves a batch that the database refuses, until the message at fault is alone. */
    void write(List<RowChange> batch) throws SQLException, InterruptedException {
        boolean suspect = batch.stream().anyMatch(change -> change.misfit() != null || isDead(change));
        String refusal = suspect ? Objects.requireNonNullElse(batch.get(0).misfit(), "") : commit(batch);
        if (refusal == null) {
            tenure.status().copied(batch.size());
        } else if (batch.size() > 1) {
            write(batch.subList(0, batch.size() / 2));
            write(batch.subList(batch.size() / 2, batch.size()));
        } else {
            deadLetter(batch.get(0), refusal);
        }
    }

    private boolean isDead(RowChange change) {
        return lastDeadOffset > 0 && change.delivery().offset() == lastDeadOffset;
    }

    /** Returns why the database refuses the data, or null. */
    private @Nullable String commit(List<RowChange> batch) throws SQLException {
        try {
            int first = 0;
            for (int end = 1; end <= batch.size(); end++) {
                if (end == batch.size()
                        || batch.get(end).deletes() != batch.get(first).deletes()) {
                    execute(batch.subList(first, end));
                    first = end;
                }
            }
            tenure.position()
                    .commit(StreamMark.of(batch.get(batch.size() - 1).delivery())
                            .toString());
            return null;
        } catch (SQLException e) {
            // The exception of a batch quotes the whole statement.
            SQLException cause = Objects.requireNonNullElse(e.getNextException(), e);
            if (!CAUSED_BY_DATA.matcher(String.valueOf(cause.getSQLState())).matches()) {
                throw cause;
            }
            tenure.database().rollback();
            return String.valueOf(cause.getMessage());
        }
    }

    private void execute(List<RowChange> alike) throws SQLException {
        // PostgreSQL converts a text to uuid, json or an enum only if it comes without a type.
        boolean untyped = tenure.database().dialect() == SqlDialect.POSTGRESQL;
        try (PreparedStatement statement =
                tenure.database().prepare(alike.get(0).deletes() ? deleteSql : writeSql)) {
            for (RowChange change : alike) {
                int index = 1;
                for (Object value : change.values()) {
                    if (untyped && value instanceof String) {
                        statement.setObject(index++, value, Types.OTHER);
                    } else {
                        statement.setObject(index++, value);
                    }
                }
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    private void deadLetter(RowChange change, String reason) throws SQLException, InterruptedException {
        Delivery delivery = change.delivery();
        String mark = StreamMark.of(delivery).toString();
        if (!isDead(change)) {
            Transaction transaction =
                    tenure.client().transaction().ack(delivery).publish(deadLetters, letter(delivery, reason));
            tenure.checkpoint().commit(transaction, mark);
            tenure.checkpoint().await();
            tenure.status().deadLettered();
        }
        tenure.position().commit(mark);
    }

    private Message letter(Delivery delivery, String reason) {
        String shortened = reason.substring(0, Math.min(REASON_CHARS, reason.length()));
        Map<String, String> own = Map.of(
                // Encoding replaces half a surrogate pair.
                "sink-reason",
                new String(shortened.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8),
                "sink-name",
                spec.name(),
                "sink-queue",
                spec.queue(),
                "sink-offset",
                String.valueOf(delivery.offset()));
        Map<String, String> all = new LinkedHashMap<>(delivery.headers());
        all.putAll(own);
        Message letter = asSent(delivery).withKey(delivery.key()).withHeaders(all);
        return MessageWriter.problem(letter) == null ? letter : letter.withHeaders(own);
    }

    /** Decompressed, a body may be too large to publish. */
    private static Message asSent(Delivery delivery) {
        byte[] sent = new byte[delivery.bodyBytes()];
        delivery.bodyView().get(sent);
        try {
            return delivery.isCompressed()
                    ? Message.of(sent).withCompressedBody(sent, delivery.body().length)
                    : Message.of(sent);
        } catch (DamagedBodyException e) {
            return Message.of(sent);
        }
    }
}
