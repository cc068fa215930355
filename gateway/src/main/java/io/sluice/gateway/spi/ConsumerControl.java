package io.sluice.gateway.spi;

import java.util.function.LongSupplier;

/** More that a protocol can ask of one consumer. <em>Confined to:</em> the connection's event loop. */
public interface ConsumerControl {
    /**
     * Lets it have so many bytes unacked, beyond the bounds of its prefetch. For protocols that promise a prefetch by
     * count, once the client has taken about that much. The tenant's memory still bounds what is unsent.
     */
    void widenPrefetch(long bytes);

    /**
     * From its next change of prefetch on, it and the other consumers of its group with that id hold at most so many
     * messages together. Has no effect before format version 4.
     *
     * @param id 0 for a new one
     * @return the id
     */
    long sharePrefetch(long id, int count);

    /**
     * However it ends, its unsettled messages up to the tag that is supplied then count as failed. Has no effect before
     * format version 4.
     */
    void failUnsettledAtEnd(LongSupplier lastTag);

    AckTiming ackTiming();

    /** What a protocol knows that bears on the queue's {@code ackTimeoutMs}. */
    interface AckTiming {
        /**
         * For a protocol that may keep deliveries back: the client was sent the messages up to this tag. From the first
         * call on, later ones count as held back.
         */
        void written(long tag);

        /** The protocol's own timeout has requeued a message. No other one expires while the client ends that job. */
        void grantGrace(long ms);
    }
}
