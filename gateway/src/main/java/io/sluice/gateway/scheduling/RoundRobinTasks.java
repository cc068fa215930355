package io.sluice.gateway.scheduling;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tasks that wait, in a line for each owner; the lines take turns. So whoever has one task waits for no more than one
 * of each other owner.
 *
 * <p><em>Invariants:</em> no line is empty. <em>Confined to:</em> one event loop.
 */
public final class RoundRobinTasks {
    /** In the order of their turns. */
    private final Map<Long, Set<Runnable>> byOwner = new LinkedHashMap<>();

    private int size;

    /** Adding a task twice is adding it once. */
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

    /** Tasks in all lines. */
    public int size() {
        return size;
    }

    /** Takes the first of the line whose turn it is; there must be one. */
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
