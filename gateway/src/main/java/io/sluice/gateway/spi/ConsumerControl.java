package io.sluice.gateway.spi;

import java.util.function.LongSupplier;

/**
 * Settings of one consumer that only some protocols need, in addition to the {@link Operations}. <em>Confined to:</em>
 * the connection's event loop.
 */
public interface ConsumerControl {
    /**
     * Raises the consumer's limit of unacked bytes beyond the usual maximum of a prefetch. A protocol that guarantees a
     * prefetch by message count calls it when the client's unacked messages approach the current limit. The tenant's
     * memory still limits the unsent deliveries.
     */
    void widenPrefetch(long bytes);

    /** Calls {@link #widenPrefetch} in advance, if the queue would drop or reject a burst before that takes effect. */
    void widenForBursts();

    /**
     * Makes the consumer share a prefetch, from its next change of prefetch on. All consumers of its queue group with
     * the same id then have at most {@code count} unacked messages together. Has no effect until the cluster enables
     * format version 4.
     *
     * @param id the id of the shared prefetch, or 0 to create one
     * @return the id
     */
    long sharePrefetch(long id, int count);

    /**
     * Makes the consumer's unsettled messages count as failed deliveries when it ends, for whatever reason. That
     * applies up to the tag that {@code lastTag} supplies at that time. Has no effect until the cluster enables format
     * version 4.
     */
    void failUnsettledAtEnd(LongSupplier lastTag);

    AckTiming ackTiming();

    /** Lets a protocol report events that affect the queue's {@code ackTimeoutMs}. */
    interface AckTiming {
        /**
         * Reports that the client was sent the messages up to this tag. A protocol that buffers deliveries calls it.
         * From the first call on, messages with later tags count as not yet sent.
         */
        void written(long tag);

        /**
         * Reports that the protocol's own timeout has requeued a message. The client may never settle that message, so
         * the consumer recovers by itself after several such timeouts.
         *
         * @param graceMs how long no other message times out, so that the client can finish its work on the late one
         */
        void timedOut(long timeoutMs, long graceMs);

        /** Returns whether the consumer has missed an ack timeout, and has not recovered since. */
        boolean isTimedOut();

        /** Returns whether the gateway has ever requeued a message of this consumer for its ack timeout. */
        boolean hasEverTimedOut();

        /**
         * Treats the consumer as timed out, without an event, or lets it recover. It is blocked while the late message
         * of another consumer fills a prefetch that both share. A block reaches the shard with the next settlement.
         */
        void setBlocked(boolean blocked);

        /**
         * Returns whether the consumer got this message after it had recovered from a timeout. Its timeout then counts
         * as a failure even if the client has settled nothing, so that a poison message becomes a dead letter.
         */
        boolean isRetry(long tag);

        /** Gives this consumer an ack timeout of its own, which replaces the queue's. Needs format version 6. */
        void setTimeout(long ms);
    }
}
