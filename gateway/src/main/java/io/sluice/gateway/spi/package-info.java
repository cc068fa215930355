/**
 * The interfaces between the gateway and its protocols. The gateway owns the sockets, and handles tenants, limits and
 * flow control. A protocol translates between its clients and the typed {@link io.sluice.gateway.spi.Operations}. To
 * add a protocol:
 *
 * <ol>
 *   <li>Implement {@code GatewayProtocol}. It declares its {@code Endpoint}s, and creates a {@code LoopProtocol} for
 *       each event loop.
 *   <li>For each client, implement {@code ClientLink}, which receives the gateway's events, and {@code WireReceiver},
 *       which receives the client's bytes or text. {@code LoopServices.connect} returns the client's
 *       {@code ClientConnection}, and {@code Wire.open} starts reading. {@code FrameInput} splits the input into frames
 *       and {@code FrameOutput} batches the output, both within the limits of time and memory.
 *   <li>Log the client in with {@code ClientConnection.open}, and call its operations through {@code ask} and
 *       {@code run}.
 *   <li>Publish through a {@code ClientProducer}, or through {@code BufferedPublishers} if the protocol has no publish
 *       credit.
 *   <li>Report each write to the wire's {@code Outflow}, and charge buffered input to its {@code Inflow}. Then no
 *       buffer grows without limit when a client sends too much or does not read.
 * </ol>
 *
 * <p>An adapter for another broker's protocol leaves steps 2 to 4 to {@code spi.session}.
 *
 * <p>Clients that send HTTP requests have no wire. {@code LoopServices.peer} represents such a client, and its
 * connection may outlive a request. Bodies are buffered in a separate memory budget until the protocol has received
 * them, so that unauthenticated clients use no memory of tenants.
 *
 * <p>The tests contain the smallest example, {@code io.sluice.lines.LineProtocol}. It logs in, publishes and consumes
 * over TCP, and publishes over HTTP.
 */
@NullMarked
package io.sluice.gateway.spi;

import org.jspecify.annotations.NullMarked;
