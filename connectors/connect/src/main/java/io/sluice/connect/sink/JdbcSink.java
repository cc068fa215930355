package io.sluice.connect.sink;

import io.sluice.client.SluiceClient;
import io.sluice.connect.compare.CopyTarget;
import io.sluice.connect.jdbc.RowStatements;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.PublishProbe;
import io.sluice.connect.run.QueueProbes;
import io.sluice.connect.run.TableConnector;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.YamlSection;
import io.sluice.connect.sink.SinkSettings.Mode;
import io.sluice.connect.sink.SinkTable.MappedRow;
import io.sluice.protocol.Message;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Inserts, updates and deletes rows for the messages of a queue. A stream's messages take effect exactly once. */
public final class JdbcSink implements TableConnector, CopyTarget {
    /** How long a sink relies on what it has read of a table's definition. */
    static final long DEFINITION_NS = TimeUnit.SECONDS.toNanos(5);

    private final ConnectorSpec spec;
    private final SinkSettings settings;

    public JdbcSink(String name, YamlSection section) {
        spec = ConnectorSpec.of(
                name,
                section,
                "mode",
                "columns",
                "form",
                "deadLetters",
                "skipMissing",
                "truncate",
                "allowMissingFields",
                "round");
        settings = SinkSettings.of(section);
    }

    @Override
    public ConnectorSpec spec() {
        return spec;
    }

    @Override
    public void check(SqlSession database, SluiceClient client) throws SQLException {
        var unused = new SinkTable(database, spec, settings, ColumnValues.Rounding.REFUSE);
        QueueProbes.requireQueue(client, spec.queue());
        QueueProbes.requireUndivided(client, spec.queue());
        QueueProbes.requireQueue(client, settings.deadLetters());
        if (settings.readsStream()) {
            QueueProbes.requireStream(client, spec.queue());
        } else if (settings.form().equals("work")) {
            QueueProbes.requireWork(client, spec.queue());
        }
    }

    @Override
    public void checkRights(SqlSession database, SluiceClient client) throws SQLException {
        SinkTable table = new SinkTable(database, spec, settings, ColumnValues.Rounding.REFUSE);
        RowMapping mapping = table.mapping();
        RowStatements statements = table.statements();
        if (settings.mode() == Mode.UPSERT) {
            statements.requireRights(mapping.written(), "INSERT", "UPDATE", "DELETE");
        } else {
            statements.requireRights(mapping.written(), settings.mode().name());
        }
        SinkFeed.requirePrefetch(client, spec);
        PublishProbe.require(
                client,
                spec.positions(),
                settings.deadLetters(),
                Message.of("check").withKey("check"),
                "a dead letter");
    }

    /** Only the columns that take a whole field are copies. */
    @Override
    public Copy copyOf(SqlSession target, SqlTable source) throws SQLException {
        Map<String, String> columns = new LinkedHashMap<>();
        settings.columns().forEach((column, path) -> {
            String field = ValuePath.field(path);
            if (field != null && ValuePath.JSON_STEP.matcher(path).results().count() == 1) {
                columns.put(column, field);
            }
        });
        return new Copy(SqlTable.read(target, spec.table()), columns);
    }

    @Override
    public void run(Tenure tenure) throws SQLException, InterruptedException, ExecutionException {
        SinkTable table = new SinkTable(
                tenure.database(),
                spec,
                settings,
                ColumnValues.Rounding.of(settings.round(), tenure.status(), spec.table()));
        SinkProgress progress = new SinkProgress(tenure, spec, settings);
        TableWriter writer = new TableWriter(tenure, spec, settings, table, progress);
        SinkFeed<MappedRow> feed = new SinkFeed<>(tenure, spec, settings.form(), progress, table::map);
        while (tenure.lasts()) {
            List<MappedRow> batch = feed.next();
            if (batch.isEmpty()) {
                // So the health check shows a database that is away, also without messages.
                var unused = tenure.position().read();
                feed.reportIdle();
            } else {
                table.refreshIfOld();
                tenure.status().behindSince(batch.get(0).delivery().timestampMs());
                writer.write(batch);
            }
            feed.ack();
            progress.witnessIfDue();
        }
        progress.witness();
    }
}
