package io.sluice.gateway.session;

import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.gateway.api.HttpIntake;
import io.sluice.gateway.buffered.BufferedProducers;
import io.sluice.gateway.buffered.SharedProducers;
import io.sluice.gateway.link.AcceptedSocket;
import io.sluice.gateway.link.ChargedInflow;
import io.sluice.gateway.link.ClientCertificates;
import io.sluice.gateway.link.GatheredOutput;
import io.sluice.gateway.link.ThrottledInput;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.memory.MemoryWaiters;
import io.sluice.gateway.read.ReadUsage;
import io.sluice.gateway.read.StreamWaits;
import io.sluice.gateway.scheduling.EndOfTurnTasks;
import io.sluice.gateway.scheduling.FairInputScheduler;
import io.sluice.gateway.session.node.NodeServices;
import io.sluice.gateway.session.pull.PulledSubscriptions;
import io.sluice.gateway.session.scope.Receipts;
import io.sluice.gateway.session.scope.SessionLoop;
import io.sluice.gateway.shards.PullReceives;
import io.sluice.gateway.shards.ReceiptSettles;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.shards.ShardLink;
import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.gateway.spi.FrameInput;
import io.sluice.gateway.spi.FrameOutput;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.InputScheduler;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LoopTurn;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Timers;
import io.sluice.gateway.spi.Wire;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.http.HttpServerRequest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of one event loop, and everything that they share: the link to the shards, the state of their
 * tenants, and the timers. The gateway has one for each event loop. Protocols use it as their {@code LoopServices}, and
 * sessions as their {@link SessionLoop}.
 *
 * <p><em>Confined to:</em> the event loop, except for {@link #execute}.
 */
public final class LoopContext implements SessionLoop {
    // Log collectors filter by the name that this logger was released with.
    private static final Logger LOG = LoggerFactory.getLogger("io.sluice.gateway.session.Loop");

    final PulledSubscriptions pulledSubscriptions = new PulledSubscriptions();
    final TenantSessions tenants;

    private final ReadUsage readUsage;
    private final StreamWaits streamWaits;
    private final NodeServices node;
    private final ShardLink shards;
    private final PullReceives pulls;
    private final ReceiptSettles receipts;
    private final Timers timers;
    private final Executor executor;
    private final LoopTurn turn;
    private final InputScheduler backlog;
    private final HeavyTenants heavyTenants;
    private final MessageValidator narrowValidator;
    private final MessageValidator wideValidator;
    private final MemoryWaiters memoryWaiters;
    private final Set<Connection> connections = new LinkedHashSet<>();
    private final SharedProducers sharedProducers = new SharedProducers(this);
    private final ClientRedirect redirect;
    private final long checkEveryMs;
    /** The dismissal for new clients; null until {@link #drain} is called. */
    private @Nullable Dismissal draining;

    private boolean stopped;

    /**
     * Creates the context, and starts the periodic check of its connections. Must be called on the event loop.
     *
     * @param index the number of the event loop on this node
     * @param executor runs a task on this event loop, after the current one
     */
    public LoopContext(NodeServices node, int index, Timers timers, Executor executor) {
        GatewaySettings settings = node.settings();
        this.node = node;
        this.timers = timers;
        this.executor = executor;
        this.turn = new EndOfTurnTasks(executor);
        this.heavyTenants = new HeavyTenants(node.router().contention());
        FairInputScheduler turnBacklog = new FairInputScheduler(turn, timers, heavyTenants);
        this.backlog = turnBacklog;
        this.shards = new ShardLink(node.router(), index, node.directory(), timers, node.tokens()::randomNumber);
        this.readUsage = new ReadUsage(node.router(), timers);
        this.streamWaits = new StreamWaits(timers, node.admission().heap());
        this.pulls = new PullReceives(shards, turn);
        this.receipts = new ReceiptSettles(shards, turn);
        this.tenants = new TenantSessions(node.admission(), node.meters(), timers, this::weight, heavyTenants);
        this.narrowValidator = new MessageValidator(settings.maxFrameBytes());
        this.wideValidator = new MessageValidator(settings.maxFrameBytes(), MessageBounds.WIDE);
        this.memoryWaiters = new MemoryWaiters(timers::after, turnBacklog.growthThrottle());
        this.redirect = new ClientRedirect(timers, connections);
        int shortestMs = Math.min(
                Math.min(settings.connectTimeoutMs(), settings.writeStallTimeoutMs()),
                Math.min(settings.heartbeatMs(), 4000));
        this.checkEveryMs = Math.max(1, shortestMs / 4);
        shards.whenMemoryLost(memoryShard ->
                List.copyOf(connections).forEach(connection -> connection.onMemoryShardLost(memoryShard)));
        timers.after(checkEveryMs, this::check);
    }

    /** Returns the memory account for a new connection. */
    public ConnectionMemory openMemory() {
        return new ConnectionMemory(node.memory(), memoryWaiters);
    }

    /** Returns the memory account for an HTTP request whose client is not authenticated yet. */
    public ConnectionMemory openRequestMemory() {
        return new ConnectionMemory(node.memory().ofRequests(), memoryWaiters);
    }

    @Override
    public ClientConnection connect(ClientLink link) {
        Connection connection = new Connection(this, link);
        connections.add(connection);
        Dismissal reason = draining;
        if (reason != null) {
            // The dismissal must wait until the protocol has stored its connection.
            turn.atEnd(() -> connection.dismiss(reason));
        }
        return connection;
    }

    @Override
    public Peer peer(String remoteHost) {
        ConnectionMemory memory = openMemory();
        return new HttpPeer(remoteHost, memory, httpInflow(memory), tenantId -> true, List::of, () -> 0);
    }

    @Override
    public Peer peer(HttpServerRequest request) {
        ConnectionMemory memory = openMemory();
        return new HttpPeer(
                request.remoteAddress().hostAddress(),
                memory,
                httpInflow(memory),
                tenantId -> proven(request, tenantId),
                () -> ClientCertificates.of(request.sslSession(), request.headers()),
                () -> outputProgress(request));
    }

    /** Returns an inflow that never pauses reading. The size of an HTTP request has its own limit. */
    private Inflow httpInflow(ConnectionMemory memory) {
        return new ChargedInflow(memory, on -> {}, timers::nowNs, 0);
    }

    @Override
    public long outputProgress(HttpServerRequest request) {
        return HttpIntake.writeProgress(request.connection());
    }

    @Override
    public void abort(HttpServerRequest request) {
        HttpIntake.abort(request.connection());
    }

    /**
     * Also charges the socket's heap to the tenant. If the tenant has no heap for it, the request is still served, but
     * its socket is closed afterwards.
     */
    @Override
    public boolean proven(HttpServerRequest request, long tenantId) {
        AcceptedSocket socket = AcceptedSocket.of(request);
        if (!socket.chargeHttp(node.admission().heap(), tenantId)) {
            // The request is still served, since it may be an ack.
            request.response().putHeader("Connection", "close");
            request.connection().shutdown(AcceptedSocket.REQUEST_MS, TimeUnit.MILLISECONDS);
        }
        return socket.login(tenantId, weight(tenantId));
    }

    @Override
    public LinkMeters meters(String link) {
        return node.meters().link(link);
    }

    private void check() {
        if (!stopped) {
            timers.after(checkEveryMs, this::check);
        }
        long nowNs = timers.nowNs();
        for (Connection connection : List.copyOf(connections)) {
            check(connection, nowNs);
        }
    }

    /** Runs the periodic check of one connection. A bug in that check must not affect the other connections. */
    private static void check(Connection connection, long nowNs) {
        try {
            connection.check(nowNs);
        } catch (RuntimeException e) {
            LOG.error("the periodic check of a connection failed", e);
        }
    }

    /**
     * Passes a change of a tenant on to the routes and to the tenant's sessions, which it may end. Also updates the
     * tenant's weight in the clients' memory.
     */
    public void changed(TenantChange change) {
        shards.changed(change);
        tenants.onChange(change);
        node.memory().weigh(change.tenantId(), weight(change.tenantId()));
    }

    /** Asks every client to move to another node, and dismisses new clients. */
    public void drain(Dismissal reason) {
        draining = reason;
        List.copyOf(connections).forEach(connection -> connection.askToLeave(reason));
    }

    @Override
    public boolean isDraining() {
        return draining != null;
    }

    public ClientRedirect redirect() {
        return redirect;
    }

    /**
     * Ends the remaining connections, and the periodic check. A client whose protocol can resume may do so on another
     * node.
     */
    public void stop(Dismissal reason) {
        stopped = true;
        readUsage.flush();
        List.copyOf(connections).forEach(connection -> connection.dismissResumable(reason));
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    public int connectionCount() {
        return connections.size();
    }

    /** Returns the number of connections whose last messages are still being stored. */
    public int storingCount() {
        return (int) connections.stream().filter(Connection::isStoring).count();
    }

    void remove(Connection connection) {
        connections.remove(connection);
    }

    @Override
    public void reportRefusal(String tenant, String subject, String text) {
        node.meters().recordRefusal(tenant, subject, text);
    }

    @Override
    public void reportTimeout(String tenant, String subject, String text) {
        node.meters().recordTimeout(tenant, subject, text);
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(task);
    }

    @Override
    public LoopTurn turn() {
        return turn;
    }

    @Override
    public BufferedPublishers publishers(
            ClientConnection connection,
            Peer peer,
            BufferedPublishers.Callbacks responses,
            BufferedPublishers.Bounds bounds) {
        return new BufferedProducers(connection, peer.inflow(), turn, timers, responses, bounds);
    }

    @Override
    public BatchSender sharedSender(
            Credential credential, Peer peer, LinkTraits traits, BufferedPublishers.Callbacks responses) {
        return sharedProducers.sender(SharedProducers.common(credential, peer, directory()), peer, traits, responses);
    }

    @Override
    public FrameInput input(Wire wire, ClientConnection connection, LinkMeters meters, FrameInput.Framing framing) {
        return new ThrottledInput(wire, connection, meters, framing, backlog, timers);
    }

    @Override
    public FrameOutput output(Wire wire, LinkMeters meters) {
        return new GatheredOutput(wire, turn, meters);
    }

    @Override
    public InputScheduler inputScheduler() {
        return backlog;
    }

    @Override
    public Timers timers() {
        return timers;
    }

    /** Also accepts a receipt of another partition of the queue, if {@code queueId} is that of partition 0. */
    @Override
    public boolean isReceiptOf(long tenantId, long queueId, byte[] receipt) {
        Receipts.Delivery delivery = new Receipts(node.keys(), tenantId).open(receipt);
        if (delivery == null || delivery.queueId() == queueId) {
            return delivery != null;
        }
        Route route = shards.routes().find(tenantId, delivery.groupId());
        TenantView tenant = directory().tenant(tenantId);
        if (route == null || tenant == null) {
            return false;
        }
        String name = shards.routes().queueName(route, delivery.queueId());
        GroupView home = tenant.groups().get(Partitions.home(route.group));
        QueueView whole = home == null || name == null ? null : home.queues().get(name);
        return whole != null && whole.queueId() == queueId;
    }

    @Override
    public MessageValidator validator() {
        return MessageBounds.inVersion(directory().version()) == MessageBounds.WIDE ? wideValidator : narrowValidator;
    }

    @Override
    public NodeServices node() {
        return node;
    }

    @Override
    public ShardLink shards() {
        return shards;
    }

    @Override
    public PullReceives pulls() {
        return pulls;
    }

    @Override
    public ReceiptSettles receipts() {
        return receipts;
    }

    @Override
    public ReadUsage readUsage() {
        return readUsage;
    }

    @Override
    public StreamWaits streamWaits() {
        return streamWaits;
    }

    @Override
    public GatewaySettings settings() {
        return node.settings();
    }

    @Override
    public Directory directory() {
        return node.directory();
    }

    /** Returns the tenant's weight in fair queuing, which is at least 1. A deleted tenant has the weight 1. */
    int weight(long tenantId) {
        TenantView tenant = node.directory().tenant(tenantId);
        return tenant == null ? 1 : tenant.weight();
    }

    @Override
    public boolean isHeavy(long tenantId) {
        return heavyTenants.isHeavy(tenantId);
    }
}
