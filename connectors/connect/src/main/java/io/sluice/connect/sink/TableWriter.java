package io.sluice.connect.sink;

import io.sluice.client.DamagedBodyException;
import io.sluice.client.Delivery;
import io.sluice.connect.jdbc.ForeignKey;
import io.sluice.connect.jdbc.SqlRefusal;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.connect.sink.RowChange.Effect;
import io.sluice.connect.sink.SinkSettings.Mode;
import io.sluice.connect.sink.SinkSettings.Truncation;
import io.sluice.connect.sink.SinkTable.MappedRow;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Commits changes of rows in their order, together with the position, and dead-letters those that do not fit.
 * <em>Confined to:</em> the connector's thread.
 */
final class TableWriter {
    private static final int REASON_CHARS = 500;
    private static final long RELATIVE_WAIT_MS = 10_000;
    private static final long RETRY_MS = 100;

    private final Tenure tenure;
    private final ConnectorSpec spec;
    private final SinkSettings settings;
    private final SinkTable table;
    private final SinkProgress progress;
    private final long startMs = System.currentTimeMillis();

    TableWriter(Tenure tenure, ConnectorSpec spec, SinkSettings settings, SinkTable table, SinkProgress progress) {
        this.tenure = tenure;
        this.spec = spec;
        this.settings = settings;
        this.table = table;
        this.progress = progress;
    }

    /** Halves a batch that the database refuses, until the message at fault is alone. */
    void write(List<MappedRow> given) throws SQLException, InterruptedException {
        if (given.size() == 1) {
            writeAlone(table.current(given.get(0)));
            return;
        }
        // The batch's size does not count a compressed body that was refused, so that one is mapped when it is alone.
        List<MappedRow> batch = given.stream()
                .map(row -> row.delivery().isCompressed() && !isOrdinary(row.change()) ? row : table.current(row))
                .toList();
        List<RowChange> changes = batch.stream().map(MappedRow::change).toList();
        if (!changes.stream().allMatch(this::isOrdinary) || commit(changes) != null) {
            write(batch.subList(0, batch.size() / 2));
            write(batch.subList(batch.size() / 2, batch.size()));
        }
    }

    private boolean isOrdinary(RowChange change) {
        return (change.effect() == Effect.WRITE || change.effect() == Effect.DELETE)
                && !progress.isDead(change.delivery());
    }

    private void writeAlone(MappedRow row) throws SQLException, InterruptedException {
        RowChange change = row.change();
        Delivery delivery = change.delivery();
        if (progress.isDead(delivery)) {
            progress.commit(delivery);
        } else if (change.effect() == Effect.STOP) {
            throw new ConnectorProblem(change.reason());
        } else if (change.effect() == Effect.SET_ASIDE) {
            refuse(row, change.reason());
        } else if (change.effect() == Effect.TRUNCATE && settings.truncate() == Truncation.SKIP) {
            deadLetter(delivery, "the source table was truncated, which this sink does not repeat");
        } else {
            SqlRefusal refusal = commitOnceRelativesAreThere(change);
            if (refusal != null && refusal.byForeignKey() && RowMapping.isCaptured(delivery)) {
                throw new ConnectorProblem("row " + delivery.key()
                        + " waits for a related row because of a foreign key. If no other sink writes that row,"
                        + " drop the foreign key, or copy all tables by one cdc and one sink with `tables` ("
                        + refusal.reason() + ")");
            } else if (refusal != null) {
                refuse(row, refusal.reason());
            }
        }
    }

    private void refuse(MappedRow row, String reason) throws SQLException, InterruptedException {
        if (table.confirmsRefusal(row)) {
            deadLetter(row.delivery(), reason);
        } else {
            writeAlone(table.current(row));
        }
    }

    /** Another sink may bring the parent, or delete the children, a moment later. */
    private @Nullable SqlRefusal commitOnceRelativesAreThere(RowChange change)
            throws SQLException, InterruptedException {
        long sinceMs = Math.min(
                System.currentTimeMillis(), Math.max(startMs, change.delivery().timestampMs()));
        SqlRefusal refusal = commit(List.of(change));
        while (refusal != null && refusal.byForeignKey() && System.currentTimeMillis() < sinceMs + RELATIVE_WAIT_MS) {
            if (!tenure.lasts()) {
                throw new SQLException("stopped while a row waited for a foreign key", "40000");
            }
            Thread.sleep(RETRY_MS);
            refusal = commit(List.of(change));
        }
        return refusal;
    }

    private @Nullable SqlRefusal commit(List<RowChange> batch) throws SQLException {
        try {
            int first = 0;
            for (int end = 1; end <= batch.size(); end++) {
                if (end == batch.size()
                        || batch.get(end).effect() != batch.get(first).effect()) {
                    execute(batch.subList(first, end));
                    first = end;
                }
            }
            progress.commit(batch.get(batch.size() - 1).delivery());
            tenure.status().copied(batch.size());
            return null;
        } catch (SQLException e) {
            SqlRefusal refusal = SqlRefusal.of(e);
            tenure.database().rollback();
            return refusal;
        }
    }

    private void execute(List<RowChange> alike) throws SQLException {
        List<List<@Nullable Object>> rows =
                alike.stream().map(RowChange::values).toList();
        if (alike.get(0).effect() == Effect.TRUNCATE) {
            truncate();
        } else if (alike.get(0).effect() == Effect.DELETE) {
            table.statements().delete(rows);
        } else if (settings.mode() == Mode.INSERT) {
            table.statements().insert(table.mapping().written(), rows);
        } else {
            table.statements().upsert(table.mapping().written(), rows);
        }
    }

    private void truncate() throws SQLException {
        if (table.statements().isEmpty()) {
            return;
        } else if (!settings.readsStream()) {
            throw new ConnectorProblem(
                    "the source table was truncated, which only a stream keeps in order with its rows:"
                            + " copy through a stream, or set truncate: skip to keep the old rows");
        }
        String doubt = settings.truncate() == Truncation.AUTO ? doubtAboutTruncation() : null;
        if (doubt != null) {
            throw new ConnectorProblem(
                    "the source table was truncated, and " + doubt + ": set truncate: follow to delete all rows of "
                            + spec.table() + ", or truncate: skip to keep them");
        }
        table.statements().deleteAll();
    }

    private @Nullable String doubtAboutTruncation() throws SQLException {
        if (progress.isInherited()) {
            return "this sink has kept its rows so far";
        }
        for (List<String> other : tenure.database()
                .rows("SELECT connector, subject FROM sluice_positions WHERE connector <> ?", spec.name())) {
            if (other.get(1)
                    .matches(
                            "(?i)sink (" + Pattern.quote(table.mapping().table().schema() + ".") + ")?"
                                    + Pattern.quote(table.mapping().table().name()) + " \\S+")) {
                return "the sink " + other.get(0) + " writes to the same table";
            }
        }
        return ForeignKey.readAll(tenure.database()).stream()
                .filter(key -> key.acts()
                        && key.parent().table().equals(table.mapping().table().sql())
                        && !key.child().table().equals(key.parent().table()))
                .map(key -> "a foreign key would change " + key.child().table() + " too")
                .findFirst()
                .orElse(null);
    }

    private void deadLetter(Delivery delivery, String reason) throws SQLException, InterruptedException {
        progress.setAside(delivery, letter(delivery, reason));
        progress.commit(delivery);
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
        Map<String, String> all = new LinkedHashMap<>(LastFailure.removeFrom(delivery.headers()));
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
