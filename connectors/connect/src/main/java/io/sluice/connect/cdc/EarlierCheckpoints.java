package io.sluice.connect.cdc;

import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The checkpoints that a capture of the same name has left in Sluice. They are its only trace once the database is back
 * at a time before its first start.
 */
record EarlierCheckpoints(Tenure tenure, ConnectorSpec spec) {
    private static final long WAIT_MS = 60_000;

    /** Keys take turns. So all others have arrived when the present checkpoint has arrived so often. */
    private static final int TURNS = 3;

    /** Call it while the present checkpoint is empty. */
    boolean exist() throws SQLException, InterruptedException {
        String present = tenure.position().checkpointId();
        BlockingQueue<Delivery> arrivals = new LinkedBlockingQueue<>();
        ConsumerOptions options = ConsumerOptions.DEFAULT.withPrefetch(2, 0).withFilter(spec.name() + ".*");
        try (Consumer unused = tenure.client().consumer(spec.positions(), options, arrivals::add)) {
            int turns = 0;
            while (turns < TURNS) {
                Delivery next = tenure.client().pollUnlessHeld(arrivals, WAIT_MS);
                if (next == null) {
                    throw new ConnectorProblem(spec.positions() + " stopped delivering: resume it if it is paused");
                }
                next.ack();
                if (next.key().equals(present)) {
                    turns++;
                    tenure.checkpoint().commit(tenure.client().transaction(), "");
                    tenure.checkpoint().await();
                } else if (hasValue(next)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** The value follows a token and a space. */
    private static boolean hasValue(Delivery checkpoint) {
        return new String(checkpoint.body(), StandardCharsets.UTF_8).strip().contains(" ");
    }
}
