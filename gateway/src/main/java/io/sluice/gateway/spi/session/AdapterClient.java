package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.ClientLink;
import io.sluice.protocol.ErrorCode;
import java.nio.ByteBuffer;

/**
 * The callbacks through which an {@link AdapterSession} notifies its adapter. Once the session has ended, only
 * {@link #close}, {@link #aborting} and {@link #abort} are called.
 */
public interface AdapterClient {
    default void loggedIn() {}

    /** Called when the login has failed, or when the gateway ends the connection. */
    void refused(ErrorCode code, String reason);

    /** Called when the client should connect to another node. */
    void sentAway(ErrorCode code, String reason);

    default void sessionStateLost(ErrorCode code, String reason) {}

    /** Called when too many publishes wait for credit, and when that has ended. The callback must not publish. */
    default void publisherFull(boolean full) {}

    default void replied(long number, ByteBuffer message) {}

    default void heartbeatDue() {}

    /** See {@link ClientLink#awaitsRenewal}. */
    default boolean awaitsRenewal() {
        return false;
    }

    /** See {@link ClientLink#isStoring}. */
    default boolean isStoring() {
        return false;
    }

    /** See {@link ClientLink#close}. */
    void close();

    default void aborting() {}

    default void abort() {
        close();
    }
}
