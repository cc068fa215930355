package io.sluice.connect.cdc;

import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.postgres.PgSnapshot;
import io.sluice.connect.postgres.PgTable;
import io.sluice.connect.run.ConnectorStatus.Phase;
import io.sluice.connect.run.Tenure;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the rows of all tables that need a snapshot. <em>Confined to:</em> the connector's thread. */
record SnapshotPublisher(Tenure tenure, SourceTables source, ChangeBatcher batcher, TableWatch watch) {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotPublisher.class);
    private static final long POLL_MS = 100;
    private static final int QUIET_POLLS = 20;

    /** Does nothing if one of the tables was altered just now, or must be paused. The next inspection finds that. */
    void publish() throws SQLException, InterruptedException {
        List<PgTable> tables = watch.catalog().tables().stream()
                .filter(table -> batcher.position().needOf(table.fullName()) != SnapshotNeed.NONE)
                .toList();
        awaitWriters(tables);
        try (PgSnapshot snapshot = new PgSnapshot(source.spec().database())) {
            PgSnapshot.Visibility visibility = snapshot.begin(source.name(), tables);
            if (!source.read(snapshot.session(), batcher.position().tables())
                            .tables()
                            .containsAll(tables)
                    || !watch.admits(snapshot, tables)) {
                return;
            }
            batcher.attendWith(waiting -> giveWay(snapshot, waiting));
            begin(tables, visibility);
            for (int i = 0; i < tables.size(); i++) {
                copy(snapshot, tables.get(i));
                CapturePosition done = batcher.position().needing(tables.get(i).fullName(), SnapshotNeed.NONE);
                if (source.spec().hasManyTables() && i == tables.size() - 1) {
                    batcher.add(ChangeMessages.marker(ChangeLayout.END_SNAPSHOT), done);
                }
                batcher.advance(done);
            }
            batcher.flush();
            batcher.attendWith(waiting -> {});
        }
    }

    /**
     * The snapshot must show each change that the stream will not bring. An open transaction may have written before
     * its table was published, and one that the stream has passed may still wait for a synchronous standby.
     */
    private void awaitWriters(List<PgTable> tables) throws SQLException, InterruptedException {
        Set<String> writers = PgSnapshot.writers(tenure.database(), tables);
        for (int polls = 0; !writers.isEmpty(); polls++) {
            tenure.database().commit();
            if (!tenure.lasts()) {
                throw new RunEnded();
            } else if (polls == QUIET_POLLS) {
                tenure.status()
                        .failed(Phase.WAITING, "the snapshot begins when the transactions " + writers + " have ended");
            }
            Thread.sleep(POLL_MS);
            writers.retainAll(PgSnapshot.writers(tenure.database(), tables));
        }
        tenure.database().commit();
    }

    private void giveWay(PgSnapshot snapshot, boolean waiting) throws SQLException {
        if (waiting && snapshot.blocks(tenure.database())) {
            throw new SQLException(
                    "the snapshot was stuck, and was cancelled because it blocked a statement on its table", "40000");
        }
    }

    private void begin(List<PgTable> tables, PgSnapshot.Visibility visibility)
            throws SQLException, InterruptedException {
        if (!source.spec().hasManyTables()) {
            if (batcher.position().greatestNeed() == SnapshotNeed.ROWS) {
                batcher.add(source.messages().truncate(tables), batcher.position());
            }
            return;
        }
        Set<String> names = tables.stream().map(PgTable::fullName).collect(Collectors.toSet());
        batcher.advance(batcher.position().overlapping(new CapturePosition.Overlap(names, visibility)));
        if (tables.size() == watch.catalog().tables().size()) {
            batcher.addFirst(
                    ChangeMessages.beginningAll(tables, batcher.position().paused()));
        } else {
            batcher.add(ChangeMessages.about(ChangeLayout.BEGIN_SNAPSHOT, tables), batcher.position());
        }
        for (PgTable table : tables) {
            batcher.add(ChangeMessages.describing(watch.catalog().describe(table)), batcher.position());
        }
    }

    private void copy(PgSnapshot snapshot, PgTable table) throws SQLException, InterruptedException {
        LOG.info("{}: taking a snapshot of {}", source.spec().name(), table.fullName());
        RowLayout layout = RowLayout.of(watch.catalog(), table);
        PgSnapshot.Rows rows = snapshot.rows(table);
        for (PgSnapshot.Row next = rows.next(); next != null; next = rows.next()) {
            PgSnapshot.Row row = next;
            batcher.addRow(
                    source.messages().row(ChangeLayout.SNAPSHOT, layout, row.values()),
                    batcher.position(),
                    () -> row.isOutdated(tenure.database(), table)
                            ? null
                            : layout.nameOf(row.values())
                                    + " cannot be published: shorten or delete it, or raise the limit");
        }
    }
}
