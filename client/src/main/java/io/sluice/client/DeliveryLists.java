package io.sluice.client;

import io.sluice.protocol.frame.Nack.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Collects a consumer's buffered messages into lists for a {@link ListHandler}. It never waits for a list to fill up.
 *
 * <p><em>Confined to:</em> the consumer's serial executor.
 */
final class DeliveryLists {
    private final Consumer consumer;
    private final Target target;
    private final Callbacks callbacks;
    private final boolean autoAck;
    private final List<Delivery> gathered = new ArrayList<>();
    private boolean flushIsDue;

    record Target(ListHandler handler, int maxCount) {}

    DeliveryLists(Consumer consumer, Target target, Callbacks callbacks, boolean autoAck) {
        this.consumer = consumer;
        this.target = target;
        this.callbacks = callbacks;
        this.autoAck = autoAck;
    }

    /**
     * Returns whether the message gets a list of its own. Redelivered messages do, which isolates the one that made a
     * list fail.
     */
    private static boolean goesAlone(Delivery delivery) {
        return delivery.deliveryCount() > 1;
    }

    /**
     * Flushes the current list if the next message needs its own. Call it before that message counts as started,
     * because this may run the handler.
     */
    void flushIfNeededBefore(Delivery next) {
        if (goesAlone(next)) {
            flush();
        }
    }

    void add(Delivery delivery) {
        gathered.add(delivery);
        if (goesAlone(delivery) || gathered.size() == target.maxCount()) {
            flush();
        } else if (!flushIsDue) {
            flushIsDue = true;
            consumer.afterWaitingRuns(() -> {
                flushIsDue = false;
                flush();
            });
        }
    }

    void flush() {
        List<Delivery> checkedOut = new ArrayList<>();
        for (Delivery delivery : gathered) {
            if (consumer.requeuedKeys().isStale(delivery)) {
                consumer.nack(delivery.generation(), delivery.tag(), delivery.tag(), Outcome.RELEASE, 0);
            } else if (delivery.isCheckedOut()) {
                checkedOut.add(delivery);
            }
        }
        gathered.clear();
        if (!checkedOut.isEmpty()) {
            handle(Collections.unmodifiableList(checkedOut));
        }
    }

    private void handle(List<Delivery> list) {
        try {
            target.handler().onDeliveries(list);
            if (autoAck) {
                list.forEach(Delivery::ack);
            }
        } catch (Exception | Error e) {
            list.forEach(list.size() == 1 ? only -> only.failUndecided(e) : Delivery::release);
            callbacks.error(e);
        }
    }
}
