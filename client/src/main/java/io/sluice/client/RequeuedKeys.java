package io.sluice.client;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Detects stale deliveries in a queue with order by key. When a consumer requeues a message, the server also requeues
 * that consumer's later messages with the same message key, including those in transit. A handler must not start those
 * <em>stale</em> messages, because they will be redelivered.
 *
 * <p>A consumer's ACK and NACK frames are numbered, and each delivery states the last one that the server had applied
 * when it dispatched the message. So a delivery is stale exactly if its key was requeued by a later frame. Safe for any
 * thread.
 */
final class RequeuedKeys {
    private final Map<String, Returned> keys = new HashMap<>();
    /** Each message reads this without the lock, because most consumers never requeue a message. */
    private volatile boolean empty = true;

    /**
     * The requeues of one message key.
     *
     * @param frame the number of the last frame with such a requeue that the server has applied
     * @param open the number of requeues that the server has not applied yet
     */
    private record Returned(long generation, long frame, int open) {}

    /**
     * Records that the keys of these messages are being requeued. Returns a callback for the number of the frame that
     * requeues them, once the server has applied it. The callback receives 0 if no frame was needed.
     */
    LongConsumer returned(Iterable<Delivery> deliveries) {
        Set<String> returned = new HashSet<>();
        synchronized (this) {
            for (Delivery delivery : deliveries) {
                String key = delivery.key();
                if (!key.isEmpty() && returned.add(key)) {
                    add(key, delivery.generation());
                }
            }
        }
        return frame -> applied(returned, frame);
    }

    private void add(String key, long generation) {
        empty = false;
        keys.merge(
                key,
                new Returned(generation, 0, 1),
                (before, first) -> before.generation() == generation
                        ? new Returned(generation, before.frame(), before.open() + 1)
                        : first);
    }

    private synchronized void applied(Set<String> returned, long frame) {
        for (String key : returned) {
            keys.computeIfPresent(
                    key,
                    (any, now) ->
                            new Returned(now.generation(), Math.max(now.frame(), frame), Math.max(0, now.open() - 1)));
        }
    }

    /** Returns whether a message that no handler has started was requeued with an earlier message of its key. */
    boolean isStale(Delivery delivery) {
        return !empty && find(delivery);
    }

    private synchronized boolean find(Delivery delivery) {
        Returned returned = keys.get(delivery.key());
        return returned != null
                && returned.generation() == delivery.generation()
                && (returned.open() > 0 || delivery.settledFrames() < returned.frame());
    }

    /** Removes the keys that no later delivery can match, once all messages up to the end of this run are checked. */
    void passed(DeliveredRun run) {
        if (!empty) {
            forget(run.generation(), run.settledFrames());
        }
    }

    private synchronized void forget(long generation, long settledFrames) {
        keys.values()
                .removeIf(returned -> returned.generation() != generation
                        || returned.open() == 0 && returned.frame() <= settledFrames);
        empty = keys.isEmpty();
    }

    boolean isEmpty() {
        return empty;
    }
}
