package io.sluice.queuegroups.machine.queue.deferred;

import io.sluice.protocol.DeferralOutcome;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import it.unimi.dsi.fastutil.longs.Long2LongLinkedOpenHashMap;
import it.unimi.dsi.fastutil.longs.Long2LongMap;

/**
 * The outcomes of the latest deferred messages of one queue, by the hash of the id. They let a repeated or late
 * decision learn what has happened. A forgotten outcome becomes {@link DeferralOutcome#UNKNOWN}, so no response is ever
 * false.
 */
public final class RecentOutcomes {
    public static final int MAX_COUNT = 10_000;
    /** So many outcomes are remembered for {@link #MAX_AGE_MS}. That is a small part of the least heap of a tenant. */
    public static final int MAX_LASTING_COUNT = 1_000;

    public static final long MAX_AGE_MS = 3_600_000;

    /** Older ones last only so long. That is enough for the repeat of a decision whose response was lost. */
    public static final long MIN_AGE_MS = 120_000;

    /** Outcomes expire together in steps of about a minute, so that they need few ticks. */
    private static final int STEP_BITS = 16;

    private static final int OUTCOME_BITS = 3;
    /** A value has the step in which it expires, then the outcome, and then this many bits of the request's id. */
    private static final int REQUEST_BITS = 32;

    private static final int ENTRY_HEAP_BYTES = 64;

    private final Long2LongLinkedOpenHashMap values = new Long2LongLinkedOpenHashMap(2);

    RecentOutcomes() {}

    boolean isEmpty() {
        return values.isEmpty();
    }

    long heapBytes() {
        return (long) ENTRY_HEAP_BYTES * values.size();
    }

    void put(long hash, DeferralOutcome outcome, long requestId, long nowMs) {
        long step = ((nowMs + MAX_AGE_MS) >>> STEP_BITS) + 1;
        long head = step << OUTCOME_BITS | outcome.ordinal();
        values.putAndMoveToLast(hash, head << REQUEST_BITS | Integer.toUnsignedLong((int) requestId));
        if (values.size() > MAX_COUNT || nextDueMs() <= nowMs) {
            values.removeFirstLong();
        }
    }

    void remove(long hash) {
        values.remove(hash);
    }

    DeferralOutcome outcomeOf(long hash) {
        return DeferralOutcome.values()[(int) (values.get(hash) >>> REQUEST_BITS) & ((1 << OUTCOME_BITS) - 1)];
    }

    /** Returns whether this request has caused the remembered outcome. */
    boolean isRepeat(long hash, long requestId) {
        return values.containsKey(hash) && (int) values.get(hash) == (int) requestId;
    }

    long nextDueMs() {
        if (isEmpty()) {
            return Run.NEVER;
        }
        long expiryMs = (values.get(values.firstLongKey()) >>> (REQUEST_BITS + OUTCOME_BITS)) << STEP_BITS;
        return values.size() > MAX_LASTING_COUNT ? expiryMs - (MAX_AGE_MS - MIN_AGE_MS) : expiryMs;
    }

    void expire(long nowMs, WorkBudget budget) {
        while (nextDueMs() <= nowMs && budget.take(1)) {
            values.removeFirstLong();
        }
    }

    void write(StateWriter out) {
        out.varint(values.size());
        for (Long2LongMap.Entry entry : values.long2LongEntrySet()) {
            out.i64(entry.getLongKey());
            out.i64(entry.getLongValue());
        }
    }

    void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            values.put(in.i64(), in.i64());
        }
    }
}
