package io.sluice.client;

import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.frame.Nack.Outcome;
import io.sluice.protocol.frame.TagSettlement;
import java.util.Iterator;
import java.util.NoSuchElementException;

/** Messages that arrived together, with one way to ack them all. Safe for any thread. */
public final class DeliveryBatch implements Iterable<Delivery> {
    private final Consumer consumer;
    private final DeliveredRun run;

    DeliveryBatch(Consumer consumer, DeliveredRun run) {
        this.consumer = consumer;
        this.run = run;
    }

    Consumer consumer() {
        return consumer;
    }

    /** On the event loop. */
    TagSettlement asAck() {
        return TagSettlement.ack(
                consumer.channel().handleOf(run.generation()), run.firstTag(), run.firstTag() + run.count() - 1);
    }

    DeliveredRun run() {
        return run;
    }

    /** The partition of all its messages, from 0 on. */
    public int partition() {
        return run.partition();
    }

    /** Messages in it, at least 1. */
    public int count() {
        return run.count();
    }

    /** All of them are done. */
    public void ackAll() {
        consumer.ack(run.generation(), run.firstTag(), run.firstTag() + run.count() - 1);
    }

    /** The handler threw: those that it had not decided about go back, without a failure. */
    void releaseUndecided() {
        consumer.giveBackUndecided(this, Outcome.RELEASE, 0);
    }

    @Override
    public Iterator<Delivery> iterator() {
        return new Deliveries();
    }

    private final class Deliveries implements Iterator<Delivery> {
        private int index;
        private int position;

        @Override
        public boolean hasNext() {
            return index < run.count();
        }

        @Override
        public Delivery next() {
            if (!hasNext()) {
                throw new NoSuchElementException("no more than " + run.count() + " messages");
            }
            Delivery delivery = new Delivery(consumer, run, position, run.firstTag() + index);
            position += MessageFormat.sizeBytes(run.messages(), position);
            index++;
            return delivery;
        }
    }
}
