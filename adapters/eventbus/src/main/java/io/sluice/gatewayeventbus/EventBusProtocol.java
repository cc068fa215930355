package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Endpoint;
import io.sluice.gateway.spi.GatewayProtocol;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.RequestReceiver;
import io.sluice.gateway.spi.Wire;
import io.sluice.tenantmanager.api.Directory;
import io.vertx.core.http.HttpServerRequest;
import java.security.SecureRandom;
import java.util.List;

/** Serves clients of the event-bus bridges at the node's main ports. Safe for any thread. */
public record EventBusProtocol(Directory directory) implements GatewayProtocol {
    static final String NAME = "eventbus";
    static final String PATH = "/eventbus";
    static final String WEB_SOCKET_PATH = PATH + "/websocket";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                new Endpoint.BesideBinary('{'),
                new Endpoint.WebSocket(WEB_SOCKET_PATH, "", true),
                new Endpoint.WebSocket(PATH + "/*/*/websocket", "", true),
                // Only to name the right path: a page cannot read the answer to a refused handshake.
                new Endpoint.WebSocket(PATH, "", true),
                new Endpoint.Http(SockJsRequests::isFor, SockJsRequests.MAX_BODY_BYTES));
    }

    @Override
    public LoopProtocol open(LoopServices services) {
        BridgeLoop loop = new BridgeLoop(services, services.meters(NAME), directory, new SecureRandom());
        return new LoopProtocol() {
            @Override
            public void accept(Wire wire) {
                new BridgeConnection(loop, wire).open();
            }

            @Override
            public RequestReceiver accept(HttpServerRequest request) {
                return body -> SockJsRequests.answer(request, loop.random().nextInt(Integer.MAX_VALUE));
            }
        };
    }
}
