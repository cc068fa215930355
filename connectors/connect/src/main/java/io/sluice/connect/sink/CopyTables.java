package io.sluice.connect.sink;

import io.sluice.connect.jdbc.ForeignKey;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What a {@link SchemaSink} has read of its database's catalogue. <em>Confined to:</em> the connector's thread. */
final class CopyTables {
    /** A large catalogue is kept so many times as long as it took to read. */
    private static final int KEPT_TIMES = 20;

    private final SqlSession session;
    private final SchemaSettings settings;
    private final Function<String, ColumnValues.Rounding> rounding;
    private final boolean canSuspend;
    private final Map<String, CopyTable> bySource = new ConcurrentHashMap<>();
    private @Nullable List<ForeignKey> foreignKeys;
    private long expiresNs = System.nanoTime();

    /** Ends the open transaction. */
    CopyTables(SqlSession session, SchemaSettings settings, Function<String, ColumnValues.Rounding> rounding)
            throws SQLException {
        this.session = session;
        this.settings = settings;
        this.rounding = rounding;
        this.canSuspend = KeyChecks.canSuspend(session);
    }

    boolean canSuspend() {
        return canSuspend;
    }

    /** @param source {@code schema.table} */
    CopyTable get(String source) throws SQLException {
        CopyTable copy = bySource.get(source);
        if (copy == null) {
            long startNs = System.nanoTime();
            copy = read(source);
            bySource.put(source, copy);
            expiresNs += KEPT_TIMES * (System.nanoTime() - startNs);
        }
        return copy;
    }

    /** Null unless it has been read. Any thread may ask. */
    @Nullable
    CopyTable known(String source) {
        return bySource.get(source);
    }

    private CopyTable read(String source) throws SQLException {
        SqlTable table = settings.findCopy(session, source);
        if (table == null) {
            throw new ConnectorProblem("the table " + settings.copyOf(session, source)
                    + " is missing, or hidden from the database user: restore it,"
                    + " or exclude it. To copy it again, purge the stream, and " + SchemaReplay.NEW_SNAPSHOT);
        } else if (table.key().isEmpty()) {
            throw new ConnectorProblem(
                    "table " + table.name() + " has no primary key: add that of the source, or exclude the table");
        }
        CopyTable copy = new CopyTable(session, table, foreignKeys(), rounding.apply(table.name()));
        copy.statements().requireUpserts();
        requireNoTrigger(table, copy.statements().rules().trigger());
        return copy;
    }

    List<ForeignKey> foreignKeys() throws SQLException {
        if (foreignKeys == null) {
            foreignKeys = ForeignKey.readAll(session);
        }
        return foreignKeys;
    }

    private void requireNoTrigger(SqlTable table, String trigger) throws SQLException {
        String cause = "trigger " + trigger + " of " + table.name() + " could make the copy differ: ";
        if (!trigger.isEmpty() && session.dialect() == SqlDialect.MARIADB && !settings.allowTriggers()) {
            throw new ConnectorProblem(cause + "drop it, or set allowTriggers: true");
        } else if (!trigger.isEmpty() && !canSuspend) {
            throw new ConnectorProblem(cause + "disable it, or " + KeyChecks.grant(session));
        }
    }

    void requireRights(String source) throws SQLException {
        CopyTable copy = get(source);
        copy.statements()
                .requireRights(
                        copy.table().columns().stream()
                                .filter(column -> !column.isComputed())
                                .toList(),
                        "INSERT",
                        "UPDATE",
                        "DELETE");
    }

    void forgetIfOld() {
        if (System.nanoTime() - expiresNs >= 0) {
            forget();
        }
    }

    void forget() {
        bySource.clear();
        foreignKeys = null;
        expiresNs = System.nanoTime() + JdbcSink.DEFINITION_NS;
    }
}
