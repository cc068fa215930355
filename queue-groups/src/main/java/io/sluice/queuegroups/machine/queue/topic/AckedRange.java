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
import io.sluice.queuegroups.machine.store.PositionRanges;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunFinder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The <em>evictable</em> messages of a stream with {@code evictAcked}: those that a durable subscription has passed,
 * and that no {@linkplain RetentionFloors floor} keeps (ADR 0310).
 *
 * <p>Being before the floors is not enough, because the lowest floor also rises when a subscription ends. So this
 * class records the positions that a floor has risen past.
 *
 * <p><em>Invariants:</em> a floor that appears, falls or disappears changes nothing here. So neither do the floors that
 * are set while a snapshot is read.
 */
public final class AckedRange {
    /** Beyond this number of ranges, the shortest is forgotten. Its messages then stay, as if nobody had acked them. */
    private static final int MAX_RANGES = 16;

    private static final int HEAP_BYTES = 24;

    private final TopicMessageList list;
    private final MessageList ready;

    /** The positions that at least one subscription has passed. Those of removed messages may be missing. */
    private PositionRanges passed = new PositionRanges();

    /** @param ackedEnd all messages before this position count as acked */
    AckedRange(TopicMessageList list, long ackedEnd) {
        this.list = list;
        this.ready = list.ready;
        pass(0, ackedEnd);
    }

    static boolean isEnabled(QueueDefinition queue) {
        return queue.options().get(QueueOption.EVICT_ACKED) && queue.keepsUnacked() && !queue.compacts();
    }

    /** Records that the floor of a subscription has risen from one position to another. */
    void pass(long from, long to) {
        long start = Math.max(from, ready.headPosition());
        if (start >= to) {
            return;
        }
        passed.removeBefore(ready.headPosition());
        if (passed.rangeCount() >= MAX_RANGES && !passed.touches(start, to)) {
            passed.removeShortest();
        }
        passed.add(start, to);
    }

    /** Returns the position from which on nothing is evictable. No gap may end the stream, since readers wait there. */
    private long end() {
        long end = Math.min(list.extras.lowestFloor(), ready.stable().end());
        Run first = end < ready.end() ? null : ready.first();
        return first != null && passed.firstMissingFrom(first.position()) < end ? end - 1 : end;
    }

    /** Consecutive positions whose messages are all evictable. The end is exclusive. */
    private record Span(long start, long end) {}

    private List<Span> spansBefore(long end) {
        List<Span> spans = new ArrayList<>();
        long start = passed.firstFrom(ready.headPosition());
        while (start < end) {
            long missing = passed.firstMissingFrom(start);
            spans.add(new Span(start, Math.min(missing, end)));
            start = passed.firstFrom(missing);
        }
        return spans;
    }

    /** Returns the evictable runs, oldest first. It reads them lazily, and changes nothing. */
    public Stream<Run> runs() {
        return runsBefore(end());
    }

    /** Uses no {@code flatMap}, because the iterator of such a stream would read a whole span at once. */
    private Stream<Run> runsBefore(long end) {
        RunFinder finder = new RunFinder(ready);
        return Stream.iterate(
                partFrom(finder, ready.headPosition(), end),
                run -> run != null,
                run -> partFrom(finder, run.endPosition(), end));
    }

    /** Returns the first part of a run between the two positions that a subscription has passed, or null. */
    private @Nullable Run partFrom(RunFinder finder, long from, long end) {
        long start = passed.firstFrom(from);
        while (start < end) {
            Run run = finder.at(start);
            if (run == null) {
                return null;
            }
            if (run.position() <= start) {
                long partEnd = Math.min(Math.min(end, run.endPosition()), passed.firstMissingFrom(start));
                return run.part((int) (start - run.position()), (int) (partEnd - start));
            }
            start = passed.firstFrom(run.position());
        }
        return null;
    }

    /** Estimates the size of the evictable messages. Changes nothing. */
    public EvictableBytes bytes() {
        long end = end();
        Run oldest = partFrom(new RunFinder(ready), ready.headPosition(), end);
        if (oldest == null) {
            return EvictableBytes.NONE;
        }
        long bytes = spansBefore(end).stream()
                .mapToLong(span -> ready.decodedBytesFrom(span.start()) - ready.decodedBytesFrom(span.end()))
                .sum();
        return new EvictableBytes(Math.max(oldest.bytes(), bytes), MessageList.enteredMs(oldest));
    }

    /**
     * Removes the evictable messages before the offset, up to {@link EvictAckedCommand#MAX_RUNS} runs.
     *
     * @return the end of the last gap that this leaves, or 0 if it leaves none
     */
    long evictBefore(long offset) {
        long end = runsBefore(Math.min(offset, end()))
                .limit(EvictAckedCommand.MAX_RUNS)
                .mapToLong(Run::endPosition)
                .max()
                .orElse(0);
        long gapEnd = 0;
        for (Span span : spansBefore(end)) {
            Run first = ready.first();
            if (first != null && first.position() < span.start()) {
                DropCommand.Step noRound = new DropCommand.Step(0, 0, 0);
                DropCommand drop =
                        new DropCommand(/* queueId= */ 0, noRound, span.start(), span.end(), List.of(), null);
                ListEdits.remove(ready, drop, list.cursors.apply(list));
                gapEnd = span.end();
            } else {
                dropBefore(span.end());
            }
        }
        passed.removeBefore(end);
        return gapEnd;
    }

    private void dropBefore(long end) {
        for (Run first = ready.first(); first != null && first.position() < end; first = ready.first()) {
            int count = (int) Math.min(first.count(), end - first.position());
            list.totals.countDropped(ready.drop(count), DropReason.OVERFLOW);
        }
    }

    long heapBytes() {
        return HEAP_BYTES + passed.heapBytes();
    }

    void verify() {
        Check.that(passed.rangeCount() <= MAX_RANGES, "a stream has too many acked ranges");
        Check.that(passed.firstFrom(ready.end()) == Long.MAX_VALUE, "a future message counts as acked");
    }

    void write(StateWriter out) {
        passed.write(out);
    }

    void read(StateReader in) {
        passed = PositionRanges.read(in);
    }
}
