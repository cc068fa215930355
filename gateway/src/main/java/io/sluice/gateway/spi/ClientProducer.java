package io.sluice.gateway.spi;

import io.sluice.protocol.frame.Ranges;

/**
 * An open producer in one queue group. It alone counts its sequences and its credit: callers ask it.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface ClientProducer {
    /**
     * @param name empty for one that is never opened again
     * @param internal whether the client did not ask for it. It costs no operations then, unless it stays unused
     */
    record OpenRequest(String group, String name, boolean rejectOverRate, boolean internal) {}

    /** Hears of one producer. Outcomes may come out of order, and before the append returns. */
    interface Listener {
        /** @param limit what its batches may cost in all, since it was opened */
        void creditRaised(long limit);

        /** @param firstOffset of a batch with a stamp; 0 for others, and if it is no longer recorded */
        void confirmed(Ranges sequences, long firstOffset);

        void rejected(long firstSequence, long lastSequence, Refusal refusal);

        /** Mandatory messages of a transaction have reached no queue; its confirm follows. */
        default void unrouted(long sequence, int firstIndex, int count) {}

        /** The node has closed it. Messages without an outcome may be stored or not. */
        void closed(Refusal why);
    }

    int handle();

    /** It follows the last append; at first, the last one that has an outcome. */
    long nextSequence();

    /** The credit that is left; it may be negative. While nothing is under way, any is enough for one message. */
    long room();

    /** Whether publishes over a rate are rejected, by its wish or by the plan. */
    boolean rejectsOverRate();

    /**
     * Returns whether the shard may have closed the producer unnoticed, for example during a freeze of this node. The
     * outcome of a further publish could then be unknown, so replace an internal producer before it publishes again.
     */
    default boolean mayBeLost() {
        return false;
    }

    /** Checks permissions and limits, and logs the batch or its refusal. */
    void append(Batch batch);

    /** What is under way still gets its outcome. @param forget whether the shard forgets its sequences */
    void close(boolean forget);
}
