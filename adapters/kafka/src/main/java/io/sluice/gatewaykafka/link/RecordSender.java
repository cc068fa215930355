package io.sluice.gatewaykafka.link;

/** What a connection knows of its client as a producer. */
public interface RecordSender {
    /** Before the first Produce. */
    RecordSender NONE = new RecordSender() {};

    /** Whether the socket is unread because a request waits behind a Produce. */
    default void heldUp(boolean now) {}

    /** The node sends the client away: its records get more credit, and any if the node stops. */
    default void hurry(boolean stops) {}

    /** Whether the client was told to pause, and that time is not over. */
    default boolean isToldToWait() {
        return false;
    }

    /** Whether the client is told to pause, or waits for a rate, for memory, or for an answer since that time. */
    default boolean isHeld(long sinceNs) {
        return false;
    }

    /** Whether its latest Produce had {@code acks=0}. Such a client repeats nothing that the node has left unread. */
    default boolean neverRepeats() {
        return false;
    }
}
