package io.sluice.client;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.ThreadingModel;
import java.util.ArrayDeque;
import java.util.HashMap;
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
    private final Map<String, ArrayDeque<VertxDelivery>> lines = new HashMap<>();

    ConcurrentWork(CallerContext owner, DeliveryFlow flow, Function<VertxDelivery, Future<?>> work) {
        this.owner = owner;
        this.flow = flow;
        this.work = work;
    }

    @Override
    public void handle(VertxDelivery message) {
        String key = flow.consumer().ordersByKey() ? message.key() : "";
        if (!key.isEmpty() && !enter(key, message)) {
            return;
        }
        flow.busy(1);
        if (owner.context().threadingModel() == ThreadingModel.VIRTUAL_THREAD) {
            // Work that awaits must not suspend the task that hands out the other messages.
            owner.run(() -> begin(key, message));
        } else {
            begin(key, message);
        }
    }

    /** Returns whether it is the message's turn. */
    private synchronized boolean enter(String key, VertxDelivery message) {
        ArrayDeque<VertxDelivery> line = lines.get(key);
        if (message.wentBack()) {
            message.letGo();
        } else if (line != null) {
            line.add(message);
            flow.waits(message, 1);
        } else {
            lines.put(key, new ArrayDeque<>());
            return true;
        }
        return false;
    }

    private void resume(String key, VertxDelivery message) {
        flow.waits(message, -1);
        begin(key, message);
    }

    private void begin(String key, VertxDelivery message) {
        message.onReturn(() -> letLineGo(key));
        Future<?> outcome = flow.isStopped() || !message.isHeld() ? skip(message) : apply(message);
        outcome.onComplete(result -> {
            message.finish(result.succeeded());
            VertxDelivery next = next(key);
            if (next == null) {
                flow.busy(-1);
            } else {
                flow.unlessPaused(() -> resume(key, next));
            }
            if (result.failed()) {
                owner.report(result.cause());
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
        ArrayDeque<VertxDelivery> line = lines.get(key);
        VertxDelivery next = line == null ? null : line.poll();
        if (next == null) {
            lines.remove(key);
        }
        return next;
    }

    /** A message that returns takes the later ones of its key with it, but not those of a newer subscription. */
    private synchronized void letLineGo(String key) {
        ArrayDeque<VertxDelivery> line = lines.get(key);
        while (line != null
                && !line.isEmpty()
                && (line.getFirst().wentBack() || !line.getFirst().isHeld())) {
            flow.waits(line.getFirst(), -1);
            line.removeFirst().letGo();
        }
    }
}
