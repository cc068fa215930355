package io.sluice.client;

import io.sluice.protocol.frame.Reject;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * Runs a publisher's {@link PublishCallback}s in order. It counts the accepted messages and the callbacks that have
 * returned, so that {@link Publisher#awaitOutcomes} and a close can wait for the callbacks too. The publisher's lock
 * guards the counters.
 */
final class CallbackRunner {
    private final Callbacks threads;
    private final SerialExecutor callbacks;
    private final StallDetector stall = new StallDetector();
    private final Lock lock;
    private final Condition progress;
    private long taken;
    private long returnedCount;

    CallbackRunner(Callbacks threads, boolean onEventLoop, Lock lock, Condition progress) {
        this.threads = threads;
        this.callbacks = threads.serial(onEventLoop);
        this.lock = lock;
        this.progress = progress;
    }

    /** Counts newly accepted messages, whose callbacks will run later. Needs the lock. */
    void took(int count) {
        taken += count;
    }

    /**
     * Returns whether every callback has returned. A callback cannot wait for its own return, so inside one this
     * returns whether no message is pending. Needs the lock.
     */
    boolean isDone(int pending) {
        return callbacks.isCurrent() ? pending == 0 : returnedCount == taken;
    }

    /** Returns whether {@code count} callbacks have returned. Inside a callback it is always true. Needs the lock. */
    boolean haveReturned(long count) {
        return callbacks.isCurrent() || returnedCount >= count;
    }

    /** Returns the number of messages that were accepted so far. Needs the lock. */
    long takenCount() {
        return taken;
    }

    /** Schedules the callbacks of these outcomes. Must be called without the lock. */
    void schedule(DueCallbacks outcomes) {
        if (outcomes.count() > 0) {
            stall.ended();
            callbacks.execute(() -> run(outcomes));
        }
    }

    /**
     * Records a throttling rejection, and reports it to the client's listener if no message has had an outcome for a
     * second since the first one.
     */
    void reportStall(Reject last) {
        if (stall.shouldReport(System.nanoTime())) {
            threads.error(new SluiceException(last.code(), last.message()));
        }
    }

    private void run(DueCallbacks outcomes) {
        try {
            outcomes.run();
        } finally {
            count(outcomes.count());
        }
    }

    private void count(int returned) {
        lock.lock();
        try {
            returnedCount += returned;
            progress.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
