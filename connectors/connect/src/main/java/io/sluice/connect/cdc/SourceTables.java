package io.sluice.connect.cdc;

import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.postgres.PgCatalog;
import io.sluice.connect.postgres.Publication;
import io.sluice.connect.postgres.ReplicationSlot;
import io.sluice.connect.postgres.TableChecks;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.connect.settings.TablePatterns;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The tables that a capture's settings choose, with their publication and slot.
 *
 * @param patterns null with the setting {@code table}
 * @param pauses whether a table with a problem is paused; otherwise it stops the capture
 */
record SourceTables(ConnectorSpec spec, @Nullable TablePatterns patterns, boolean pauses) {
    /** The name of publication and slot. */
    String name() {
        return "sluice_" + spec.name().replace('-', '_');
    }

    Publication publication(SqlSession session) {
        return new Publication(session, name());
    }

    ReplicationSlot slot(SqlSession session) {
        return new ReplicationSlot(session, name());
    }

    ChangeMessages messages() {
        return new ChangeMessages(spec.hasManyTables());
    }

    PgCatalog read(SqlSession session) throws SQLException {
        return patterns == null ? PgCatalog.of(session, name(), spec.table()) : PgCatalog.of(session, name(), patterns);
    }

    /** @param marks each table keeps the unique index that is its key in these */
    PgCatalog read(SqlSession session, Map<String, TableMark> marks) throws SQLException {
        PgCatalog catalog = read(session);
        return catalog.with(catalog.tables().stream()
                .map(table ->
                        marks.getOrDefault(table.fullName(), TableMark.PAUSED).withItsKey(table))
                .toList());
    }

    /** Throws the first problem of any table, and changes nothing. */
    void check(SqlSession session, PgCatalog catalog) throws SQLException {
        new TableChecks(session, spec.hasManyTables()).check(catalog);
        publication(session).check(catalog.tables());
    }

    /**
     * Pauses the tables that have a problem, or throws the first problem if none may be paused. Changes nothing.
     *
     * @param known further problems, by {@code schema.table}
     */
    TableChoice choose(SqlSession session, Map<String, TableMark> marks, Map<String, String> known)
            throws SQLException {
        PgCatalog catalog = read(session, marks);
        Map<String, String> problems = new HashMap<>(known);
        if (pauses) {
            problems.putAll(new TableChecks(session, true).problems(catalog));
            problems.putAll(publication(session)
                    .problems(catalog.tables().stream()
                            .filter(table -> !problems.containsKey(table.fullName()))
                            .toList()));
        } else {
            check(session, catalog);
        }
        return TableChoice.of(catalog, problems);
    }

    /** Throws the first problem if all tables are paused. */
    void requireSome(SqlSession session, TableChoice choice) throws SQLException {
        if (choice.captured().tables().isEmpty()) {
            check(session, choice.all());
            String table = choice.paused().keySet().iterator().next();
            throw new ConnectorProblem(table + " is paused: " + choice.paused().get(table));
        }
    }

    ConnectorProblem lost() {
        return SourceBeat.needsSnapshot(
                spec.name(),
                "slot " + name() + " no longer has all changes, as after a failover, a"
                        + " restore of Sluice, or a drop of slot or publication");
    }
}
