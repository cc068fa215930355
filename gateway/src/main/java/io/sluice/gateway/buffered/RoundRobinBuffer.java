package io.sluice.gateway.buffered;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What one producer holds, in lines that take turns. Everything enters the main line. At its head, an item for a queue
 * with a rate moves to that queue's line, so that it delays no other queue.
 *
 * <p><em>Invariants:</em> the items of one queue leave in order, also when its rate is set or removed.
 * <em>Confined to:</em> one event loop.
 */
final class RoundRobinBuffer<T> {
    private static final String MAIN = "";

    private final ArrayDeque<T> main = new ArrayDeque<>();
    /** By queue, in the order of their turns. Only the main line may be empty. */
    private final Map<String, ArrayDeque<T>> lines = new LinkedHashMap<>(2);

    private final Function<T, String> queueOf;
    private final Predicate<String> hasRate;
    private String chosenName = MAIN;
    private ArrayDeque<T> chosen = main;
    private boolean sorts;

    /** @param queueOf empty for an item that stays in the main line */
    RoundRobinBuffer(Function<T, String> queueOf, Predicate<String> hasRate) {
        this.queueOf = queueOf;
        this.hasRate = hasRate;
        lines.put(MAIN, main);
    }

    boolean isEmpty() {
        return main.isEmpty() && lines.size() == 1;
    }

    void add(T item) {
        main.addLast(item);
    }

    /**
     * Chooses the next line whose head is ready, and returns that head, or null.
     *
     * @param anyRate whether any rate applies; else all items are ready
     */
    @Nullable
    T choose(boolean anyRate, Predicate<T> ready) {
        sort(anyRate);
        chosenName = MAIN;
        chosen = main;
        if (!sorts) {
            return main.peekFirst();
        }
        for (Map.Entry<String, ArrayDeque<T>> line : lines.entrySet()) {
            T head = line.getValue().peekFirst();
            if (head != null && ready.test(head)) {
                chosenName = line.getKey();
                chosen = line.getValue();
                return head;
            }
        }
        return null;
    }

    /** Moves items from the head of the main line to their own. */
    void sort(boolean anyRate) {
        sorts = anyRate || lines.size() > 1;
        while (sorts && !main.isEmpty() && hasOwnLine(main.element())) {
            T item = main.remove();
            lines.computeIfAbsent(queueOf.apply(item), any -> new ArrayDeque<>())
                    .addLast(item);
        }
    }

    /** Whether an item that is not held may leave before all that are. */
    boolean hasNothingBefore(T item) {
        return main.isEmpty()
                && (lines.size() == 1
                        || lines.getOrDefault(queueOf.apply(item), main).isEmpty());
    }

    boolean hasOwnLine(T item) {
        String queue = queueOf.apply(item);
        return !queue.equals(MAIN) && (lines.containsKey(queue) || hasRate.test(queue));
    }

    /** The head of the chosen line, if it belongs there. */
    @Nullable
    T peek() {
        T head = chosen.peekFirst();
        return head != null && sorts && chosenName.equals(MAIN) && hasOwnLine(head) ? null : head;
    }

    /** Removes the head of the chosen line, whose next turn then follows all others. */
    T remove() {
        T head = chosen.remove();
        if (lines.size() > 1) {
            lines.remove(chosenName);
            if (!chosen.isEmpty() || chosenName.equals(MAIN)) {
                lines.put(chosenName, chosen);
            }
        }
        return head;
    }

    /** Removes the matching items of all lines, and returns them. */
    List<T> removeAll(Predicate<T> matches) {
        List<T> removed = new ArrayList<>();
        for (ArrayDeque<T> line : lines.values()) {
            line.stream().filter(matches).forEach(removed::add);
            line.removeIf(matches);
        }
        lines.entrySet()
                .removeIf(line -> line.getValue().isEmpty() && !line.getKey().equals(MAIN));
        return removed;
    }
}
