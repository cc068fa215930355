package io.sluice.connect.sink;

import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.jdbc.SqlRefusal;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * One run of a {@link SchemaSink}: it follows the sequence of changes, and chooses where to commit. After a gap it
 * skips to the next snapshot of all tables.
 *
 * <p><em>Invariants:</em> the position is always that of a commit of the source. Messages are acked before that, since
 * a transaction can exceed any prefetch, and each run seeks. <em>Confined to:</em> the connector's thread.
 */
final class SchemaReplay implements StreamWatch.Policy {
    static final String NEW_SNAPSHOT =
            "in the source database, run " + ChangeLayout.askForSnapshot("CAPTURE") + " with the name of the capture";

    private final Tenure tenure;
    private final ConnectorSpec spec;
    private final TableLedger ledger;
    private final SchemaWriter writer;
    private long lastOffset;
    private long lastSeq;
    private boolean open;
    private boolean troubled;

    /** Set while the last message is a commit that the sink has not made. */
    private @Nullable StreamMark due;

    SchemaReplay(Tenure tenure, ConnectorSpec spec, SchemaSettings settings) throws SQLException {
        this.tenure = tenure;
        this.spec = spec;
        this.ledger = new TableLedger(tenure, settings);
        this.writer = new SchemaWriter(tenure, spec, settings, ledger);
        StreamMark start = StreamMark.parse(tenure.position().read());
        lastOffset = start.offset();
        lastSeq = start.count();
    }

    void run() throws SQLException, InterruptedException, ExecutionException {
        ledger.warnOfUnmatched();
        List<String> incomplete = ledger.incomplete();
        if (!incomplete.isEmpty() && lastSeq > 0) {
            lastSeq = 0;
            missing("the sink has skipped changes of " + String.join(", ", incomplete) + ", which it now lists");
        } else if (tenure.checkpoint().value().isEmpty() && lastSeq > 0) {
            lastSeq = 0;
            missing(spec.positions() + " has lost the list of the tables that the sink has copied");
        }
        SinkFeed<SchemaChange> feed = new SinkFeed<>(tenure, spec, "stream", this, writer::read);
        while (tenure.lasts()) {
            List<SchemaChange> batch = feed.next();
            feed.ack();
            applyOrExplain(batch);
            if (batch.isEmpty()) {
                idle(feed.isAtTheEnd());
            }
        }
    }

    private void idle(boolean atTheEnd) throws SQLException {
        if (open) {
            tenure.database().execute("SELECT 1");
            return;
        }
        var unused = tenure.position().read();
        if (atTheEnd && !troubled) {
            tenure.status().behindSince(0);
            tenure.status().copied(0);
        }
    }

    private void applyOrExplain(List<SchemaChange> batch) throws SQLException, InterruptedException {
        try {
            apply(batch);
        } catch (Misfit e) {
            throw refused(String.valueOf(e.getMessage()));
        } catch (SQLException e) {
            throw refused(SqlRefusal.of(e).reason());
        }
    }

    private ConnectorProblem refused(String reason) {
        return new ConnectorProblem(
                "the copy refuses a transaction (" + reason + "): change the copy's column or constraint, or"
                        + " exclude the table. Or correct the source, purge " + spec.queue() + ", and " + NEW_SNAPSHOT);
    }

    private void apply(List<SchemaChange> batch) throws SQLException, InterruptedException, Misfit {
        if (batch.isEmpty()) {
            commitIfDue();
        }
        for (int i = 0; i < batch.size(); i++) {
            SchemaChange change = batch.get(i);
            due = null;
            if (!accepts(change)) {
                continue;
            } else if (!open) {
                begin(change);
            }
            writer.apply(change);
            if (change.op().equals(ChangeLayout.COMMIT) && !canJoinNext(batch, i)) {
                due = StreamMark.of(change.delivery(), change.seq());
                commitIfDue();
            }
        }
    }

    private void commitIfDue() throws SQLException, InterruptedException, Misfit {
        StreamMark position = due;
        if (position != null && writer.mayCommit()) {
            int rowCount = writer.commit(position);
            ledger.committed();
            tenure.status().copied(rowCount);
            open = false;
            due = null;
        }
    }

    private boolean accepts(SchemaChange change) throws SQLException {
        long offset = change.delivery().offset();
        boolean follows = lastSeq > 0 && change.seq() == lastSeq + 1 && offset == lastOffset + 1;
        if (!follows && open) {
            writer.rollback();
            open = false;
        }
        if (change.op().equals(ChangeLayout.ROLLBACK)) {
            lastSeq = 0;
            troubled = true;
            tenure.status().enter(ConnectorStatus.Phase.WAITING, "the capture prepares a new snapshot");
            return false;
        } else if (!follows && change.seq() != 1) {
            missing("message " + offset + " of " + spec.queue()
                    + (change.seq() == 0
                            ? " is not from a cdc with the setting tables, which must be the only publisher"
                            : " does not follow the last one that the sink has"));
            return false;
        }
        troubled = false;
        lastOffset = offset;
        lastSeq = change.seq();
        return true;
    }

    private void begin(SchemaChange first) throws SQLException {
        open = true;
        tenure.status().behindSince(first.delivery().timestampMs());
        // A sink that tries a refused transaction again is not healthy before it commits.
        if (tenure.status().phase() != ConnectorStatus.Phase.FAILING) {
            tenure.status().copied(0);
        }
        writer.begin();
    }

    /** Whether the batch has all of the next transaction, so that both can share one commit. */
    private static boolean canJoinNext(List<SchemaChange> batch, int commitIndex) {
        for (int i = commitIndex + 1; i < batch.size(); i++) {
            if (batch.get(i).describesTables()
                    || batch.get(i).seq() != batch.get(i - 1).seq() + 1) {
                return false;
            } else if (batch.get(i).op().equals(ChangeLayout.COMMIT)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void missing(String cause) {
        if (!troubled) {
            troubled = true;
            tenure.status()
                    .failed(
                            ConnectorStatus.Phase.FAILING,
                            cause + ". The sink continues at the next snapshot, which must fit the stream's retention: "
                                    + NEW_SNAPSHOT);
        }
    }

    @Override
    public String afterRestore() {
        return "to replace all rows of the copy, " + NEW_SNAPSHOT
                + "; then, in the sink's database, DELETE FROM sluice_positions WHERE connector = '" + spec.name()
                + "'";
    }
}
