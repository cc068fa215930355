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
        return wire.uri().startsWith(EventBusProtocol.WEB_SOCKET_PATH + "?")
                        || wire.uri().equals(EventBusProtocol.WEB_SOCKET_PATH)
                ? WEB_SOCKET
                : SOCKJS;
    }
}
