package io.sluice.gateway.server;

import io.sluice.gateway.binary.BinaryProtocol;
import io.sluice.gateway.spi.Endpoint;
import io.sluice.gateway.spi.GatewayProtocol;
import io.sluice.gateway.spi.LinkAttachments;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.LoopServices;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocketHandshake;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The protocols of one event loop by their endpoints. <em>Confined to:</em> the loop. */
final class Protocols {
    private static final String VERSION_HEADER = "Sec-WebSocket-Version";
    private static final String SUBPROTOCOL_HEADER = "sec-websocket-protocol";

    private final boolean tls;
    private final Map<String, List<Tcp>> tcp = new LinkedHashMap<>();
    private final List<WebSocket> webSockets = new ArrayList<>();
    private final List<Http> http = new ArrayList<>();
    private final List<LinkAttachments> linkAttachments = new ArrayList<>();

    /**
     * A protocol at a TCP port.
     *
     * @param headerBytes how many of a client's first bytes identify this protocol
     */
    record Tcp(Endpoint.NamedPort endpoint, LoopProtocol protocol, int headerBytes) {}

    record WebSocket(Endpoint.WebSocket endpoint, LoopProtocol protocol) {}

    record Http(Endpoint.Http endpoint, LoopProtocol protocol) {}

    /** @param tls whether an {@link Endpoint.Tcp} has it */
    Protocols(List<GatewayProtocol> protocols, LoopServices services, boolean tls) {
        this.tls = tls;
        for (GatewayProtocol protocol : protocols) {
            LoopProtocol here = protocol.open(services);
            protocol.endpoints().forEach(endpoint -> add(protocol.name(), endpoint, here));
            linkAttachments.addAll(here.linkAttachments());
        }
    }

    List<LinkAttachments> linkAttachments() {
        return linkAttachments;
    }

    private void add(String name, Endpoint endpoint, LoopProtocol protocol) {
        if (endpoint instanceof Endpoint.Tcp port) {
            // As the first protocol of its port, it gets the clients that match no other.
            listen(new Tcp(new Endpoint.NamedPort(name, port.port(), tls, header -> false), protocol, 0));
        } else if (endpoint instanceof Endpoint.BesideBinary beside) {
            LongPredicate fifth = header -> (header >>> 24 & 0xFF) == beside.fifthByte();
            listen(new Tcp(new Endpoint.NamedPort(BinaryProtocol.NAME, 0, tls, fifth), protocol, Integer.BYTES + 1));
        } else if (endpoint instanceof Endpoint.NamedPort port) {
            listen(new Tcp(port, protocol, Long.BYTES));
        } else if (endpoint instanceof Endpoint.Http requests) {
            http.add(new Http(requests, protocol));
        } else if (endpoint instanceof Endpoint.WebSocket socket) {
            if (webSocket(socket.path(), socket.subprotocol()) != null) {
                throw new IllegalStateException("two protocols have the WebSocket subprotocol " + socket.subprotocol());
            }
            webSockets.add(new WebSocket(socket, protocol));
        }
    }

    private void listen(Tcp port) {
        tcp.computeIfAbsent(port.endpoint.name(), first -> new ArrayList<>()).add(port);
    }

    /** The protocols of each port. */
    Collection<List<Tcp>> tcp() {
        return tcp.values();
    }

    List<String> subprotocols() {
        return webSockets.stream()
                .map(known -> known.endpoint.subprotocol())
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns the protocol for a WebSocket's path and subprotocol, or null if there is none. */
    @Nullable
    WebSocket webSocket(String path, @Nullable String subprotocol) {
        for (WebSocket known : webSockets) {
            if (known.endpoint.serves(path)
                    && known.endpoint.subprotocol().equals(subprotocol == null ? "" : subprotocol)) {
                return known;
            }
        }
        return null;
    }

    /** Returns the HTTP status with which to refuse a WebSocket, or 0 to accept it. */
    int refuse(ServerWebSocketHandshake handshake) {
        boolean pathKnown = false;
        // Netty chooses from the first such header only, and would also speak drafts with another framing.
        String header = handshake.headers().get(SUBPROTOCOL_HEADER);
        if ("13".equals(handshake.headers().get(VERSION_HEADER))) {
            for (String offered : (header == null ? "" : header).split(",", -1)) {
                if (webSocket(handshake.path(), offered.trim()) != null) {
                    return 0;
                }
            }
        }
        for (WebSocket known : webSockets) {
            pathKnown |= known.endpoint.hasPath(handshake.path());
        }
        return pathKnown ? 400 : 404;
    }

    /** Returns the protocol that accepts the request, or null. */
    @Nullable
    Http http(HttpServerRequest request) {
        for (Http each : http) {
            if (each.endpoint.test().test(request)) {
                return each;
            }
        }
        return null;
    }
}
