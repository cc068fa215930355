package io.sluice.connect.sink;

import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;

/** Refuses a sink that would write the tables from which its changes come, and so overwrite them without end. */
record OwnSource(SqlSession target, ConnectorSpec sink, SchemaSettings settings) {
    /** A dump of the source has its positions too, but not its slot. */
    private static final String CAPTURE = """
            SELECT connector FROM sluice_positions
              JOIN pg_replication_slots ON slot_name = 'sluice_' || replace(connector, '-', '_')
             WHERE database = current_database() AND subject = 'cdc * ' || ?""";

    /** For connectors that may not have run yet. */
    void refuseAmong(List<ConnectorSpec> together) {
        for (ConnectorSpec other : together) {
            if (settings.schema().isEmpty()
                    && other.type().equals("cdc")
                    && other.queue().equals(sink.queue())
                    && other.database().url().equals(sink.database().url())) {
                throw problem(other.name());
            }
        }
    }

    /** @param sources the tables of a snapshot */
    void refuse(Collection<String> sources) throws SQLException {
        List<String> capture =
                target.dialect() == SqlDialect.POSTGRESQL ? target.row(CAPTURE, sink.queue()) : List.of();
        for (String source : sources) {
            if (!capture.isEmpty() && settings.copyOf(target, source).equals(source)) {
                throw problem(capture.get(0));
            }
        }
    }

    private static ConnectorProblem problem(String capture) {
        return new ConnectorProblem("the sink would overwrite the tables that '" + capture
                + "' reads: give it another database, or another schema");
    }
}
