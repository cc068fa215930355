package io.sluice.gateway.flow;

import io.sluice.tenantmanager.api.Admission.TenantGate;
import io.sluice.tenantmanager.api.UnackedCounts;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The tags that one consumer was sent and has not settled. They count against its tenant's quota of unacked messages,
 * through the consumer's {@link UnackedAccount}.
 *
 * <p><em>Invariants:</em> a tag is released once, however often it is settled. <em>Confined to:</em> one event loop.
 */
public final class UnackedShare {
    private final UnackedCounts tenant;
    private UnackedAccount account;

    /** The first tag of each range, by its last tag. */
    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    private int count;
    private int peakPrefetch;
    private long waitingCount;
    private boolean limited;

    public UnackedShare(TenantGate gate) {
        this.tenant = gate.unackedCounts();
        this.account = new UnackedAccount(gate);
    }

    /** Continues in the account that all parts of a merged consumer share. */
    public void join(UnackedAccount merged) {
        account.moveTo(merged);
        account = merged;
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
        account.setUnlimited(withoutLimit);
    }

    /** Returns the largest prefetch that the quota could serve now; at least 1. */
    public long affordable() {
        return Math.max(1, count + account.capacity());
    }

    /** Returns whether the last call of {@link #take} got fewer messages than it wanted. */
    public boolean isLimited() {
        return limited;
    }

    /** Sets the number of messages that the shard has delivered, and that the client was not sent yet. */
    public void setWaiting(long messages) {
        if (messages != waitingCount) {
            tenant.addWaiting(messages - waitingCount);
            waitingCount = messages;
        }
    }

    /** Takes quota for these tags, and returns how many of them may be sent. */
    public int take(long firstTag, int wantedCount) {
        // If the tags exceed the prefetch, the shard must have requeued the oldest ones without a settlement.
        while (count > 0 && count + wantedCount > peakPrefetch) {
            long oldest = ranges.firstEntry().getValue();
            settle(oldest, oldest + count + wantedCount - peakPrefetch - 1);
        }
        int granted = account.take(wantedCount);
        limited = granted < wantedCount;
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
        account.release(before - count);
    }

    /** Releases the quota of all tags. */
    public void release() {
        settle(0, Long.MAX_VALUE);
        setWaiting(0);
    }

    /** Visits the first and the last tag of each range, in ascending order. */
    public void forEachRange(BiConsumer<Long, Long> visitor) {
        ranges.forEach((last, first) -> visitor.accept(first, last));
    }
}
