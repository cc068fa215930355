package io.sluice.client;

import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Nack.Outcome;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Hands delivered messages to the application. Checks them, calls the handler, and returns those that are damaged or
 * whose handler threw.
 *
 * <p><em>Confined to:</em> the consumer's serial executor, {@link #stop} excepted.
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

    /** The last message that a handler has begun with. Each subscription is a generation, and has tags of its own. */
    record Begun(long generation, long tag) {}

    /**
     * @param batch takes several first deliveries at once; null: each goes to {@code single}
     * @param lists takes all messages instead of the other two
     */
    record Handlers(DeliveryHandler single, @Nullable BatchHandler batch, DeliveryLists.@Nullable Taker lists) {
        static Handlers of(ListHandler handler, int maxCount) {
            return new Handlers(
                    delivery -> handler.onDeliveries(List.of(delivery)),
                    null,
                    maxCount == 1 ? null : new DeliveryLists.Taker(handler, maxCount));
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

    /** Hands over the messages that were gathered for a list. */
    void finish() {
        if (lists != null) {
            lists.flush();
        }
    }

    /** Any thread: no handler begins with a further message. */
    synchronized Begun stop() {
        stopped = true;
        return begun;
    }

    /** Whether a handler may begin with the messages up to this tag. */
    private synchronized boolean begin(DeliveredRun run, long lastTag) {
        if (!consumer.holds(run)) {
            return false;
        }
        if (!stopped) {
            begun = new Begun(run.generation(), lastTag);
        }
        return !stopped;
    }

    void dispatch(DeliveredRun run) {
        ByteBuffer messages = run.messages();
        MessageValidator.Checked checked = validator.check(messages, 0, messages.limit(), run.count());
        int good = checked.ok() ? run.count() : checked.count();
        if (good > 0) {
            handle(run.first(good));
        }
        if (!checked.ok() && begin(run, run.firstTag() + run.count() - 1)) {
            giveBackFrom(good, run);
            callbacks.error(
                    new DamagedBodyException("a delivery to " + consumer + " is damaged: " + checked.problem(), null));
        }
    }

    private void handle(DeliveredRun run) {
        DeliveryBatch batch = new DeliveryBatch(consumer, run);
        ReturnedKeys returned = consumer.returnedKeys();
        // A handler that threw on a batch gets its messages again one by one, so that the one at fault shows.
        if (handlers.batch() != null && run.count() > 1 && run.deliveryCount() == 1 && returned.isEmpty()) {
            if (begin(run, run.firstTag() + run.count() - 1)) {
                handle(handlers.batch(), batch);
            }
            return;
        }
        for (Delivery delivery : batch) {
            if (!begin(run, delivery.tag())) {
                return;
            } else if (returned.include(delivery)) {
                consumer.nack(run.generation(), delivery.tag(), delivery.tag(), Outcome.RELEASE, 0);
            } else if (lists != null) {
                lists.add(delivery);
            } else {
                handle(delivery);
            }
        }
        returned.passed(run);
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
            delivery.failUndecided();
            callbacks.error(e);
        }
    }

    /** A message that is damaged in the log counts as failed, so it becomes a dead letter. Later ones may be good. */
    private void giveBackFrom(int index, DeliveredRun run) {
        long damaged = run.firstTag() + index;
        long last = run.firstTag() + run.count() - 1;
        consumer.nack(run.generation(), damaged, damaged, Outcome.REQUEUE, Nack.QUEUE_BACKOFF);
        if (last > damaged) {
            consumer.nack(run.generation(), damaged + 1, last, Outcome.RELEASE, 0);
        }
    }

    /** Where the messages of a run begin that were not seen before. */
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
