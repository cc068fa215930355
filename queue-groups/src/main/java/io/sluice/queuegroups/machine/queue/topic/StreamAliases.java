package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.queuegroups.api.MessageAlias;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import it.unimi.dsi.fastutil.longs.Long2LongLinkedOpenHashMap;
import it.unimi.dsi.fastutil.longs.Long2LongMap;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Connects the {@linkplain MessageAlias aliases} of one stream to its offsets. It has the offsets of the messages that
 * have arrived, and the <em>early</em> acks, which wait for their messages.
 *
 * <p><em>Invariants:</em> if an alias has arrived and its offset is not here, that offset is below
 * {@link #forgottenEnd}, and its step is at most {@link #forgottenStep}.
 */
final class StreamAliases {
    static final int MAX_OFFSET_COUNT = 10_000;
    static final int MAX_EARLY_COUNT = 100_000;

    /**
     * Messages arrive in the order of their due times, unless they were stored after that time. So a message never
     * arrives after one that was due so many steps later, which is about an hour.
     */
    private static final int LATE_STEPS = 60;

    /** How many useless early acks one arrival removes. */
    private static final int EXPIRED_PER_ARRIVAL = 16;

    private static final int ENTRY_HEAP_BYTES = 80;

    /** In the order of the offsets. */
    private final Long2LongLinkedOpenHashMap offsets = new Long2LongLinkedOpenHashMap(2);

    private final TreeSet<Early> early = new TreeSet<>(Comparator.comparingLong(Early::step)
            .thenComparingLong(Early::alias)
            .thenComparingLong(Early::subscriptionId));

    private long forgottenEnd;
    private long forgottenStep;

    private record Early(long step, long alias, long subscriptionId) {}

    /** Returns 0 if the message has not arrived, or its offset is forgotten. */
    long offsetOf(long alias) {
        return offsets.get(alias);
    }

    boolean hasOffsets() {
        return !offsets.isEmpty();
    }

    /** Returns an offset below which the message is if it has arrived and is forgotten; 0 if that cannot be so. */
    long forgottenBelow(long alias, long nowMs) {
        return MessageAlias.dueStep(alias, nowMs) <= forgottenStep ? forgottenEnd : 0;
    }

    /** Returns whether an early ack is needed, because the message may still arrive and the ack is new. */
    boolean needsEarly(long alias, long subscriptionId, long nowMs) {
        long step = MessageAlias.dueStep(alias, nowMs);
        return step + LATE_STEPS >= forgottenStep && !early.contains(new Early(step, alias, subscriptionId));
    }

    boolean isFull() {
        return early.size() >= MAX_EARLY_COUNT;
    }

    void addEarly(long alias, long subscriptionId, long nowMs) {
        early.add(new Early(MessageAlias.dueStep(alias, nowMs), alias, subscriptionId));
    }

    /** Records the offset of a message, and returns the ids of the subscriptions that have acked it early. */
    List<Long> arrived(long alias, long offset, long nowMs) {
        offsets.putAndMoveToLast(alias, offset);
        if (offsets.size() > MAX_OFFSET_COUNT) {
            forgetFirst(nowMs);
        }
        long step = MessageAlias.dueStep(alias, nowMs);
        SortedSet<Early> acks = early.subSet(new Early(step, alias, 0), new Early(step, alias, Long.MAX_VALUE));
        List<Long> subscriptionIds = acks.stream().map(Early::subscriptionId).toList();
        acks.clear();
        long expiredBelow = pastStep(alias, nowMs) - LATE_STEPS;
        for (int i = 0; i < EXPIRED_PER_ARRIVAL && !early.isEmpty() && early.first().step < expiredBelow; i++) {
            early.pollFirst();
        }
        return subscriptionIds;
    }

    /** Any publisher can give a message an alias, also one of the future. */
    private static long pastStep(long alias, long nowMs) {
        return Math.min(MessageAlias.dueStep(alias, nowMs), nowMs / MessageAlias.STEP_MS);
    }

    private void forgetFirst(long nowMs) {
        forgottenStep = Math.max(forgottenStep, pastStep(offsets.firstLongKey(), nowMs));
        forgottenEnd = offsets.removeFirstLong() + 1;
    }

    /**
     * Forgets the offsets below this one. Those of the present step stay, so that a message which is not due yet is
     * never taken for a forgotten one. Returns whether any has stayed for that reason.
     */
    boolean forgetBelow(long offset, long nowMs) {
        while (!offsets.isEmpty() && offsets.get(offsets.firstLongKey()) < offset) {
            if (MessageAlias.dueStep(offsets.firstLongKey(), nowMs) == nowMs / MessageAlias.STEP_MS) {
                return true;
            }
            forgetFirst(nowMs);
        }
        offsets.trim();
        return false;
    }

    long heapBytes() {
        return (long) ENTRY_HEAP_BYTES * (offsets.size() + early.size());
    }

    void write(StateWriter out) {
        out.varint(forgottenEnd);
        out.i64(forgottenStep);
        out.varint(offsets.size());
        for (Long2LongMap.Entry each : offsets.long2LongEntrySet()) {
            out.i64(each.getLongKey());
            out.varint(each.getLongValue());
        }
        out.varint(early.size());
        for (Early each : early) {
            out.i64(each.step);
            out.i64(each.alias);
            out.varint(each.subscriptionId);
        }
    }

    void read(StateReader in) {
        forgottenEnd = in.varint();
        forgottenStep = in.i64();
        for (int left = in.count(); left > 0; left--) {
            offsets.put(in.i64(), in.varint());
        }
        for (int left = in.count(); left > 0; left--) {
            early.add(new Early(in.i64(), in.i64(), in.varint()));
        }
    }
}
