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
 * The buffered publishes of one producer, in FIFO <em>lines</em> that are served in rotation. Each item enters the main
 * line. When an item for a queue with a rate limit reaches the head, it moves to that queue's own line, so that it
 * delays no other queue.
 *
 * <p><em>Invariants:</em> the items of one queue leave in order, also when its rate limit is set or removed.
 * <em>Confined to:</em> one event loop.
 */
final class RoundRobinBuffer<T> {
    private static final String MAIN = "";

    private final ArrayDeque<T> main = new ArrayDeque<>();
    /** The lines by queue, in the order in which they are served. Only the main line may be empty. */
    private final Map<String, ArrayDeque<T>> lines = new LinkedHashMap<>(2);

    private final Function<T, String> queueOf;
    private final Predicate<String> hasRate;
    private String chosenName = MAIN;
    private ArrayDeque<T> chosen = main;
    private boolean sorts;

    /** @param queueOf returns an item's queue, or an empty text for an item that stays in the main line */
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

    /** Moves items from the head of the main line to their queues' own lines. */
    void sort(boolean anyRate) {
        sorts = anyRate || lines.size() > 1;
        while (sorts && !main.isEmpty() && hasOwnLine(main.element())) {
            T item = main.remove();
            lines.computeIfAbsent(queueOf.apply(item), any -> new ArrayDeque<>())
                    .addLast(item);
        }
    }

    /** Returns whether a new item could be sent at once without overtaking a buffered item that must precede it. */
    boolean hasNothingBefore(T item) {
        return main.isEmpty()
                && (lines.size() == 1
                        || lines.getOrDefault(queueOf.apply(item), main).isEmpty());
    }

    boolean hasOwnLine(T item) {
        String queue = queueOf.apply(item);
        return !queue.equals(MAIN) && (lines.containsKey(queue) || hasRate.test(queue));
    }

    /**
     * Returns the head of the chosen line. Returns null if that is empty, or its head must first move to another line.
     */
    @Nullable
    T peek() {
        T head = chosen.peekFirst();
        return head != null && sorts && chosenName.equals(MAIN) && hasOwnLine(head) ? null : head;
    }

    /** Removes the head of the chosen line. That line is then served after all others. */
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
