package io.sluice.client;

import io.sluice.protocol.frame.Reject;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * Runs a publisher's callbacks in order and counts those that have returned. Its counters belong to the publisher's
 * lock.
 */
final class CallbackRunner {
    private final Callbacks threads;
    private final SerialExecutor callbacks;
    private final Standstill standstill = new Standstill();
    private final Lock lock;
    private final Condition progress;
    private long taken;
    private long told;

    CallbackRunner(Callbacks threads, boolean onEventLoop, Lock lock, Condition progress) {
        this.threads = threads;
        this.callbacks = threads.serial(onEventLoop);
        this.lock = lock;
        this.progress = progress;
    }

    /** Under the lock: so many more messages will have an outcome. */
    void took(int count) {
        taken += count;
    }

    /**
     * Under the lock: whether every callback has returned; inside a callback, which cannot wait for its own return,
     * whether none is due.
     */
    boolean isDone(int pending) {
        return callbacks.isCurrent() ? pending == 0 : told == taken;
    }

    /** Under the lock: whether so many callbacks have returned. A callback cannot wait for that. */
    boolean hasTold(long count) {
        return callbacks.isCurrent() || told >= count;
    }

    /** Under the lock. */
    long takenCount() {
        return taken;
    }

    /** Outside the lock. */
    void tell(DueCallbacks outcomes) {
        if (outcomes.count() > 0) {
            standstill.ended();
            callbacks.execute(() -> run(outcomes));
        }
    }

    /** Tells the client's listener if the server has stored nothing for a while. */
    void tellOfStandstill(Reject last) {
        if (standstill.goesOn(System.nanoTime())) {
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
            told += returned;
            progress.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
