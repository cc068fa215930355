package io.sluice.gateway.spi;

import org.jspecify.annotations.Nullable;

/**
 * Publishes for one client that must be slowed down rather than refused. Adjacent publishes of a turn with the same
 * target and flags go as one {@link Batch}, and each gets its own outcome. Outcomes may come out of order.
 *
 * <p>No publish is rejected for lack of room. When too much waits for credit, the client hears
 * {@link BufferedPublishers.Answers#full}, and must stop taking publishes. <em>Confined to:</em> the client's event loop.
 */
public interface BatchSender {
    /** What may wait for one client, beside one message of any size. */
    int MAX_BUFFERED_BYTES = 256 * 1024;

    /** The outcome may be told before this returns. */
    void publish(String group, BufferedPublish publish);

    boolean isFull();

    /** As {@link ClientConnection#publishHold}, for the connection through which it publishes. */
    @Nullable
    Hold publishHold();

    /** The client is gone, and hears nothing more. Shared producers still publish what waits, within a bound. */
    void close();
}
