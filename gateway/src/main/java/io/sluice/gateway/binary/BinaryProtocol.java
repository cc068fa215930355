package io.sluice.gateway.binary;

import io.sluice.gateway.api.dialect.Dialect;
import io.sluice.gateway.api.dialect.DialectPort;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Endpoint;
import io.sluice.gateway.spi.GatewayProtocol;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Wire;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The binary protocol, on TCP and in binary WebSocket messages. Safe for any thread. */
public final class BinaryProtocol implements GatewayProtocol {
    public static final String NAME = "binary";
    /** The WebSocket subprotocol. */
    private static final String SUBPROTOCOL = "sluice.v1";

    private final int port;
    private final @Nullable DialectPort other;

    /** @param port for TCP, 0 for any free one */
    public BinaryProtocol(int port) {
        this.port = port;
        this.other = null;
    }

    /** For the clients of a dialect. */
    public BinaryProtocol(DialectPort other) {
        this.port = other.port();
        this.other = other;
    }

    @Override
    public String name() {
        return other == null ? NAME : other.name();
    }

    @Override
    public List<Endpoint> endpoints() {
        String path = other == null ? "/ws" : "/ws/" + other.name();
        return List.of(new Endpoint.Tcp(port), new Endpoint.WebSocket(path, SUBPROTOCOL, false));
    }

    @Override
    public LoopProtocol open(LoopServices services) {
        String suffix = other == null ? "" : "-" + other.name();
        LinkMeters tcp = services.meters("tcp" + suffix);
        LinkMeters webSocket = services.meters("ws" + suffix);
        return wire -> accept(wire, services, wire.subprotocol().isEmpty() ? tcp : webSocket);
    }

    private void accept(Wire wire, LoopServices services, LinkMeters meters) {
        BinaryLink link = new BinaryLink(wire, services.output(wire, meters), meters);
        Dialect dialect = other == null ? null : other.dialects().apply(link::send);
        if (dialect != null) {
            link.speak(dialect);
        }
        ClientConnection connection = services.connect(link);
        FrameReader reader = new FrameReader(
                connection,
                new FrameRequests(connection, link)::accept,
                meters,
                wire,
                services.inputScheduler().share(wire.memory()),
                dialect);
        link.whenConnected(reader::maxFrameBytes);
        wire.open(connection, reader);
    }
}
