package io.sluice.connect.cdc;

import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.postgres.DebeziumSettings;
import io.sluice.connect.postgres.PgTable;
import io.sluice.connect.postgres.WalListener;
import io.sluice.connect.postgres.WalStream;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.Message;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the changes of a slot until a snapshot is due. <em>Confined to:</em> the connector's thread. */
final class WalFollower implements WalListener {
    private static final Logger LOG = LoggerFactory.getLogger(WalFollower.class);

    private static final long MIN_TICK_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_TICK_NS = TimeUnit.SECONDS.toNanos(10);

    /** A large catalogue is read less often, so that it takes a small part of the time. */
    private static final int INSPECTION_SHARE = 20;

    /** Debezium sends heartbeats, but stops in silence if it cannot report a position to the slot. */
    private static final int MAX_SILENT_TICKS = 60;

    private static final String UNDEFINED_OBJECT = "42704";

    private final Tenure tenure;
    private final SourceTables source;
    private final ChangeBatcher batcher;
    private final TableWatch watch;
    private final boolean many;
    private final Set<List<String>> typesAtStart;
    private final Set<String> strangers = new HashSet<>();
    private final Map<String, Relation> relations = new HashMap<>();

    /** Has null for a table that is published, but not captured. */
    private final Map<String, @Nullable ChangedRows> readers = new HashMap<>();

    private long tickAtNs = System.nanoTime() + MIN_TICK_NS;
    private int silentTicks;

    /** Whether the catalogue was read after the present batch of events arrived. */
    private boolean inspected;

    /** Whether a transaction has arrived. Until then the connector does not call itself active. */
    private boolean flowing;

    private int xid;
    private long eventCount;
    private AddedKeys addedKeys = new AddedKeys();

    WalFollower(Tenure tenure, SourceTables source, ChangeBatcher batcher, TableWatch watch) {
        this.tenure = tenure;
        this.source = source;
        this.batcher = batcher;
        this.watch = watch;
        this.typesAtStart = types();
        this.many = source.spec().hasManyTables();
    }

    void follow() throws SQLException, InterruptedException {
        // This refuses an instance that was replaced, before it ends its successor's stream.
        var unused = tenure.position().read();
        source.slot(tenure.database()).take();
        source.slot(tenure.database()).nudge();
        PgTable first = watch.catalog().tables().get(0);
        DebeziumSettings settings = new DebeziumSettings(
                source.spec().database(), source.name(), many || first.kind().equals("p") ? "" : first.fullName());
        try (WalStream stream = new WalStream(settings, batcher.position().wal().lsn())) {
            batcher.attendWith(waiting -> stream.confirm(batcher.storedLsn()));
            while (tenure.lasts() && (stream.isInTransaction() || !watch.isSnapshotDue())) {
                inspected = false;
                if (stream.read(this)) {
                    silentTicks = 0;
                } else if (!stream.isInTransaction()) {
                    tenure.status().behindSince(0);
                }
                if (System.nanoTime() - tickAtNs >= 0) {
                    tick();
                } else if (!batcher.isEmpty()) {
                    batcher.flush();
                }
            }
            batcher.attendWith(waiting -> {});
        } catch (ExecutionException e) {
            throw explain(e);
        }
    }

    /** Throws a failure of the database, and returns any other with its remedy. */
    private ConnectorProblem explain(Throwable failure) throws SQLException {
        if (failure instanceof SQLException sql) {
            // The slot cannot read changes from a time without its publication.
            if (UNDEFINED_OBJECT.equals(sql.getSQLState())) {
                return source.lost();
            }
            throw sql;
        }
        return failure.getCause() != null
                ? explain(failure.getCause())
                : SourceBeat.needsSnapshot(
                        source.spec().name(),
                        "Debezium cannot read the next change, which may be from before its column got another type ("
                                + failure.toString().replace('\n', ' ') + ")");
    }

    private Set<List<String>> types() {
        return watch.catalog().tables().stream()
                .map(watch.catalog()::typeDefinitions)
                .collect(Collectors.toSet());
    }

    private void inspect() throws SQLException, InterruptedException {
        watch.inspect();
        readers.clear();
        inspected = true;
        // At a new label of an enum, Debezium takes a table's columns from the catalogue, and may then mix up their
        // values.
        if (types().stream().anyMatch(labels -> !labels.isEmpty() && !typesAtStart.contains(labels))) {
            batcher.flush();
            throw new RunEnded();
        }
        if (!watch.isConsistent()) {
            source.slot(tenure.database()).nudge();
        }
    }

    /** The flush lets the slot advance also while the tables are idle. */
    private void tick() throws SQLException, InterruptedException {
        if (++silentTicks > MAX_SILENT_TICKS) {
            throw new SQLException("the replication stream is silent", "08006");
        }
        long startNs = System.nanoTime();
        inspect();
        long pauseNs = Math.min(MAX_TICK_NS, INSPECTION_SHARE * (System.nanoTime() - startNs));
        if (flowing) {
            batcher.flush();
        }
        source.slot(tenure.database()).nudge();
        tickAtNs = System.nanoTime() + Math.max(MIN_TICK_NS, pauseNs);
    }

    @Override
    public void begin(int id, long committedMs) {
        xid = id;
        addedKeys = new AddedKeys();
        tenure.status().behindSince(committedMs);
    }

    @Override
    public void relation(Relation relation) throws SQLException, InterruptedException {
        relations.put(relation.table(), relation);
        readers.remove(relation.table());
        if (!inspected) {
            inspect();
        }
    }

    @Override
    public void change(Change change) throws SQLException, InterruptedException {
        ChangedRows rows = readerOf(change.table());
        if (isDone()) {
            if (rows != null && rows.defersKey()) {
                requireDistinctKeys(rows, rows.messagesOf(change));
            }
            return;
        } else if (rows == null || isCovered(rows.layout().table())) {
            publish(List.of(), null);
            return;
        }
        RowLayout layout = rows.layout();
        List<@Nullable String> row = change.after();
        List<Message> messages = rows.messagesOf(change);
        requireDistinctKeys(rows, messages);
        publish(messages, row == null ? null : () -> adviceFor(layout, row));
    }

    private void requireDistinctKeys(ChangedRows rows, List<Message> messages)
            throws SQLException, InterruptedException {
        if (rows.defersKey() && addedKeys.isAmbiguous(messages)) {
            if (!batcher.isEmpty()) {
                batcher.flush();
            }
            throw SourceBeat.needsSnapshot(
                    source.spec().name(),
                    "two rows of " + rows.layout().table() + " may have shared the key "
                            + messages.get(0).key() + ", which a primary key that is NOT DEFERRABLE would prevent");
        }
    }

    private @Nullable String adviceFor(RowLayout layout, List<@Nullable String> row) {
        TableMark mark = batcher.position().tables().get(layout.table());
        if (mark == null || mark.need() != SnapshotNeed.NONE) {
            return null;
        }
        watch.tooLarge(layout, row);
        return layout.nameOf(row)
                + " cannot be published. Raise the limit, or shorten the row and ask for a new snapshot: "
                + ChangeLayout.askForSnapshot(source.spec().name());
    }

    private @Nullable ChangedRows readerOf(String leaf) throws SQLException {
        if (!readers.containsKey(leaf)) {
            PgTable table = watch.catalog().rootOf(leaf);
            if (table == null && strangers.add(leaf)) {
                LOG.warn(
                        "{}: skips the changes of {}, which is not among its tables now",
                        source.spec().name(),
                        leaf);
            }
            Relation relation = Objects.requireNonNull(relations.get(leaf));
            readers.put(
                    leaf,
                    table == null
                            ? null
                            : new ChangedRows(tenure.database(), watch, table, relation, source.messages()));
        }
        return readers.get(leaf);
    }

    @Override
    public void truncate(Set<String> leaves) throws SQLException, InterruptedException {
        if (isDone()) {
            return;
        }
        List<PgTable> emptied = new ArrayList<>();
        for (PgTable table : watch.catalog().tables()) {
            long count = table.leaves().stream()
                    .filter(leaf -> leaves.contains(leaf.fullName()))
                    .count();
            if (count == 0 || isCovered(table.fullName())) {
                continue;
            } else if (count == table.leaves().size()) {
                emptied.add(table);
            } else {
                watch.require(table.fullName(), SnapshotNeed.ROWS, "has a partition that was truncated");
            }
        }
        publish(emptied.isEmpty() ? List.of() : List.of(source.messages().truncate(emptied)), null);
    }

    /** Counts an event, and returns whether an earlier run has published it. */
    private boolean isDone() {
        return ++eventCount <= batcher.position().wal().eventCount();
    }

    /** The capture of one table publishes each change, also if a snapshot has it. */
    private boolean isCovered(String table) {
        return many && batcher.position().snapshotCovers(table, xid);
    }

    private void publish(List<Message> messages, ChangeBatcher.@Nullable Oversize oversize)
            throws SQLException, InterruptedException {
        CapturePosition position = batcher.position();
        WalMark from = position.wal();
        WalMark done = new WalMark(from.lsn(), eventCount, Math.max(0, from.messageCount() - messages.size()));
        for (long i = from.messageCount(); i < messages.size(); i++) {
            WalMark after = i + 1 == messages.size() ? done : new WalMark(from.lsn(), eventCount - 1, i + 1);
            batcher.addRow(messages.get((int) i), position.at(after), oversize);
        }
        batcher.advance(position.at(done));
    }

    @Override
    public void commit(long lsn) throws SQLException, InterruptedException {
        // After a failure, the next change may fail again.
        if (!flowing && tenure.status().phase() != ConnectorStatus.Phase.FAILING) {
            tenure.status().copied(0);
        }
        flowing = true;
        WalMark wal = batcher.position().wal();
        // The transaction in which the last run ended is still to come.
        if (eventCount == 0 && wal.splitsTransaction()) {
            return;
        }
        eventCount = 0;
        batcher.advance(batcher.position().at(WalMark.at(lsn)));
        if (many && batcher.isOpen() && watch.isConsistent()) {
            batcher.add(ChangeMessages.marker(ChangeLayout.COMMIT), batcher.position());
        }
    }
}
