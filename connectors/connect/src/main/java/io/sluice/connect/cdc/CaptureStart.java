package io.sluice.connect.cdc;

import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.postgres.PgCatalog;
import io.sluice.connect.postgres.PgQueries;
import io.sluice.connect.postgres.ReplicationSlot;
import io.sluice.connect.run.Tenure;
import io.sluice.protocol.Message;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** Finds where a run begins, and refuses one that would skip changes. <em>Confined to:</em> the connector's thread. */
record CaptureStart(Tenure tenure, SourceTables source) {
    CaptureCheckpoint find() throws SQLException, InterruptedException {
        SourceBeat beat = new SourceBeat(tenure, source.spec().name());
        boolean asked = beat.asksForSnapshot();
        source.slot(tenure.database()).take();
        String text = tenure.checkpoint().value();
        if (!asked && !text.isEmpty()) {
            return resume(CaptureCheckpoint.parse(text), beat);
        } else if (!asked
                && SourceBeat.hasStarted(tenure.database(), source.spec().name())) {
            throw source.lost();
        }
        // It must exceed the beats in all backups, also where the checkpoint that counted them is lost.
        long first = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
        CaptureCheckpoint fresh = new CaptureCheckpoint(anew(asked), /* beat= */ 0, /* seq= */ 0, /* open= */ false);
        tenure.checkpoint().commit(tenure.client().transaction(), fresh.text());
        tenure.checkpoint().await();
        // Only now is the request forgotten.
        beat.set(first);
        return fresh;
    }

    private CaptureCheckpoint resume(CaptureCheckpoint stored, SourceBeat beat) throws SQLException {
        SqlSession session = tenure.database();
        WalMark wal = stored.position().wal();
        if (wal.lsn() > PgQueries.endOfWal(session)) {
            // The WAL will grow past the position, so the finding is stored.
            beat.spoil();
        }
        var unused = beat.next(stored.beat());
        if (source.slot(session).start() > wal.lsn()) {
            throw source.lost();
        } else if (!stored.position().tables().isEmpty()) {
            return stored;
        } else if (!isPublished()) {
            throw source.lost();
        }
        return new CaptureCheckpoint(
                position(wal, publish(), SnapshotNeed.NONE), /* beat= */ 0, /* seq= */ 0, /* open= */ false);
    }

    /**
     * The snapshot of one table does not tell its consumers to drop their rows. So a slot that is left from an earlier
     * start is read first, for its deletions.
     */
    private CapturePosition anew(boolean asked) throws SQLException, InterruptedException {
        ReplicationSlot slot = source.slot(tenure.database());
        boolean one = !source.spec().hasManyTables();
        SnapshotNeed need = SnapshotNeed.FIRST;
        if (one && (asked || slot.exists())) {
            need = !asked && slot.start() != ReplicationSlot.LOST && isPublished()
                    ? SnapshotNeed.VALUES
                    : SnapshotNeed.ROWS;
        } else if (!asked && !slot.exists() && new EarlierCheckpoints(tenure, source.spec()).exist()) {
            LoggerFactory.getLogger(CaptureStart.class)
                    .warn(
                            "{}: the connector has run before, but the database has neither its position nor its slot:"
                                    + " a snapshot replaces all rows of the copies",
                            source.spec().name());
            need = one ? SnapshotNeed.ROWS : need;
        }
        if (!one
                && (asked
                        || slot.exists()
                        || source.publication(tenure.database()).exists())) {
            rollBackSinks();
        }
        TableChoice choice = publish();
        if (need != SnapshotNeed.VALUES) {
            slot.renew();
        }
        return position(WalMark.at(slot.start()), choice, need);
    }

    private TableChoice publish() throws SQLException {
        return new TablePublisher(tenure, source).publish(Map.of(), Map.of());
    }

    /** A new slot waits for all transactions on its server, also for a sink that waits for this capture's commit. */
    private void rollBackSinks() throws InterruptedException {
        Message rollback = ChangeMessages.marker(ChangeLayout.ROLLBACK);
        tenure.checkpoint()
                .commit(tenure.client().transaction().publish(source.spec().queue(), rollback), "");
        tenure.checkpoint().await();
    }

    private boolean isPublished() throws SQLException {
        return source.publication(tenure.database())
                .missing(source.read(tenure.database()).tables())
                .isEmpty();
    }

    private static CapturePosition position(WalMark wal, TableChoice choice, SnapshotNeed need) {
        PgCatalog catalog = choice.captured();
        Map<String, TableMark> marks = new LinkedHashMap<>();
        catalog.tables().forEach(table -> marks.put(table.fullName(), TableMark.of(need, catalog, table)));
        choice.paused().keySet().forEach(table -> marks.put(table, TableMark.PAUSED));
        return new CapturePosition(wal, marks, List.of());
    }
}
