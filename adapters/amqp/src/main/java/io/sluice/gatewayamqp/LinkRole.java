package io.sluice.gatewayamqp;

import io.vertx.core.Future;

/** What an attached link does. */
interface LinkRole {
    /** Credit, the session's window or the socket may allow more now. */
    void pump();

    /** The client has changed the credit of a link on which it receives. */
    default void flowed() {
        pump();
    }

    /** Ends the link in order. @param forGood whether a durable subscription ends with it */
    Future<Void> close(boolean forGood);

    /** Frees its memory; it may be called again. */
    void abandon();
}
