package io.sluice.queuegroups.machine.store;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The delayed messages of a work queue, or of one message list of a topic, in buckets by due time. The owner polls them
 * in ticks, and makes them ready.
 *
 * <p>A bucket spans one millisecond, or at most 1/64 of the remaining delay of its runs. So a queue has at most a few
 * thousand buckets, however many messages wait, and the runs stay compact in sealed chunks. When the span of a bucket
 * begins, its runs move to narrower buckets, down to a width of one millisecond. Runs leave in the order of their due
 * times. Runs that are due in the same millisecond keep the order of publishing if their delays were equal; otherwise
 * either may leave first.
 *
 * <p>Runs without a delay of their own wait in one separate deque, for the delay that the queue currently has. So they
 * never overtake each other. In that deque, {@link Run#readyMs} is the arrival time instead of the due time. The
 * exception is a run whose own TTL ends within the queue's delay: it waits in a bucket until its expiry.
 *
 * <p>Runs of format version 1 do not store their due time. They leave at the end of the span that contains it.
 */
public final class DelayedRuns {
    private static final int BUCKET_HEAP_BYTES = 300;

    /** The maximum delay; longer delays are shortened to it. */
    public static final long MAX_DELAY_MS = 1L << 40;

    /** Passed instead of a delay for messages that have none of their own. The queue's delay applies to them. */
    public static final long QUEUE_DELAY = -1;

    /** The buckets, by the machine time at which each is processed. */
    private final TreeMap<Long, RunDeque> buckets = new TreeMap<>();
    /** Null while no run waits for the queue's delay. */
    private @Nullable QueueDelayedRuns queueDelayed;

    private long messages;
    private long bytes;

    /**
     * The runs that wait for the queue's delay, in the order of their arrival.
     *
     * @param delayMs the current delay of the queue
     * @param changedMs when that delay was last changed; no run is due before this time
     */
    private record QueueDelayedRuns(RunDeque list, long delayMs, long changedMs) {
        long dueMs() {
            return Math.max(changedMs, Objects.requireNonNull(list.first()).readyMs() + delayMs);
        }
    }

    public long messages() {
        return messages;
    }

    public long bytes() {
        return bytes;
    }

    /**
     * Returns whether new messages must wait here. Messages without their own delay also wait while older such messages
     * do, so that they cannot overtake them.
     *
     * @param delayMs the messages' own delay, or {@link #QUEUE_DELAY}
     */
    public boolean mustDelay(long delayMs, long queueDelayMs) {
        return delayMs == QUEUE_DELAY ? queueDelayMs > 0 || queueDelayed != null : delayMs > 0;
    }

    /** Adds new messages for which {@link #mustDelay} returned true. */
    public void add(long nowMs, long delayMs, long queueDelayMs, Run run) {
        if (delayMs != QUEUE_DELAY || run.expiryMs() - nowMs <= queueDelayMs) {
            add(nowMs, delayMs == QUEUE_DELAY ? queueDelayMs : delayMs, run);
            return;
        }
        if (queueDelayed == null) {
            queueDelayed = new QueueDelayedRuns(new RunDeque(), Math.min(queueDelayMs, MAX_DELAY_MS), 0);
        }
        addToSums(run, 1);
        queueDelayed.list.add(run);
    }

    /**
     * Changes the queue's delay for the runs that already wait for it. Does nothing if none waits, since {@code add}
     * receives the delay for new runs.
     */
    public void redefine(long nowMs, long queueDelayMs) {
        long delayMs = Math.min(queueDelayMs, MAX_DELAY_MS);
        if (queueDelayed != null && queueDelayed.delayMs != delayMs) {
            queueDelayed = new QueueDelayedRuns(queueDelayed.list, delayMs, nowMs);
        }
    }

    private void addToSums(Run run, int sign) {
        messages += (long) sign * run.count();
        bytes += sign * run.bytes();
    }

    /** Adds new messages with a fixed delay. Messages that expire before the delay ends become due at their expiry. */
    public void add(long nowMs, long delayMs, Run run) {
        if (run.isOfVersion1()) {
            put(version1DueMs(nowMs, Math.min(delayMs, run.expiryMs() - nowMs)), run);
        } else {
            long readyMs = Math.min(nowMs + Math.min(delayMs, MAX_DELAY_MS), run.expiryMs());
            putByDueTime(nowMs, run.withTimes(readyMs, run.expiryMs()));
        }
    }

    /**
     * Puts the run into the bucket that contains its due time. The delay that remains at {@code fromMs} sets the width.
     */
    private void putByDueTime(long fromMs, Run run) {
        long widthMs = bucketWidthMs(run.readyMs() - fromMs);
        put(run.readyMs() / widthMs * widthMs, run);
    }

    /** Returns the width of a bucket: the largest power of two that is at most 1/64 of the delay, and at least 1. */
    private static long bucketWidthMs(long delayMs) {
        return Math.max(1, Long.highestOneBit(delayMs) >> 6);
    }

    private void put(long bucketMs, Run run) {
        addToSums(run, 1);
        buckets.computeIfAbsent(bucketMs, due -> new RunDeque()).add(run);
    }

    /** Returns when a run of format version 1 leaves: its due time, rounded up to a multiple of the bucket width. */
    public static long version1DueMs(long nowMs, long delayMs) {
        long delay = Math.min(delayMs, MAX_DELAY_MS);
        long widthMs = bucketWidthMs(delay);
        return (nowMs + delay + widthMs - 1) / widthMs * widthMs;
    }

    /**
     * Passes each run to the visitor, with its due time as {@link Run#readyMs}, but not in the order of those times.
     * Runs of format version 1 in the buckets keep {@link Run#VERSION_1}.
     */
    public void forEachWithDueTime(Consumer<Run> visitor) {
        buckets.values().forEach(bucket -> bucket.forEach(visitor));
        if (queueDelayed != null) {
            long delayMs = queueDelayed.delayMs;
            queueDelayed.list.forEach(run -> visitor.accept(run.withTimes(run.readyMs() + delayMs, run.expiryMs())));
        }
    }

    /** Returns when {@link #pollDue} next has work, or {@link Run#NEVER} if no run waits. */
    public long nextDueMs() {
        return Math.min(
                queueDelayed == null ? Run.NEVER : queueDelayed.dueMs(),
                buckets.isEmpty() ? Run.NEVER : buckets.firstKey());
    }

    /**
     * Processes at most one run. Removes and returns the run if it is due. Returns null if nothing is due, or if the
     * run only moved to a narrower bucket; so call it again while {@link #nextDueMs} has passed. A run whose own TTL
     * ended during its delay is returned early, so the caller must check {@link Ttl#expiredInDelay} before it makes a
     * run ready.
     */
    @Nullable
    public Run pollDue(long nowMs, Ttl ttl) {
        Map.Entry<Long, RunDeque> first = buckets.firstEntry();
        if (queueDelayed != null
                && queueDelayed.dueMs() <= nowMs
                && (first == null || queueDelayed.dueMs() < first.getKey())) {
            return pollQueueDelayed(queueDelayed);
        }
        if (first == null || first.getKey() > nowMs) {
            return null;
        }
        Run next = first.getValue().loadNext();
        if (next == null) {
            throw new IllegalStateException("empty bucket of delayed runs");
        }
        Run run = first.getValue().take(next.count());
        if (first.getValue().isEmpty()) {
            buckets.pollFirstEntry();
        }
        addToSums(run, -1);
        if (run.readyMs() > first.getKey()) {
            putByDueTime(first.getKey(), run);
            return null;
        }
        if (ttl.converts(run) && run.expiryMs() <= first.getKey()) {
            // The run's delay was shortened to its expiry, and the original delay is lost. Keep the expiry, so that the
            // run is not delivered early.
            return run.withTimes(first.getKey(), run.expiryMs());
        }
        return ttl.convert(run, first.getKey());
    }

    private Run pollQueueDelayed(QueueDelayedRuns from) {
        long dueMs = from.dueMs();
        Run run = from.list.take(Integer.MAX_VALUE);
        addToSums(run, -1);
        queueDelayed = from.list.isEmpty() ? null : from;
        return run.withTimes(dueMs, run.expiryMs());
    }

    /** Passes all deques to the consumer, and leaves this object empty. */
    public void drainTo(Consumer<RunDeque> receiver) {
        deques().forEach(receiver);
        queueDelayed = null;
        buckets.clear();
        messages = 0;
        bytes = 0;
    }

    /** Returns a copy whose runs leave at the same times and in the same order. Visits every run. */
    public DelayedRuns copy() {
        DelayedRuns copy = new DelayedRuns();
        buckets.forEach((bucketMs, bucket) -> copy.buckets.put(bucketMs, copyOf(bucket)));
        if (queueDelayed != null) {
            copy.queueDelayed =
                    new QueueDelayedRuns(copyOf(queueDelayed.list), queueDelayed.delayMs, queueDelayed.changedMs);
        }
        copy.messages = messages;
        copy.bytes = bytes;
        return copy;
    }

    private static RunDeque copyOf(RunDeque runs) {
        RunDeque copy = new RunDeque();
        runs.forEach(copy::add);
        return copy;
    }

    /** Estimates the heap that the delayed runs take. */
    public long heapBytes() {
        return RunDeque.heapBytes(deques()) + (long) BUCKET_HEAP_BYTES * buckets.size();
    }

    /** Returns all deques, including the one for the queue's delay. The caller must not add or remove messages. */
    public Iterable<RunDeque> deques() {
        return queueDelayed == null
                ? buckets.values()
                : Stream.concat(Stream.of(queueDelayed.list), buckets.values().stream())
                        .toList();
    }

    public void write(StateWriter out) {
        out.varint(buckets.size());
        for (Map.Entry<Long, RunDeque> bucket : buckets.entrySet()) {
            out.i64(bucket.getKey());
            bucket.getValue().write(out);
        }
        if (out.has(FormatFeature.LIVE_OPTIONS)) {
            out.bool(queueDelayed != null);
            if (queueDelayed != null) {
                queueDelayed.list.write(out);
                out.varint(queueDelayed.delayMs);
                out.varint(queueDelayed.changedMs);
            }
        }
    }

    public static DelayedRuns read(StateReader in) {
        DelayedRuns delayed = new DelayedRuns();
        for (int left = in.count(); left > 0; left--) {
            long dueMs = in.i64();
            delayed.buckets.put(dueMs, RunDeque.read(in));
        }
        if (in.has(FormatFeature.LIVE_OPTIONS) && in.bool()) {
            delayed.queueDelayed = new QueueDelayedRuns(RunDeque.read(in), in.varint(), in.varint());
        }
        for (RunDeque bucket : delayed.deques()) {
            delayed.messages += bucket.messages();
            delayed.bytes += bucket.bytes();
        }
        return delayed;
    }
}
