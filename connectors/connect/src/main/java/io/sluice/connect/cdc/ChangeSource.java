package io.sluice.connect.cdc;

import io.sluice.client.SluiceClient;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.QueueProbes;
import io.sluice.connect.run.TableConnector;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.connect.settings.YamlSection;
import io.sluice.protocol.Message;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a snapshot of a PostgreSQL table, and then each of its changes once.
 *
 * <p>The slot is made before the snapshot, and changes are read from the slot's beginning. So a row that an interrupted
 * snapshot has published gets its deletion too. The checkpoint is empty until a snapshot is complete.
 */
public final class ChangeSource implements TableConnector {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeSource.class);
    private static final long NUDGE_NS = TimeUnit.SECONDS.toNanos(5);

    /** Debezium sends heartbeats, but stops in silence if it cannot report a position to the slot. */
    private static final int MAX_SILENT_NUDGES = 12;

    private final ConnectorSpec spec;

    public ChangeSource(String name, YamlSection settings) {
        spec = ConnectorSpec.of(name, settings);
        if (spec.database().dialect() != SqlDialect.POSTGRESQL
                || spec.database().toString().contains(",")) {
            throw settings.wrong(
                    "database", "cdc needs a jdbc:postgresql: URL with one host; others can use an outbox");
        }
    }

    @Override
    public ConnectorSpec spec() {
        return spec;
    }

    /** The tables that it captures. */
    public List<SqlTable> tables(SqlSession database) throws SQLException {
        return List.of(SqlTable.read(database, spec.table()));
    }

    @Override
    public void check(SqlSession database, SluiceClient client) throws SQLException {
        SqlTable table = SqlTable.read(database, spec.table());
        if (table.key().isEmpty()) {
            throw new ConnectorProblem("table " + table.name() + " has no primary key: add one");
        }
        database.execute("SELECT * FROM " + table.sql() + " LIMIT 0");
        ReplicationSlot.of(database, spec.name()).check(table);
        QueueProbes.requireQueue(client, spec.queue());
    }

    @Override
    public void run(Tenure tenure) throws Exception {
        SqlTable table = SqlTable.read(tenure.database(), spec.table());
        ReplicationSlot slot = ReplicationSlot.of(tenure.database(), spec.name());
        DebeziumSettings settings = new DebeziumSettings(spec, table, slot.name());
        if (tenure.checkpoint().value().isEmpty()) {
            slot.create(table);
            snapshot(tenure, settings, new WalMark(slot.take(), 0));
        }
        if (tenure.lasts()) {
            follow(tenure, settings, slot);
        }
    }

    private void snapshot(Tenure tenure, DebeziumSettings settings, WalMark start) throws Exception {
        LOG.info("{}: taking a snapshot of {}", spec.name(), spec.table());
        ChangeBatcher batcher = new ChangeBatcher(tenure, spec);
        try (DebeziumFeed feed = new DebeziumFeed(settings.snapshot())) {
            boolean complete = false;
            while (!complete && tenure.lasts()) {
                for (SourceRecord record : feed.next()) {
                    Message message = ChangeMessages.of(record);
                    // A heartbeat follows the last row, also that of an empty table.
                    Map<String, ?> offset = record.sourceOffset();
                    complete |= message == null
                            && (!offset.containsKey("snapshot")
                                    || Objects.equals(offset.get("snapshot_completed"), true));
                    batcher.add(message, complete ? start.toString() : "");
                }
                batcher.flush();
            }
        }
    }

    private void follow(Tenure tenure, DebeziumSettings settings, ReplicationSlot slot) throws Exception {
        WalMark published = WalMark.parse(tenure.checkpoint().value());
        if (slot.take() > published.commitLsn()) {
            throw slot.lost();
        }
        ChangeBatcher batcher = new ChangeBatcher(tenure, spec);
        WalMark read = new WalMark(published.commitLsn(), 0);
        long nudgeAtNs = System.nanoTime();
        int silentNudges = 0;
        try (DebeziumFeed feed = new DebeziumFeed(settings.changesFrom(published.commitLsn()))) {
            while (tenure.lasts()) {
                if (System.nanoTime() - nudgeAtNs >= 0) {
                    if (++silentNudges > MAX_SILENT_NUDGES) {
                        throw new SQLException("the replication stream is silent", "08006");
                    }
                    slot.check(settings.table());
                    slot.nudge();
                    nudgeAtNs = System.nanoTime() + NUDGE_NS;
                }
                for (SourceRecord record : feed.next()) {
                    Message message = ChangeMessages.of(record);
                    if (!(record.sourceOffset().get("lsn_commit") instanceof Long commitLsn)) {
                        throw new IllegalStateException("Debezium names no commit in " + record.sourceOffset());
                    }
                    silentNudges = 0;
                    read = read.then(commitLsn, message == null ? 0 : 1);
                    if (read.isAfter(published)) {
                        batcher.add(message, read.toString());
                    }
                }
                batcher.flush();
            }
        }
    }
}
