package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the writes of a {@link VertxPublisher} that are neither confirmed nor rejected yet, and decides when the write
 * stream is full or has drained. A {@link Publisher} accepts only a limited number of such messages, its
 * <em>window</em>. A verticle must not block, so this class buffers up to 64 MiB of further writes, and rejects those
 * beyond that.
 *
 * <p><em>Invariant:</em> writes reach the publisher in order. Safe for any thread.
 */
final class WriteQueue {
    static final long MAX_WAITING_BYTES = 64 << 20;

    /** The estimated heap that a buffered message uses in addition to its bytes. */
    private static final int OVERHEAD_BYTES = 512;

    private final Publisher publisher;
    private final String queue;
    private final long maxBytes;
    private final Runnable drained;
    private final ArrayDeque<Write> waiting = new ArrayDeque<>();
    private final CompletableFuture<Void> empty = new CompletableFuture<>();
    private long waitingBytes;
    private int maxCount;
    private int count;
    private long bytes;
    private boolean full;
    private boolean closed;
    private @Nullable Throwable lateFailure;

    /** @param drained called when a full queue has become half empty; must not block */
    WriteQueue(Publisher publisher, String queue, PublisherOptions options, Runnable drained) {
        this.publisher = publisher;
        this.queue = queue;
        this.maxCount = options.windowMessages();
        this.maxBytes = options.windowBytes();
        this.drained = drained;
    }

    private final class Write implements PublishCallback {
        final PublishCallback outcome;
        final int sizeBytes;
        final @Nullable Deferring deferral;
        /** The message, or null once the publisher has accepted it. */
        @Nullable
        Message message;

        boolean offering;
        boolean windowFull;

        Write(Message message, @Nullable Deferring deferral, PublishCallback outcome) {
            this.deferral = deferral;
            this.message = message;
            this.outcome = outcome;
            this.sizeBytes = MessageWriter.sizeBytes(message);
        }

        /** Passes the message to the publisher. Returns false if the window is full. */
        boolean offer() {
            offering = true;
            windowFull = false;
            if (deferral == null) {
                publisher.publish(queue, Objects.requireNonNull(message), this);
            } else {
                publisher.defer(queue, Objects.requireNonNull(message), deferral, this);
            }
            offering = false;
            message = windowFull ? message : null;
            return !windowFull;
        }

        void finish(long sequence, @Nullable PublishRejectedException rejection) {
            outcome.onOutcome(sequence, rejection);
            remove(sizeBytes, rejection);
        }

        @Override
        public void onOutcome(long sequence, @Nullable PublishRejectedException rejection) {
            synchronized (WriteQueue.this) {
                if (offering && rejection != null && rejection.code() == ErrorCode.THROTTLED) {
                    windowFull = true;
                    return;
                }
                finish(sequence, rejection);
                if (!offering) {
                    offerWaiting();
                }
            }
        }
    }

    /**
     * A write that was requested, but whose message is not ready yet, such as a request that waits for its reply
     * address. A close waits for it too.
     */
    final class Announced {
        private boolean open = true;

        /** As {@link WriteQueue#add}, even if the queue was closed meanwhile. */
        void add(Message message, PublishCallback outcome) {
            synchronized (WriteQueue.this) {
                take(message, null, outcome);
                end(null);
            }
        }

        /**
         * Withdraws the announcement. Has no effect after {@link #add}.
         *
         * @param failure the reason why there will be no message
         */
        void end(@Nullable Throwable failure) {
            synchronized (WriteQueue.this) {
                if (open) {
                    open = false;
                    remove(0, failure);
                }
            }
        }
    }

    /** @throws PublishRejectedException if the queue is closed */
    synchronized Announced announce() {
        if (closed) {
            throw closedAlready();
        }
        count++;
        full |= count >= maxCount;
        return new Announced();
    }

    private static PublishRejectedException closedAlready() {
        return new PublishRejectedException(ErrorCode.UNAVAILABLE, "the publisher was closed", 0);
    }

    /**
     * Adds a write.
     *
     * @param outcome is called once, under this queue's lock, and must not block
     */
    synchronized void add(Message message, @Nullable Deferring deferral, PublishCallback outcome) {
        if (closed) {
            outcome.onOutcome(0, closedAlready());
        } else {
            take(message, deferral, outcome);
        }
    }

    private void take(Message message, @Nullable Deferring deferral, PublishCallback outcome) {
        Write write = new Write(message, deferral, outcome);
        count++;
        bytes += write.sizeBytes;
        if (waitingBytes >= MAX_WAITING_BYTES) {
            write.finish(
                    0,
                    new PublishRejectedException(
                            ErrorCode.THROTTLED,
                            (count - 1) + " messages for " + queue
                                    + " have no confirm yet: wait for confirms, or for the drain handler",
                            1));
            return;
        }
        full |= count >= maxCount || bytes >= maxBytes;
        if (!waiting.isEmpty() || !write.offer()) {
            waiting.add(write);
            waitingBytes += write.sizeBytes + OVERHEAD_BYTES;
        }
    }

    private void offerWaiting() {
        while (!waiting.isEmpty() && waiting.getFirst().offer()) {
            waitingBytes -= waiting.removeFirst().sizeBytes + OVERHEAD_BYTES;
        }
    }

    private void remove(int sizeBytes, @Nullable Throwable failure) {
        if (closed && lateFailure == null) {
            lateFailure = failure;
        }
        count--;
        bytes -= sizeBytes;
        checkDrained();
        if (closed && count == 0) {
            empty.complete(null);
        }
    }

    private void checkDrained() {
        if (full && count <= maxCount / 2 && bytes <= maxBytes / 2) {
            full = false;
            drained.run();
        }
    }

    synchronized boolean isFull() {
        return full;
    }

    synchronized void maxCount(int value) {
        maxCount = value;
        full |= count >= maxCount;
        checkDrained();
    }

    /**
     * Returns the first failure since {@link #close}, or null. Call it at the end of the close, when a write that still
     * has no outcome counts as failed.
     */
    synchronized @Nullable Throwable lateFailure() {
        return lateFailure == null && count > 0 ? closedAlready() : lateFailure;
    }

    /** Rejects further writes. The future completes when all earlier writes have their outcomes. */
    synchronized CompletableFuture<Void> close() {
        closed = true;
        if (count == 0) {
            empty.complete(null);
        }
        return empty.copy();
    }
}
