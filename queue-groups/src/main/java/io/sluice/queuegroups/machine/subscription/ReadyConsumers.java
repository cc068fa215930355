package io.sluice.queuegroups.machine.subscription;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Iterator;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Consumers that may have credit, in the order in which they are served: by descending priority, and within one
 * priority in the order in which they were added. That order is replicated state. A consumer is in at most one
 * instance, and has the flag {@link Subscriber#ready} while it is.
 */
final class ReadyConsumers implements Iterable<Subscriber> {
    /** The consumers with the highest priority. Empty only if there are no consumers at all. */
    private ArrayDeque<Subscriber> highest = new ArrayDeque<>(2);
    /** The other consumers, by descending priority. Null if there are none, and without an empty value. */
    private @Nullable TreeMap<Integer, ArrayDeque<Subscriber>> lower;

    boolean isEmpty() {
        return highest.isEmpty();
    }

    int size() {
        return (int) stream().count();
    }

    /** Returns whether any of the consumers has another priority than 0. */
    boolean hasPriorities() {
        return lower != null || !isEmpty() && getFirst().priority() != 0;
    }

    /** Returns the number of consumers that have the same priority as the given one, which counts if it is ready. */
    int countPeersOf(Subscriber subscriber) {
        ArrayDeque<Subscriber> peers = find(subscriber.priority());
        return peers == null ? 0 : peers.size();
    }

    private @Nullable ArrayDeque<Subscriber> find(int priority) {
        if (isEmpty() || getFirst().priority() == priority) {
            return highest;
        }
        return lower == null ? null : lower.get(priority);
    }

    Subscriber getFirst() {
        return highest.getFirst();
    }

    /** Adds the consumer behind those of its priority, unless it is ready already. */
    void add(Subscriber subscriber) {
        if (!subscriber.ready) {
            subscriber.ready = true;
            ArrayDeque<Subscriber> peers = find(subscriber.priority());
            (peers == null ? open(subscriber.priority()) : peers).addLast(subscriber);
        }
    }

    private ArrayDeque<Subscriber> open(int priority) {
        if (lower == null) {
            lower = new TreeMap<>(Comparator.reverseOrder());
        }
        ArrayDeque<Subscriber> opened = new ArrayDeque<>(2);
        if (priority > getFirst().priority()) {
            lower.put(getFirst().priority(), highest);
            highest = opened;
        } else {
            lower.put(priority, opened);
        }
        return opened;
    }

    Subscriber removeFirst() {
        Subscriber first = highest.removeFirst();
        onRemoved(first, highest);
        return first;
    }

    /** Removes the consumer if this instance has it. */
    void remove(Subscriber subscriber) {
        ArrayDeque<Subscriber> peers = subscriber.ready ? find(subscriber.priority()) : null;
        if (peers == null) {
            return;
        }
        // The consumer is usually the next one to be served, or was served last.
        if (peers.peekFirst() == subscriber ? peers.remove(subscriber) : peers.removeLastOccurrence(subscriber)) {
            onRemoved(subscriber, peers);
        }
    }

    private void onRemoved(Subscriber subscriber, ArrayDeque<Subscriber> peers) {
        subscriber.ready = false;
        if (lower != null && peers.isEmpty()) {
            if (highest.isEmpty()) {
                highest = lower.pollFirstEntry().getValue();
            } else {
                lower.remove(subscriber.priority());
            }
            lower = lower.isEmpty() ? null : lower;
        }
    }

    /** Returns the first consumer with credit, or null. Removes those before it. */
    @Nullable
    Subscriber skipToFirstWithCredit() {
        while (!isEmpty() && !getFirst().hasCredit()) {
            removeFirst();
        }
        return highest.peekFirst();
    }

    Stream<Subscriber> stream() {
        return lower == null
                ? highest.stream()
                : Stream.concat(highest.stream(), lower.values().stream().flatMap(ArrayDeque::stream));
    }

    @Override
    public Iterator<Subscriber> iterator() {
        return lower == null ? highest.iterator() : stream().iterator();
    }
}
