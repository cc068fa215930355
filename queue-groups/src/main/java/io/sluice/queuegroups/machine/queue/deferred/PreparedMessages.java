package io.sluice.queuegroups.machine.queue.deferred;

import io.sluice.protocol.Deferral;
import io.sluice.queuegroups.api.DeferredPage.Cursor;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunCodec;
import io.sluice.queuegroups.machine.store.RunDeque;
import it.unimi.dsi.fastutil.longs.Long2LongAVLTreeMap;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The prepared messages of one queue, oldest first. They need no ticks: a message is <em>overdue</em> once the time of
 * its next check has come, and stays so until an owner takes that check. The owner of this object acquires and releases
 * the messages.
 */
public final class PreparedMessages {
    /** Limits the time for which a relocation or a deletion scans them. */
    public static final int MAX_COUNT = 100_000;

    private static final int MESSAGE_HEAP_BYTES = 260;

    private final StateMap<Prepared> byPosition = new StateMap<>();
    private final Long2LongAVLTreeMap positionsByHash = new Long2LongAVLTreeMap();
    /** The messages that are not parked. */
    private final TreeSet<Prepared> byNextCheck = new TreeSet<>(Comparator.comparingLong(Prepared::owner)
            .thenComparingLong(each -> each.run.readyMs())
            .thenComparingLong(each -> each.run.position()));

    private long nextPosition = 1;
    private long bytes;

    /**
     * One message.
     *
     * @param run has the time of the next check as {@link Run#readyMs}
     * @param checkCount above {@link Deferral#MAX_CHECKS} if the message is parked
     */
    record Prepared(Run run, long owner, int checkCount) {
        boolean isParked() {
            return checkCount > Deferral.MAX_CHECKS;
        }

        WaitingMessage toWaiting() {
            Cursor cursor = new Cursor(0, run.position());
            return new WaitingMessage(run, Math.min(checkCount, Deferral.MAX_CHECKS), isParked(), cursor);
        }
    }

    PreparedMessages() {}

    public int count() {
        return byPosition.size();
    }

    public int parkedCount() {
        return count() - byNextCheck.size();
    }

    /** Returns when the oldest message was prepared, or {@link Run#NEVER}. */
    public long oldestMs() {
        Prepared oldest = byPosition.after(null);
        return oldest == null ? Run.NEVER : oldest.run.publishedMs();
    }

    long bytes() {
        return bytes;
    }

    long heapBytes() {
        return (long) MESSAGE_HEAP_BYTES * count();
    }

    /** Adds the message as the newest, and returns true, unless one with its id waits. */
    boolean add(Prepared message) {
        boolean isNew = !positionsByHash.containsKey(DeferredRuns.hashIn(message.run));
        if (isNew) {
            insert(new Prepared(message.run.atPosition(nextPosition++), message.owner, message.checkCount));
        }
        return isNew;
    }

    private void insert(Prepared message) {
        byPosition.put(message.run.position(), message);
        positionsByHash.put(DeferredRuns.hashIn(message.run), message.run.position());
        if (!message.isParked()) {
            byNextCheck.add(message);
        }
        bytes += message.run.bytes();
    }

    /** Removes and returns the message with this hash, or returns null. */
    @Nullable
    Run remove(long hash) {
        Prepared message = byPosition.remove(positionsByHash.remove(hash));
        if (message == null) {
            return null;
        }
        byNextCheck.remove(message);
        bytes -= message.run.bytes();
        return message.run;
    }

    /**
     * Takes the next check of an overdue message, or parks the message if it has had all its checks. Returns whether
     * the caller is to ask the owner.
     *
     * @param checkCount the number of checks that the caller has seen. So only one of several callers gets the check
     */
    public boolean check(long hash, int checkCount, long nowMs) {
        Prepared message = byPosition.find(positionsByHash.get(hash));
        if (message == null
                || message.isParked()
                || message.checkCount != checkCount
                || message.run.readyMs() > nowMs) {
            return false;
        }
        Run later = message.run.withTimes(nowMs + Deferral.CHECK_INTERVAL_MS, Run.NEVER);
        Prepared checked = new Prepared(later, message.owner, checkCount + 1);
        replace(checked);
        return !checked.isParked();
    }

    private void replace(Prepared message) {
        remove(DeferredRuns.hashIn(message.run));
        insert(message);
    }

    /** Returns up to {@code max} overdue messages of an owner, the longest overdue first. */
    public List<WaitingMessage> overdue(long owner, long nowMs, int max) {
        if (byNextCheck.isEmpty()) {
            return List.of();
        }
        Run earliest = byNextCheck.first().run.withTimes(Long.MIN_VALUE, Run.NEVER);
        return byNextCheck.tailSet(new Prepared(earliest, owner, 0)).stream()
                .takeWhile(each -> each.owner == owner && each.run.readyMs() <= nowMs)
                .limit(max)
                .map(Prepared::toWaiting)
                .toList();
    }

    /** Returns up to {@code max} messages after the cursor. */
    public List<WaitingMessage> page(Cursor after, int max) {
        return Stream.iterate(
                        byPosition.after(after.number()),
                        Objects::nonNull,
                        each -> byPosition.after(each.run.position()))
                .limit(max)
                .map(Prepared::toWaiting)
                .toList();
    }

    /** Returns all messages, oldest first. The caller must not change this object while it iterates. */
    Collection<Prepared> all() {
        return byPosition.readOnly();
    }

    void rewrite(Predicate<Run> wanted, RunDeque.Rewriter rewriter) {
        for (Prepared each : all().stream().filter(one -> wanted.test(one.run)).toList()) {
            rewriter.rewrite(each.run, copy -> replace(new Prepared(copy, each.owner, each.checkCount)));
        }
    }

    void write(StateWriter out) {
        out.varint(nextPosition);
        byPosition.write(out, (message, to) -> {
            new RunCodec().write(message.run, to);
            to.i64(message.owner);
            to.u8(message.checkCount);
        });
    }

    static PreparedMessages read(StateReader in) {
        PreparedMessages prepared = new PreparedMessages();
        prepared.nextPosition = in.varint();
        for (int left = in.count(); left > 0; left--) {
            prepared.insert(new Prepared(new RunCodec().read(in), in.i64(), in.u8()));
        }
        return prepared;
    }
}
