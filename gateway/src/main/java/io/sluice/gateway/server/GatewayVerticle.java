package io.sluice.gateway.server;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.ssl.NotSslRecordException;
import io.sluice.gateway.api.HttpIntake;
import io.sluice.gateway.link.AcceptedSocket;
import io.sluice.gateway.link.Guard;
import io.sluice.gateway.link.TcpWire;
import io.sluice.gateway.link.WebSocketWire;
import io.sluice.gateway.session.ClientRedirect;
import io.sluice.gateway.session.LoopContext;
import io.sluice.gateway.session.node.NodeServices;
import io.sluice.gateway.share.LinkHost;
import io.sluice.gateway.share.LinkStatusRegistry;
import io.sluice.gateway.share.LoopLinks;
import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.gateway.spi.Endpoint;
import io.sluice.gateway.spi.GatewayProtocol;
import io.sluice.gateway.spi.HttpRoutes;
import io.sluice.gateway.spi.LinkAttachments;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.Wire;
import io.sluice.metrics.Events;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.http.ServerWebSocketHandshake;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.ServerSSLOptions;
import it.unimi.dsi.fastutil.HashCommon;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The gateway verticle. A node deploys one for each event loop that serves clients. It opens the listeners, whose ports
 * it shares with the other gateway verticles, and serves the connections that are assigned to its event loop.
 */
public final class GatewayVerticle extends VerticleBase {
    private final NodeServices node;
    private final int index;
    private final NewClients newClients;
    private final HttpRoutes routes;
    private final List<GatewayProtocol> protocols;
    private final List<Listener> tcp = new ArrayList<>();
    private @Nullable LoopContext loop;
    private @Nullable HttpServer http;
    private @Nullable LoopLinks links;
    private List<LinkAttachments> linkAttachments = List.of();

    /**
     * @param index the index of the event loop on this node
     * @param newClients handles each client's socket first
     * @param routes serves the requests on the HTTP port that no protocol accepts
     */
    public GatewayVerticle(
            NodeServices node, int index, NewClients newClients, HttpRoutes routes, List<GatewayProtocol> protocols) {
        this.node = node;
        this.index = index;
        this.newClients = newClients;
        this.routes = routes;
        this.protocols = protocols;
    }

    private record Listener(Endpoint.NamedPort port, NetServer server) {}

    @Override
    public Future<?> start() {
        Context own = context;
        // ClientTransport finds it here when a listener is opened.
        own.put(NewClients.class, newClients);
        LoopContext created =
                new LoopContext(node, index, new VertxTimers(vertx), task -> own.runOnContext(nothing -> task.run()));
        loop = created;
        Protocols open = new Protocols(protocols, created, node.settings().tls().onMainPorts());
        linkAttachments = open.linkAttachments();
        List<Future<?>> listening = new ArrayList<>();
        listening.add(listenToHttp(created, open));
        for (List<Protocols.Tcp> sharing : open.tcp()) {
            listening.add(listenToTcp(created, sharing, listening.size()));
        }
        return Future.all(listening);
    }

    private Future<?> listenToHttp(LoopContext own, Protocols open) {
        HttpServer server = vertx.createHttpServer(ListenerOptions.http(node.settings(), open.subprotocols()));
        server.connectionHandler(connection ->
                HttpIntake.install(connection, AcceptedSocket.of(VertxSockets.channel(connection))::buffered));
        server.webSocketHandshakeHandler(handshake -> handshake(handshake, open));
        server.webSocketHandler(socket -> accept(socket, own, open));
        server.requestHandler(request -> serveWhenWritable(request, own, open));
        http = server;
        return server.listen(
                orShared(node.settings().httpPort(), 0), node.settings().host());
    }

    private Future<?> listenToTcp(LoopContext own, List<Protocols.Tcp> sharing, int number) {
        Endpoint.NamedPort port = sharing.get(0).endpoint();
        NetServer server = vertx.createNetServer(ListenerOptions.tcp(node.settings(), port.tls()));
        server.connectHandler(socket -> HeaderChoice.choose(socket, sharing, (protocol, read) -> {
            TcpWire wire = new TcpWire(socket, own.openMemory(), own.timers()::nowNs, node.settings());
            accept(wire, protocol);
            wire.receive(read);
        }));
        server.exceptionHandler(cause -> {
            if (cause instanceof NotSslRecordException || cause.getCause() instanceof NotSslRecordException) {
                own.reportRefusal(
                        "",
                        "port " + server.actualPort(),
                        "A client came without TLS: turn that on in the client, for Kafka with SASL_SSL.");
            }
        });
        tcp.add(new Listener(port, server));
        return server.listen(orShared(port.port(), number), node.settings().host());
    }

    /** Vert.x lets the listeners of all loops share a random port only where they ask for the same negative one. */
    private static int orShared(int port, int number) {
        return port == 0 ? -1 - number : port;
    }

    /**
     * Serves a request once the socket is writable. Otherwise the node would buffer all responses to a client that
     * pipelines requests and does not read.
     */
    private void serveWhenWritable(HttpServerRequest request, LoopContext own, Protocols open) {
        Channel channel = VertxSockets.channel(request.connection());
        if (channel.isWritable()) {
            serve(request, own, open);
            return;
        }
        request.pause();
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(written -> own.execute(() -> {
                    if (channel.isActive()) {
                        // The body follows in a later task, when the request has its handlers.
                        request.resume();
                        serve(request, own, open);
                    }
                }));
    }

    private void serve(HttpServerRequest request, LoopContext own, Protocols open) {
        AcceptedSocket.of(request).requested();
        Protocols.Http chosen = open.http(request);
        if (chosen == null) {
            routes.handle(request);
        } else if (!chosen.protocol().intercept(request)) {
            int maxBytes = chosen.endpoint().maxBodyBytes();
            int slowMs = node.settings().writeStallTimeoutMs();
            new RequestBody(request, maxBytes, own.openRequestMemory(), own.timers(), slowMs).read(chosen.protocol());
        }
    }

    private static void handshake(ServerWebSocketHandshake handshake, Protocols open) {
        int refused = open.refuse(handshake);
        if (refused == 0) {
            handshake.accept();
        } else {
            handshake.reject(refused);
        }
    }

    private void accept(ServerWebSocket socket, LoopContext own, Protocols open) {
        Protocols.WebSocket chosen = open.webSocket(socket.path(), socket.subProtocol());
        if (chosen == null) {
            socket.close();
        } else {
            accept(
                    new WebSocketWire(
                            socket, chosen.endpoint(), own.openMemory(), own.timers()::nowNs, node.settings()),
                    chosen.protocol());
        }
    }

    private static void accept(Wire wire, LoopProtocol protocol) {
        Guard.serve(wire, () -> protocol.accept(wire));
    }

    /** Returns a TCP port by its name or that of its protocol; 0 before the start, or if there is none. */
    public int tcpPort(String name) {
        return tcp.stream()
                .filter(each -> each.port.name().equals(name))
                .mapToInt(each -> each.server.actualPort())
                .findFirst()
                .orElse(0);
    }

    /** The port of WebSocket and HTTP; 0 before the start. */
    public int httpPort() {
        return http == null ? 0 : http.actualPort();
    }

    /** Replaces the certificate of all listeners; any thread, after the start. */
    public Future<?> useCertificate(KeyCertOptions certificate) {
        ServerSSLOptions tls = ListenerOptions.tls(node.settings(), certificate, false);
        List<Future<?>> updates = new ArrayList<>();
        tcp.stream()
                .filter(each -> each.port.tls())
                .forEach(each -> updates.add(each.server.updateSSLOptions(tls, true)));
        if (http != null && node.settings().tls().onMainPorts()) {
            updates.add(http.updateSSLOptions(ListenerOptions.tls(node.settings(), certificate, true), true));
        }
        return Future.all(updates);
    }

    /** Applies a change of a tenant to this verticle's sessions and links. Any thread may call it. */
    public void changed(TenantChange change) {
        run(own -> {
            own.changed(change);
            if (links != null) {
                links.changed(change.tenantId());
            }
        });
    }

    /** Runs the links between tenants that belong to this loop; any thread. */
    public void runLinks(LinkStatusRegistry statuses, Events events, int loopCount) {
        run(own -> links = new LoopLinks(
                new LinkHost(own, node.directory(), node.router(), events, System::currentTimeMillis, linkAttachments),
                statuses,
                tenantId -> Math.floorMod(HashCommon.mix(tenantId), loopCount) == index));
    }

    @Override
    public Future<?> stop() {
        if (links != null) {
            links.stop();
        }
        return Future.succeededFuture();
    }

    /**
     * Asks the clients to disconnect, and accepts no new clients or HTTP connections. Any thread may call it.
     *
     * @param maxMs the time after which the remaining connections are closed
     */
    public Future<Void> drain(Dismissal reason, long maxMs) {
        return run(own -> own.drain(reason)).map(announced -> {
            // These complete when the last connection is closed, which is not waited for here.
            tcp.forEach(each -> each.server.shutdown(maxMs, TimeUnit.MILLISECONDS));
            if (http != null) {
                http.shutdown(maxMs, TimeUnit.MILLISECONDS);
            }
            return null;
        });
    }

    /** Starts or ends the redirection of clients to other nodes. Any thread may call it. */
    public void divert(Consumer<ClientRedirect> change) {
        run(own -> change.accept(own.redirect()));
    }

    /** Returns the number of this verticle's connections. Any thread may call it. */
    public Future<Integer> connectionCount() {
        return ask(LoopContext::connectionCount);
    }

    /** See {@link LoopContext#storingCount}; any thread. */
    public Future<Integer> storingCount() {
        return ask(LoopContext::storingCount);
    }

    /** Ends all sessions; any thread. */
    public Future<?> dismiss(Dismissal reason) {
        return run(own -> own.stop(reason));
    }

    private Future<?> run(Consumer<LoopContext> task) {
        return ask(own -> {
            task.accept(own);
            return true;
        });
    }

    private <T> Future<T> ask(Function<LoopContext, T> task) {
        LoopContext own = loop;
        if (own == null) {
            return Future.failedFuture("the gateway verticle has not started");
        }
        Promise<T> done = Promise.promise();
        own.execute(() -> done.complete(task.apply(own)));
        return done.future();
    }
}
