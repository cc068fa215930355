/**
 * The protocol of Vert.x's event-bus bridges, over TCP, WebSocket and SockJS. No frame touches the node's own bus.
 *
 * <p>A {@code BridgeConnection} reads frames. {@code BridgeSends} publishes them, {@code BridgeHandlers} opens
 * consumers, and {@code BridgeDeliveries} writes messages. {@code AwaitedReplies} has the client's own requests,
 * and {@code OwedReplies} those that it got. All of them are confined to the client's event loop.
 */
@NullMarked
package io.sluice.gatewayeventbus;

import org.jspecify.annotations.NullMarked;
