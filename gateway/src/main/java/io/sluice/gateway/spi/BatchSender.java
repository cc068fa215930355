package io.sluice.gateway.spi;

import org.jspecify.annotations.Nullable;

/**
 * Publishes for one client that must be slowed down rather than refused. Adjacent publishes of a turn that have the
 * same target and flags are sent as one {@link Batch}. Each publish gets its own outcome, and outcomes may arrive out
 * of order.
 *
 * <p>No publish is rejected because the buffer is full. When too many bytes wait for credit, the sender calls
 * {@link BufferedPublishers.Callbacks#full}, and the protocol must stop reading publishes from its client.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface BatchSender {
    /** The size of one client's buffered publishes at which its sender becomes full. The last message may exceed it. */
    int MAX_BUFFERED_BYTES = 256 * 1024;

    /** Buffers a publish to the queue group. Its outcome may be reported before this method returns. */
    void publish(String group, BufferedPublish publish);

    boolean isFull();

    /** Returns the {@link ClientConnection#publishHold} of the connection through which this sender publishes. */
    @Nullable
    Hold publishHold();

    /**
     * Stops all callbacks, because the client has disconnected. Shared producers still publish its buffered messages,
     * up to a limit in bytes.
     */
    void close();
}
