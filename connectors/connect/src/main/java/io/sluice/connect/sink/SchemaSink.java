package io.sluice.connect.sink;

import io.sluice.client.SluiceClient;
import io.sluice.connect.compare.CopyTarget;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.QueueProbes;
import io.sluice.connect.run.TableConnector;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.connect.settings.TablePatterns;
import io.sluice.connect.settings.YamlSection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Applies the transactions that a capture of many tables has published: each whole, once, and in order. */
public final class SchemaSink implements TableConnector, CopyTarget {
    private final ConnectorSpec spec;
    private final SchemaSettings settings;

    public SchemaSink(String name, YamlSection section) {
        spec = ConnectorSpec.of(
                name, section, "tables", "exclude", "schema", "create", "round", "allowTriggers", "changeKeys");
        settings = SchemaSettings.of(section);
        if (spec.database().dialect() == SqlDialect.H2) {
            throw section.wrong(
                    "database", "a sink with tables needs PostgreSQL or MariaDB; for H2, give table and columns");
        } else if (settings.allowTriggers() && spec.database().dialect() == SqlDialect.POSTGRESQL) {
            throw section.wrong(
                    "allowTriggers", "is for MariaDB; in PostgreSQL, use ALTER TABLE ... ENABLE ALWAYS TRIGGER");
        }
    }

    @Override
    public ConnectorSpec spec() {
        return spec;
    }

    @Override
    public @Nullable Copy copyOf(SqlSession target, SqlTable source) throws SQLException {
        String name = source.schema() + "." + source.name();
        Map<String, String> columns = new LinkedHashMap<>();
        source.columns().forEach(column -> columns.put(column.name(), column.name()));
        return settings.tables().matches(name) ? new Copy(settings.findCopy(target, name), columns) : null;
    }

    @Override
    public void check(SqlSession database, SluiceClient client) {
        QueueProbes.requireQueue(client, spec.queue());
        QueueProbes.requireUndivided(client, spec.queue());
        if (!QueueProbes.canSeek(client, spec.queue(), 1)) {
            throw new ConnectorProblem(spec.queue() + " must be a stream that the API key may consume:"
                    + " check the API key, or run `sluice queue put "
                    + spec.queue() + " --set form=stream`");
        }
    }

    /** Only the stream says which tables the source has. So this tries all tables of the target that match. */
    @Override
    public void checkRights(SqlSession database, SluiceClient client) throws SQLException {
        CopyTables copies = new CopyTables(database, settings, table -> ColumnValues.Rounding.REFUSE);
        List<List<String>> present = database.rows(
                database.dialect() == SqlDialect.MARIADB
                        ? "SELECT table_schema, table_name FROM information_schema.tables"
                                + " WHERE table_type = 'BASE TABLE'"
                        : "SELECT nspname, relname FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace"
                                + " WHERE relkind IN ('r', 'p') AND NOT relispartition"
                                + " AND nspname !~ '^(pg_|information_schema$)'");
        for (TablePatterns.Entry entry : settings.tables().included()) {
            String pattern = entry.text().contains(".") ? entry.text() : "public." + entry.text();
            boolean found = false;
            for (List<String> table : present) {
                boolean keepsSchema = settings.schema().isEmpty() && database.dialect() == SqlDialect.POSTGRESQL;
                String source =
                        (keepsSchema ? table.get(0) : pattern.substring(0, pattern.indexOf('.'))) + "." + table.get(1);
                if (entry.matches(source)
                        && settings.tables().matches(source)
                        && !table.get(1).equals("sluice_positions")
                        && settings.schemaOf(database, source).equals(table.get(0))) {
                    copies.requireRights(source);
                    found = true;
                }
            }
            if (settings.create()) {
                database.requireCreate(settings.schemaOf(database, pattern), "tables");
            } else if (!found) {
                throw new ConnectorProblem("the user sees no table " + settings.copyOf(database, pattern)
                        + ": create it, or set create: true");
            }
        }
        SinkFeed.requirePrefetch(client, spec);
    }

    @Override
    public void checkRoom(SqlSession database, List<ConnectorSpec> together) {
        new OwnSource(database, spec, settings).refuseAmong(together);
    }

    @Override
    public void run(Tenure tenure) throws SQLException, InterruptedException, ExecutionException {
        new SchemaReplay(tenure, spec, settings).run();
    }
}
