package io.sluice.queuegroups.shard.leader;

import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a leader's search for stuck queues every few seconds, one walk at a time.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class BacklogWalks {
    private static final Logger LOG = LoggerFactory.getLogger(BacklogWalks.class);
    private static final long PAUSE_MS = 2_000;
    private static final long LONGEST_PAUSE_MS = 30_000;

    /** A long walk is followed by a long pause, so that walks take about 2 % of a thread at most. */
    private static final int PAUSE_FACTOR = 50;

    private final Recovery.Reads reads;
    private final LongSupplier clockMs;
    private long dueMs;

    /** @param clockMs the cluster's clock */
    BacklogWalks(Recovery.Reads reads, LongSupplier clockMs) {
        this.reads = reads;
        this.clockMs = clockMs;
    }

    void walkIfDue() {
        if (clockMs.getAsLong() < dueMs) {
            return;
        }
        dueMs = Long.MAX_VALUE;
        step(clockMs.getAsLong());
    }

    /**
     * Runs one step as a separate task, so that recovery and responses to gateways can use the threads between the
     * steps.
     */
    private void step(long startMs) {
        reads.worker()
                .executeBlocking(() -> reads.machine().read(now -> reads.stats().walk(now, clockMs.getAsLong())), false)
                .onComplete(more -> {
                    if (more.failed()) {
                        LOG.error("the search for stuck queues failed, will try again", more.cause());
                        pause(LONGEST_PAUSE_MS);
                    } else if (more.result()) {
                        step(startMs);
                    } else {
                        pause(PAUSE_FACTOR * (clockMs.getAsLong() - startMs));
                    }
                });
    }

    private void pause(long wantedMs) {
        dueMs = clockMs.getAsLong() + Math.max(PAUSE_MS, Math.min(LONGEST_PAUSE_MS, wantedMs));
    }
}
