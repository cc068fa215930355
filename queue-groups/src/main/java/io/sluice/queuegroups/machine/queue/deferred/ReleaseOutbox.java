package io.sluice.queuegroups.machine.queue.deferred;

import io.sluice.queuegroups.machine.store.Run;

/** The outboxes through which the deferred messages of one queue enter it. Runs are those of {@link DeferredRuns}. */
public interface ReleaseOutbox {
    /** Appends and acquires the message, and returns its position in its outbox. */
    long add(Run waiting, long dueMs);

    /** Returns whether the outbox for this message still has the position. */
    boolean holds(Run waiting, long position);
}
