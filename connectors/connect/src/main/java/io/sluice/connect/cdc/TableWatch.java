package io.sluice.connect.cdc;

import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.postgres.PgCatalog;
import io.sluice.connect.postgres.PgQueries;
import io.sluice.connect.postgres.PgSnapshot;
import io.sluice.connect.postgres.PgTable;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the catalogue with the marks in the position, and decides which tables need a snapshot, and when.
 * <em>Confined to:</em> the connector's thread.
 */
final class TableWatch {
    private static final Logger LOG = LoggerFactory.getLogger(TableWatch.class);

    private final SqlSession session;
    private final SourceTables source;
    private final ChangeBatcher batcher;
    private final Tenure tenure;
    private final OversizedRows oversized;
    private final TablePublisher publisher;
    private final boolean many;
    private final Set<String> warnedOfChildren = new HashSet<>();
    private PgCatalog catalog;
    private SnapshotNeed need = SnapshotNeed.NONE;

    /** Older changes are read before the snapshot. After it, they would bring back values from before an ALTER. */
    private long snapshotLsn;

    TableWatch(Tenure tenure, SourceTables source, ChangeBatcher batcher, OversizedRows oversized) throws SQLException {
        this.session = tenure.database();
        this.tenure = tenure;
        this.oversized = oversized;
        this.publisher = new TablePublisher(tenure, source);
        this.source = source;
        this.batcher = batcher;
        this.many = source.spec().hasManyTables();
        this.catalog = source.read(session);
        this.snapshotLsn = PgQueries.endOfWal(session);
    }

    /** Has no paused table. */
    PgCatalog catalog() {
        return catalog;
    }

    /** Reads the catalogue again. */
    void inspect() throws SQLException, InterruptedException {
        if (!source.publication(session).exists()) {
            throw source.lost();
        }

        TableChoice choice =
                publisher.publish(batcher.position().tables(), oversized.problems(tenure, batcher.position()));
        choice.paused().forEach((table, cause) -> {
            if (batcher.position().isUnfinished(table)) {
                throw new ConnectorProblem("the snapshot of " + table + " has begun, and cannot continue: " + cause);
            }
        });
        catalog = choice.captured();
        Set<String> gone = new LinkedHashSet<>(batcher.position().tables().keySet());
        for (String table : choice.paused().keySet()) {
            gone.remove(table);
            pause(table);
        }
        for (PgTable table : catalog.tables()) {
            gone.remove(table.fullName());
            compare(table);
        }
        if (gone.stream().anyMatch(batcher.position()::isUnfinished)) {
            // A sink has emptied that copy. Only a snapshot of all tables makes it roll back.
            for (PgTable table : catalog.tables()) {
                require(table.fullName(), SnapshotNeed.ROWS, "must not be committed with half a snapshot of " + gone);
            }
        }
        for (String table : gone) {
            LOG.warn(
                    "{}: {} was dropped, renamed or left out; its copies stay as they are",
                    source.spec().name(),
                    table);
            CapturePosition after = batcher.position().with(table, null);
            if (many && batcher.hasBegun() && batcher.position().needOf(table) != SnapshotNeed.FIRST) {
                batcher.add(ChangeMessages.marker(ChangeLayout.FORGET).withKey(table), after);
            }
            batcher.advance(after);
        }
        need = batcher.position().greatestNeed();
        session.commit();
    }

    private void pause(String table) throws SQLException, InterruptedException {
        TableMark old = batcher.position().tables().get(table);
        if (old != null && !old.equals(TableMark.PAUSED)) {
            CapturePosition after = batcher.position().with(table, TableMark.PAUSED);
            if (batcher.hasBegun()) {
                batcher.add(ChangeMessages.pausing(table), after);
            }
            batcher.advance(after);
        }
    }

    private void compare(PgTable table) throws SQLException, InterruptedException {
        String name = table.fullName();
        if (table.inherited() && warnedOfChildren.add(name)) {
            LOG.warn(
                    "{}: the rows of {} do not include those of its child tables: capture each child too",
                    source.spec().name(),
                    name);
        }
        TableMark old = batcher.position().tables().get(name);
        TableMark now = TableMark.of(old == null ? SnapshotNeed.ROWS : old.need(), catalog, table);
        if (now.equals(old)) {
            return;
        } else if (old == null) {
            snapshotLsn = PgQueries.endOfWal(session);
        } else {
            SnapshotNeed found = old.compare(session, catalog, table, many);
            if (found != SnapshotNeed.NONE) {
                require(name, found, "was altered in a way that produces no change events");
                snapshotLsn = PgQueries.endOfWal(session);
                now = now.with(old.need().or(found));
            } else if (many
                    && old.need() == SnapshotNeed.NONE
                    && !now.description().equals(old.description())) {
                batcher.add(
                        ChangeMessages.describing(catalog.describe(table)),
                        batcher.position().with(name, now));
            }
        }
        batcher.advance(batcher.position().with(name, now));
    }

    /** Sluice has refused this row. Returns only if the connector must wait for it. */
    void tooLarge(RowLayout layout, List<@Nullable String> row) {
        if (oversized.suspect(catalog, batcher.position(), layout, row)) {
            throw new RunEnded();
        }
    }

    /** Returns false if one of these tables has a row that is too large, so that the next inspection pauses it. */
    boolean admits(PgSnapshot snapshot, List<PgTable> tables) throws SQLException {
        return oversized.admits(tenure, catalog, batcher.position(), snapshot, tables);
    }

    /** Notes that a table needs a snapshot. */
    void require(String table, SnapshotNeed found, String reason) throws SQLException {
        SnapshotNeed known = batcher.position().needOf(table);
        if (known.or(found) != known) {
            LOG.warn("{}: {} {}, so it gets a new snapshot", source.spec().name(), table, reason);
            batcher.advance(batcher.position().needing(table, found));
            need = need.or(found);
            snapshotLsn = PgQueries.endOfWal(session);
        }
    }

    /** Whether the published rows of all tables are those of one moment, given that no transaction is open. */
    boolean isConsistent() {
        return need == SnapshotNeed.NONE && batcher.position().overlaps().isEmpty();
    }

    boolean isSnapshotDue() {
        WalMark wal = batcher.position().wal();
        return need != SnapshotNeed.NONE
                && !wal.splitsTransaction()
                && (need == SnapshotNeed.FIRST || wal.lsn() >= snapshotLsn);
    }
}
