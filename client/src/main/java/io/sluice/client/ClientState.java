package io.sluice.client;

/** The state of a client's connection. */
public enum ClientState {
    CONNECTED,
    /** The connection is lost. Publishers buffer messages in their windows until a new connection is open. */
    RECONNECTING,
    /** The application has closed the client, or the server has refused the credentials. This state is final. */
    CLOSED
}
