package io.sluice.client;

import io.sluice.protocol.frame.GroupPartitions;

/** A publisher or consumer as its session sees it. <em>Confined to:</em> the client's event loop. */
interface Channel {
    /** A connection is there: open, or open again. */
    void connected(Link link);

    /** The connection is gone; handles mean nothing any more. */
    void disconnected();

    /** There will be no other connection. */
    void ended(SluiceException reason);

    /** Whether the application would not notice a change to another connection now. */
    default boolean mayMove() {
        return true;
    }

    default void partitionsChanged(GroupPartitions frame) {}
}
