package io.sluice.gatewaykafka.link;

/** Shows a coordinator whether a member's connection is held, even on another loop or node. Safe for any thread. */
@FunctionalInterface
public interface ConnectionHold {
    ConnectionHold NONE = () -> false;

    /**
     * Returns whether Sluice delays the client, so that its next request cannot arrive. The value may lag by a second.
     */
    boolean isHeld();
}
