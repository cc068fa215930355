package io.sluice.client;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a producer's {@link Outbox} safe for any thread. It accepts the application's messages, blocks publishing
 * threads while too many messages have no <em>outcome</em> (a confirm or a rejection), and lets callers wait for the
 * outcomes.
 *
 * <p>A publisher has one <em>home</em> buffer, and one more buffer for each partition to which it sends directly
 * ({@link PartitionChannels}). <em>Invariants:</em> the outbox is used only under the lock. All buffers of a publisher
 * share the lock and the callback runner of the home buffer.
 */
final class PublishBuffer {
    private static final long STALLED_NS = 1_000_000_000L;

    private final ClientSession session;
    private final PublisherOptions options;
    private final Runnable send;
    private final ReentrantLock lock;
    private final Condition progress;
    private final CallbackRunner runner;
    private final Outbox outbox;
    private final PublishBuffer home;
    private final List<PublishBuffer> partitions = new ArrayList<>(0);
    private boolean followsPartitions;

    /** Whether the publisher's close has begun. It is set only in the home buffer. */
    private boolean closing;

    /** Since when a partition has had pending messages without any outcome, or 0 while none is pending. */
    private volatile long busySinceNs;

    /** When a message last got its outcome, by the clock of {@link WaitTimer}. It is set only in the home buffer. */
    private volatile long outcomeMs = Long.MIN_VALUE;

    private boolean sendScheduled;
    private volatile @Nullable PublishRejectedException failure;

    /** Marks a message that was accepted after the close had begun. */
    private record Late(PublishCallback callback) implements PublishCallback {
        @Override
        public void onOutcome(long sequence, @Nullable PublishRejectedException rejection) {
            callback.onOutcome(sequence, rejection);
        }
    }

    /**
     * @param send is run on the event loop when a batch is ready to be sent
     * @param plain the home buffer if this buffer is for a partition, or else null
     */
    PublishBuffer(ClientSession session, PublisherOptions options, Runnable send, @Nullable PublishBuffer plain) {
        this.session = session;
        this.options = options;
        this.send = send;
        this.home = plain == null ? this : plain;
        this.lock = plain == null ? new ReentrantLock() : plain.lock;
        this.progress = plain == null ? lock.newCondition() : plain.progress;
        this.runner = plain == null
                ? new CallbackRunner(session.callbacks(), options.callbacksOnEventLoop(), lock, progress)
                : plain.runner;
        this.outbox = plain == null ? new Outbox(options) : new Outbox(options, Outbox.MAX_PARTITION_FRAMES_IN_FLIGHT);
        if (plain != null) {
            plain.change(any -> {
                plain.partitions.removeIf(PublishBuffer::hasFailed);
                plain.partitions.add(this);
            });
        }
    }

    /**
     * Adds a message. Returns null if it was accepted, and its callback will be called. Otherwise returns the
     * rejection.
     */
    @Nullable
    PublishRejectedException append(
            String queue, Message message, int bodyCrc, int messageBytes, PublishCallback callback) {
        return append(1, messageBytes, now -> now.append(queue, message, bodyCrc, messageBytes, marked(callback, 1)));
    }

    /** Adds a message that is already encoded with these sections, and returns null or the rejection. */
    @Nullable
    PublishRejectedException appendDeferred(
            String queue, ByteBuf message, Deferring sections, PublishCallback callback) {
        return append(
                1,
                message.readableBytes(),
                now -> now.appendEncoded(queue, message, new Deferring.Callback(sections, marked(callback, 1))));
    }

    /** Adds a transaction, and returns null or the rejection. */
    @Nullable
    PublishRejectedException append(Transaction.Content content, PublishCallback callback) {
        return append(content.count(), content.bytes(), now -> now.append(content, marked(callback, content.count())));
    }

    private PublishCallback marked(PublishCallback callback, int count) {
        PublishCallback numbered = numbered(callback, count);
        return home.closing ? new Late(numbered) : numbered;
    }

    /**
     * Wraps a callback so that it reports the message's number within the whole publisher. The sequence numbers
     * themselves would repeat, because each partition has its own.
     */
    private PublishCallback numbered(PublishCallback callback, int count) {
        if (home.partitions.isEmpty()) {
            return callback;
        }
        if (outbox.pending() == 0) {
            busySinceNs = System.nanoTime();
        }
        long number = runner.takenCount() + count;
        return (sequence, rejection) -> callback.onOutcome(number, rejection);
    }

    /** Returns whether this partition has had pending messages, but no outcome, for more than a second. */
    boolean isStalled() {
        long sinceNs = busySinceNs;
        return sinceNs != 0 && System.nanoTime() - sinceNs > STALLED_NS;
    }

    /** Makes this buffer send nothing until the partitions' pending messages have their outcomes. */
    void followPartitions() {
        change(any -> followsPartitions = true);
    }

    private int pendingInPartitions() {
        return partitions.stream().mapToInt(each -> each.outbox.pending()).sum();
    }

    private @Nullable PublishRejectedException append(int count, int bytes, Consumer<Outbox> adding) {
        boolean schedule;
        lock.lock();
        try {
            PublishRejectedException refusal = awaitCapacity(count, bytes);
            if (refusal != null) {
                return refusal;
            }
            int before = outbox.pending();
            adding.accept(outbox);
            session.waitTimer().pendingChanged(before, outbox.pending());
            runner.took(count);
            schedule = !sendScheduled && outbox.wantsSending();
            sendScheduled |= schedule;
        } finally {
            lock.unlock();
        }
        if (schedule) {
            session.onLoop(send);
        }
        return null;
    }

    private @Nullable PublishRejectedException awaitCapacity(int count, int bytes) {
        while (failure == null && !outbox.hasCapacity(count, bytes)) {
            if (!options.blockWhenFull() || session.isLoop()) {
                return new PublishRejectedException(
                        ErrorCode.THROTTLED,
                        "the publisher's window is full: " + outbox.pending() + " messages have no outcome yet",
                        1);
            }
            try {
                progress.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return new PublishRejectedException(
                        ErrorCode.UNAVAILABLE, "interrupted while the publisher's window was full", 0);
            }
        }
        return failure;
    }

    /**
     * Waits for all outcomes and their callbacks, and returns false after the timeout. It does not wait on the event
     * loop, which delivers the outcomes.
     */
    boolean awaitOutcomes(long timeoutMs) throws InterruptedException {
        long leftNs = session.isLoop() ? 0 : TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        lock.lock();
        try {
            while (!runner.isDone(outbox.pending() + pendingInPartitions()) && leftNs > 0) {
                leftNs = progress.awaitNanos(leftNs);
            }
            return runner.isDone(outbox.pending() + pendingInPartitions());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for the messages that were accepted so far, as long as outcomes keep arriving or the server delays the
     * client. Later messages get only the rest of one timeout from now, so that endless publishing cannot block the
     * caller. Must not be called on the event loop.
     */
    void awaitClose(long timeoutMs) throws InterruptedException {
        change(any -> closing = true);
        WaitTimer waitTimer = session.waitTimer();
        WaitTimer.Wait plain = waitTimer.begin(timeoutMs, WaitTimer.Awaited.OTHER);
        WaitTimer.Wait wait = waitTimer.begin(timeoutMs, WaitTimer.Awaited.RESPONSE);
        int pendingCount = countPendingBeforeClose();
        while (pendingCount > 0) {
            long stepMs = wait.stepMs();
            if (awaitOutcomes(stepMs)) {
                return;
            }
            int leftCount = countPendingBeforeClose();
            if (leftCount < pendingCount) {
                wait = waitTimer.begin(timeoutMs, WaitTimer.Awaited.RESPONSE);
            } else if (stepMs == 0) {
                return;
            }
            pendingCount = leftCount;
        }
        long dueCount = withOutbox(any -> runner.takenCount() - outbox.pending() - pendingInPartitions());
        WaitTimer.Wait callbacks = waitTimer.begin(timeoutMs, WaitTimer.Awaited.OTHER);
        long stepMs;
        do {
            stepMs = (withOutbox(any -> runner.haveReturned(dueCount)) ? plain : callbacks).stepMs();
        } while (stepMs > 0 && !awaitOutcomes(stepMs));
    }

    /** Counts the messages that were accepted before the close, and have no outcome yet. */
    private int countPendingBeforeClose() {
        return withOutbox(any -> Stream.concat(Stream.of(this), partitions.stream())
                .mapToInt(each -> each.outbox.countPending(callback -> !(callback instanceof Late)))
                .sum());
    }

    /** Starts a timeout that restarts with each outcome, for a caller that publishes no further message. */
    WaitTimer.Wait beginWait(long timeoutMs) {
        return session.waitTimer().begin(timeoutMs, WaitTimer.Awaited.RESPONSE, () -> outcomeMs);
    }

    /** Fails the messages that were never sent, and so are certainly not stored. Rejects further messages. */
    void cancelUnsent() {
        var cancelled = new PublishRejectedException(ErrorCode.THROTTLED, "cancelled while it waited to be sent", 0);
        DueCallbacks outcomes = new DueCallbacks(cancelled);
        change(now -> {
            failure = failure == null ? cancelled : failure;
            now.cancelUnsent(outcomes);
        });
        runner.schedule(outcomes);
    }

    /** Returns whether the buffer rejects further messages. */
    boolean hasFailed() {
        return failure != null;
    }

    /** Rejects further messages, and returns the callbacks with which all pending messages fail. */
    List<DueCallbacks> fail(ErrorCode code, String message) {
        return update(now -> {
            failure = failure == null ? new PublishRejectedException(code, message, 0) : failure;
            return now.failAll(code, message);
        });
    }

    /** Returns the runner of the callbacks, which must be run outside the lock. */
    CallbackRunner runner() {
        return runner;
    }

    /**
     * Returns the next batch to send, or null.
     *
     * @param open whether the producer is open, so that a batch can be sent
     */
    @Nullable
    PublishBatch next(boolean open) {
        return withOutbox(now -> {
            sendScheduled = false;
            followsPartitions = followsPartitions && pendingInPartitions() > 0;
            return open && !followsPartitions ? now.next() : null;
        });
    }

    /** Changes the outbox under the lock, and wakes the threads that wait for capacity or outcomes. */
    void change(Consumer<Outbox> change) {
        var unused = update(now -> {
            change.accept(now);
            return true;
        });
    }

    /** As {@link #change}, and returns the function's result. */
    <T> T update(Function<Outbox, T> change) {
        lock.lock();
        try {
            int before = outbox.pending();
            T result = change.apply(outbox);
            session.waitTimer().pendingChanged(before, outbox.pending());
            if (outbox.pending() < before) {
                home.outcomeMs = session.waitTimer().nowMs();
            }
            if (home != this && outbox.pending() < before) {
                busySinceNs = outbox.pending() == 0 ? 0 : System.nanoTime();
                if (home.followsPartitions) {
                    session.onLoop(home.send);
                }
            }
            return result;
        } finally {
            progress.signalAll();
            lock.unlock();
        }
    }

    /** Runs a function on the outbox under the lock, without waking any thread. The function must not free capacity. */
    <T extends @Nullable Object> T withOutbox(Function<Outbox, T> function) {
        lock.lock();
        try {
            return function.apply(outbox);
        } finally {
            lock.unlock();
        }
    }
}
