package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunCodec;
import io.sluice.queuegroups.machine.store.Ttl;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a subscription that have left their source but are not checked out. They wait for redelivery, for an
 * earlier message of their key, or for capacity in the dead-letter queue. So some were never delivered. A
 * {@link DispatchRound} takes the deliverable ones before those of the source.
 *
 * <p>Every run is in {@link #all}, by position; the <em>oldest</em> run has the lowest position. A run is
 * <em>scheduled</em> if it has no {@linkplain WaitingRun#blockingKey blocking key}, or if {@link KeyBacklogs} lets it
 * go next for its key. In {@linkplain #setStrict strict order}, only the oldest run is scheduled.
 *
 * <p><em>Invariants:</em> a scheduled run is in the first of these indexes that applies, and in no other:
 *
 * <ul>
 *   <li>{@link #awaitingDeadLetter}, if it waits for capacity in the dead-letter queue;
 *   <li>{@link #delayed}, if its delay ends after {@link #promotedMs};
 *   <li>the reserved runs of {@link StickyKeys}, if its key is sticky;
 *   <li>{@link #suspects}, if a consumer must get it alone;
 *   <li>otherwise {@link #requeued}, from which any consumer may get it.
 * </ul>
 *
 * <p>Runs in the last three are <em>deliverable</em>. All indexes and counts are derived from the runs,
 * {@code promotedMs} and the checked-out messages.
 */
public final class RedeliveryQueue {
    /**
     * How many positions after the first run of a key a selector scan covers, so that later messages of the key can be
     * delivered with that run.
     */
    private static final int FOLLOWING_POSITIONS = 256;

    private final TreeMap<Long, WaitingRun> all = new TreeMap<>();
    private final RequeuedMessages requeued = new RequeuedMessages();
    private final StickyKeys stickyKeys = new StickyKeys(this);
    private final TreeMap<Long, WaitingRun> suspects = new TreeMap<>();
    private final TreeMap<TimeKey, WaitingRun> delayed = new TreeMap<>();
    private final TreeMap<TimeKey, WaitingRun> awaitingDeadLetter = new TreeMap<>();
    /**
     * The runs that used up their attempts while there was no dead-letter queue, whether scheduled or not. Runs that
     * are dead letters themselves are left out.
     */
    private final TreeMap<Long, WaitingRun> exhausted = new TreeMap<>();
    /** The runs that have a time to live, by their expiry. */
    private final TreeMap<TimeKey, WaitingRun> expiring = new TreeMap<>();

    private final KeyBacklogs keys = new KeyBacklogs(this);
    private final VisibilityIndex visibility = new VisibilityIndex();
    private Ttl ttl = new Ttl(0, Ttl.UNCHANGED);
    /** Collects the positions that become deliverable, which selectors must scan again. */
    private PositionSpan toRescan = new PositionSpan();
    /** The latest machine time up to which delayed runs were made deliverable. */
    private long promotedMs;

    private boolean strict;
    private long messages;
    private long bytes;
    private long overheadBytes;
    private long delayedMessages;
    private long exhaustedMessages;
    /** The waiting and the checked-out messages that have the reason of a failure. */
    private int withFailureCount;

    /** Sorts runs by a machine time, and then by position. */
    private record TimeKey(long atMs, long position) implements Comparable<TimeKey> {
        @Override
        public int compareTo(TimeKey other) {
            return atMs != other.atMs ? Long.compare(atMs, other.atMs) : Long.compare(position, other.position);
        }
    }

    RequeuedMessages requeued() {
        return requeued;
    }

    KeyBacklogs keys() {
        return keys;
    }

    StickyKeys stickyKeys() {
        return stickyKeys;
    }

    public int stickyKeyCount() {
        return stickyKeys.size();
    }

    public int runs() {
        return all.size();
    }

    public long messages() {
        return messages;
    }

    public long bytes() {
        return bytes;
    }

    /** Returns the sum of {@link Run#overheadBytes} over all runs. These bytes are part of {@link #bytes}. */
    public long overheadBytes() {
        return overheadBytes;
    }

    VisibilityIndex visibility() {
        return visibility;
    }

    /** Returns the number of messages that wait for the end of a visibility timeout. */
    public long hiddenMessages() {
        return visibility.hiddenCount();
    }

    /**
     * Returns the number of scheduled messages that wait for the end of a delay or for the dead-letter queue, without
     * the {@linkplain #hiddenMessages hidden} ones.
     */
    public long delayedMessages() {
        return delayedMessages;
    }

    /** Returns the number of waiting and checked-out messages that have used up their attempts. */
    public long exhaustedMessages() {
        return exhaustedMessages;
    }

    /**
     * Returns the number of keys that have a message without attempts left, behind which their later messages wait. A
     * message that waits for capacity in the dead-letter queue blocks no key.
     */
    public long blockedKeys() {
        return keys.blockedKeys();
    }

    public Collection<WaitingRun> all() {
        return all.values();
    }

    /**
     * Adds the run to the counts and indexes. The queue's totals must already count its messages and reference their
     * storage.
     */
    public void add(WaitingRun waiting) {
        all.put(waiting.position(), waiting);
        visibility.count(waiting, 1, promotedMs);
        messages += waiting.run().count();
        countFailure(waiting.run(), 1);
        bytes += waiting.run().bytes();
        overheadBytes += waiting.run().overheadBytes();
        indexExpiry(waiting);
        if (waiting.isDeadLetterCandidate()) {
            exhausted.put(waiting.position(), waiting);
        }
        countExhausted(waiting.attempts(), waiting.run().count());
        if (strict) {
            scheduleIfOldest(waiting);
        } else if (waiting.blockingKey() == 0) {
            schedule(waiting);
        } else {
            keys.add(waiting);
        }
    }

    /** Schedules a new run in place of its successor, if no run is older. */
    private void scheduleIfOldest(WaitingRun added) {
        if (all.firstKey() == added.position()) {
            Map.Entry<Long, WaitingRun> former = all.higherEntry(added.position());
            if (former != null) {
                unschedule(former.getValue());
            }
            schedule(added);
        }
    }

    /** Schedules the successor of a removed run, if no run was older. */
    private void scheduleSuccessor(WaitingRun removed) {
        WaitingRun next = first();
        if (next == null || next.position() > removed.position()) {
            unschedule(removed);
            if (next != null) {
                schedule(next);
            }
        }
    }

    /**
     * Sets whether the runs leave in strict order. Then all others wait for the oldest, whether that is delayed, is a
     * suspect, or waits for the dead-letter queue.
     */
    void setStrict(boolean newStrict) {
        if (strict != newStrict) {
            List<WaitingRun> runs = List.copyOf(all.values());
            runs.forEach(this::remove);
            strict = newStrict;
            runs.forEach(this::add);
        }
    }

    /** Returns whether a waiting run keeps all messages of the source from being delivered. */
    boolean blocksSource() {
        return strict && !all.isEmpty();
    }

    private void indexExpiry(WaitingRun waiting) {
        long expiryMs = ttl.expiryMs(waiting.run());
        if (expiryMs != Run.NEVER) {
            expiring.put(new TimeKey(expiryMs, waiting.position()), waiting);
        }
    }

    /** Sets the queue's time to live, and rebuilds the index of expiry times if it changed. */
    void setTtl(Ttl newTtl) {
        if (!newTtl.equals(ttl)) {
            ttl = newTtl;
            expiring.clear();
            all.values().forEach(this::indexExpiry);
        }
    }

    /** Removes the run, which must be in this queue as it is. The caller must release or reuse its storage. */
    public void remove(WaitingRun waiting) {
        all.remove(waiting.position());
        visibility.count(waiting, -1, promotedMs);
        messages -= waiting.run().count();
        countFailure(waiting.run(), -1);
        bytes -= waiting.run().bytes();
        overheadBytes -= waiting.run().overheadBytes();
        if (!expiring.isEmpty()) {
            expiring.remove(new TimeKey(ttl.expiryMs(waiting.run()), waiting.position()));
        }
        if (waiting.isDeadLetterCandidate()) {
            exhausted.remove(waiting.position());
        }
        countExhausted(waiting.attempts(), -waiting.run().count());
        if (strict) {
            scheduleSuccessor(waiting);
        } else if (waiting.blockingKey() == 0) {
            unschedule(waiting);
        } else {
            keys.remove(waiting);
        }
    }

    private void countExhausted(DeliveryAttempts attempts, long count) {
        exhaustedMessages += attempts.exhausted() ? count : 0;
    }

    /** Sets the span that collects the positions of all runs that become deliverable. */
    void collectRescansIn(PositionSpan span) {
        toRescan = span;
    }

    /** Adds back a piece of a run that was deliverable a moment ago, without marking it for another selector scan. */
    void putBack(WaitingRun waiting) {
        PositionSpan saved = toRescan;
        toRescan = new PositionSpan();
        add(waiting);
        toRescan = saved;
    }

    /** Returns the run that contains the position, or else the next run after it, or null. */
    @Nullable
    WaitingRun atOrAfter(long position) {
        WaitingRun here = at(position);
        Map.Entry<Long, WaitingRun> next = all.higherEntry(position);
        return here != null || next == null ? here : next.getValue();
    }

    /** Returns the position after the last message, or 0 if there is none. */
    long endPosition() {
        return all.isEmpty() ? 0 : all.lastEntry().getValue().run().endPosition();
    }

    /** Returns the run that contains the position, or null. */
    @Nullable
    WaitingRun at(long position) {
        Map.Entry<Long, WaitingRun> floor = all.floorEntry(position);
        return floor == null || floor.getValue().run().endPosition() <= position ? null : floor.getValue();
    }

    /**
     * Returns the oldest deliverable run that a consumer must get alone, or null. Suspects with a sticky key are
     * reserved for the key's owner instead.
     */
    @Nullable
    WaitingRun firstSuspect() {
        return first(suspects);
    }

    /** Removes the first message of the run from this queue, and returns it as a run of its own. */
    Run takeFirst(WaitingRun waiting) {
        remove(waiting);
        if (waiting.run().count() == 1) {
            return waiting.run();
        }
        add(waiting.after(1));
        return waiting.run().first(1);
    }

    /** Returns the run with the lowest position, or null. */
    @Nullable
    public WaitingRun first() {
        return first(all);
    }

    private static <K> @Nullable WaitingRun first(TreeMap<K, WaitingRun> index) {
        Map.Entry<K, WaitingRun> first = index.firstEntry();
        return first == null ? null : first.getValue();
    }

    /** Records a new lease in the indexes that depend on checked-out messages. */
    void checkOut(Lease lease, Subscriber owner) {
        requeued.countCheckedOut(lease.run(), 1);
        countFailure(lease.run(), 1);
        visibility.count(lease, 1);
        countExhausted(lease.attempts(), lease.run().count());
        keys.checkOut(lease, owner);
    }

    /** Removes an ended lease from those indexes, which may make the next run of its key deliverable. */
    void checkIn(Lease lease) {
        requeued.countCheckedOut(lease.run(), -1);
        countFailure(lease.run(), -1);
        visibility.count(lease, -1);
        countExhausted(lease.attempts(), -lease.run().count());
        keys.checkIn(lease);
    }

    long failureHeapBytes() {
        return (long) FailureRef.HEAP_BYTES * withFailureCount;
    }

    private void countFailure(Run run, int sign) {
        withFailureCount += run.failure() == null ? 0 : sign;
    }

    /** Schedules the run: puts it into the index that the class comment names for it. */
    void schedule(WaitingRun waiting) {
        if (waiting.attempts().awaitsDeadLetter() || waiting.notBeforeMs() > promotedMs) {
            timeIndexOf(waiting).put(new TimeKey(waiting.notBeforeMs(), waiting.position()), waiting);
            delayedMessages += waiting.delayedCount();
        } else {
            makeDeliverable(waiting);
        }
    }

    /** Marks the run's positions for another selector scan. */
    void markForRescan(WaitingRun waiting) {
        toRescan.add(
                waiting.position(),
                waiting.run().endPosition() + (waiting.blockingKey() == 0 ? 0 : FOLLOWING_POSITIONS));
    }

    private void makeDeliverable(WaitingRun waiting) {
        markForRescan(waiting);
        if (stickyKeys.reserve(waiting)) {
            return;
        }
        if (waiting.attempts().suspect()) {
            suspects.put(waiting.position(), waiting);
        } else {
            requeued.put(waiting);
        }
    }

    /** Removes a scheduled run from its index. */
    void unschedule(WaitingRun waiting) {
        boolean wasDeliverable =
                waiting.attempts().suspect() ? suspects.remove(waiting.position()) != null : requeued.remove(waiting);
        if (!wasDeliverable && !stickyKeys.unreserve(waiting)) {
            timeIndexOf(waiting).remove(new TimeKey(waiting.notBeforeMs(), waiting.position()));
            delayedMessages -= waiting.delayedCount();
        }
    }

    private TreeMap<TimeKey, WaitingRun> timeIndexOf(WaitingRun waiting) {
        return waiting.attempts().awaitsDeadLetter() ? awaitingDeadLetter : delayed;
    }

    /** Makes the runs deliverable whose delay has ended by that time. */
    void promoteDue(long nowMs) {
        promotedMs = Math.max(promotedMs, nowMs);
        visibility.promoteDue(promotedMs);
        while (!delayed.isEmpty() && delayed.firstKey().atMs() <= promotedMs) {
            WaitingRun waiting = delayed.pollFirstEntry().getValue();
            delayedMessages -= waiting.delayedCount();
            makeDeliverable(waiting);
        }
    }

    /** Returns the first run whose next attempt at dead-lettering is due by that time, or null. */
    @Nullable
    WaitingRun firstDueForDeadLetter(long nowMs) {
        return awaitingDeadLetter.isEmpty() || awaitingDeadLetter.firstKey().atMs() > nowMs
                ? null
                : awaitingDeadLetter.firstEntry().getValue();
    }

    /** Returns the oldest run that could be dead-lettered if the queue had a dead-letter queue, or null. */
    @Nullable
    WaitingRun firstExhausted() {
        return first(exhausted);
    }

    /**
     * Returns the runs that wait for a dead-letter queue or could go to one, sorted by position. If there are more than
     * {@code max}, returns only that many of them.
     */
    List<WaitingRun> deadLetterCandidates(int max) {
        return Stream.concat(
                        awaitingDeadLetter.values().stream().limit(max),
                        exhausted.values().stream().limit(max))
                .sorted(Comparator.comparingLong(WaitingRun::position))
                .limit(max)
                .toList();
    }

    /** Returns when the next delay ends or dead-lettering is retried, or {@link Run#NEVER}. */
    long nextDueMs() {
        long dueMs = delayed.isEmpty() ? Run.NEVER : delayed.firstKey().atMs();
        return awaitingDeadLetter.isEmpty()
                ? dueMs
                : Math.min(dueMs, awaitingDeadLetter.firstKey().atMs());
    }

    /** Returns when the TTL of the next run ends, or {@link Run#NEVER}. */
    long nextExpiryMs() {
        return expiring.isEmpty() ? Run.NEVER : expiring.firstKey().atMs();
    }

    /** Returns the run whose TTL ends first, which may be in the future; null if no run has a TTL. */
    @Nullable
    WaitingRun firstExpiring() {
        return expiring.isEmpty() ? null : expiring.firstEntry().getValue();
    }

    long promotedMs() {
        return promotedMs;
    }

    /** Restores the time from a snapshot. Must be called before any run is added. */
    void restorePromotedMs(long ms) {
        promotedMs = ms;
    }

    void write(StateWriter out) {
        out.varint(runs());
        RunCodec codec = new RunCodec();
        all().forEach(waiting -> waiting.write(codec, out));
    }

    /**
     * Reads the runs from a snapshot, and rebuilds the indexes.
     *
     * @param restore receives each run, so that the queue can account for its storage
     */
    void read(StateReader in, Consumer<Run> restore) {
        RunCodec codec = new RunCodec();
        for (int left = in.count(); left > 0; left--) {
            WaitingRun waiting = WaitingRun.read(codec, in);
            restore.accept(waiting.run());
            add(waiting);
        }
    }

    /**
     * Rebuilds all indexes and counts, and compares them with the present ones.
     *
     * @param subscribers all subscribers that have leases
     * @throws IllegalStateException if an index or a count differs
     */
    void verify(Iterable<Subscriber> subscribers) {
        RedeliveryQueue expected = new RedeliveryQueue();
        expected.promotedMs = promotedMs;
        expected.ttl = ttl;
        expected.strict = strict;
        stickyKeys.copyTo(expected.stickyKeys);
        for (Subscriber subscriber : subscribers) {
            subscriber.leases().forEach(lease -> expected.checkOut(lease, subscriber));
        }
        all.values().forEach(expected::add);
        stickyKeys.verify(expected.stickyKeys);
        requeued.verify(expected.requeued, subscribers);
        visibility.verify(expected.visibility);
        Check.that(expected.suspects.equals(suspects), "suspects among waiting messages are wrong");
        Check.that(expected.delayed.equals(delayed), "timers of waiting messages are wrong");
        Check.that(expected.awaitingDeadLetter.equals(awaitingDeadLetter), "dead letters that wait are wrong");
        Check.that(expected.exhausted.equals(exhausted), "exhausted messages that wait are wrong");
        Check.that(expected.expiring.equals(expiring), "expiry of waiting messages is wrong");
        Check.same(expected.messages, messages, "waiting messages");
        Check.same(expected.bytes, bytes, "waiting bytes");
        Check.same(expected.delayedMessages, delayedMessages, "delayed messages");
        Check.same(expected.exhaustedMessages, exhaustedMessages, "exhausted messages");
        Check.same(expected.withFailureCount, withFailureCount, "messages with the reason of a failure");
        keys.verify(expected.keys);
    }
}
