package io.sluice.gateway.flow;

import io.sluice.tenantmanager.api.Admission.TenantGate;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The tags that one consumer was sent and has not settled. They count against its tenant's quota of unacked messages.
 *
 * <p><em>Invariants:</em> a tag is released once, however often it is settled. <em>Confined to:</em> one event loop.
 */
public final class UnackedShare {
    /**
     * Beyond this many messages, a consumer without a prefetch limit leaves a part of the quota to consumers that have
     * one.
     */
    private static final int ASSURED_COUNT = 100;

    private static final int SPARED_PART = 4;

    private final TenantGate gate;

    /** The first tag of each range, by its last tag. */
    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    private int count;
    private int peakPrefetch;
    private boolean unlimited;

    public UnackedShare(TenantGate gate) {
        this.gate = gate;
    }

    public int count() {
        return count;
    }

    /** Returns the oldest unacked tag, or 0 if there is none. */
    public long oldestTag() {
        return ranges.isEmpty() ? 0 : ranges.firstEntry().getValue();
    }

    /** Returns the consumer's highest prefetch so far, which is the most that the shard can have delivered to it. */
    public int peakPrefetch() {
        return peakPrefetch;
    }

    /**
     * Records a change of the prefetch.
     *
     * @param withoutLimit whether the client accepts any number of messages
     */
    public void prefetches(int prefetchCount, boolean withoutLimit) {
        peakPrefetch = Math.max(peakPrefetch, prefetchCount);
        unlimited = withoutLimit;
    }

    /** Returns the largest prefetch that the quota could serve now; at least 1. */
    public long affordable() {
        return Math.max(1, count + gate.unackedRoom() - spareCount());
    }

    private long spareCount() {
        long max = gate.maxUnacked();
        return unlimited && count >= ASSURED_COUNT && max != Long.MAX_VALUE ? max / SPARED_PART : 0;
    }

    /**
     * Takes quota for these tags, and returns how many of them may be sent. A consumer without unacked messages gets at
     * least one, so that it does not starve.
     *
     * @param hasOtherUnacked whether its client has unacked messages of other partitions, so that it cannot starve
     */
    public int take(long firstTag, int wantedCount, boolean hasOtherUnacked) {
        // If the tags exceed the prefetch, the shard must have requeued the oldest ones without a settlement.
        while (count > 0 && count + wantedCount > peakPrefetch) {
            long oldest = ranges.firstEntry().getValue();
            settle(oldest, oldest + count + wantedCount - peakPrefetch - 1);
        }
        int granted = gate.takeUnacked(wantedCount, count == 0 && !hasOtherUnacked ? 1 : 0, spareCount());
        if (granted > 0) {
            Long adjacent = ranges.remove(firstTag - 1);
            ranges.put(firstTag + granted - 1, adjacent == null ? firstTag : adjacent);
            count += granted;
        }
        return granted;
    }

    public void settle(long firstTag, long lastTag) {
        int before = count;
        Map.Entry<Long, Long> range = ranges.ceilingEntry(firstTag);
        while (range != null && range.getValue() <= lastTag) {
            long first = range.getValue();
            long last = range.getKey();
            count -= (int) (Math.min(last, lastTag) - Math.max(first, firstTag) + 1);
            if (first < firstTag) {
                ranges.put(firstTag - 1, first);
            }
            if (last > lastTag) {
                ranges.put(last, lastTag + 1);
                break;
            }
            ranges.remove(last);
            range = ranges.ceilingEntry(firstTag);
        }
        gate.releaseUnacked(before - count);
    }

    /** Releases the quota of all tags. */
    public void release() {
        settle(0, Long.MAX_VALUE);
    }

    /** Visits the first and the last tag of each range, in ascending order. */
    public void forEachRange(BiConsumer<Long, Long> visitor) {
        ranges.forEach((last, first) -> visitor.accept(first, last));
    }
}
