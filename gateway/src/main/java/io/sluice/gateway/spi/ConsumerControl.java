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
         * Reports that the protocol's own timeout has requeued a message. No other message times out for this long, so
         * that the client can finish its work on the late one.
         */
        void grantGrace(long ms);
    }
}
