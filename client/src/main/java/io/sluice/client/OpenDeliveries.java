package io.sluice.client;

import java.util.Iterator;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the messages that a consumer has passed to its handler and that are not yet acked or nacked, in a queue with
 * order by key. The server reports an ack timeout only by the delivery tag. The client needs that message's key,
 * because the later messages of the key are requeued with it.
 *
 * <p>Tags restart whenever the consumer subscribes again, so only those of the latest <em>generation</em> are tracked.
 * Safe for any thread.
 */
final class OpenDeliveries {
    private final TreeMap<Long, Delivery> byTag = new TreeMap<>();
    private long generation;
    /** Whether a message was ever added. Each ack reads this without the lock, as most queues have no order by key. */
    private volatile boolean used;

    /**
     * @param tooMany tests whether a number of messages exceeds what the server can have checked out to this consumer
     */
    synchronized void add(Delivery delivery, IntPredicate tooMany) {
        if (delivery.generation() != generation) {
            byTag.clear();
            generation = delivery.generation();
        }
        used = true;
        byTag.put(delivery.tag(), delivery);
        // Drop the oldest, because an application need not settle messages that were requeued with an earlier one.
        if (tooMany.test(byTag.size())) {
            byTag.pollFirstEntry();
        }
    }

    void settled(long ofGeneration, long firstTag, long lastTag) {
        if (used) {
            synchronized (this) {
                if (ofGeneration == generation && firstTag == lastTag) {
                    byTag.remove(firstTag);
                } else if (ofGeneration == generation) {
                    byTag.subMap(firstTag, true, lastTag, true).clear();
                }
            }
        }
    }

    /**
     * Removes and returns the message that has timed out, which is the oldest unacked one on the server. Also marks the
     * later messages of its key as requeued. Returns null if the message is settled.
     */
    synchronized @Nullable Delivery takeOldest(long ofGeneration, long tag) {
        Delivery oldest = ofGeneration == generation ? byTag.get(tag) : null;
        if (oldest == null) {
            return null;
        }
        byTag.headMap(tag, true).clear();
        String key = oldest.key();
        for (Iterator<Delivery> all = byTag.values().iterator(); !key.isEmpty() && all.hasNext(); ) {
            Delivery later = all.next();
            if (later.key().equals(key)) {
                var unused = later.withdraw();
                all.remove();
            }
        }
        return oldest;
    }
}
