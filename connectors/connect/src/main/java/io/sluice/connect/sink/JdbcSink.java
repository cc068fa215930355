package io.sluice.connect.sink;

import io.sluice.client.SluiceClient;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.QueueProbes;
import io.sluice.connect.run.TableConnector;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.YamlSection;
import io.sluice.connect.sink.RowMapping.Mode;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/** Inserts, updates and deletes rows for the messages of a queue. A stream's messages take effect exactly once. */
public final class JdbcSink implements TableConnector {
    private final ConnectorSpec spec;
    private final Mode mode;
    private final SinkFeed.Reading reading;
    private final String deadLetters;
    private final Map<String, String> columns = new LinkedHashMap<>();

    public JdbcSink(String name, YamlSection settings) {
        spec = ConnectorSpec.of(name, settings, "mode", "columns", "form", "deadLetters", "skipMissing");
        mode = Mode.valueOf(
                settings.choice("mode", "upsert", "insert", "delete").toUpperCase(Locale.ROOT));
        reading = new SinkFeed.Reading(
                settings.choice("form", "stream", "state", "topic", "work"),
                settings.choice("skipMissing", "false", "true").equals("true"));
        deadLetters = ConnectorSpec.sibling(settings, "deadLetters", "dead");
        if (mode == Mode.INSERT && !reading.isStream()) {
            throw settings.wrong(
                    "mode", "only a stream has the offsets to insert each message once: use one, or upsert");
        }
        YamlSection mapping = settings.section("columns");
        for (String column : mapping.names()) {
            var unused = mapping.checked(column, () -> ValuePath.parse(mapping.text(column)));
            columns.put(column, mapping.text(column));
        }
        if (columns.isEmpty()) {
            throw settings.wrong("columns", "name at least one");
        }
    }

    @Override
    public ConnectorSpec spec() {
        return spec;
    }

    @Override
    public void check(SqlSession database, SluiceClient client) throws SQLException {
        var unused = mapping(database);
        QueueProbes.requireQueue(client, spec.queue());
        QueueProbes.requireQueue(client, deadLetters);
        if (reading.isStream()) {
            QueueProbes.requireStream(client, spec.queue());
        } else if (reading.form().equals("work")) {
            QueueProbes.requireWork(client, spec.queue());
        }
    }

    private RowMapping mapping(SqlSession database) throws SQLException {
        return new RowMapping(database.dialect(), SqlTable.read(database, spec.table()), mode, columns);
    }

    @Override
    public void run(Tenure tenure) throws SQLException, InterruptedException, ExecutionException {
        RowMapping mapping = mapping(tenure.database());
        TableWriter writer = new TableWriter(tenure, spec, deadLetters, mapping);
        SinkFeed feed = new SinkFeed(tenure, spec, reading, mapping);
        while (tenure.lasts()) {
            List<RowChange> batch = feed.next();
            if (batch.isEmpty()) {
                // So the health check shows a database that is away, also without messages.
                var unused = tenure.position().read();
                tenure.status().copied(0);
            } else {
                writer.write(batch);
            }
            feed.ack();
        }
    }
}
