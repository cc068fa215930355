package io.sluice.client;

import io.sluice.protocol.frame.GroupPartitions;

/**
 * A part of the client that uses the connection, such as a producer or a consumer. Unlike an AMQP channel, it outlives
 * the connection: the {@link ClientSession} notifies it of each change, and it restores its own state on the new
 * connection. <em>Confined to:</em> the client's event loop.
 */
interface Channel {
    /** Called when a connection is available, for the first time or after a reconnect. */
    void connected(Link link);

    /** Called when the connection is lost. The numbers that named producers and consumers on it are then invalid. */
    void disconnected();

    /** Called when the session has ended, so that no further connection will follow. */
    void ended(SluiceException reason);

    /** Returns whether the client could switch to another connection now without a visible effect on this channel. */
    default boolean mayMove() {
        return true;
    }

    /** Called when the server reports which queues of a group have partitions, and how many. */
    default void partitionsChanged(GroupPartitions frame) {}
}
