package io.sluice.app.cluster;

import io.sluice.queuegroups.api.ClusterClock;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out what time it is when a node starts: nothing may go by this node's own clock alone. */
final class StartTime {
    private static final Logger LOG = LoggerFactory.getLogger(StartTime.class);
    /** The clocks of all voters are waited for so long, then those of a majority will do. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long POLL_MS = 20;

    private StartTime() {}

    /**
     * Blocks until the cluster's time is set; without a majority, for as long as that takes.
     *
     * @param voters of the control shard
     * @param muteControl is told to keep this node from leading the control log while it hears nobody on the event bus.
     *     As the leader, it would get no request, and keep the other nodes from starting
     */
    static void await(ClusterClock clock, String self, List<String> voters, Consumer<Boolean> muteControl)
            throws IOException {
        List<String> others =
                voters.stream().filter(voter -> !voter.equals(self)).toList();
        long beganNs = System.nanoTime();
        boolean told = false;
        while (!clock.begin(others, System.nanoTime() - beganNs > PATIENCE_NS)) {
            if (!told && System.nanoTime() - beganNs > 2 * PATIENCE_NS) {
                LOG.warn(
                        "waiting for a majority of {} to report their clocks. If this continues, start the"
                                + " missing nodes",
                        voters);
                told = true;
                muteControl.accept(true);
            }
            pause();
        }
        if (told) {
            muteControl.accept(false);
        }
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(POLL_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while starting", e);
        }
    }
}
