package io.sluice.gatewaykafka.link;

/** A client's state as a producer, as its connection sees it. */
public interface RecordSender {
    /** Before the first Produce. */
    RecordSender NONE = new RecordSender() {};

    /** Sets whether the socket is paused because a request waits behind a Produce. */
    default void heldUp(boolean now) {}

    /**
     * Gives the waiting records more credit, because the server is disconnecting the client. If the node stops, their
     * credit is unlimited.
     */
    default void hurry(boolean stops) {}

    /** Returns whether a response has asked the client to pause, and that pause is not over. */
    default boolean isToldToWait() {
        return false;
    }

    /**
     * Returns whether the client was asked to pause, waits for a rate or for memory, or has waited for a response since
     * {@code sinceNs}.
     */
    default boolean isHeld(long sinceNs) {
        return false;
    }

    /**
     * Returns whether the latest Produce had {@code acks=0}. Such a client does not resend what the node has left
     * unread.
     */
    default boolean neverRepeats() {
        return false;
    }
}
