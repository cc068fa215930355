package io.sluice.client;

/**
 * Receives a client's state changes, throttling notices and background errors. Calls are made on the client's callback
 * thread, one at a time.
 */
public interface ClientListener {
    /** A listener that ignores all calls. */
    ClientListener NONE = new ClientListener() {};

    /** Called when the client connects, loses its connection, or closes. */
    default void onStateChange(ClientState state) {}

    /** Called once for each period in which a rate limit throttles this client. */
    default void onThrottled(Throttle throttle) {}

    /**
     * Called for an error that no future or exception reports. Examples are a lost connection, a damaged message and a
     * handler that threw. Another is a server without disk space, while the client keeps retrying its messages.
     */
    default void onError(Throwable error) {}

    /**
     * Describes the rate limit that throttles a client.
     *
     * @param limit the name of the limit, for example {@code publish.messagesPerSecond}
     * @param scope the object on which the limit is set, for example {@code tenant}
     * @param waitMs the estimated time until this client may continue
     * @param tokensLeft the amount that may still pass at once; negative while the tenant has used more than the rate
     *     allows
     * @param perSecond the rate that the limit allows; 0 if the limit is not a rate, or the server did not send the
     *     rate
     */
    record Throttle(String limit, String scope, long waitMs, long tokensLeft, long perSecond) {
        /** @deprecated Use the constructor that also takes {@code perSecond}. */
        @Deprecated
        public Throttle(String limit, String scope, long waitMs, long tokensLeft) {
            this(limit, scope, waitMs, tokensLeft, 0);
        }
    }
}
