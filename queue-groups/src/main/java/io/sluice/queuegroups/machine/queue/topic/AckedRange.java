package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.EvictableBytes;
import io.sluice.queuegroups.api.command.DropCommand;
import io.sluice.queuegroups.api.command.EvictAckedCommand;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.ListEdits;
import io.sluice.queuegroups.machine.store.MessageList;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunFinder;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The <em>evictable</em> messages of a stream with {@code evictAcked}: those that a durable subscription has passed,
 * and that no {@linkplain RetentionFloors floor} keeps (ADR 0310).
 *
 * <p>Being before the floors is not enough. Nobody has acked the messages of a stream without subscriptions, or those
 * before the start of its first subscription. So this class follows the floors of the subscriptions.
 *
 * <p><em>Invariants:</em> no subscription has a floor before {@link #from}. So the floors that are set while a snapshot
 * is read change nothing.
 */
public final class AckedRange {
    static final int HEAP_BYTES = 40;

    /** The value of {@link #closedAt} while a subscription has a floor. */
    private static final long OPEN = RetentionFloors.NONE;

    private final TopicMessageList list;
    private final MessageList ready;

    /** The lowest position at which a subscription has been. */
    private long from;

    /** Where the last subscription was when it ended, or {@link #OPEN}. */
    private long closedAt;

    /** @param hasFloors whether the stream has subscriptions already; all messages before them then count as acked */
    AckedRange(TopicMessageList list, boolean hasFloors) {
        this.list = list;
        this.ready = list.ready;
        this.closedAt = hasFloors ? OPEN : 0;
    }

    static boolean isEnabled(QueueDefinition queue) {
        return queue.options().get(QueueOption.EVICT_ACKED) && queue.keepsUnacked() && !queue.compacts();
    }

    /** Notes a subscription's floor. If messages without a subscription precede it, the range starts again. */
    void reach(long floor) {
        from = floor > closedAt ? floor : Math.min(from, floor);
        closedAt = OPEN;
    }

    /** Notes the floor of the last subscription, which ends. */
    void close(long floor) {
        closedAt = floor;
    }

    private long start() {
        return Math.max(from, ready.headPosition());
    }

    /** Returns whether messages that nobody has acked precede the range, so that an eviction leaves a gap. */
    private boolean followsUnacked() {
        Run first = from <= ready.headPosition() ? null : ready.first();
        return first != null && first.position() < from;
    }

    /** No gap may end the stream, since readers wait for its last message. */
    private long end() {
        long end = Math.min(
                Math.min(closedAt, list.extras.lowestFloor()), ready.stable().end());
        return followsUnacked() ? Math.min(end, ready.end() - 1) : end;
    }

    /** Returns the evictable runs, oldest first. It reads them lazily, and changes nothing. */
    public Stream<Run> runs() {
        return runsBefore(end());
    }

    private Stream<Run> runsBefore(long end) {
        RunFinder finder = new RunFinder(ready);
        return Stream.iterate(
                partFrom(finder, start(), end), run -> run != null, run -> partFrom(finder, run.endPosition(), end));
    }

    private static @Nullable Run partFrom(RunFinder finder, long start, long end) {
        Run run = start < end ? finder.at(start) : null;
        if (run == null || run.position() >= end) {
            return null;
        }
        long first = Math.max(start, run.position());
        return run.part((int) (first - run.position()), (int) (Math.min(end, run.endPosition()) - first));
    }

    /** Estimates the size of the evictable messages. Changes nothing. */
    public EvictableBytes bytes() {
        long end = end();
        Run oldest = partFrom(new RunFinder(ready), start(), end);
        if (oldest == null) {
            return EvictableBytes.NONE;
        }
        long bytes = ready.decodedBytesFrom(start()) - ready.decodedBytesFrom(end);
        return new EvictableBytes(Math.max(oldest.bytes(), bytes), MessageList.enteredMs(oldest));
    }

    /**
     * Removes the evictable messages before the offset, up to {@link EvictAckedCommand#MAX_RUNS} runs.
     *
     * @return the end of the gap that this leaves, or 0 if it leaves none
     */
    long evictBefore(long offset) {
        long start = start();
        long end = runsBefore(Math.min(offset, end()))
                .limit(EvictAckedCommand.MAX_RUNS)
                .mapToLong(Run::endPosition)
                .max()
                .orElse(start);
        if (end > start && followsUnacked()) {
            DropCommand.Step noRound = new DropCommand.Step(0, 0, 0);
            DropCommand drop = new DropCommand(/* queueId= */ 0, noRound, start, end, List.of(), null);
            ListEdits.remove(ready, drop, list.cursors.apply(list));
            return end;
        }
        for (Run first = ready.first(); end > start && first != null && first.position() < end; first = ready.first()) {
            int count = (int) Math.min(first.count(), end - first.position());
            list.totals.countDropped(ready.drop(count), DropReason.OVERFLOW);
        }
        return 0;
    }

    void verify() {
        long floor = list.extras.lowestSubscriptionFloor();
        Check.that(from <= floor, "a subscription is before the acked range");
        Check.that((closedAt == OPEN) == (floor != RetentionFloors.NONE), "the acked range has missed a subscription");
    }

    void write(StateWriter out) {
        out.varint(from);
        out.i64(closedAt);
    }

    void read(StateReader in) {
        from = in.varint();
        closedAt = in.i64();
    }
}
