package io.sluice.log.raft;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Delays the applying of an entry until this replica has written it to its own disk.
 *
 * <p>If the followers are faster than the leader, JRaft commits an entry before the leader's disk has it. Applying it
 * then would be too early, because deliveries read message bodies from the local disk, and a snapshot links the local
 * files. Safe for any thread.
 */
final class LocalWriteBarrier {
    private static final long RECHECK_MS = 100;
    private static final long WAIT_AFTER_CLOSE_NS = TimeUnit.SECONDS.toNanos(5);

    private final LongSupplier lastIndex;
    private boolean closed;
    private long closedNs;

    /** @param lastIndex returns the index of the last entry on the local disk */
    LocalWriteBarrier(LongSupplier lastIndex) {
        this.lastIndex = lastIndex;
    }

    /**
     * Blocks until the entry is on disk. It also waits while the log closes, because the state machine may read this
     * entry back when it applies a later one. The wait ends 5 s after {@link #close} in any case, so that a stalled
     * disk cannot prevent the close.
     */
    void await(long index) {
        if (lastIndex.getAsLong() >= index) {
            return;
        }
        synchronized (this) {
            while (lastIndex.getAsLong() < index && (!closed || System.nanoTime() - closedNs < WAIT_AFTER_CLOSE_NS)) {
                try {
                    wait(RECHECK_MS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                }
            }
        }
    }

    synchronized void appended() {
        notifyAll();
    }

    synchronized void close() {
        closed = true;
        closedNs = System.nanoTime();
    }
}
