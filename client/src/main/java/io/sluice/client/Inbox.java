package io.sluice.client;

/**
 * Buffers a consumer's prefetched messages until a handler is free, and then passes them to {@link Consumer#dispatch}.
 *
 * <p>The client's event loop calls these methods.
 */
interface Inbox {
    void add(DeliveredRun run);

    /**
     * Called when the consumer has a connection again, so that handlers may start further messages. Undoes
     * {@link #pauseIfBusy}: the consumer may be the single active one again, and without messages it would never time
     * out and lose that role.
     */
    void attached();

    /** Called after an ack timeout. If no handler is free, stops deliveries until one is. */
    void pauseIfBusy();

    /** Releases all buffered messages. Called when no handler has been free for a whole ack timeout. */
    void releaseBuffered();
}
