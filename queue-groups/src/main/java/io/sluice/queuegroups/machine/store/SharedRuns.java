package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.machine.state.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Counts the references of several subscriptions to the same messages, and takes only one reference to each message in
 * the underlying storage. So the message is pinned and charged once for all of them. A topic or state queue uses one
 * for the unsettled messages of its subscriptions, and an MQTT topic has another for the pooled messages of its
 * sessions.
 *
 * <p>A <em>share</em> is a run whose messages all have the same number of references. Messages are identified by their
 * positions. The counts are derived from the runs of the subscriptions, so they are not part of a snapshot. Each
 * subscription has its own reason for a failure, so no share has one, and reasons go to the underlying storage.
 *
 * <p><em>Invariants:</em> the shares do not overlap, and each has at least one reference.
 */
public final class SharedRuns implements Storage {
    private final Storage storage;
    /** The shares by their first position. */
    private final TreeMap<Long, Share> shares = new TreeMap<>();

    private long messages;
    private long bytes;

    /** The position near which {@link #bytesFrom} and {@link #messagesBefore} are cheap. */
    private long mark;

    /** The bytes of the shares that begin before {@link #mark}. */
    private long markedBytes;

    /** The number of messages in those shares. */
    private long markedMessages;

    /** Consecutive messages that all have the same number of references. */
    private static final class Share {
        Run run;
        int referenceCount;

        Share(Run run, int referenceCount) {
            this.run = run;
            this.referenceCount = referenceCount;
        }
    }

    public SharedRuns(Storage storage) {
        this.storage = storage;
    }

    /** Returns the number of referenced messages, each counted once. */
    public long messages() {
        return messages;
    }

    /** Returns how many of the referenced messages are before the position. */
    public long messagesBefore(long position) {
        Map.Entry<Long, Share> last = shares.lowerEntry(position);
        long restCount = last == null ? 0 : Math.max(0, last.getValue().run.endPosition() - position);
        return markedMessages + sumFromMark(position, Run::count) - restCount;
    }

    /** Returns the number of shares. It can differ between replicas, so no replicated decision may use it. */
    public int shareCount() {
        return shares.size();
    }

    public long bytes() {
        return bytes;
    }

    /** Returns the bytes of the referenced messages from the position on. Visits the shares between it and the mark. */
    public long bytesFrom(long position) {
        Map.Entry<Long, Share> last = shares.lowerEntry(position);
        Run run = last == null ? null : last.getValue().run;
        long restBytes = run == null || run.endPosition() <= position
                ? 0
                : run.bytes() - run.bytesOf((int) (position - run.position()));
        return bytes - markedBytes - sumFromMark(position, Run::bytes) + restBytes;
    }

    /** Moves the mark to the position, so that {@link #bytesFrom} need not visit the shares in between again. */
    public void moveMark(long position) {
        markedBytes += sumFromMark(position, Run::bytes);
        markedMessages += sumFromMark(position, Run::count);
        mark = position;
    }

    /** Sums up the shares that begin between the mark and the position. The sum is negative before the mark. */
    private long sumFromMark(long position, ToLongFunction<Run> measure) {
        if (position == mark) {
            return 0;
        }
        long between = sum(shares.subMap(Math.min(mark, position), Math.max(mark, position)), measure);
        return position > mark ? between : -between;
    }

    private static long sum(Map<Long, Share> some, ToLongFunction<Run> measure) {
        return some.values().stream()
                .mapToLong(share -> measure.applyAsLong(share.run))
                .sum();
    }

    /** Adds a share's run to the sums before the mark, or subtracts it if the sign is −1. */
    private void countIfMarked(Run run, long sign) {
        if (run.position() < mark) {
            markedBytes += sign * run.bytes();
            markedMessages += sign * run.count();
        }
    }

    @Override
    public void acquire(Run run) {
        run.visitFailure(storage::acquire);
        Run rest = run.withFailure(null);
        while (rest != null) {
            Share existing = splitToShare(rest);
            Share share = existing == null ? add(rest) : existing;
            share.referenceCount++;
            rest = after(rest, share);
        }
    }

    @Override
    public void release(Run run) {
        run.visitFailure(storage::release);
        Run rest = run;
        while (rest != null) {
            Share share = splitToShare(rest);
            if (share == null) {
                throw new IllegalStateException("a message is released that nobody holds");
            }
            share.referenceCount--;
            if (share.referenceCount == 0) {
                shares.remove(share.run.position());
                messages -= share.run.count();
                bytes -= share.run.bytes();
                countIfMarked(share.run, -1);
                storage.release(share.run);
            }
            rest = after(rest, share);
        }
    }

    /** Releases the run here, and acquires a separate reference for the other queue in the underlying storage. */
    @Override
    public void transfer(Run run) {
        storage.acquire(run);
        release(run);
    }

    /** Returns the rest of the run after the share with which it begins, or null if the share covers the whole run. */
    private static @Nullable Run after(Run run, Share share) {
        return share.run.count() < run.count() ? run.after(share.run.count()) : null;
    }

    /**
     * Returns the share that begins with the run's first message and ends within the run, and splits a share if that is
     * necessary. Returns null if the first message has no reference.
     */
    private @Nullable Share splitToShare(Run run) {
        Map.Entry<Long, Share> floor = shares.floorEntry(run.position());
        if (floor == null || floor.getValue().run.endPosition() <= run.position()) {
            return null;
        }
        Share share = floor.getValue();
        if (floor.getKey() < run.position()) {
            share = split(share, (int) (run.position() - floor.getKey()));
        }
        if (share.run.count() > run.count()) {
            split(share, run.count());
        }
        return share;
    }

    /** Splits a share. The given share keeps the first messages, and the returned share has the others. */
    private Share split(Share share, int first) {
        Share second = new Share(share.run.after(first), share.referenceCount);
        countIfMarked(share.run, -1);
        share.run = share.run.first(first);
        countIfMarked(share.run, 1);
        countIfMarked(second.run, 1);
        shares.put(second.run.position(), second);
        return second;
    }

    /**
     * Creates a share for the run's first messages, up to the next existing share, and acquires them in the storage.
     */
    private Share add(Run run) {
        Long next = shares.higherKey(run.position());
        boolean free = next == null || next >= run.endPosition();
        Share share = new Share(free ? run : run.first((int) (next - run.position())), 0);
        shares.put(run.position(), share);
        messages += share.run.count();
        bytes += share.run.bytes();
        countIfMarked(share.run, 1);
        storage.acquire(share.run);
        return share;
    }

    public void forEach(Consumer<Run> visitor) {
        shares.values().forEach(share -> visitor.accept(share.run));
    }

    /** Rewrites the runs of all shares. Each subscription must then update its own runs; see {@link #relocate}. */
    public void rewrite(RunDeque.Rewriter rewriter) {
        for (Share share : new ArrayList<>(shares.values())) {
            rewriter.rewrite(share.run, run -> shares.put(run.position(), new Share(run, share.referenceCount)));
        }
        markedBytes = sum(shares.headMap(mark), Run::bytes);
        markedMessages = sum(shares.headMap(mark), Run::count);
    }

    /**
     * Rewrites a subscription's run to the current log locations of its messages. Splits the run where shares end,
     * which can differ between replicas. So for replicated state, only format versions before {@code SHARED_RELOCATION}
     * use it directly; later ones use {@link #relocateWhole}.
     */
    public void relocate(Run run, Consumer<Run> replacement) {
        Run rest = run;
        while (rest != null) {
            Run stored = shares.floorEntry(rest.position()).getValue().run;
            int before = (int) (rest.position() - stored.position());
            int count = Math.min(rest.count(), stored.count() - before);
            replacement.accept(rest.first(count).storedAt(stored.index(), stored.ordinal() + before));
            rest = count < rest.count() ? rest.after(count) : null;
        }
    }

    /**
     * Works like {@link #relocate}, but splits the run only where its messages are not adjacent in the log. The
     * boundaries of shares are not part of a snapshot, so they must not influence the replicated state.
     */
    public void relocateWhole(Run run, Consumer<Run> replacement) {
        List<Run> parts = new ArrayList<>(2);
        relocate(run, parts::add);
        Run rest = run.storedAt(parts.get(0).index(), parts.get(0).ordinal());
        for (Run part : parts) {
            int before = (int) (part.position() - rest.position());
            if (part.index() != rest.index() || part.ordinal() != rest.ordinal() + before) {
                replacement.accept(rest.first(before));
                rest = rest.after(before).storedAt(part.index(), part.ordinal());
            }
        }
        replacement.accept(rest);
    }

    /**
     * Checks the reference counts.
     *
     * @param referenced all runs that the subscriptions refer to
     */
    public void verify(Iterable<Run> referenced) {
        SharedRuns expected = new SharedRuns(new TenantLedger(0, new PinTable()));
        referenced.forEach(expected::acquire);
        Check.same(expected.messages, messages, "messages that subscriptions share");
        Check.same(sum(shares.headMap(mark), Run::count), markedMessages, "messages of the shares before the mark");
        Check.same(sum(shares.headMap(mark), Run::bytes), markedBytes, "bytes of the shares before the mark");
        Check.that(expected.referenceCounts().equals(referenceCounts()), "reference counts of shares are wrong");
    }

    /** Returns the reference count of each message by its position. */
    private Map<Long, Integer> referenceCounts() {
        Map<Long, Integer> byPosition = new TreeMap<>();
        for (Share share : shares.values()) {
            for (long at = share.run.position(); at < share.run.endPosition(); at++) {
                byPosition.put(at, share.referenceCount);
            }
        }
        return byPosition;
    }
}
