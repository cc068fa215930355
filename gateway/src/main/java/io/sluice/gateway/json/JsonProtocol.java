package io.sluice.gateway.json;

import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Endpoint;
import io.sluice.gateway.spi.GatewayProtocol;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.RequestReceiver;
import io.sluice.gateway.spi.Wire;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JSON protocol: one JSON object in each text message of a WebSocket, or in an HTTP request.
 *
 * <p>Safe for any thread.
 */
public final class JsonProtocol implements GatewayProtocol {
    /** The WebSocket subprotocol. */
    private static final String SUBPROTOCOL = "sluice.v1.json";

    static final BufferedPublishers.Bounds BUFFER_LIMITS = BufferedPublishers.Bounds.ofBytes(256 * 1024);

    private static final int USUAL_CALL_BYTES = 2 << 20;

    private final int maxCallBytes;
    private final CrossOrigin crossOrigin;

    /**
     * @param maxFrameBytes the body of an HTTP call may grow by as much as this exceeds its default of 4 MB
     * @param allowedOrigins of the web pages that may make HTTP calls
     */
    public JsonProtocol(int maxFrameBytes, List<String> allowedOrigins) {
        this.crossOrigin = new CrossOrigin(allowedOrigins);
        this.maxCallBytes = Math.max(USUAL_CALL_BYTES, maxFrameBytes - USUAL_CALL_BYTES);
    }

    @Override
    public String name() {
        return "json";
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                new Endpoint.WebSocket("/ws", SUBPROTOCOL, true), new Endpoint.Http(JsonHttpCall::isFor, maxCallBytes));
    }

    @Override
    public LoopProtocol open(LoopServices services) {
        LinkMeters meters = services.meters("ws-json");
        LinkMeters httpMeters = services.meters("http-json");
        return new LoopProtocol() {
            @Override
            public void accept(Wire wire) {
                JsonProtocol.accept(wire, services, meters);
            }

            @Override
            public boolean intercept(HttpServerRequest request) {
                return crossOrigin.intercept(request);
            }

            @Override
            public @Nullable RequestReceiver accept(HttpServerRequest request) {
                return JsonHttpCall.accept(request, services, httpMeters);
            }
        };
    }

    private static void accept(Wire wire, LoopServices services, LinkMeters meters) {

        JsonLink link = new JsonLink(wire, meters);
        ClientConnection connection = services.connect(link);
        link.tenantRejects = () -> {
            var tenant = connection.tenant();
            return tenant != null && tenant.limits().rejectOverRate();
        };
        BufferedPublishers publishers = services.publishers(connection, wire, link, BUFFER_LIMITS);
        MessageThrottle throttle = new MessageThrottle(services.inputScheduler(), wire);
        wire.open(connection, new JsonRequests(connection, link, publishers, meters, throttle));
    }
}
