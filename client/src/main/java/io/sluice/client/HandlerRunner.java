package io.sluice.client;

import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Nack.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes a consumer's messages from its {@link Inbox} to the application's handler. It receives them as <em>runs</em>,
 * which are the messages of one frame. It validates them, calls the handler, and requeues those that are damaged or
 * whose handler threw. It also records the last message that a handler has started, so that a stop or an ack timeout
 * can release the others without counting a failure.
 *
 * <p><em>Confined to:</em> the consumer's serial executor, or the Vert.x context of a {@link VertxConsumer}, except
 * where a method says otherwise.
 */
final class HandlerRunner {
    private final Consumer consumer;
    private final Handlers handlers;
    private final Callbacks callbacks;
    private final boolean autoAck;
    private final MessageValidator validator;
    private final @Nullable DeliveryLists lists;
    private boolean stopped;
    private Begun begun = new Begun(0, 0);

    /**
     * The delivery tag of the last message that a handler has started. Tags restart whenever the consumer subscribes
     * again, and the generation counts those restarts.
     */
    record Begun(long generation, long tag) {}

    /** When a handler may start a message: now, after a reconnect, or never. */
    private enum Start {
        NOW,
        LATER,
        NEVER
    }

    /**
     * The application's handler, in the forms in which it can be called.
     *
     * @param batch receives a whole run of first deliveries; if it is null, each message goes to {@code single}
     * @param lists receives all messages instead of the other two handlers, unless it is null
     */
    record Handlers(DeliveryHandler single, @Nullable BatchHandler batch, DeliveryLists.@Nullable Target lists) {
        static Handlers of(ListHandler handler, int maxCount) {
            return new Handlers(
                    delivery -> handler.onDeliveries(List.of(delivery)),
                    null,
                    maxCount == 1 ? null : new DeliveryLists.Target(handler, maxCount));
        }

        static Handlers of(DeliveryHandler handler) {
            return new Handlers(handler, null, null);
        }

        static Handlers of(BatchHandler handler) {
            return new Handlers(delivery -> handler.onDeliveries(delivery.asBatch()), handler, null);
        }
    }

    HandlerRunner(Consumer consumer, Handlers handlers, Callbacks callbacks, boolean autoAck, int maxMessageBytes) {
        this.consumer = consumer;
        this.handlers = handlers;
        this.callbacks = callbacks;
        this.autoAck = autoAck;
        this.validator = new MessageValidator(maxMessageBytes, MessageBounds.WIDE);
        this.lists =
                handlers.lists() == null ? null : new DeliveryLists(consumer, handlers.lists(), callbacks, autoAck);
    }

    /** Passes the messages that were collected for a list to the handler. */
    void finish() {
        if (lists != null) {
            lists.flush();
        }
    }

    /** Prevents handlers from starting further messages, and returns the last started one. Any thread. */
    synchronized Begun stop() {
        stopped = true;
        return begun;
    }

    /** Returns whether a handler has started the message, or {@link #withdraw} has taken it. Any thread. */
    synchronized boolean hasBegun(long generation, long tag) {
        return begun.generation() == generation && tag <= begun.tag();
    }

    /** Returns those messages of the runs that no handler has started, and prevents their start. Any thread. */
    synchronized List<DeliveredRun> withdraw(Iterable<DeliveredRun> runs) {
        List<DeliveredRun> withdrawn = new ArrayList<>();
        for (DeliveredRun run : runs) {
            if (!stopped && consumer.isCheckedOut(run) && !hasBegun(run.generation(), run.lastTag())) {
                withdrawn.add(rest(run));
                begun = new Begun(run.generation(), run.lastTag());
            }
        }
        return withdrawn;
    }

    private synchronized DeliveredRun rest(DeliveredRun run) {
        return hasBegun(run.generation(), run.firstTag())
                ? run.after((int) Math.min(run.count(), begun.tag() + 1 - run.firstTag()))
                : run;
    }

    /** Decides whether the run's messages up to this tag may start, and if so marks them as started. */
    private synchronized Start begin(DeliveredRun run, long lastTag) {
        if (stopped || !consumer.isCheckedOut(run) || hasBegun(run.generation(), lastTag)) {
            return Start.NEVER;
        } else if (!consumer.channel().isAttached()) {
            return Start.LATER;
        }
        begun = new Begun(run.generation(), lastTag);
        return Start.NOW;
    }

    /**
     * Passes a run to the handler. Returns false if the consumer has no connection. The caller must then pass the same
     * run again after the reconnect.
     */
    boolean dispatch(DeliveredRun whole) {
        DeliveredRun run = rest(whole);
        if (run.count() == 0) {
            return true;
        }
        ByteBuffer messages = run.messages();
        MessageValidator.Checked checked = validator.check(messages, 0, messages.limit(), run.count());
        int good = checked.ok() ? run.count() : checked.count();
        Start start = good > 0 ? handle(run.first(good)) : Start.NOW;
        if (start == Start.NOW && !checked.ok()) {
            start = begin(run, run.lastTag());
            if (start == Start.NOW) {
                nackDamaged(good, run);
                String problem = "a delivery to " + consumer + " is damaged: " + checked.problem();
                callbacks.error(new DamagedBodyException(problem, null));
            }
        }
        return start != Start.LATER;
    }

    /** Passes valid messages to the handler. Returns {@code NOW} if it reached the end of the run, or else why not. */
    private Start handle(DeliveredRun run) {
        DeliveryBatch batch = new DeliveryBatch(consumer, run);
        RequeuedKeys returned = consumer.requeuedKeys();
        // Redelivered messages go one by one, which isolates the message that made a batch fail.
        if (handlers.batch() != null && run.count() > 1 && run.deliveryCount() == 1 && returned.isEmpty()) {
            Start start = begin(run, run.lastTag());
            if (start == Start.NOW) {
                consumer.opened(batch);
                handle(handlers.batch(), batch);
            }
            return start;
        }
        for (Delivery delivery : batch) {
            if (lists != null) {
                lists.flushIfNeededBefore(delivery);
            }
            Start start = begin(run, delivery.tag());
            if (start != Start.NOW) {
                return start;
            } else if (returned.isStale(delivery)) {
                consumer.nack(run.generation(), delivery.tag(), delivery.tag(), Outcome.RELEASE, 0);
            } else if (lists != null) {
                consumer.opened(delivery);
                lists.add(delivery);
            } else {
                consumer.opened(delivery);
                handle(delivery);
            }
        }
        returned.passed(run);
        return Start.NOW;
    }

    private void handle(BatchHandler handler, DeliveryBatch batch) {
        try {
            handler.onDeliveries(batch);
            if (autoAck) {
                batch.ackAll();
            }
        } catch (Exception | Error e) {
            batch.releaseUndecided();
            callbacks.error(e);
        }
    }

    private void handle(Delivery delivery) {
        try {
            handlers.single().onDelivery(delivery);
            if (autoAck) {
                delivery.ack();
            }
        } catch (Exception | Error e) {
            delivery.failUndecided(e);
            callbacks.error(e);
        }
    }

    /**
     * Nacks the damaged message at an index, so that it eventually becomes a dead letter. Releases the later messages,
     * which may be intact.
     */
    private void nackDamaged(int index, DeliveredRun run) {
        long damaged = run.firstTag() + index;
        long last = run.firstTag() + run.count() - 1;
        consumer.nack(run.generation(), damaged, damaged, Outcome.REQUEUE, Nack.QUEUE_BACKOFF);
        if (last > damaged) {
            consumer.nack(run.generation(), damaged + 1, last, Outcome.RELEASE, 0);
        }
    }

    /** Returns the byte position after the first {@code count} messages, or the limit if they are malformed. */
    static int skip(ByteBuffer messages, int count) {
        int at = 0;
        for (int i = 0; i < count; i++) {
            if (messages.limit() - at < MessageFormat.FIXED_BYTES || messages.getInt(at) < 0) {
                return messages.limit();
            }
            at = Math.min(messages.limit(), at + MessageFormat.sizeBytes(messages, at));
        }
        return at;
    }
}
