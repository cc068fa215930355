package io.sluice.connect.mirror;

import io.sluice.connect.run.ConnectorRunner;
import io.sluice.connect.run.ConnectorStatus.Phase;
import io.sluice.connect.run.ConnectorStatus.StreamState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link StreamCopier} of one stream on a thread of its own, and again after any failure. Safe for any thread.
 */
final class StreamTask {
    private static final Logger LOG = LoggerFactory.getLogger(StreamTask.class);
    private static final long MIN_PAUSE_MS = 250;
    private static final long MAX_PAUSE_MS = 5_000;

    private final MirrorRun run;
    private final String name;
    private final Thread thread;
    private volatile StreamState state;
    private volatile boolean stopped;

    /** The partition whose next message the target has refused; -1 if there is none. Only the thread uses it. */
    private int refusedPartition = -1;

    /** @param behindSinceMs the lag that holds until the stream works */
    StreamTask(MirrorRun run, String name, long behindSinceMs) {
        this.state = new StreamState(Phase.STARTING, "", 0, behindSinceMs);
        this.run = run;
        this.name = name;
        this.thread = new Thread(this::loop, "mirror-" + run.mirror().name() + "-" + name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((dead, error) -> failed(error));
    }

    StreamTask start() {
        thread.start();
        return this;
    }

    /** Does not wait. The checkpoint fences a commit that is still under way. */
    void stop() {
        stopped = true;
        thread.interrupt();
    }

    StreamState state() {
        return state;
    }

    /** Returns the present time if the stream is not behind. */
    long behindSinceMs() {
        long sinceMs = state.behindSinceMs();
        return sinceMs == 0 ? System.currentTimeMillis() : sinceMs;
    }

    private void loop() {
        long pauseMs = 0;
        try {
            while (!stopped) {
                Thread.sleep(pauseMs);
                TargetStream target = new TargetStream(run.mirror().targetApi(), name);
                try (StreamWriter writer = new StreamWriter(run, target)) {
                    new StreamCopier(run, this, target, writer).copy();
                } catch (RuntimeException e) {
                    pauseMs = state.phase() == Phase.ACTIVE
                            ? MIN_PAUSE_MS
                            : Math.min(MAX_PAUSE_MS, 2 * pauseMs + MIN_PAUSE_MS);
                    failed(e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void failed(Throwable failure) {
        if (stopped) {
            return;
        }
        StreamState before = state;
        String reason = run.mirror().describe(failure);
        Phase phase = ConnectorRunner.phaseAfter(failure);
        if (phase == Phase.FAILING && !reason.equals(before.reason())) {
            LOG.warn(
                    "{}: {} is stopped: {}",
                    run.mirror().name(),
                    run.mirror().sourceApi().address(name),
                    reason);
        }
        state = new StreamState(phase, reason, before.lagCount(), behindSinceMs());
        run.status().countFailure();
    }

    /**
     * Notes the lag.
     *
     * @param oldestMs the time from which messages are not copied, or {@link Long#MAX_VALUE}
     * @param works whether an earlier failure has passed. Until then, the lag in seconds never falls.
     */
    void report(long lagCount, long oldestMs, boolean works) {
        StreamState before = state;
        state = works
                ? new StreamState(Phase.ACTIVE, "", lagCount, oldestMs == Long.MAX_VALUE ? 0 : oldestMs)
                : new StreamState(before.phase(), before.reason(), lagCount, Math.min(oldestMs, behindSinceMs()));
    }

    /** The next attempt begins with that partition, so that the stream does not seem to work in between. */
    void refused(int partition) {
        refusedPartition = partition;
    }

    int refusedPartition() {
        return refusedPartition;
    }
}
