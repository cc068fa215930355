package io.sluice.connect.run;

import io.sluice.client.Checkpoint;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.connect.jdbc.PositionRow;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Gives a {@link TableConnector} its database session and its positions, and fences its predecessor. */
public record TableJob(TableConnector connector) implements Connector {
    /** Returns those of the connectors that have a database. */
    public static List<TableConnector> among(List<Connector> connectors) {
        return connectors.stream()
                .filter(TableJob.class::isInstance)
                .map(job -> ((TableJob) job).connector())
                .toList();
    }

    @Override
    public String name() {
        return connector.spec().name();
    }

    @Override
    public String positions() {
        return connector.spec().positions();
    }

    @Override
    public void check(SluiceClient client, List<Connector> together) throws SQLException {
        ConnectorSpec spec = connector.spec();
        try (SqlSession database = spec.database().open()) {
            spec.row(database).checkRights();
            var unused = spec.row(database).checkpointId();
            connector.check(database, client);
            connector.checkRights(database, client);
            connector.checkRoom(
                    database, among(together).stream().map(TableConnector::spec).toList());
        }
    }

    @Override
    public void run(SluiceClient client, ConnectorStatus status, BooleanSupplier wanted) throws Exception {
        ConnectorSpec spec = connector.spec();
        try (SqlSession database = spec.database().open()) {
            PositionRow position = spec.row(database);
            String id = position.checkpointId();
            connector.check(database, client);
            database.rollback();
            if (id == null) {
                position.prepare();
                id = Checkpoint.create(client, spec.positions(), spec.name());
                position.create(id);
            } else {
                // After a restore or a purge. Each connector finds by its row that it has run before.
                var unused = Checkpoint.createIfGone(client, spec.positions(), id);
            }
            // It ends with the client.
            Checkpoint checkpoint = Checkpoint.open(client, spec.positions(), id);
            position.claim(id);
            connector.run(new Tenure(client, checkpoint, database, position, status, wanted));
        }
    }

    @Override
    public String describe(Throwable failure) {
        String text;
        if (failure instanceof SluiceException) {
            text = "Sluice: " + failure.getMessage();
        } else if (failure instanceof SQLException) {
            text = "database " + connector.spec().database() + ": " + failure.getMessage();
        } else if (failure.getCause() != null) {
            return describe(failure.getCause());
        } else {
            text = failure instanceof ConnectorProblem ? String.valueOf(failure.getMessage()) : failure.toString();
        }
        return connector.spec().database().redact(text).lines().findFirst().orElse("");
    }
}
