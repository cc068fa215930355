package io.sluice.gateway;

import io.github.bucket4j.TimeMeter;
import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.config.SluiceConfig.TracingSettings;
import io.sluice.gateway.api.FailedLogins;
import io.sluice.gateway.api.NodeEndpoints;
import io.sluice.gateway.api.dialect.DialectPort;
import io.sluice.gateway.binary.BinaryProtocol;
import io.sluice.gateway.json.JsonProtocol;
import io.sluice.gateway.link.SocketLimits;
import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.server.GatewayVerticle;
import io.sluice.gateway.server.NewClients;
import io.sluice.gateway.session.ClientRedirect;
import io.sluice.gateway.session.node.ClientList;
import io.sluice.gateway.session.node.GatewayMeters;
import io.sluice.gateway.session.node.NodeServices;
import io.sluice.gateway.session.node.ResumeTokens;
import io.sluice.gateway.share.LinkStatusRegistry;
import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.gateway.spi.GatewayProtocol;
import io.sluice.gateway.spi.HttpRoutes;
import io.sluice.gateway.spi.SpanSink;
import io.sluice.gateway.trace.MessageTracer;
import io.sluice.metrics.Meters;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.DepartureListener;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.tenantmanager.api.Admission;
import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.RoutingGuard;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.spi.BodyMemory;
import io.sluice.tenantmanager.spi.NodeClients;
import io.sluice.tenantmanager.spi.NodeLinks;
import io.sluice.tenantmanager.spi.NodeTraces;
import io.vertx.core.CompositeFuture;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.KeyCertOptions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The gateway of one node. It deploys a {@link GatewayVerticle} for each event loop, and so opens the listeners for
 * TCP, WebSocket, HTTP and the adapters' protocols.
 *
 * <p><em>Invariants:</em> every event loop has a share of each listener, and a connection stays on its event loop. Safe
 * for any thread.
 */
public final class Gateway {
    /**
     * How much longer a shutdown waits to store messages that have arrived, and that their clients will not send again.
     */
    public static final long STORE_MS = 20_000;

    private static final int POLL_MS = 20;
    private static final int CLOSE_MS = 2000;

    private final Parts parts;
    private final NodeServices node;
    private final NewClients newClients;
    private final List<GatewayProtocol> protocols = new ArrayList<>();
    private final List<GatewayVerticle> verticles = new ArrayList<>();
    private final List<String> deployments = new ArrayList<>();
    private AutoCloseable listening = () -> {};

    private Gateway(Parts parts, MessageTracer tracer) {
        this.parts = parts;
        GatewayMeters meters = new GatewayMeters(parts.meters);
        GatewaySettings settings = parts.settings;
        ClientMemory memory =
                ClientMemory.of(settings.clientMemoryBytes(Runtime.getRuntime().maxMemory()), parts.admission.heap());
        meters.memory(memory);
        this.node = new NodeServices(
                parts.node,
                settings,
                parts.directory,
                parts.admission,
                parts.routing,
                parts.keys,
                parts.router,
                new FailedLogins(),
                new ResumeTokens(new SecureRandom()),
                meters,
                parts.endpoints,
                memory,
                new ClientList(System::currentTimeMillis),
                tracer);
        SocketLimits sockets =
                new SocketLimits(settings.maxConnections(), settings.maxConnectionsPerAddress(), meters::displaced);
        parts.meters.gauge(
                "gateway.connections", "Client sockets: sessions, logins under way, and HTTP", sockets::openCount);
        this.newClients = new NewClients(sockets, node, parts.loopCount);
        protocols.add(new BinaryProtocol(settings.tcpPort()));
        protocols.add(new JsonProtocol(settings.maxFrameBytes(), settings.allowedOrigins()));
        protocols.addAll(parts.protocols);
    }

    /**
     * The gateway's dependencies.
     *
     * @param vertx must be built with {@link ClientTransport}
     * @param node the id of the node
     * @param loopCount the number of event loops that serve clients, at least 1
     * @param routes serves the requests on the HTTP port that no protocol accepts
     * @param protocols the protocols in addition to Sluice's own
     * @param endpoints the nodes' addresses, which are sent to clients
     */
    public record Parts(
            Vertx vertx,
            String node,
            GatewaySettings settings,
            int loopCount,
            Directory directory,
            Admission admission,
            RoutingGuard routing,
            ClusterKeys keys,
            ShardRouter router,
            Meters meters,
            HttpRoutes routes,
            List<GatewayProtocol> protocols,
            NodeEndpoints endpoints) {}

    /** The binary protocol in a dialect, for {@link Parts#protocols}. */
    public static GatewayProtocol binary(DialectPort port) {
        return new BinaryProtocol(port);
    }

    /** Completes when every listener is bound; fails with the cause if one can't be. */
    public static Future<Gateway> start(Parts parts) {
        return start(parts, TracingSettings.OFF, null);
    }

    /**
     * Starts the gateway with tracing.
     *
     * @param spans null without a collector
     */
    public static Future<Gateway> start(Parts parts, TracingSettings tracing, @Nullable SpanSink spans) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        Gateway gateway = new Gateway(
                parts,
                new MessageTracer(tracing, spans, parts.directory::tenant, heapBytes, TimeMeter.SYSTEM_NANOTIME));
        return gateway.deploy().compose(first -> gateway.deployOthers()).map(all -> gateway.listen());
    }

    private Future<?> deployOthers() {
        List<Future<?>> others = new ArrayList<>();
        for (int i = 1; i < parts.loopCount; i++) {
            others.add(deploy());
        }
        return others.isEmpty() ? Future.succeededFuture() : Future.all(others);
    }

    private Future<String> deploy() {
        GatewayVerticle verticle = new GatewayVerticle(node, verticles.size(), newClients, parts.routes, protocols);
        verticles.add(verticle);
        return parts.vertx.deployVerticle(verticle).onSuccess(deployments::add);
    }

    private Gateway listen() {
        listening = parts.directory.onChange(this::changed);
        return this;
    }

    private void changed(TenantChange change) {
        verticles.forEach(verticle -> verticle.changed(change));
        if (change instanceof TenantChange.Deleted) {
            node.meters().uncacheTenant(change.tenantId());
            node.tracer().forget(change.tenantId());
        }
    }

    /** Uses this certificate for new connections on the listeners with TLS. Open connections stay. */
    public Future<?> useCertificate(KeyCertOptions certificate) {
        return onAllVerticles(verticle -> verticle.useCertificate(certificate));
    }

    private CompositeFuture onAllVerticles(Function<GatewayVerticle, Future<?>> task) {
        return Future.all(verticles.stream().map(task).toList());
    }

    /** Returns the memory for the bodies of tenants' HTTP requests, which is part of the clients' memory. */
    public BodyMemory bodyMemory() {
        return node.memory()::takeReceived;
    }

    /** Returns the memory for the messages that tenants peek at over HTTP, which is part of the clients' memory. */
    public BodyMemory pageMemory() {
        return node.memory()::takeGrowth;
    }

    /** The clients that are logged in here. */
    public NodeClients clients() {
        return node.clients();
    }

    /**
     * Runs the links between tenants whose targets are in the shards that this node leads. Call it once.
     *
     * @param ledShards returns the numbers of those shards
     */
    public NodeLinks runLinks(Supplier<Set<Integer>> ledShards) {
        LinkStatusRegistry statuses = new LinkStatusRegistry(ledShards, parts.meters);
        verticles.forEach(verticle -> verticle.runLinks(statuses, parts.meters.events(), verticles.size()));
        return statuses;
    }

    public NodeTraces traces() {
        return node.tracer();
    }

    public DepartureListener departures() {
        return node.tracer();
    }

    /** Bound port of the binary protocol. */
    public int tcpPort() {
        return verticles.get(0).tcpPort(BinaryProtocol.NAME);
    }

    /** Bound TCP port of a protocol that plugs in; 0 if it has none. */
    public int tcpPort(String protocol) {
        return verticles.get(0).tcpPort(protocol);
    }

    /** Bound port of WebSocket and HTTP. */
    public int httpPort() {
        return verticles.get(0).httpPort();
    }

    /**
     * Refuses new clients with {@code UNAVAILABLE}, and redirects the connected ones to other nodes, because this node
     * cannot serve them.
     *
     * @param reason the text for the clients
     * @param others {@code host:port} of the TCP listeners to try
     * @param othersServe if true, all connections end within 1 s. If false, this may be an election: connections get 5
     *     s more, and clients that can resume stay until another node accepts them
     */
    public void turnAway(String reason, List<String> others, boolean othersServe) {
        Dismissal away = new Dismissal(ErrorCode.UNAVAILABLE, reason, others);
        verticles.forEach(verticle -> verticle.divert(diversion -> diversion.begin(away, othersServe)));
    }

    /** Ends {@link #turnAway}. */
    public void serveAgain() {
        verticles.forEach(verticle -> verticle.divert(ClientRedirect::end));
    }

    /**
     * Accepts no new clients, and asks the connected ones to disconnect. Waits for that, and then closes the rest. HTTP
     * requests in progress get their responses.
     *
     * @param waitMs how long clients get to disconnect by themselves. A wait of {@link #STORE_MS} may follow
     */
    public Future<Void> drain(long waitMs) {
        Dismissal reason = new Dismissal(ErrorCode.UNAVAILABLE, "the node is shutting down", parts.endpoints.all());
        return onAllVerticles(verticle -> verticle.drain(reason, waitMs + STORE_MS + CLOSE_MS))
                .compose(all -> untilNone(GatewayVerticle::connectionCount, waitMs))
                .compose(nothing -> untilNone(GatewayVerticle::storingCount, STORE_MS))
                .compose(nothing -> onAllVerticles(verticle -> verticle.dismiss(reason)))
                .compose(all -> untilNone(GatewayVerticle::connectionCount, CLOSE_MS));
    }

    private Future<Void> untilNone(Function<GatewayVerticle, Future<?>> count, long waitMs) {
        return onAllVerticles(count).compose(all -> {
            int left = all.<Integer>list().stream().mapToInt(Integer::intValue).sum();
            return left == 0 || waitMs <= 0
                    ? Future.succeededFuture()
                    : parts.vertx.timer(POLL_MS).compose(fired -> untilNone(count, waitMs - POLL_MS));
        });
    }

    /** Stops the gateway at once. Call {@link #drain} first to let clients disconnect in an orderly way. */
    public Future<Void> close() {
        try {
            listening.close();
        } catch (Exception e) {
            return Future.failedFuture(e);
        }
        List<Future<?>> closing = new ArrayList<>();
        deployments.forEach(id -> closing.add(parts.vertx.undeploy(id)));
        Future<Void> closed = closing.isEmpty()
                ? Future.succeededFuture()
                : Future.all(closing).mapEmpty();
        return closed.onComplete(done -> newClients.close());
    }
}
