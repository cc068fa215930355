package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.HeapCharge;
import it.unimi.dsi.fastutil.longs.Long2LongLinkedOpenHashMap;
import it.unimi.dsi.fastutil.longs.LongAVLTreeSet;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import it.unimi.dsi.fastutil.longs.LongIterator;
import it.unimi.dsi.fastutil.longs.LongList;
import it.unimi.dsi.fastutil.longs.LongOpenHashSet;
import it.unimi.dsi.fastutil.longs.LongSet;
import it.unimi.dsi.fastutil.longs.LongSortedSet;
import java.util.function.LongConsumer;

/**
 * The messages that one consumer was sent and has not settled, and the deliveries that were acked before it was sent
 * them. <em>Confined to:</em> the connection's event loop.
 */
final class Unacked {
    /** For an entry of a hash table that has just grown, and so is three eighths full. */
    private static final int ENTRY_BYTES = 64;

    private static final int SMALL_TABLE = 64;

    private final HeapCharge heap;

    /** The tag of each offset, in the order of the tags. */
    private final Long2LongLinkedOpenHashMap tags = new Long2LongLinkedOpenHashMap(2);

    /** The tags of the deliveries that were acked by offset before they were sent. */
    private final LongSortedSet ackedUnsent = new LongAVLTreeSet();

    /** The offsets that the client could not parse. No cumulative ack of a later message covers them. */
    private final LongSet unreadable = new LongOpenHashSet(2);

    private long lastSentTag;

    /** The offset that follows the last delivery, if deliveries are in order. */
    private long nextOffset;

    private long bytes;

    Unacked(HeapCharge heap, long firstOffset) {
        this.heap = heap;
        this.nextOffset = firstOffset;
    }

    int count() {
        return tags.size();
    }

    /** Returns an estimate: a settled message counts with the average size. */
    long bytes() {
        return bytes;
    }

    /** Returns the lowest offset that is not acked, if deliveries are in order. */
    long firstOffset() {
        return tags.isEmpty() ? nextOffset : Math.min(nextOffset, tags.firstLongKey());
    }

    /** Records that the shard has acked a delivery by its offset. If the client has it, passes its tag on. */
    void ackedElsewhere(long offset, long tag, LongConsumer ackedTags) {
        if (tag > lastSentTag) {
            ackedUnsent.add(tag);
            charge();
        } else if (tags.get(offset) == tag) {
            ack(offset, ackedTags);
        }
    }

    /** Returns whether the next delivery is acked already, and so must not be sent. Tags must rise. */
    boolean takeAckedUnsent(long tag) {
        boolean acked = false;
        while (!ackedUnsent.isEmpty() && ackedUnsent.firstLong() <= tag) {
            acked = ackedUnsent.firstLong() == tag;
            ackedUnsent.remove(ackedUnsent.firstLong());
            charge();
        }
        return acked;
    }

    boolean has(long offset) {
        return tags.containsKey(offset);
    }

    void sent(long offset, long tag, int sizeBytes) {
        take(offset);
        tags.put(offset, tag);
        lastSentTag = tag;
        bytes += sizeBytes;
        nextOffset = offset + 1;
        charge();
    }

    /** Removes a message. Returns its tag, or 0 if the consumer does not have it. */
    long take(long offset) {
        int count = tags.size();
        long tag = tags.remove(offset);
        if (tag != 0) {
            bytes -= bytes / count;
            charge();
        }
        return tag;
    }

    /** As {@link #take}, for a message that the client could not parse. */
    long takeUnreadable(long offset) {
        long tag = take(offset);
        if (tag != 0) {
            unreadable.add(offset);
            charge();
        }
        return tag;
    }

    /** Acks one message, and returns whether the consumer had it. */
    boolean ack(long offset, LongConsumer ackedTags) {
        unreadable.remove(offset);
        long tag = take(offset);
        if (tag != 0) {
            ackedTags.accept(tag);
        }
        return tag != 0;
    }

    /**
     * Acks a message that the consumer has, and those with lower offsets that were sent before it. Deliveries must be
     * in order.
     *
     * @return how many messages it has visited
     */
    int ackThrough(long offset, LongConsumer ackedTags) {
        LongList covered = new LongArrayList();
        int visited = 0;
        for (LongIterator sent = tags.keySet().iterator(); sent.hasNext(); visited++) {
            long each = sent.nextLong();
            if (each == offset || (each < offset && !unreadable.contains(each))) {
                covered.add(each);
            }
            if (each == offset) {
                break;
            }
        }
        covered.forEach((long each) -> ack(each, ackedTags));
        return visited;
    }

    /** Records that the shard has applied a cumulative ack by offset. */
    void ackedThrough(long offset) {
        nextOffset = Math.max(nextOffset, offset + 1);
    }

    /** Returns the lower offsets that a cumulative ack must leave out, rising. */
    long[] unreadableBefore(long offset) {
        return unreadable.longStream().filter(each -> each < offset).sorted().toArray();
    }

    /** Removes all messages, which will be delivered again. Returns their tags, rising. */
    long[] takeAll() {
        nextOffset = tags.keySet().longStream().reduce(nextOffset, Math::min);
        long[] all = tags.values().toLongArray();
        tags.clear();
        tags.trim(SMALL_TABLE);
        bytes = 0;
        charge();
        return all;
    }

    private void charge() {
        heap.set((long) ENTRY_BYTES * (tags.size() + ackedUnsent.size() + unreadable.size()));
    }

    void close() {
        heap.close();
    }
}
