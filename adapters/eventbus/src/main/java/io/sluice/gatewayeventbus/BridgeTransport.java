package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Wire;

/** How a client has connected. */
enum BridgeTransport {
    /** Each frame follows four bytes of length. */
    TCP("message"),
    /** Each frame is one message. */
    WEB_SOCKET("rec"),
    /** Each message of a WebSocket is an array of frames as strings. */
    SOCKJS("rec");

    /** The type of a frame that brings a message. */
    final String messageType;

    BridgeTransport(String messageType) {
        this.messageType = messageType;
    }

    static BridgeTransport of(Wire wire) {
        if (wire.uri().isEmpty()) {
            return TCP;
        }
        String path = pathOf(wire);
        return path.equals(EventBusProtocol.WEB_SOCKET_PATH) || path.equals(EventBusProtocol.PATH)
                ? WEB_SOCKET
                : SOCKJS;
    }

    static String pathOf(Wire wire) {
        int query = wire.uri().indexOf('?');
        return query < 0 ? wire.uri() : wire.uri().substring(0, query);
    }
}
