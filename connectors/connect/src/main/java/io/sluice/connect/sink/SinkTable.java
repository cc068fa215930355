package io.sluice.connect.sink;

import io.sluice.client.Delivery;
import io.sluice.connect.jdbc.RowStatements;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.jdbc.TableRules;
import io.sluice.connect.jdbc.UniqueKeys;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.sink.SinkSettings.Mode;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * What a sink for one table has read of that table's definition.
 *
 * <p><em>Invariants:</em> a message is refused only by a definition that was read after the message had arrived, and so
 * after it was published. <em>Confined to:</em> the connector's thread, except for {@link #map}.
 */
final class SinkTable {
    /** Refused messages wait so long for the next reading, which then serves all that have arrived. */
    private static final long MAX_PAUSE_MS = 250;
    /** Small batches have a small prefetch, which a long pause would throttle. */
    private static final long PAUSE_MS_PER_ROW = 10;

    private final SqlSession session;
    private final ConnectorSpec spec;
    private final SinkSettings settings;
    private final ColumnValues.Rounding rounding;
    private volatile RowMapping mapping;
    private RowStatements statements;
    private List<String> typeIds;
    private long readNs = System.nanoTime();

    /** A message, and what it does to the table by one definition. */
    record MappedRow(RowChange change, RowMapping mapping, long arrivedNs) implements SinkFeed.Mapped {
        @Override
        public Delivery delivery() {
            return change.delivery();
        }

        @Override
        public int bodyBytes() {
            return change.bodyBytes();
        }
    }

    SinkTable(SqlSession session, ConnectorSpec spec, SinkSettings settings, ColumnValues.Rounding rounding)
            throws SQLException {
        this.session = session;
        this.spec = spec;
        this.settings = settings;
        this.rounding = rounding;
        SqlTable table = read();
        this.typeIds = typeIds(table);
        this.mapping = new RowMapping(session.dialect(), table, settings, rounding);
        this.statements = statements(table);
    }

    RowMapping mapping() {
        return mapping;
    }

    RowStatements statements() {
        return statements;
    }

    MappedRow map(Delivery delivery) {
        RowMapping present = mapping;
        return new MappedRow(present.map(delivery), present, System.nanoTime());
    }

    boolean isCurrent(MappedRow row) {
        return row.mapping().equals(mapping);
    }

    /** Maps the message again if the definition has changed since. */
    MappedRow current(MappedRow row) {
        return isCurrent(row) ? row : new MappedRow(mapping.map(row.delivery()), mapping, row.arrivedNs());
    }

    /** Whether the refusal of this message stands. If not, the table has changed, and it gets another attempt. */
    boolean confirmsRefusal(MappedRow row) throws SQLException, InterruptedException {
        if (readNs - row.arrivedNs() <= 0) {
            long pauseMs = Math.min(MAX_PAUSE_MS, PAUSE_MS_PER_ROW * spec.batchSize());
            TimeUnit.NANOSECONDS.sleep(readNs + TimeUnit.MILLISECONDS.toNanos(pauseMs) - System.nanoTime());
            refresh();
        }
        return isCurrent(row);
    }

    void refreshIfOld() throws SQLException {
        if (System.nanoTime() - readNs > JdbcSink.DEFINITION_NS) {
            refresh();
        }
    }

    private void refresh() throws SQLException {
        readNs = System.nanoTime();
        SqlTable table = read();
        List<String> ids = typeIds(table);
        if (table.equals(mapping.table())
                && ids.equals(typeIds)
                && TableRules.read(session, table).equals(statements.rules())) {
            return;
        }
        if (session.dialect() == SqlDialect.POSTGRESQL) {
            // The parameters of a prepared statement keep the types that their columns had.
            session.execute("DEALLOCATE ALL");
        }
        typeIds = ids;
        mapping = new RowMapping(session.dialect(), table, settings, rounding);
        statements = statements(table);
    }

    private SqlTable read() throws SQLException {
        SqlTable table = SqlTable.read(session, spec.table());
        return settings.mode() == Mode.INSERT
                ? table
                : UniqueKeys.keyed(
                        session,
                        table,
                        column -> settings.columns().keySet().stream().anyMatch(column.name()::equalsIgnoreCase));
    }

    /** They show a type that has replaced another one of the same name, as migrations do with enums. */
    private List<String> typeIds(SqlTable table) throws SQLException {
        return session.dialect() == SqlDialect.POSTGRESQL
                ? session.row(
                        "SELECT array_agg(atttypid ORDER BY attnum) FROM pg_attribute"
                                + " JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace"
                                + " WHERE nspname = ? AND relname = ?",
                        table.schema(),
                        table.name())
                : List.of();
    }

    private RowStatements statements(SqlTable table) throws SQLException {
        RowStatements made = new RowStatements(session, table, true);
        if (settings.mode() == Mode.UPSERT) {
            made.requireUpserts();
        }
        return made;
    }
}
