package io.sluice.client;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.ThreadingModel;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The handler behind {@link VertxConsumer#process}. It calls the application's asynchronous function (the
 * <em>work</em>) for each message, and acks or nacks the message when the function's future completes.
 *
 * <p>In a queue with order by key, a message waits here until the work on the earlier messages of its message key has
 * ended. It then takes over their slot of the concurrency limit. If an earlier message is requeued, the server requeues
 * the waiting ones too, so they are <em>stale</em> and are dropped here. Safe for any thread.
 */
final class ConcurrentWork implements Handler<VertxDelivery> {
    private final CallerContext owner;
    private final DeliveryFlow flow;
    private final Function<VertxDelivery, Future<?>> work;
    /** The message keys with running work, and the messages that wait for each. */
    private final Map<String, KeyQueue> queues = new HashMap<>();

    ConcurrentWork(CallerContext owner, DeliveryFlow flow, Function<VertxDelivery, Future<?>> work) {
        this.owner = owner;
        this.flow = flow;
        this.work = work;
    }

    @Override
    public void handle(VertxDelivery message) {
        boolean ordered = flow.consumer().ordersByKey();
        String key = ordered ? message.key() : "";
        if (ordered && !enter(key, message)) {
            return;
        }
        flow.busy(1);
        if (owner.context().threadingModel() == ThreadingModel.VIRTUAL_THREAD) {
            // Work that awaits must not suspend the task that dispatches the other messages.
            message.context().run(() -> begin(key, message));
        } else {
            begin(key, message);
        }
    }

    /** Returns whether the work on the message may start now. Otherwise the message is queued or released. */
    private synchronized boolean enter(String key, VertxDelivery message) {
        if (message.wasRequeuedWithKey()) {
            message.releaseUnseen();
            return false;
        }
        KeyQueue queue = key.isEmpty() ? null : queues.putIfAbsent(key, new KeyQueue());
        if (queue == null) {
            return true;
        }
        queue.dropStale();
        message.delivery().waitForKey();
        queue.add(message);
        // The server cannot have so many messages checked out to this consumer, so it has requeued the oldest without
        // notice. Dropping only those would leave a gap. So all waiting messages of the key are released, and
        // redelivered from the first.
        if (flow.consumer().channel().exceedsPrefetchTwice(queue.messages.size() - 1, queue.bytesBetweenEnds())) {
            flow.releaseTogether(queue.takeAll());
        }
        return false;
    }

    private void begin(String key, VertxDelivery message) {
        message.onReturn(returning -> requeue(key, returning));
        Future<?> outcome = flow.isStopped() || !message.delivery().start() ? skip(message) : apply(message);
        outcome.onComplete(result -> {
            message.finish(result.cause());
            VertxDelivery next = next(key);
            if (next == null) {
                flow.busy(-1);
            } else {
                flow.unlessPaused(() -> next.context().dispatch(() -> begin(key, next)));
            }
            if (result.failed()) {
                message.context().report(result.cause());
            }
        });
    }

    private static Future<?> skip(VertxDelivery message) {
        message.releaseUnseen();
        return Future.succeededFuture();
    }

    private Future<?> apply(VertxDelivery message) {
        try {
            return Objects.requireNonNull(work.apply(message), "process: the function must return a future");
        } catch (Throwable thrown) {
            return Future.failedFuture(thrown);
        }
    }

    private synchronized @Nullable VertxDelivery next(String key) {
        KeyQueue queue = queues.get(key);
        if (queue == null || queue.messages.isEmpty()) {
            queues.remove(key);
            return null;
        }
        return queue.take();
    }

    /**
     * Runs the task that requeues a message, and drops the later messages of its key, which the server requeues with
     * it. Messages that arrived after the consumer subscribed again stay. This runs under the lock, so that no further
     * message of the key can start before the requeue is recorded.
     */
    private synchronized void requeue(String key, Runnable returning) {
        returning.run();
        KeyQueue queue = queues.get(key);
        if (queue != null) {
            queue.dropStale();
        }
    }

    /** The messages that wait for the work on one message key. */
    private static final class KeyQueue {
        final ArrayDeque<VertxDelivery> messages = new ArrayDeque<>(0);
        private long bytes;

        void add(VertxDelivery message) {
            messages.add(message);
            bytes += message.sizeBytes();
        }

        VertxDelivery take() {
            bytes -= messages.getFirst().sizeBytes();
            return messages.removeFirst();
        }

        List<Delivery> takeAll() {
            List<Delivery> all = messages.stream().map(VertxDelivery::delivery).toList();
            messages.forEach(VertxDelivery::markReleased);
            messages.clear();
            bytes = 0;
            return all;
        }

        /** Returns the size without the first and the last message, because one message may exceed the prefetch. */
        long bytesBetweenEnds() {
            return bytes - messages.getFirst().sizeBytes() - messages.getLast().sizeBytes();
        }

        void dropStale() {
            while (beginsWithStale()) {
                take().releaseUnseen();
            }
        }

        private boolean beginsWithStale() {
            VertxDelivery first = messages.peek();
            return first != null && (first.wasRequeuedWithKey() || !first.isCheckedOut());
        }
    }
}
