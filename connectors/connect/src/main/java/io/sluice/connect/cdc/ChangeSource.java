package io.sluice.connect.cdc;

import io.sluice.client.SluiceClient;
import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.jdbc.UniqueKeys;
import io.sluice.connect.postgres.PgCatalog;
import io.sluice.connect.postgres.PgQueries;
import io.sluice.connect.postgres.PgSnapshot;
import io.sluice.connect.postgres.PgTable;
import io.sluice.connect.postgres.ReplicationSlot;
import io.sluice.connect.postgres.WalStream;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.PublishProbe;
import io.sluice.connect.run.QueueProbes;
import io.sluice.connect.run.TableConnector;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.connect.settings.TablePatterns;
import io.sluice.connect.settings.YamlSection;
import io.sluice.protocol.Message;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Publishes a snapshot of PostgreSQL tables, and then each of their changes once. A table whose rows have changed
 * without events gets a new snapshot.
 */
public final class ChangeSource implements TableConnector {
    private final ConnectorSpec spec;
    private final SourceTables source;
    private final OversizedRows oversized;

    public ChangeSource(String name, YamlSection settings) {
        spec = ConnectorSpec.of(name, settings, "tables", "exclude", "pauseTables");
        if (spec.database().dialect() != SqlDialect.POSTGRESQL
                || spec.database().toString().contains(",")) {
            throw settings.wrong(
                    "database", "cdc needs a jdbc:postgresql: URL with one host; others can use an outbox");
        }
        for (String setting : List.of("exclude", "pauseTables")) {
            if (!spec.hasManyTables() && settings.names().contains(setting)) {
                throw settings.wrong(setting, "needs the setting tables");
            }
        }
        boolean pauses = spec.hasManyTables()
                && settings.choice("pauseTables", "true", "false").equals("true");
        source = new SourceTables(spec, spec.hasManyTables() ? TablePatterns.of(settings) : null, pauses);
        oversized = new OversizedRows(source);
    }

    @Override
    public ConnectorSpec spec() {
        return spec;
    }

    /** Its tables. @param hidden gets those of a list whose rows the user may not all read */
    public List<SqlTable> tables(SqlSession database, List<SqlTable> hidden) throws SQLException {
        List<SqlTable> tables = new ArrayList<>();
        for (PgTable table : source.read(database).tables()) {
            SqlTable found = UniqueKeys.keyed(database, SqlTable.read(database, table.fullName()));
            if (spec.hasManyTables() && (!table.readable() || table.filtered())) {
                hidden.add(found);
            } else {
                tables.add(found);
            }
        }
        return tables;
    }

    @Override
    public void check(SqlSession database, SluiceClient client) throws SQLException {
        PgQueries.setUp(database);
        source.slot(database).check();
        source.requireSome(database, source.choose(database, Map.of(), Map.of()));
        QueueProbes.requireQueue(client, spec.queue());
        if (spec.hasManyTables() && QueueProbes.isState(client, spec.queue())) {
            throw new ConnectorProblem(
                    spec.queue() + " is a state queue, which would keep one row of each table: use a stream");
        }
    }

    @Override
    public void checkRoom(SqlSession database, List<ConnectorSpec> together) throws SQLException {
        source.slot(database)
                .requireRoomFor(together.stream()
                        .filter(other -> other.type().equals(spec.type())
                                && server(other).equals(server(spec)))
                        .map(other -> new SourceTables(other, null, false).name())
                        .toList());
    }

    @Override
    public void checkRights(SqlSession database, SluiceClient client) throws SQLException {
        PgCatalog catalog = source.read(database);
        source.check(database, catalog);
        ReplicationSlot slot = source.slot(database);
        if (!slot.isActive()) {
            WalStream.tryToConnect(spec.database());
        }
        if (SourceBeat.hasStarted(database, spec.name())
                && (slot.start() == ReplicationSlot.LOST
                        || !source.publication(database).exists())) {
            throw source.lost();
        }
        String subject = "a message";
        Message longest = ChangeMessages.marker(ChangeLayout.COMMIT);
        for (PgTable table : catalog.tables()) {
            RowLayout layout = RowLayout.of(catalog, table);
            PgSnapshot.Rows rows = PgSnapshot.longestRow(database, table);
            for (PgSnapshot.Row row = rows.next(); row != null; row = rows.next()) {
                Message message = source.messages().row(ChangeLayout.SNAPSHOT, layout, row.values());
                if (message.body().length > longest.body().length) {
                    longest = message;
                    subject = layout.nameOf(row.values());
                }
            }
        }
        PublishProbe.require(client, spec.positions(), spec.queue(), longest, subject);
    }

    private static String server(ConnectorSpec spec) {
        return spec.database().toString().replaceFirst("[^/:]*$", "");
    }

    @Override
    public void run(Tenure tenure) throws SQLException, InterruptedException {
        try {
            ChangeBatcher batcher = new ChangeBatcher(tenure, spec, new CaptureStart(tenure, source).find());
            TableWatch watch = new TableWatch(tenure, source, batcher, oversized);
            while (tenure.lasts()) {
                watch.inspect();
                if (watch.isSnapshotDue()) {
                    new SnapshotPublisher(tenure, source, batcher, watch).publish();
                } else {
                    new WalFollower(tenure, source, batcher, watch).follow();
                }
            }
        } catch (RunEnded e) {
            // The next run begins at the checkpoint.
            tenure.database().rollback();
        }
    }
}
