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
 * The handler behind {@link VertxConsumer#process}: begins the work on each message, and settles it by the outcome.
 *
 * <p>In a queue with order by key, a message waits here until the work on the earlier ones of its key has ended. It then
 * takes their place in the concurrency. Safe for any thread.
 */
final class ConcurrentWork implements Handler<VertxDelivery> {
    private final CallerContext owner;
    private final DeliveryFlow flow;
    private final Function<VertxDelivery, Future<?>> work;
    /** The keys that are being worked on, with the messages that wait for each. */
    private final Map<String, Line> lines = new HashMap<>();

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
            // Work that awaits must not suspend the task that hands out the other messages.
            message.context().run(() -> begin(key, message));
        } else {
            begin(key, message);
        }
    }

    /** Returns whether it is the message's turn. */
    private synchronized boolean enter(String key, VertxDelivery message) {
        if (message.wentBack()) {
            message.letGo();
            return false;
        }
        Line line = key.isEmpty() ? null : lines.putIfAbsent(key, new Line());
        if (line == null) {
            return true;
        }
        line.dropStale();
        message.delivery().waitForKey();
        line.add(message);
        // The server cannot hold so many for this consumer, so it has taken the oldest back without notice.
        // Dropping only those would leave a gap: the key's messages all return, and come again from the first.
        if (flow.consumer().channel().exceedsPrefetchTwice(line.messages.size() - 1, line.bytesBetweenEnds())) {
            flow.releaseTogether(line.takeAll());
        }
        return false;
    }

    private void begin(String key, VertxDelivery message) {
        message.onReturn(returning -> giveBack(key, returning));
        Future<?> outcome = flow.isStopped() || !message.delivery().start() ? skip(message) : apply(message);
        outcome.onComplete(result -> {
            message.finish(result.succeeded());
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
        message.letGo();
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
        Line line = lines.get(key);
        if (line == null || line.messages.isEmpty()) {
            lines.remove(key);
            return null;
        }
        return line.take();
    }

    /**
     * A message that returns takes the later ones of its key with it, but not those of a newer subscription. The lock
     * keeps further deliveries out until these are known.
     */
    private synchronized void giveBack(String key, Runnable returning) {
        returning.run();
        Line line = lines.get(key);
        if (line != null) {
            line.dropStale();
        }
    }

    /** The messages that wait for one key. */
    private static final class Line {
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
            messages.clear();
            bytes = 0;
            return all;
        }

        /** Without the first and the last, since one message may be larger than the prefetch. */
        long bytesBetweenEnds() {
            return bytes - messages.getFirst().sizeBytes() - messages.getLast().sizeBytes();
        }

        void dropStale() {
            while (beginsWithStale()) {
                take().letGo();
            }
        }

        private boolean beginsWithStale() {
            VertxDelivery first = messages.peek();
            return first != null && (first.wentBack() || !first.isHeld());
        }
    }
}
