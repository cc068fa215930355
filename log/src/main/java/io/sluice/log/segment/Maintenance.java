package io.sluice.log.segment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the background file work of a {@link SegmentStore} on one thread, so that appends do not wait for it. The work
 * is to create the next segment's file in advance, and to free the segments that are no longer needed.
 */
final class Maintenance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Maintenance.class);
    private static final int CLOSE_TIMEOUT_S = 30;
    private static final int PAUSE_PER_WORK = 2;
    private static final long MAX_PAUSE_NS = 20_000_000;
    /**
     * Only steps of at least this duration are followed by a pause. Shorter steps hardly delay an append, and with
     * pauses, small segments could be written faster than they are released.
     */
    private static final long LONG_STEP_NS = 2_000_000;

    private final Path directory;
    private final Consumer<Throwable> onFailure;
    private final ExecutorService thread;

    Maintenance(Path directory, Consumer<Throwable> onFailure, ExecutorService thread) {
        this.directory = directory;
        this.onFailure = onFailure;
        this.thread = thread;
    }

    static ExecutorService newThread(Path directory) {
        return Executors.newSingleThreadExecutor(task -> {
            Thread created = new Thread(task, "log-maintenance-" + directory.getFileName());
            created.setDaemon(true);
            return created;
        });
    }

    /** Runs work later; after {@link #close} it is dropped. */
    void run(Work work) {
        try {
            thread.execute(() -> guarded(work));
        } catch (RejectedExecutionException closed) {
            LOG.debug("{}: closing, background work dropped", directory);
        }
    }

    private void guarded(Work work) {
        try {
            work.run();
        } catch (IOException | RuntimeException e) {
            onFailure.accept(e);
        }
    }

    /**
     * Runs steps in the background, until none is left or this object is closed. Pauses between the steps leave the
     * disk to the appends.
     */
    void repeat(Step step) {
        run(() -> {
            long beganNs = System.nanoTime();
            while (step.run() && !thread.isShutdown()) {
                pauseAfter(System.nanoTime() - beganNs);
                beganNs = System.nanoTime();
            }
        });
    }

    private static void pauseAfter(long stepNs) {
        if (stepNs >= LONG_STEP_NS) {
            LockSupport.parkNanos(Math.min(MAX_PAUSE_NS, PAUSE_PER_WORK * stepNs));
        }
    }

    /** Runs a task after the work that is queued so far. After {@link #close}, runs it at once. */
    void after(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException closed) {
            task.run();
        }
    }

    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                LOG.warn(
                        "{}: background file work did not end within {} s; the log closes anyway. If this"
                                + " recurs, check the disk",
                        directory,
                        CLOSE_TIMEOUT_S);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Work on files. */
    interface Work {
        void run() throws IOException;
    }

    /** A part of longer work on files. */
    interface Step {
        /** Returns whether there may be more to do. */
        boolean run() throws IOException;
    }
}
