package io.sluice.log.raft;

import io.sluice.log.api.LogStatus;
import io.sluice.log.segment.SegmentStore;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees one replica's disk space while its node is short of it, whether the replica leads or follows. It starts a new
 * segment and takes snapshots, because only a snapshot frees the <em>dead</em> segments, which contain no live message.
 *
 * <p>That takes two snapshots: one finds the dead segments, and the next moves the log's start past them. Without new
 * entries, the second writes nothing, and no third follows. <em>Confined to:</em> the thread of {@link NodeDisk}.
 */
final class Reclaimer {
    private static final Logger LOG = LoggerFactory.getLogger(Reclaimer.class);
    private static final long MIN_PAUSE_NS = TimeUnit.SECONDS.toNanos(3);
    /** The pause after a snapshot, as a multiple of its duration, so that a large state is written less often. */
    private static final int PAUSE_PER_WORK = 10;

    private final RaftLog log;
    private final SegmentStore store;
    private volatile boolean working;
    private volatile long dueNs = System.nanoTime();

    Reclaimer(RaftLog log, SegmentStore store) {
        this.log = log;
        this.store = store;
    }

    boolean isClosed() {
        return log.isClosed();
    }

    /** Starts a snapshot if the disk is short of space, no snapshot of this class runs, and the pause has passed. */
    void step(boolean isShort) {
        long beganNs = System.nanoTime();
        if (!isShort || working || beganNs - dueNs < 0) {
            return;
        }
        LogStatus status = log.status();
        if (status.appliedIndex() < status.firstIndex()) {
            return;
        }
        try {
            store.rollOver();
        } catch (IOException e) {
            LOG.warn(
                    "{}: no new segment could be started: {}. The node retries, to free disk space. If this"
                            + " continues, check the disk",
                    log.name(),
                    e.getMessage());
            return;
        }
        if (store.segmentCount() > 1) {
            CompletionStage<Void> snapshot = log.snapshot();
            working = true;
            var unused = snapshot.whenComplete((done, failure) -> ended(beganNs));
        }
    }

    private void ended(long beganNs) {
        long nowNs = System.nanoTime();
        dueNs = nowNs + Math.max(MIN_PAUSE_NS, PAUSE_PER_WORK * (nowNs - beganNs));
        working = false;
    }
}
