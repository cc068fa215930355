package io.sluice.gateway.scheduling;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Waiting tasks, in one FIFO line for each owner. The lines are served in rotation, so an owner's first task waits for
 * at most one task of each other owner.
 *
 * <p><em>Invariants:</em> no line is empty. <em>Confined to:</em> one event loop.
 */
public final class RoundRobinTasks {
    /** The lines, in the order in which they are served. */
    private final Map<Long, Set<Runnable>> byOwner = new LinkedHashMap<>();

    private int size;

    /** Adds a task, unless it is already waiting. */
    public void add(long owner, Runnable task) {
        if (byOwner.computeIfAbsent(owner, none -> new LinkedHashSet<>()).add(task)) {
            size++;
        }
    }

    public void remove(long owner, Runnable task) {
        Set<Runnable> line = byOwner.get(owner);
        if (line != null && line.remove(task)) {
            size--;
            if (line.isEmpty()) {
                byOwner.remove(owner);
            }
        }
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** Returns the number of tasks in all lines. */
    public int size() {
        return size;
    }

    /** Removes and returns the first task of the next line. At least one task must be waiting. */
    public Runnable next() {
        Iterator<Map.Entry<Long, Set<Runnable>>> lines = byOwner.entrySet().iterator();
        Map.Entry<Long, Set<Runnable>> line = lines.next();
        lines.remove();
        Iterator<Runnable> waiting = line.getValue().iterator();
        Runnable first = waiting.next();
        waiting.remove();
        size--;
        if (waiting.hasNext()) {
            byOwner.put(line.getKey(), line.getValue());
        }
        return first;
    }
}
