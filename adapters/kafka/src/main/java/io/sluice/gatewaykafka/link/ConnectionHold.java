package io.sluice.gatewaykafka.link;

/** Tells a coordinator about the connection of a member, also on another loop or node. Safe for any thread. */
@FunctionalInterface
public interface ConnectionHold {
    ConnectionHold NONE = () -> false;

    /** Whether Sluice keeps the client waiting, so that its next request cannot be heard. It may lag by a second. */
    boolean isHeld();
}
