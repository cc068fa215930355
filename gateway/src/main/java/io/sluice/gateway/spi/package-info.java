/**
 * What a protocol needs of the gateway. The gateway owns sockets, tenants, limits and flow; a protocol translates
 * between its clients and typed {@link io.sluice.gateway.spi.Operations}. To add one:
 *
 * <ol>
 *   <li>Implement {@code GatewayProtocol}. It names its {@code Endpoint}s, and makes a {@code LoopProtocol} for each
 *       event loop.
 *   <li>For each client, implement {@code ClientLink} (what the core tells it) and {@code WireReceiver} (its bytes or
 *       text). {@code LoopServices.connect} returns its {@code ClientConnection}, and {@code Wire.open} starts reading.
 *       {@code FrameInput} and {@code FrameOutput} cut input and gather output, within turns and memory.
 *   <li>Log the client in with {@code ClientConnection.open}, and call its operations through {@code ask} and
 *       {@code run}.
 *   <li>Publish through a {@code ClientProducer}, or through {@code BufferedPublishers} if clients know no credit.
 *   <li>Announce each write to the wire's {@code Outflow}, and charge input that is kept to its {@code Inflow}. So no
 *       buffer grows with what a client sends or does not read.
 * </ol>
 *
 * <p>An adapter for another broker's protocol leaves steps 2 to 4 to {@code spi.session}.
 *
 * <p>Clients that send HTTP requests have no wire. {@code LoopServices.peer} stands for such a client, and its
 * connection may outlive a request. Bodies are gathered in memory of their own until the protocol has taken them, so
 * that clients who have proved nothing take nothing from tenants.
 *
 * <p>The tests have the smallest example, {@code io.sluice.lines.LineProtocol}: login, publish and consume over TCP,
 * and publish over HTTP.
 */
@NullMarked
package io.sluice.gateway.spi;

import org.jspecify.annotations.NullMarked;
