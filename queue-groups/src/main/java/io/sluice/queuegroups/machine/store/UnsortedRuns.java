package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Ready messages that wait to be sorted into the lanes that their queue has now. They leave by position.
 *
 * <p><em>Invariants:</em> each line is in the order of positions; after {@link #removeEmpty} none is empty.
 */
final class UnsortedRuns {
    private final List<RunDeque> lines = new ArrayList<>(0);

    List<RunDeque> lines() {
        return lines;
    }

    boolean isEmpty() {
        return lines.isEmpty();
    }

    /** Takes a run whose position is behind all others. There must be others. */
    void addLast(Run run) {
        lines.get(lines.size() - 1).add(run);
    }

    /** The paged chunk that the line with the oldest message opens next. */
    @Nullable
    Chunk nextPaged() {
        return lines.stream()
                .filter(line -> !line.isEmpty())
                .min(Comparator.comparingLong(
                        line -> Objects.requireNonNull(line.first()).position()))
                .map(line -> line.chunks().iterator())
                .filter(Iterator::hasNext)
                .map(Iterator::next)
                .filter(Chunk::isPaged)
                .orElse(null);
    }

    void removeEmpty() {
        lines.removeIf(RunDeque::isEmpty);
    }

    /** Hands over the oldest runs, as far as the budget goes. @param part how many messages of a run; 0 to stop */
    void take(WorkBudget budget, ToIntFunction<Run> part, Consumer<Run> taker) {
        PriorityQueue<RunDeque> oldest =
                new PriorityQueue<>(Comparator.comparingLong(line -> first(line).position()));
        oldest.addAll(lines);
        while (!oldest.isEmpty() && budget.take(1)) {
            RunDeque line = oldest.remove();
            int count = part.applyAsInt(first(line));
            if (count == 0) {
                break;
            }
            taker.accept(line.take(count));
            if (!line.isEmpty()) {
                oldest.add(line);
            }
        }
        removeEmpty();
    }

    private static Run first(RunDeque line) {
        return Objects.requireNonNull(line.peek());
    }

    void write(StateWriter out) {
        out.varint(lines.size());
        lines.forEach(line -> line.write(out));
    }

    /** @param prepare sets up each line as it was when it was written */
    void read(StateReader in, IndexPages pages, UnaryOperator<RunDeque> prepare) {
        for (int left = in.count(); left > 0; left--) {
            lines.add(prepare.apply(RunDeque.read(in, pages)));
        }
    }
}
