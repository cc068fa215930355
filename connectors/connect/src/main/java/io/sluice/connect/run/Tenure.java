package io.sluice.connect.run;

import io.sluice.client.Checkpoint;
import io.sluice.client.SluiceClient;
import io.sluice.connect.jdbc.PositionRow;
import io.sluice.connect.jdbc.SqlSession;
import java.util.function.BooleanSupplier;

/**
 * What an instance has while it is the active one. Both {@code checkpoint} and {@code position} refuse its commits once
 * another instance has taken over. <em>Confined to:</em> the connector's thread.
 */
public record Tenure(
        SluiceClient client,
        Checkpoint checkpoint,
        SqlSession database,
        PositionRow position,
        ConnectorStatus status,
        BooleanSupplier wanted) {
    /** False once the process stops or the lease is lost. */
    public boolean lasts() {
        return wanted.getAsBoolean();
    }
}
