package io.sluice.client;

import java.util.Iterator;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a queue with order by key that have left the inbox and are not settled. If one of them times out,
 * the client needs its key, since the later messages of that key return with it. Safe for any thread.
 */
final class OpenDeliveries {
    private final TreeMap<Long, Delivery> byTag = new TreeMap<>();
    private long generation;
    /** Read without the lock at each ack; most queues have no order by key. */
    private volatile boolean used;

    /** @param tooMany whether the server cannot hold so many for this consumer */
    synchronized void add(Delivery delivery, IntPredicate tooMany) {
        if (delivery.generation() != generation) {
            byTag.clear();
            generation = delivery.generation();
        }
        used = true;
        byTag.put(delivery.tag(), delivery);
        // An application need not settle the messages that returned behind another one of their key.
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

    /** Removes the server's oldest unacked message, and withdraws the later ones of its key. Null if it is settled. */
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
