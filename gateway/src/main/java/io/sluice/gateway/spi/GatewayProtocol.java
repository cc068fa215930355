package io.sluice.gateway.spi;

import java.util.List;

/**
 * A protocol that clients use to talk to the gateway. An adapter implements it, and a node has one instance.
 *
 * <ol>
 *   <li>The gateway owns all sockets, and applies TLS and limits to them.
 *   <li>{@link #open} is called once on each event loop. A client stays on the event loop that accepted it.
 *   <li>A protocol only translates. It makes no decisions about tenants, limits or flow control.
 * </ol>
 */
public interface GatewayProtocol {
    /** Returns the protocol's name in settings, logs and metrics, for example {@code amqp}. */
    String name();

    /** Returns the endpoints at which the protocol accepts clients. Each call must return the same ones. */
    List<Endpoint> endpoints();

    /** Creates the protocol's state for one event loop. */
    LoopProtocol open(LoopServices services);
}
