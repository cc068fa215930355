package io.sluice.gateway.spi.session;

/**
 * The time limits for a pull request that has its messages, but must wait for memory to encode the response
 * (docs/adr/0230). Meanwhile the messages' <em>lease</em>, the time in which the client must ack them, is already
 * running. Safe for any thread.
 */
public final class ReceiveWait {
    /** After a wait of this length, the messages' lease starts again, so the client has the time that it asked for. */
    public static final int RENEW_AFTER_MS = 2_000;

    /** HTTP clients commonly time out after 30 s. */
    private static final int MAX_REQUEST_MS = 25_000;

    private ReceiveWait() {}

    /**
     * Returns how long pulled messages may wait for the memory of their response.
     *
     * @param elapsedMs the time since the client's request arrived
     */
    public static int maxMs(int leaseMs, long elapsedMs) {
        return (int) Math.max(1, Math.min(leaseMs / 2, Math.max(RENEW_AFTER_MS, MAX_REQUEST_MS - elapsedMs)));
    }
}
