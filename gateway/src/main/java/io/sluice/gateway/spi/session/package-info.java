/**
 * The gateway as an adapter for another broker's protocol uses it: one
 * {@link io.sluice.gateway.spi.session.AdapterSession} for each client, with its requests, publisher, consumers and
 * transactions. This package depends only on the interfaces of {@code spi}. A client with a socket extends
 * {@link io.sluice.gateway.spi.session.SocketAdapterClient}, which also has its input and output.
 *
 * <p>Everything is confined to the client's event loop.
 */
@NullMarked
package io.sluice.gateway.spi.session;

import org.jspecify.annotations.NullMarked;
