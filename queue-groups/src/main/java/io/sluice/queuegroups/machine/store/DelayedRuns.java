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
 * times.
 *
 * <p>With {@link FormatFeature#ORDERED_DUE_TIES}, runs that are due in the same millisecond leave in the order of their
 * arrival. For that, a run never passes a bucket that may have an older run with its due time. Without the feature, a
 * run with a short delay goes straight to a narrow bucket, and so overtakes those that still wait in a wide one.
 *
 * <p>Runs without a delay of their own wait in one separate deque, for the delay that the queue currently has. So they
 * never overtake each other. In that deque, {@link Run#readyMs} is the arrival time instead of the due time. The
 * exception is a run whose own TTL ends within the queue's delay: it waits in a bucket until its expiry.
 *
 * <p>Runs of format version 1 do not store their due time. They leave at the end of the span that contains it.
 */
public final class DelayedRuns {
    private static final int BUCKET_HEAP_BYTES = 330;

    /** The maximum delay; longer delays are shortened to it. */
    public static final long MAX_DELAY_MS = 1L << 40;

    /** Passed instead of a delay for messages that have none of their own. The queue's delay applies to them. */
    public static final long QUEUE_DELAY = -1;

    /** The buckets, by the machine time at which each is processed. */
    private final TreeMap<Long, Bucket> buckets = new TreeMap<>();
    /** Null while no run waits for the queue's delay. */
    private @Nullable QueueDelayedRuns queueDelayed;

    private long messages;
    private long bytes;

    /** The runs of one bucket, and the range of the due times that were added under {@code ORDERED_DUE_TIES}. */
    private static final class Bucket {
        final RunDeque runs;
        long minDueMs;
        long maxDueMs;

        Bucket(RunDeque runs) {
            this(runs, Run.NEVER, 0);
        }

        Bucket(RunDeque runs, long minDueMs, long maxDueMs) {
            this.runs = runs;
            this.minDueMs = minDueMs;
            this.maxDueMs = maxDueMs;
        }
    }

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

        /**
         * Returns whether the first run arrived before another one. Within a millisecond the log locations decide,
         * which keep their order unless only one of the runs is relocated.
         */
        boolean arrivedBefore(Run other) {
            Run first = Objects.requireNonNull(list.first());
            return first.readyMs() == other.publishedMs()
                    ? first.location() < other.location()
                    : first.readyMs() < other.publishedMs();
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
    public void add(long nowMs, long delayMs, long queueDelayMs, Run run, int version) {
        if (delayMs != QUEUE_DELAY || run.expiryMs() - nowMs <= queueDelayMs) {
            add(nowMs, delayMs == QUEUE_DELAY ? queueDelayMs : delayMs, run, version);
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
    public void add(long nowMs, long delayMs, Run run, int version) {
        if (run.isOfVersion1()) {
            put(version1DueMs(nowMs, Math.min(delayMs, run.expiryMs() - nowMs)), run);
        } else {
            long readyMs = Math.min(nowMs + Math.min(delayMs, MAX_DELAY_MS), run.expiryMs());
            putByDueTime(nowMs, 0, run.withTimes(readyMs, run.expiryMs()), version);
        }
    }

    /**
     * Puts the run into a bucket that contains its due time.
     *
     * @param fromMs the delay that remains at this time sets the width of a new bucket
     * @param afterMs the run joins only an existing bucket that is processed after this time
     */
    private void putByDueTime(long fromMs, long afterMs, Run run, int version) {
        long dueMs = run.readyMs();
        long widthMs = bucketWidthMs(dueMs - fromMs);
        long bucketMs = dueMs / widthMs * widthMs;
        if (!FormatFeature.ORDERED_DUE_TIES.isIn(version)) {
            put(bucketMs, run);
            return;
        }
        Bucket bucket = put(firstBucketWith(dueMs, afterMs, bucketMs), run);
        bucket.minDueMs = Math.min(bucket.minDueMs, dueMs);
        bucket.maxDueMs = Math.max(bucket.maxDueMs, dueMs);
    }

    /** Returns the first bucket after {@code afterMs} that may have a run with the due time, or else the default. */
    private long firstBucketWith(long dueMs, long afterMs, long defaultMs) {
        long foundMs = defaultMs;
        long lowestMs = Math.max(afterMs + 1, buckets.isEmpty() ? Run.NEVER : buckets.firstKey());
        // Widths are powers of two, so such a bucket begins at the due time without some of its lowest bits.
        for (long bucketMs = dueMs; bucketMs >= lowestMs; bucketMs -= Long.lowestOneBit(bucketMs)) {
            Bucket bucket = buckets.get(bucketMs);
            if (bucket != null && bucket.minDueMs <= dueMs && dueMs <= bucket.maxDueMs) {
                foundMs = bucketMs;
            }
        }
        return foundMs;
    }

    /** Returns the width of a bucket: the largest power of two that is at most 1/64 of the delay, and at least 1. */
    private static long bucketWidthMs(long delayMs) {
        return Math.max(1, Long.highestOneBit(delayMs) >> 6);
    }

    private Bucket put(long bucketMs, Run run) {
        addToSums(run, 1);
        Bucket bucket = buckets.computeIfAbsent(bucketMs, due -> new Bucket(new RunDeque()));
        bucket.runs.add(run);
        return bucket;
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
        buckets.values().forEach(bucket -> bucket.runs.forEach(visitor));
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
    public Run pollDue(long nowMs, Ttl ttl, int version) {
        Map.Entry<Long, Bucket> first = buckets.firstEntry();
        if (queueDelayed != null
                && queueDelayed.dueMs() <= nowMs
                && (first == null || goesFirst(queueDelayed, first, version))) {
            return pollQueueDelayed(queueDelayed);
        }
        if (first == null || first.getKey() > nowMs) {
            return null;
        }
        RunDeque runs = first.getValue().runs;
        Run next = runs.loadNext();
        if (next == null) {
            throw new IllegalStateException("empty bucket of delayed runs");
        }
        Run run = runs.take(next.count());
        if (runs.isEmpty()) {
            buckets.pollFirstEntry();
        }
        addToSums(run, -1);
        if (run.readyMs() > first.getKey()) {
            putByDueTime(first.getKey(), first.getKey(), run, version);
            return null;
        }
        if (ttl.converts(run) && run.expiryMs() <= first.getKey()) {
            // The run's delay was shortened to its expiry, and the original delay is lost. Keep the expiry, so that the
            // run is not delivered early.
            return run.withTimes(first.getKey(), run.expiryMs());
        }
        return ttl.convert(run, first.getKey());
    }

    /** Returns whether the first run that waits for the queue's delay goes before the next run of a bucket. */
    private static boolean goesFirst(QueueDelayedRuns waiting, Map.Entry<Long, Bucket> bucket, int version) {
        if (waiting.dueMs() != bucket.getKey() || !FormatFeature.ORDERED_DUE_TIES.isIn(version)) {
            return waiting.dueMs() < bucket.getKey();
        }
        Run next = Objects.requireNonNull(bucket.getValue().runs.first());
        // A run that is due later must move on first, since an older one that is due now may be behind it.
        return next.readyMs() <= bucket.getKey() && waiting.arrivedBefore(next);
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
        buckets.forEach((bucketMs, bucket) ->
                copy.buckets.put(bucketMs, new Bucket(copyOf(bucket.runs), bucket.minDueMs, bucket.maxDueMs)));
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
        Stream<RunDeque> ofBuckets = buckets.values().stream().map(bucket -> bucket.runs);
        return (queueDelayed == null ? ofBuckets : Stream.concat(Stream.of(queueDelayed.list), ofBuckets)).toList();
    }

    public void write(StateWriter out) {
        out.varint(buckets.size());
        for (Map.Entry<Long, Bucket> bucket : buckets.entrySet()) {
            out.i64(bucket.getKey());
            bucket.getValue().runs.write(out);
            if (out.has(FormatFeature.ORDERED_DUE_TIES)) {
                out.i64(bucket.getValue().minDueMs);
                out.i64(bucket.getValue().maxDueMs);
            }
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
            RunDeque runs = RunDeque.read(in);
            boolean hasRange = in.has(FormatFeature.ORDERED_DUE_TIES);
            delayed.buckets.put(dueMs, hasRange ? new Bucket(runs, in.i64(), in.i64()) : new Bucket(runs));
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
