package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.api.command.DropCommand;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import java.util.ArrayList;
import java.util.List;

/**
 * The ranges of offsets that one unfinished Kafka transaction has written to one stream, in ascending order. If the
 * transaction is aborted, {@link #moveSome} takes those messages out of the stream's list.
 */
public final class OffsetRanges {
    /** The maximum number of runs that one call of {@link #moveSome} visits, including those between the ranges. */
    public static final int MAX_MOVED_RUNS = 256;

    /** The step for a drop that belongs to no round of compaction. */
    private static final DropCommand.Step NO_ROUND = new DropCommand.Step(0, 0, 0);
    /** The index in {@code boundaries} at which the first range starts. */
    private static final int FIRST_RANGE = 0;
    /** The index in {@code boundaries} at which the first gap between two ranges starts. */
    private static final int FIRST_GAP = 1;

    /** The start (inclusive) and the end (exclusive) of each range, alternating. */
    private final LongArrayList boundaries = new LongArrayList(2);

    /**
     * Appends the offsets from {@code start} to before {@code end}. Extends the last range if it ends at {@code start}.
     */
    public void add(long start, long end) {
        if (!isEmpty() && boundaries.topLong() == start) {
            boundaries.set(boundaries.size() - 1, end);
        } else {
            boundaries.add(start);
            boundaries.add(end);
        }
    }

    public boolean isEmpty() {
        return boundaries.isEmpty();
    }

    /** Estimates the heap, including the spare capacity of the growing array. */
    public long heapBytes() {
        return 10L * boundaries.size();
    }

    /**
     * Moves the messages of the first ranges from the stream's list to another list, and removes those offsets from the
     * ranges. Call it until no range is left; there must be at least one. Offsets before the head of the list are
     * skipped.
     *
     * @param cursors all cursors of {@code list}
     * @param target the list that receives the messages; it must have no cursors
     */
    public void moveSome(MessageList list, List<ListCursor> cursors, MessageList target) {
        long start = Math.max(list.headPosition(), boundaries.getLong(0));
        List<Run> runs = new ArrayList<>();
        list.visit(
                start, run -> run.position() < boundaries.topLong() && runs.add(run) && runs.size() < MAX_MOVED_RUNS);
        long end = runs.size() < MAX_MOVED_RUNS
                ? boundaries.topLong()
                : Math.min(boundaries.topLong(), runs.get(MAX_MOVED_RUNS - 1).endPosition());
        if (start < end) {
            target.insert(parts(runs, FIRST_RANGE));
            List<DropCommand.Kept> kept = parts(runs, FIRST_GAP).stream()
                    .map(run -> new DropCommand.Kept(run.position(), run.count(), Math.toIntExact(run.bytes())))
                    .toList();
            ListEdits.remove(list, new DropCommand(/* queueId= */ 0, NO_ROUND, start, end, kept, null), cursors);
        }
        int done = 0;
        while (done < boundaries.size() && boundaries.getLong(done + 1) <= end) {
            done += 2;
        }
        boundaries.removeElements(0, done);
        if (!isEmpty()) {
            boundaries.set(0, Math.max(end, boundaries.getLong(0)));
        }
    }

    /**
     * Returns the parts of the runs that are inside the ranges, or those that are in the gaps between the ranges.
     *
     * @param firstBoundary {@link #FIRST_RANGE} or {@link #FIRST_GAP}
     */
    private List<Run> parts(List<Run> runs, int firstBoundary) {
        List<Run> parts = new ArrayList<>();
        int at = firstBoundary;
        for (Run run : runs) {
            for (; at + 1 < boundaries.size(); at += 2) {
                long from = Math.max(run.position(), boundaries.getLong(at));
                long to = Math.min(run.endPosition(), boundaries.getLong(at + 1));
                if (from < to) {
                    parts.add(run.part((int) (from - run.position()), (int) (to - from)));
                }
                if (boundaries.getLong(at + 1) > run.endPosition()) {
                    break;
                }
            }
        }
        return parts;
    }

    public void write(StateWriter out) {
        out.varint(boundaries.size());
        boundaries.forEach(out::varint);
    }

    public static OffsetRanges read(StateReader in) {
        OffsetRanges ranges = new OffsetRanges();
        for (int left = in.count(); left > 0; left--) {
            ranges.boundaries.add(in.varint());
        }
        return ranges;
    }
}
