package io.sluice.gateway.spi;

import io.sluice.protocol.frame.Ranges;

/**
 * An open producer in one queue group, through which a protocol publishes {@link Batch}es. Each message gets a sequence
 * number, and later an <em>outcome</em>: a confirm or a rejection. <em>Credit</em> is the producer's flow control
 * window: each batch uses {@link Batch#cost} of it, and the gateway grants more over time. The producer tracks both, so
 * callers read them here instead of counting them.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface ClientProducer {
    /**
     * The parameters with which a producer is opened.
     *
     * @param name empty for an anonymous producer, which cannot be reopened
     * @param rejectOverRate whether publishes over a rate limit are rejected instead of throttled
     * @param internal whether the protocol opens it without a request of the client. The opening then does not count
     *     towards the tenant's rate limit for operations, unless the producer stays unused
     */
    record OpenRequest(String group, String name, boolean rejectOverRate, boolean internal) {}

    /** Receives the events of one producer. Outcomes may arrive out of order, and before the append returns. */
    interface Listener {
        /**
         * Called when the producer gets more credit.
         *
         * @param limit the total cost that its batches may reach, counted from its opening
         */
        void creditRaised(long limit);

        /**
         * Called when the messages with these sequence numbers are stored.
         *
         * @param firstOffset the stream offset of a batch with a {@link Batch#stamp}; 0 for other batches, and if the
         *     shard no longer records it
         */
        void confirmed(Ranges sequences, long firstOffset);

        void rejected(long firstSequence, long lastSequence, Refusal refusal);

        /** Called when mandatory messages of a transaction have reached no queue. The transaction's confirm follows. */
        default void unrouted(long sequence, int firstIndex, int count) {}

        /** Called before the confirm of a message with a {@code ScheduleSection}, if the shard still knows this. */
        default void scheduled(long sequence, boolean replaced) {}

        /** Called when the node has closed the producer. Messages without an outcome may or may not be stored. */
        void closed(Refusal why);
    }

    int handle();

    /** Returns the number that tells this opening of a named producer from all others. */
    default int epoch() {
        return 0;
    }

    /**
     * Returns the sequence number after the last append. Before the first append, that is the number after the last one
     * that has an outcome.
     */
    long nextSequence();

    /**
     * Returns the remaining credit, which may be negative. While no publish is in flight, any positive credit is enough
     * for one message.
     */
    long room();

    /** Returns whether publishes over a rate limit are rejected, as the client or the tenant's plan may require. */
    boolean rejectsOverRate();

    /**
     * Returns whether the shard may have closed the producer unnoticed, for example during a long pause of this node.
     * The outcome of a further publish could then be unknown, so replace an internal producer before it publishes
     * again.
     */
    default boolean mayBeLost() {
        return false;
    }

    /**
     * Checks permissions and limits, and sends the batch to the shard. If the gateway refuses the batch, it sends the
     * refusal instead, which the shard records as the outcome of the batch's sequence numbers.
     */
    void append(Batch batch);

    /**
     * Closes the producer. Publishes in flight still get their outcomes.
     *
     * @param forget whether the shard deletes the producer's history of sequence numbers
     */
    void close(boolean forget);
}
