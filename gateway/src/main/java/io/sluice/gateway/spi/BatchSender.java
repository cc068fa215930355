package io.sluice.gateway.spi;

import org.jspecify.annotations.Nullable;

/**
 * Publishes for one client that must be slowed down rather than refused, because its protocol cannot request a retry.
 * Publishes are buffered until their producer has <em>credit</em>, that is, space in its flow control window. Adjacent
 * publishes with the same target and flags are sent as one {@link Batch}. Each publish gets its own outcome, a confirm
 * or a rejection, and outcomes may arrive out of order.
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

    /** Returns the rate limit or memory shortage that delays this sender's publishes, or null. */
    @Nullable
    Hold publishHold();

    /**
     * Stops all callbacks, because the client has disconnected. A {@linkplain LoopServices#sharedSender shared sender}
     * still publishes the client's buffered messages, up to a limit in bytes.
     */
    void close();
}
