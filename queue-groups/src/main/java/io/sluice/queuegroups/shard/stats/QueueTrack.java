package io.sluice.queuegroups.shard.stats;

import static io.sluice.queuegroups.api.QueuePast.STEPS;
import static io.sluice.queuegroups.api.QueuePast.STEP_MS;

import io.sluice.queuegroups.api.QueuePast;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * Stores the steps of the last hour in which one queue changed. Each step has the queue's backlog before the change. So
 * the backlog in a step without changes can be derived from the next stored step, or from the current backlog. Not
 * thread-safe.
 */
final class QueueTrack {
    /** This object, its open step, and its entries in the collections of {@link QueueHistories}. */
    private static final int FIXED_BYTES = 288;

    private static final int MAX_STEP_BYTES = 51;
    private static final int SECOND_MS = 1_000;

    /** Nothing is known of the time before. */
    private final long sinceMs;

    /** Earlier steps, the oldest first: the low byte of the step's number, and five varints. */
    private byte[] closed = {};

    private Step open;
    private long changedMs;

    /**
     * What a queue holds.
     *
     * @param oldestMs when its oldest message was published; 0 if it has none
     */
    record Level(long waiting, long unacked, long oldestMs) {}

    private record Step(long number, Level before, long in, long out) {}

    /**
     * Creates a track at the queue's first change.
     *
     * @param before the queue's backlog from {@code sinceMs} to {@code nowMs}
     */
    QueueTrack(long sinceMs, Level before, long nowMs) {
        this.sinceMs = sinceMs;
        this.open = new Step(nowMs / STEP_MS, before, /* in= */ 0, /* out= */ 0);
        this.changedMs = nowMs;
    }

    /** The queue has changed. @param in messages that came since the last call */
    void add(Level before, long in, long out, long nowMs) {
        long number = nowMs / STEP_MS;
        if (number > open.number) {
            close(number - STEPS);
            open = new Step(number, before, /* in= */ 0, /* out= */ 0);
        }
        open = new Step(open.number, open.before, open.in + in, open.out + out);
        changedMs = nowMs;
    }

    long changedMs() {
        return changedMs;
    }

    int heapBytes() {
        return FIXED_BYTES + closed.length;
    }

    private void close(long firstKept) {
        ByteBuffer old = ByteBuffer.wrap(closed);
        int from = 0;
        while (old.hasRemaining() && read(old).number < firstKept) {
            from = old.position();
        }
        ByteBuffer kept = ByteBuffer.allocate(closed.length - from + MAX_STEP_BYTES);
        kept.put(closed, from, closed.length - from);
        if (open.number >= firstKept) {
            Level level = open.before;
            long ageMs = Math.max(0, (open.number + 1) * STEP_MS - level.oldestMs);
            kept.put((byte) open.number);
            put(kept, level.waiting);
            put(kept, level.unacked);
            put(kept, level.oldestMs == 0 ? 0 : 1 + ageMs / SECOND_MS);
            put(kept, open.in);
            put(kept, open.out);
        }
        closed = Arrays.copyOf(kept.array(), kept.position());
    }

    private Step read(ByteBuffer from) {
        long number = open.number - ((open.number - from.get()) & 0xFF);
        long waiting = varint(from);
        long unacked = varint(from);
        long age = varint(from);
        long oldestMs = age == 0 ? 0 : (number + 1) * STEP_MS - (age - 1) * SECOND_MS;
        return new Step(number, new Level(waiting, unacked, oldestMs), varint(from), varint(from));
    }

    private static void put(ByteBuffer to, long value) {
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            to.put((byte) (rest | 0x80));
        }
        to.put((byte) rest);
    }

    private static long varint(ByteBuffer from) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = from.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /**
     * Returns the queue's history, with a point for every step.
     *
     * @param now the queue's backlog since its last change
     * @param nowMs not earlier than that change
     */
    QueuePast past(Level now, long nowMs) {
        Deque<Step> steps = new ArrayDeque<>();
        for (ByteBuffer from = ByteBuffer.wrap(closed); from.hasRemaining(); ) {
            steps.add(read(from));
        }
        steps.add(open);
        List<QueuePast.Point> points = new ArrayList<>();
        long last = nowMs / STEP_MS;
        for (long number = Math.max(last - STEPS, Math.min(last, sinceMs / STEP_MS)); number <= last; number++) {
            long in = 0;
            long out = 0;
            while (!steps.isEmpty() && steps.getFirst().number <= number) {
                Step step = steps.removeFirst();
                in = step.number == number ? step.in : 0;
                out = step.number == number ? step.out : 0;
            }
            Level level = steps.isEmpty() ? now : steps.getFirst().before;
            long endMs = Math.min((number + 1) * STEP_MS, nowMs + 1);
            long spanMs = Math.max(1, endMs - Math.max(number * STEP_MS, sinceMs));
            long ageMs = level.oldestMs == 0 ? 0 : Math.max(0, endMs - level.oldestMs);
            points.add(new QueuePast.Point(endMs, spanMs, level.waiting, level.unacked, ageMs, in, out));
        }
        return new QueuePast(points);
    }
}
