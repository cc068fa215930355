package io.sluice.protocol;

/** What happens if a presence has the client id of a CLAIM. The ordinal is the number on the wire and in the log. */
public enum ClaimMode {
    /** Refuses the claim while a connection has that presence; otherwise as {@link #RESUME}. */
    REFUSE,
    /**
     * Continues it with its state and subscriptions. Its connection gets PRESENCE_LOST, and the consumers of
     * its subscriptions are closed. A presence of another key, or with an expiry of 0, is replaced instead.
     */
    RESUME,
    /** Ends it, and makes a new one. */
    REPLACE
}
