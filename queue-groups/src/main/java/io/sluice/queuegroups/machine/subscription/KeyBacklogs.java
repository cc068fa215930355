package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.store.Run;
import it.unimi.dsi.fastutil.ints.Int2ObjectLinkedOpenHashMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the unsettled messages of each message key in order, as a part of the {@link RedeliveryQueue}.
 *
 * <p>Only the oldest waiting run of a key is <em>scheduled</em>, which means that it is or will become deliverable.
 * That happens only while no message of the key is checked out, so a later message does not overtake an earlier one.
 * The run of a sticky key is also scheduled while the key's owner has the checked-out messages, because
 * {@link StickyKeys} reserves the run for that owner. A run that waits for the dead-letter queue is not in this class,
 * so later messages of its key do overtake it.
 *
 * <p>A key is the hash that a {@link Run} stores, and 0 means no key. All state here is derived.
 */
final class KeyBacklogs {
    private final RedeliveryQueue redeliveries;
    private final Int2ObjectLinkedOpenHashMap<KeyBacklog> byKey = new Int2ObjectLinkedOpenHashMap<>(2);
    /** The number of keys that have a message whose attempts are exhausted. */
    private long blockedKeys;
    /** The number of checked-out messages with a key that were delivered while the queue did not order by key. */
    private long unorderedCheckedOut;
    /** The number of checked-out messages that may have a key which their run does not record. */
    private long unrecordedKeysCheckedOut;

    /** The waiting runs and the owner of one key. It exists while messages of the key wait or are checked out. */
    private static final class KeyBacklog {
        final TreeMap<Long, WaitingRun> waiting = new TreeMap<>();
        long checkedOutCount;

        /** The number of waiting and checked-out messages whose attempts are exhausted. */
        long exhaustedCount;

        /** The subscriber that has messages of the key checked out, or null. */
        @Nullable
        Subscriber owner;

        /** The run that is scheduled, or null. */
        @Nullable
        WaitingRun scheduled;

        /** Returns the waiting run with the lowest position, or null if none waits. */
        @Nullable
        WaitingRun oldest() {
            return waiting.isEmpty() ? null : waiting.firstEntry().getValue();
        }
    }

    KeyBacklogs(RedeliveryQueue redeliveries) {
        this.redeliveries = redeliveries;
    }

    void add(WaitingRun waiting) {
        KeyBacklog backlog = byKey.computeIfAbsent(waiting.blockingKey(), k -> new KeyBacklog());
        backlog.waiting.put(waiting.position(), waiting);
        countExhausted(backlog, waiting.attempts(), waiting.run().count());
        reschedule(waiting.blockingKey(), backlog);
    }

    void remove(WaitingRun waiting) {
        KeyBacklog backlog = Objects.requireNonNull(byKey.get(waiting.blockingKey()));
        backlog.waiting.remove(waiting.position());
        countExhausted(backlog, waiting.attempts(), -waiting.run().count());
        reschedule(waiting.blockingKey(), backlog);
    }

    /** Records a new lease. The subscriber becomes the owner of the lease's key, if it has one. */
    void checkOut(Lease lease, Subscriber owner) {
        Run run = lease.run();
        countUnordered(run, run.count());
        if (run.key() != 0) {
            KeyBacklog backlog = byKey.computeIfAbsent(run.key(), k -> new KeyBacklog());
            countExhausted(backlog, lease.attempts(), run.count());
            backlog.checkedOutCount += run.count();
            backlog.owner = owner;
            reschedule(run.key(), backlog);
        }
    }

    /** Records the end of a lease. If it was the last lease of its key, schedules the key's oldest waiting run. */
    void checkIn(Lease lease) {
        Run run = lease.run();
        countUnordered(run, -run.count());
        if (run.key() != 0) {
            KeyBacklog backlog = Objects.requireNonNull(byKey.get(run.key()));
            countExhausted(backlog, lease.attempts(), -run.count());
            backlog.checkedOutCount -= run.count();
            if (backlog.checkedOutCount == 0) {
                backlog.owner = null;
            }
            reschedule(run.key(), backlog);
        }
    }

    /** Counts checked-out messages whose key, if any, played no part in their delivery. */
    private void countUnordered(Run run, long count) {
        unrecordedKeysCheckedOut += run.mayHaveUnrecordedKey() ? count : 0;
        unorderedCheckedOut += run.inactiveKey() == 0 ? 0 : count;
    }

    private void countExhausted(KeyBacklog backlog, DeliveryAttempts attempts, long count) {
        if (attempts.exhausted()) {
            blockedKeys -= backlog.exhaustedCount > 0 ? 1 : 0;
            backlog.exhaustedCount += count;
            blockedKeys += backlog.exhaustedCount > 0 ? 1 : 0;
        }
    }

    long blockedKeys() {
        return blockedKeys;
    }

    /**
     * Returns the oldest waiting run of the key if it may be delivered together with earlier messages of the key.
     * Returns null if there is none, if its delay has not passed, or if it is a suspect.
     */
    @Nullable
    WaitingRun nextDeliverableOf(int key) {
        WaitingRun first = oldestOf(key);
        return first == null
                        || first.notBeforeMs() > redeliveries.promotedMs()
                        || first.attempts().suspect()
                ? null
                : first;
    }

    /** Returns the oldest waiting run of the key, whether it is deliverable or not; null if none waits. */
    @Nullable
    WaitingRun oldestOf(int key) {
        KeyBacklog backlog = byKey.get(key);
        return backlog == null ? null : backlog.oldest();
    }

    /**
     * Returns whether any consumer may get fresh messages of the key: none of its messages waits or is checked out, and
     * the key is not sticky.
     */
    boolean isFree(int key) {
        return !byKey.containsKey(key) && !redeliveries.stickyKeys().has(key);
    }

    /**
     * Returns the {@link #owner} of the key, to which a fresh message of the key may go. Returns null if the key has no
     * owner or is moving, or if a message of the key waits.
     */
    @Nullable
    Subscriber ownerWithoutBacklog(int key) {
        KeyBacklog backlog = byKey.get(key);
        return backlog == null
                ? redeliveries.stickyKeys().ownerOf(key)
                : backlog.waiting.isEmpty() && !isMoving(key) ? backlog.owner : null;
    }

    /** Returns whether the key is sticky, and another consumer than its owner still has messages of it checked out. */
    boolean isMoving(int key) {
        Subscriber stickyOwner = redeliveries.stickyKeys().ownerOf(key);
        return stickyOwner != null && stickyOwner != owner(key);
    }

    /** Returns the subscriber that has messages of the key checked out or owns it as a sticky key, or null. */
    @Nullable
    Subscriber owner(int key) {
        KeyBacklog backlog = byKey.get(key);
        return backlog == null || backlog.owner == null
                ? redeliveries.stickyKeys().ownerOf(key)
                : backlog.owner;
    }

    /** Returns whether a message with a key is checked out that was delivered while the queue did not order by key. */
    boolean hasUnorderedCheckedOut() {
        return unorderedCheckedOut > 0;
    }

    /** Returns whether a checked-out message may have a key that its run does not record. */
    boolean hasUnrecordedKeyCheckedOut() {
        return unrecordedKeysCheckedOut > 0;
    }

    /**
     * Runs a change of the key's sticky owner, and schedules the key's oldest run again, since the owner decides where
     * that run belongs.
     */
    void changeOwner(int key, Runnable change) {
        KeyBacklog backlog = byKey.get(key);
        if (backlog != null && backlog.scheduled != null) {
            redeliveries.unschedule(backlog.scheduled);
            backlog.scheduled = null;
        }
        change.run();
        if (backlog != null) {
            reschedule(key, backlog);
        }
    }

    /** Schedules the run that may go next for the key, if any, and removes the backlog once it is empty. */
    private void reschedule(int key, KeyBacklog backlog) {
        boolean mustWait =
                backlog.checkedOutCount > 0 && redeliveries.stickyKeys().ownerOf(key) != backlog.owner;
        WaitingRun nextRun = mustWait ? null : backlog.oldest();
        if (!Objects.equals(nextRun, backlog.scheduled)) {
            if (backlog.scheduled != null) {
                redeliveries.unschedule(backlog.scheduled);
            }
            backlog.scheduled = nextRun;
            if (nextRun != null) {
                redeliveries.schedule(nextRun);
            }
        }
        if (backlog.waiting.isEmpty() && backlog.checkedOutCount == 0) {
            byKey.remove(key);
        }
    }

    void verify(KeyBacklogs expected) {
        Check.same(expected.unorderedCheckedOut, unorderedCheckedOut, "messages checked out without key order");
        Check.same(expected.blockedKeys, blockedKeys, "blocked keys");
        Check.that(expected.byKey.keySet().equals(byKey.keySet()), "keys of waiting messages are wrong");
    }
}
