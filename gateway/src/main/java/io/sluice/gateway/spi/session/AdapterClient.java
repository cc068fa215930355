package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.ClientLink;
import io.sluice.protocol.ErrorCode;
import java.nio.ByteBuffer;

/**
 * The callbacks through which an {@link AdapterSession} notifies its adapter about one client. An <em>adapter</em>
 * implements another broker's protocol, such as AMQP or Kafka. Once the session has ended, only {@link #close},
 * {@link #aborting} and {@link #abort} are called.
 */
public interface AdapterClient {
    default void loggedIn() {}

    /** Called when the login has failed, or when the gateway ends the connection. */
    void refused(ErrorCode code, String reason);

    /** Called when the client should connect to another node. */
    void sentAway(ErrorCode code, String reason);

    default void sessionStateLost(ErrorCode code, String reason) {}

    /**
     * Called with true when too many publishes are buffered, so that the adapter must stop reading them from its
     * client, and with false when it may continue. The callback must not publish.
     */
    default void publisherFull(boolean full) {}

    default void replied(long number, ByteBuffer message) {}

    default void heartbeatDue() {}

    /**
     * Called when the client's token has expired. Returns whether the connection may stay open for a renewal; see
     * {@link ClientLink#awaitsRenewal}.
     */
    default boolean awaitsRenewal() {
        return false;
    }

    /**
     * Returns whether the client has sent messages that are not stored yet, and that it would not send again after a
     * disconnect; see {@link ClientLink#isStoring}.
     */
    default boolean isStoring() {
        return false;
    }

    /** Writes the buffered output, and then closes the connection; see {@link ClientLink#close}. */
    void close();

    default void aborting() {}

    default void abort() {
        close();
    }
}
