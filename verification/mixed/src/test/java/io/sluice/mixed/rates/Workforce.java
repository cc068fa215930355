package io.sluice.mixed.rates;

import io.sluice.mixed.clients.Client;

/** The workers of one protocol or client library, for one tenant. */
interface Workforce extends AutoCloseable {
    Client connect(Client.Door door, String id) throws Exception;

    /** After {@link Client.Settler#settle}, or in its place: the worker's handler returns. */
    default void finish(Client worker) {}

    @Override
    default void close() {}
}
