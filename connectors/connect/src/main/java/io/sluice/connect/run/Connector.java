package io.sluice.connect.run;

import io.sluice.client.SluiceClient;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BooleanSupplier;

/** What a {@link ConnectorRunner} runs. It relies on nothing from one run to the next. */
public interface Connector {
    String name();

    /** The address of the state queue for its lease and its checkpoints. */
    String positions();

    /**
     * Tries the settings, changes nothing, and throws the first problem.
     *
     * @param together all connectors of its file
     */
    void check(SluiceClient client, List<Connector> together) throws SQLException;

    /** Copies while it is wanted. After any exception it is run again, from the stored positions. */
    void run(SluiceClient client, ConnectorStatus status, BooleanSupplier wanted) throws Exception;

    /** Returns the text of a failure for the log, without secrets. */
    String describe(Throwable failure);
}
