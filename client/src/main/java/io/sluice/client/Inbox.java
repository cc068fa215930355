package io.sluice.client;

/**
 * Keeps a consumer's prefetched messages until a handler is free, and then passes them to {@link Consumer#dispatch}.
 *
 * <p>The client's event loop calls these methods.
 */
interface Inbox {
    void add(DeliveredRun run);

    /** The consumer has a connection again, so handlers may start further messages. */
    void attached();

    /** A message has timed out. If no handler is free, takes no further message until one is. */
    void pauseIfBusy();

    /** No handler has been free for a whole ack timeout. Returns all waiting messages to their queue. */
    void giveBackWaiting();
}
