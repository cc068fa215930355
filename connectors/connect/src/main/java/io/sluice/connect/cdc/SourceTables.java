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
import org.jspecify.annotations.Nullable;

/**
 * The tables that a capture's settings choose, with their publication and slot.
 *
 * @param patterns null with the setting {@code table}
 */
record SourceTables(ConnectorSpec spec, @Nullable TablePatterns patterns) {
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

    /** Throws the first problem, and changes nothing. */
    PgCatalog check(SqlSession session) throws SQLException {
        PgCatalog catalog = read(session);
        new TableChecks(session, spec.hasManyTables()).check(catalog);
        publication(session).check(catalog.tables());
        return catalog;
    }

    /** Returns the tables once all of them are published. */
    PgCatalog publish(SqlSession session) throws SQLException {
        PgCatalog catalog = check(session);
        while (publication(session).align(catalog.tables())) {
            catalog = check(session);
        }
        return catalog;
    }

    ConnectorProblem lost() {
        return SourceBeat.needsSnapshot(
                spec.name(),
                "slot " + name() + " no longer has all changes, as after a failover, a"
                        + " restore of Sluice, or a drop of slot or publication");
    }
}
