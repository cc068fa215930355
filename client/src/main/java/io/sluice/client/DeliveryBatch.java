package io.sluice.client;

import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.frame.Nack.Outcome;
import io.sluice.protocol.frame.TagSettlement;
import java.util.Iterator;
import java.util.NoSuchElementException;

/** Messages that arrived together, and that can be acked with one call. Safe for any thread. */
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

    /** Returns the ack of the whole batch, for a transaction. Must be called on the event loop. */
    TagSettlement asAck() {
        return TagSettlement.ack(
                consumer.channel().handleOf(run.generation()), run.firstTag(), run.firstTag() + run.count() - 1);
    }

    DeliveredRun run() {
        return run;
    }

    /** Returns the partition of all messages of the batch, starting at 0. */
    public int partition() {
        return run.partition();
    }

    /** Returns the number of messages, which is at least 1. */
    public int count() {
        return run.count();
    }

    /** Acks all messages of the batch. */
    public void ackAll() {
        consumer.ack(run.generation(), run.firstTag(), run.firstTag() + run.count() - 1);
    }

    /** Releases the messages that the application has not settled. This does not count as a failure. */
    void releaseUndecided() {
        consumer.nackUnsettled(this, Outcome.RELEASE, 0);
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
