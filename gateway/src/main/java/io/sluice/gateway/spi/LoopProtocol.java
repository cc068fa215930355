package io.sluice.gateway.spi;

import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link GatewayProtocol} that accepts and serves the clients of one event loop. <em>Confined to:</em>
 * one event loop.
 */
public interface LoopProtocol {
    /** Accepts a client that has connected to a TCP or WebSocket {@link Endpoint}. */
    void accept(Wire wire);

    /**
     * Sees the head of a request before the gateway checks its size. Headers that it adds to the response are also in
     * the gateway's own refusals.
     *
     * @return true if the request has no body, and this method has responded to it. The connection then stays open
     */
    default boolean intercept(HttpServerRequest request) {
        return false;
    }

    /**
     * Accepts a request whose head has arrived at an {@link Endpoint.Http} endpoint.
     *
     * @return the receiver of the request's body; or null if the protocol has already refused the request, with the
     *     header {@code Connection: close}. The body is not read then
     */
    default @Nullable RequestReceiver accept(HttpServerRequest request) {
        throw new IllegalStateException("the protocol declared no endpoint for HTTP requests");
    }

    /** Returns what links between tenants must copy for this protocol. It is called once, also without endpoints. */
    default List<LinkAttachments> linkAttachments() {
        return List.of();
    }
}
