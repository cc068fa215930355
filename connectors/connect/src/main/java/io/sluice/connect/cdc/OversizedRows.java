package io.sluice.connect.cdc;

import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.postgres.PgCatalog;
import io.sluice.connect.postgres.PgSnapshot;
import io.sluice.connect.postgres.PgTable;
import io.sluice.connect.run.PublishProbe;
import io.sluice.connect.run.Tenure;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * For each table, a row that Sluice has refused as too large. The table is paused until that row fits or is gone. These
 * are only hints: a process without them finds the row again before the next snapshot.
 * <em>Confined to:</em> the connector's thread.
 */
final class OversizedRows {
    private static final long MIN_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_PAUSE_NS = TimeUnit.SECONDS.toNanos(30);
    private static final String LOCK_NOT_AVAILABLE = "55P03";

    private final SourceTables source;
    private final Map<String, Suspect> suspects = new LinkedHashMap<>();
    private long pauseNs;
    private long probeAtNs;

    /** @param key the texts of its values */
    private record Suspect(PgTable table, RowLayout layout, List<String> key) {}

    OversizedRows(SourceTables source) {
        this.source = source;
    }

    /** Notes the row, so that the next inspection pauses its table. Returns false if the connector must wait. */
    boolean suspect(PgCatalog captured, CapturePosition position, RowLayout layout, List<@Nullable String> row) {
        for (PgTable table : captured.tables()) {
            if (table.fullName().equals(layout.table())
                    && layout.key().size() == table.key().size()
                    && mayPause(captured, position, table)) {
                LoggerFactory.getLogger(OversizedRows.class)
                        .warn("{}: {} is too large to publish", source.spec().name(), layout.nameOf(row));
                List<String> key = layout.key().stream()
                        .map(field -> Objects.requireNonNull(field.in(row)))
                        .toList();
                suspects.put(table.fullName(), new Suspect(table, RowLayout.of(captured, table), key));
                pauseNs = 0;
                probeAtNs = System.nanoTime();
                return true;
            }
        }
        return false;
    }

    /** Another table must go on, and no copy may stay half filled. */
    private boolean mayPause(PgCatalog captured, CapturePosition position, PgTable table) {
        Map<String, String> problems = new LinkedHashMap<>(causes());
        problems.put(table.fullName(), "");
        Set<String> paused = TableChoice.of(captured, problems).paused().keySet();
        return source.pauses()
                && paused.size() < captured.tables().size()
                && paused.stream().noneMatch(position::isUnfinished);
    }

    /** Tries the longest row of each table before a snapshot empties the copies. Returns false after a suspect. */
    boolean admits(
            Tenure tenure, PgCatalog captured, CapturePosition position, PgSnapshot snapshot, List<PgTable> tables)
            throws SQLException {
        boolean admits = true;
        int fittingBytes = 0;
        for (PgTable table : tables) {
            PgSnapshot.Row row = mayPause(captured, position, table) ? snapshot.longestOfAll(table) : null;
            if (row == null) {
                continue;
            }
            RowLayout layout = RowLayout.of(captured, table);
            Message message = messageOf(layout, row);
            int bytes = MessageWriter.sizeBytes(message);
            if (bytes > fittingBytes && isTooLarge(tenure, message)) {
                admits &= !suspect(captured, position, layout, row.values());
            } else {
                fittingBytes = Math.max(fittingBytes, bytes);
            }
        }
        return admits;
    }

    private Message messageOf(RowLayout layout, PgSnapshot.Row row) {
        return source.messages()
                .row(ChangeLayout.SNAPSHOT, layout, row.values())
                .withHeader(ChangeLayout.SEQ, String.valueOf(Long.MAX_VALUE));
    }

    private boolean isTooLarge(Tenure tenure, Message message) {
        return PublishProbe.isTooLarge(
                tenure.client(), source.spec().positions(), source.spec().queue(), message);
    }

    /** Tries the rows again from time to time, and returns cause and remedy by table. */
    Map<String, String> problems(Tenure tenure, CapturePosition position) throws SQLException {
        // Until its table is paused, the stream would bring the same change again.
        List<String> due = suspects.keySet().stream()
                .filter(table ->
                        position.tables().getOrDefault(table, TableMark.PAUSED).equals(TableMark.PAUSED))
                .toList();
        if (!due.isEmpty() && System.nanoTime() - probeAtNs >= 0) {
            for (String table : due) {
                if (fits(tenure, Objects.requireNonNull(suspects.get(table)))) {
                    suspects.remove(table);
                }
            }
            pauseNs = Math.min(MAX_PAUSE_NS, Math.max(MIN_PAUSE_NS, 2 * pauseNs));
            probeAtNs = System.nanoTime() + pauseNs;
        }
        return causes();
    }

    private Map<String, String> causes() {
        Map<String, String> problems = new LinkedHashMap<>();
        suspects.keySet()
                .forEach(table -> problems.put(
                        table,
                        "a row is too large to publish, and the connector's log names"
                                + " its primary key: shorten or delete the row, or raise the"
                                + " quota messageBytes"));
        return problems;
    }

    private boolean fits(Tenure tenure, Suspect suspect) throws SQLException {
        try {
            PgSnapshot.Row row = PgSnapshot.find(tenure.database(), suspect.table(), suspect.key());
            tenure.database().commit();
            return row == null || !isTooLarge(tenure, messageOf(suspect.layout(), row));
        } catch (SQLException e) {
            // After any other failure, such as a dropped column, only a snapshot can tell.
            tenure.database().rollback();
            return !LOCK_NOT_AVAILABLE.equals(e.getSQLState());
        }
    }
}
