package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Operations on extents, which give the log locations of the messages of consecutive runs. A paged {@link Chunk} keeps
 * its extents in the heap, because its {@link IndexPage} has no locations.
 *
 * <p>An extent covers whole runs whose messages are adjacent in one entry. It is represented as a {@link Run} in which
 * only the index, the ordinal, the count and the bytes have a meaning.
 */
public final class Extents {
    private Extents() {}

    public static Run extent(long index, int ordinal, int count, long bytes) {
        return new Run(
                /* position= */ 0,
                index,
                ordinal,
                count,
                bytes,
                Run.NEVER,
                /* publishedMs= */ 0,
                Run.VERSION_1,
                /* key= */ 0,
                /* inactiveKey= */ 0,
                /* lane= */ 0,
                /* priorityLane= */ 0,
                null,
                /* overheadEach= */ 0);
    }

    /** Returns the extents of these runs or extents. Messages that are adjacent in the log share one extent. */
    public static List<Run> of(Iterable<Run> runs) {
        List<Run> extents = new ArrayList<>();
        for (Run run : runs) {
            Run last = extents.isEmpty() ? null : extents.get(extents.size() - 1);
            if (last != null && last.location() + last.count() == run.location()) {
                extents.set(
                        extents.size() - 1,
                        extent(last.index(), last.ordinal(), last.count() + run.count(), last.bytes() + run.bytes()));
            } else {
                extents.add(extent(run.index(), run.ordinal(), run.count(), run.bytes()));
            }
        }
        return extents;
    }

    /**
     * Removes and returns the leading extents that cover {@code sums.messages()} messages. Splits the last of them if
     * it covers further messages.
     *
     * @param sums the sums of the runs that those extents locate
     */
    static List<Run> take(ArrayDeque<Run> extents, ChunkSums sums) {
        List<Run> taken = new ArrayList<>(2);
        long count = sums.messages();
        long bytes = sums.bytes();
        while (count > 0) {
            Run next = extents.removeFirst();
            if (next.count() > count) {
                int first = (int) count;
                extents.addFirst(
                        extent(next.index(), next.ordinal() + first, next.count() - first, next.bytes() - bytes));
                next = extent(next.index(), next.ordinal(), first, bytes);
            }
            taken.add(next);
            count -= next.count();
            bytes -= next.bytes();
        }
        return taken;
    }

    /** Returns the runs of an index page, each with the log location that the extents give for it. */
    static List<Run> locate(Iterator<Run> runs, List<Run> extents) {
        List<Run> located = new ArrayList<>();
        for (Run extent : extents) {
            int count = 0;
            long bytes = 0;
            while (count < extent.count()) {
                Run run = runs.next();
                located.add(run.storedAt(extent.index(), extent.ordinal() + count));
                count += run.count();
                bytes += run.bytes();
            }
            Check.that(count == extent.count() && bytes == extent.bytes(), "an extent does not match its index page");
        }
        Check.that(!runs.hasNext(), "an index page has runs without an extent");
        return located;
    }

    static void write(List<Run> extents, StateWriter out) {
        out.varint(extents.size());
        long index = 0;
        for (Run extent : extents) {
            out.zigzag(extent.index() - index);
            out.varint(extent.ordinal());
            out.varint(extent.count());
            out.varint(extent.bytes());
            index = extent.index();
        }
    }

    static List<Run> read(StateReader in) {
        List<Run> extents = new ArrayList<>();
        long index = 0;
        for (int left = in.count(); left > 0; left--) {
            index += in.zigzag();
            extents.add(extent(index, (int) in.varint(), (int) in.varint(), in.varint()));
        }
        return extents;
    }
}
