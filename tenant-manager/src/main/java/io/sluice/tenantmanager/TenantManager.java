package io.sluice.tenantmanager;

import io.sluice.log.api.LogMembers;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.metrics.Event.Kind;
import io.sluice.metrics.Meters;
import io.sluice.tenantmanager.admission.AdmissionControl;
import io.sluice.tenantmanager.admission.HeapExchange;
import io.sluice.tenantmanager.admission.LocalTokenSource;
import io.sluice.tenantmanager.admission.OpenOperations;
import io.sluice.tenantmanager.admission.UsageExchange;
import io.sluice.tenantmanager.api.AdminSettings;
import io.sluice.tenantmanager.api.Admission;
import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.RefusedLogins;
import io.sluice.tenantmanager.api.RoutingGuard;
import io.sluice.tenantmanager.api.StorageKeys;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.backup.Backups;
import io.sluice.tenantmanager.balance.ReplicaUpkeep;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.identity.IdentityProviders;
import io.sluice.tenantmanager.identity.ProviderTrust;
import io.sluice.tenantmanager.lag.ConsumerLags;
import io.sluice.tenantmanager.lag.LagWatch;
import io.sluice.tenantmanager.lease.DemandExchange;
import io.sluice.tenantmanager.lease.LeasedTokenSource;
import io.sluice.tenantmanager.lists.ConnectionList;
import io.sluice.tenantmanager.lists.EventList;
import io.sluice.tenantmanager.lists.GroupMemberList;
import io.sluice.tenantmanager.lists.HeapList;
import io.sluice.tenantmanager.lists.KeyUseList;
import io.sluice.tenantmanager.lists.LinkList;
import io.sluice.tenantmanager.lists.NodeLists;
import io.sluice.tenantmanager.lists.TraceList;
import io.sluice.tenantmanager.lists.VersionList;
import io.sluice.tenantmanager.lists.ZstdList;
import io.sluice.tenantmanager.rest.AdminDescription;
import io.sluice.tenantmanager.rest.AdminRoutes;
import io.sluice.tenantmanager.rest.access.Access;
import io.sluice.tenantmanager.rest.access.BodyCharge;
import io.sluice.tenantmanager.rest.access.OperationCharge;
import io.sluice.tenantmanager.rest.identity.SignInRoutes;
import io.sluice.tenantmanager.rest.monitoring.ClusterSeries;
import io.sluice.tenantmanager.rest.monitoring.OwnerSeries;
import io.sluice.tenantmanager.rest.rabbit.ManagementRoutes;
import io.sluice.tenantmanager.samples.Samples;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.change.ChangeRequests;
import io.sluice.tenantmanager.service.clients.ClientQueues;
import io.sluice.tenantmanager.service.clients.ClientRouting;
import io.sluice.tenantmanager.service.upkeep.RetryTopicExpiry;
import io.sluice.tenantmanager.spi.BodyMemory;
import io.sluice.tenantmanager.spi.ClusterBuckets;
import io.sluice.tenantmanager.spi.KeyUseStore;
import io.sluice.tenantmanager.spi.NodeClients;
import io.sluice.tenantmanager.spi.NodeConsumerGroups;
import io.sluice.tenantmanager.spi.NodeLinks;
import io.sluice.tenantmanager.spi.NodeTraces;
import io.sluice.tenantmanager.spi.OwnVersion;
import io.sluice.tenantmanager.spi.TenantManagerEnvironment;
import io.sluice.tenantmanager.spi.TokenSource;
import io.sluice.tenantmanager.transfer.TenantTransfers;
import io.sluice.tenantmanager.usage.UsageRecords;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The tenant manager of one node: the control shard's replica, and the directory, admission and admin interface that
 * stand on it.
 *
 * <p>Safe for any thread.
 */
public final class TenantManager implements AutoCloseable {
    private static final int PROVIDERS_EVERY_MS = 250;
    private static final long ENTER_AGAIN_MS = 10_000;

    private final ControlService control;
    private final AdmissionControl admission;
    private final OpenOperations operations;
    private final ChangeRequests changes;
    private final Samples samples;
    private final UsageRecords usage;
    private final NodeLists lists;
    private final ConnectionList connections;
    private final KeyUseList keyUse;
    private final EventList events;
    private final TraceList traces;
    private final VersionList versions;
    private final HeapList heap;
    private final Backups backups;
    private final ReplicaUpkeep replicas;
    private final Access access;
    private final TenantTransfers transfers;
    private final long providersTimer;
    private final TenantManagerEnvironment parts;
    private final AdminSettings settings;
    private volatile OwnVersion own = OwnVersion.NEWEST;
    private volatile BodyMemory bodyMemory = (tenantId, weight, bytes) -> () -> {};
    private volatile BodyMemory pageMemory = bodyMemory;

    private TenantManager(ControlService control, TenantManagerEnvironment parts, AdminSettings settings) {
        this.control = control;
        this.parts = parts;
        this.settings = settings;
        this.admission = new AdmissionControl(control.directory(), parts.tokens(), parts.meters(), parts.heap());
        this.operations = new OpenOperations(admission);
        this.lists = new NodeLists(parts.vertx(), parts.cluster());
        this.keyUse = new KeyUseList(parts.vertx(), lists, control.directory(), parts.cluster()::nowMs);
        this.access = new Access(settings.tokens(), control);
        this.heap = new HeapList(lists, parts.cluster().self(), parts.heap(), control.directory());
        this.samples =
                new Samples(parts.vertx(), parts.meters(), parts.cluster(), admission::waitedForGrid, heap::warning);
        ZstdList zstd = new ZstdList(lists);
        zstd.serve(parts.vertx(), parts.cluster().self(), parts.shards());
        this.changes = new ChangeRequests(
                parts.vertx(),
                control,
                parts.shards(),
                admission::usage,
                new ChangeRequests.NodeQueries(keyUse, zstd, heap),
                samples);
        this.usage = new UsageRecords(control, parts.shards());
        samples.onSample(usage::sampled);
        this.connections = new ConnectionList(lists, parts.cluster().self());
        this.events = new EventList(lists, parts.meters().events());
        this.traces = new TraceList(lists, parts.cluster().self());
        this.versions = new VersionList(lists);
        heap.serve(parts.meters());
        this.transfers = new TenantTransfers(control, changes, parts, heap);
        this.replicas = new ReplicaUpkeep(parts.vertx(), control, parts.cluster());
        this.backups = new Backups(parts, control.state());
        control.directory().onRevokedKey(this::revokedKeyUsed);
        control.directory().onRefusedLogin((tenant, code) -> RefusedLogins.count(parts.meters(), tenant, code));
        control.directory().onChange(admission::changed);
        control.directory().onChange(this::forget);
        control.directory().providers().trust(settings.providerCa());
        this.providersTimer = parts.vertx().setPeriodic(PROVIDERS_EVERY_MS, id -> maintainProviders());
    }

    /** Not while the log is replayed: its old entries name origins that may be forbidden by now. */
    private void maintainProviders() {
        IdentityProviders providers = control.directory().providers();
        if (isReady() && providers.isDue()) {
            parts.vertx().executeBlocking(Executors.callable(providers::maintain));
        }
    }

    private void revokedKeyUsed(String tenant, String key) {
        String text = "A client is rejected because it uses a revoked secret of the API key " + key
                + ". Give the client a valid secret.";
        parts.meters().events().happened(Kind.REVOKED_KEY_USED, tenant, key, text, 1);
    }

    private void forget(TenantChange change) {
        if (change instanceof TenantChange.Deleted deleted) {
            samples.forget(deleted.name());
        }
    }

    /**
     * Opens the log {@code control} and recovers it. Blocks: not for event loops.
     *
     * @throws IOException when the log or its snapshot cannot be read
     */
    public static TenantManager start(TenantManagerEnvironment parts, AdminSettings settings) throws IOException {
        return new TenantManager(ControlService.open(parts), parts, settings);
    }

    /**
     * As {@link #start(TenantManagerEnvironment, AdminSettings)}, as one of several nodes.
     *
     * @param node id of this node
     * @param members of the control shard when the cluster is formed
     */
    public static TenantManager start(
            TenantManagerEnvironment parts, AdminSettings settings, String node, LogMembers members)
            throws IOException {
        ProviderTrust.check(settings.providerCa());
        return new TenantManager(ControlService.open(parts, node, members), parts, settings);
    }

    /** Says which format version this node allows, and lets the operator raise it. Call it before {@link #enter}. */
    public void allowVersion(String node, OwnVersion version) {
        own = version;
        versions.serve(
                node,
                version::allowed,
                wanted -> parts.vertx()
                        .executeBlocking(() -> {
                            version.allow(wanted);
                            return clusterMap();
                        })
                        .compose(
                                map -> enter(node, map.staying(), map.replicas().size(), 1, false))
                        .compose(refusal ->
                                refusal.isEmpty() ? Future.succeededFuture() : Future.failedFuture(refusal)));
    }

    /**
     * Makes this node a member, under a number of its own, and forms the cluster if there is none yet. Completes with
     * an empty string, or with the reason for which the node must not start. Fails when there is no leader now: try
     * again.
     *
     * @param nodes ids of all nodes, sorted
     * @param shardCount data shards to be made, if there are none
     * @param replicaCount nodes for each of these
     * @param newSecret whether the cluster's secret was lost, and this node has another one
     */
    public Future<String> enter(String node, List<String> nodes, int shardCount, int replicaCount, boolean newSecret) {
        return control.proposeOwn(entry(node, nodes, shardCount, replicaCount, newSecret))
                .map(TenantManager::refusal);
    }

    /**
     * As {@link #enter}, but waits for a leader and for this node's replica, however long they take.
     *
     * @param waiting told the reason about every ten seconds
     */
    public Future<String> enterAtStart(
            String node,
            List<String> nodes,
            int shardCount,
            int replicaCount,
            boolean newSecret,
            Consumer<String> waiting) {
        return control.proposeNodeEntry(
                        entry(node, nodes, shardCount, replicaCount, newSecret), ENTER_AGAIN_MS, waiting)
                .map(TenantManager::refusal);
    }

    private NodeCommand.EnterNode entry(
            String node, List<String> nodes, int shardCount, int replicaCount, boolean newSecret) {
        return new NodeCommand.EnterNode(
                node,
                own.allowed(),
                nodes,
                shardCount,
                replicaCount,
                parts.keys().ids(),
                newSecret);
    }

    private static String refusal(ControlResult result) {
        return result instanceof ControlResult.Refused refused ? refused.message() : "";
    }

    /**
     * This node leads that log and says that it is held by the nodes that shall hold it by that map. Fails when that
     * could not be put on record: say it again.
     */
    public Future<Void> settle(String log, ClusterMap map) {
        return control.proposeOwn(new NodeCommand.SettleLog(log, map.change())).mapEmpty();
    }

    /**
     * Refuses new clients whenever the leader of the control shard was not heard of for five seconds, since keys may
     * have been revoked meanwhile.
     *
     * @param leaderHeard whether it is heard of now; asked twice a second
     * @param heardIndex the highest control index that a node has applied; see {@link Directory#isOutdated}
     */
    public void follow(BooleanSupplier leaderHeard, LongSupplier heardIndex) {
        control.watchLeader(leaderHeard, heardIndex);
    }

    /** Whether the leader of the control shard was not heard of for five seconds, or the directory is outdated. */
    public boolean isStale() {
        return control.directory().isStale() || control.directory().isOutdated();
    }

    /** The nodes and where the data shards are, as this node's replica of the control shard knows it. */
    public ClusterMap clusterMap() {
        return control.state().cluster();
    }

    /** Loads zstd if the cluster has ever used compression. Returns null, or why the node must not start. Blocks. */
    public @Nullable String loadZstdIfNeeded() {
        String problem = control.state().hasUsedCompression() ? parts.shards().loadZstd() : null;
        return problem == null
                ? null
                : "this cluster has used compression, but this node cannot load zstd's native library: " + problem;
    }

    /** The fingerprints of the revoked certificates of nodes, as this node's replica knows them. */
    public List<String> revokedCertificates() {
        return control.state().revokedCertificates();
    }

    /**
     * Tells the other nodes of a cluster what is used on this one, and hears it from them, from now until it is closed.
     *
     * @param nodes ids of all nodes, this one among them
     */
    public AutoCloseable shareUsage(String node, Supplier<List<String>> nodes) {
        UsageExchange quotas = new UsageExchange(parts.vertx(), node, nodes, admission, System::nanoTime);
        HeapExchange heap = new HeapExchange(parts.vertx(), node, nodes, parts.heap());
        AutoCloseable demand = parts.tokens() instanceof LeasedTokenSource leased
                ? new DemandExchange(parts.vertx(), node, nodes, leased)
                : () -> {};
        return () -> {
            demand.close();
            quotas.close();
            heap.close();
        };
    }

    /** Writes usage records until the result is closed. The data shards must be open for that time. */
    public AutoCloseable recordUsage() {
        return usage.collect();
    }

    /** Shows the owners and contacts of tenants in the metrics. */
    public void showOwners() {
        OwnerSeries.show(parts.meters(), control.state());
    }

    /** Shows the members and leaders of the cluster in the metrics. */
    public void showCluster(String clusterName, String self) {
        ClusterSeries.show(parts.meters(), clusterName, self, parts.cluster());
    }

    /** Shows the lag of so many consumer groups in the metrics, until the result is closed. */
    public AutoCloseable watchLag(int maxSeries) {
        ConsumerLags lags = new ConsumerLags(control.state(), parts.shards());
        return new LagWatch(parts.vertx(), lags, new GroupMemberList(lists), control.log()::isLeader, maxSeries)
                .start(parts.meters());
    }

    /** Deletes the retry and dead-letter topics that are idle for that long, until the result is closed. */
    public AutoCloseable expireRetryTopics(long idleMs) {
        return new RetryTopicExpiry(
                parts,
                control.state(),
                control.log()::isLeader,
                command -> !(control.preview(command) instanceof ControlResult.Refused),
                control::proposeOwn,
                idleMs);
    }

    /** Token buckets in this node's memory: each node grants the whole rate. */
    public static TokenSource localTokens() {
        return new LocalTokenSource();
    }

    /** Token buckets that hold over all nodes of the cluster, spent from leases of this node; the caller closes it. */
    public static TokenSource leasedTokens(ClusterBuckets buckets, Meters meters) {
        return LeasedTokenSource.start(buckets, meters);
    }

    /**
     * The log {@code control}: its status, whether this node leads it. To be read only; the tenant manager closes it.
     */
    public ReplicatedLog controlLog() {
        return control.log();
    }

    /**
     * Whether this node knows all tenants; before that {@link Directory#authenticate} answers {@code UNAVAILABLE} for
     * those it does not know.
     */
    public boolean isReady() {
        return control.directory().isCaughtUp();
    }

    public Directory directory() {
        return control.directory();
    }

    public Admission admission() {
        return admission;
    }

    /** For clients of protocols that change queues. */
    public QueueAdmin queueAdmin() {
        return new ClientQueues(control, changes, parts.shards(), operations);
    }

    /** For clients that change exchanges and bindings. */
    public RoutingGuard routingGuard() {
        return new ClientRouting(changes);
    }

    public StorageKeys storageKeys() {
        return control.storageKeys();
    }

    public ClusterKeys keys() {
        return parts.keys();
    }

    /**
     * Routes for every path under {@code /v1/} and {@code /api/}; give it whole requests
     * ({@code router.handle(request)}), not a mount point. It reads bodies itself: nothing may have paused or read the
     * request before.
     */
    public Future<Router> adminRoutes() {
        return adminRoutes(new AdminDescriptionCache());
    }

    /** Like {@link #adminRoutes()}, for a node that shares its JVM. */
    public Future<Router> adminRoutes(AdminDescriptionCache cache) {
        return cache.get(parts.vertx()).map(this::adminRoutes);
    }

    /** Like {@link #adminRoutes()}, with a description that has been read. */
    public Router adminRoutes(AdminDescription description) {
        int maxBodyBytes = settings.maxBodyBytes();
        BodyMemory memory = (tenantId, weight, bytes) -> bodyMemory.take(tenantId, weight, bytes);
        List<Handler<RoutingContext>> beforeBody = List.of(
                access, new OperationCharge(operations), new BodyCharge(memory, control.directory(), maxBodyBytes));
        BodyMemory pages = (tenantId, weight, bytes) -> pageMemory.take(tenantId, weight, bytes);
        AdminRoutes.Services figures = new AdminRoutes.Services(
                admission,
                samples,
                transfers,
                usage,
                connections,
                events,
                traces,
                new LinkList(lists),
                new GroupMemberList(lists),
                versions,
                heap,
                backups,
                changes,
                pages);
        SignInRoutes signIn = new SignInRoutes(control.directory().providers(), settings.clientSecret());
        Router router = signIn.addTo(AdminRoutes.create(description, parts, control, figures, beforeBody, settings));
        return new ManagementRoutes(control, parts, admission, changes).addTo(router, beforeBody, maxBodyBytes);
    }

    /** Bodies of tenants' requests take their memory from here; before this is called, they take none. */
    public void chargeBodies(BodyMemory memory) {
        bodyMemory = memory;
    }

    /** The same for the messages that tenants look at. */
    public void chargePages(BodyMemory memory) {
        pageMemory = memory;
    }

    /** The clients of this node can be looked at from now on. */
    public void showClients(NodeClients clients) {
        connections.serve(clients);
        keyUse.serve(clients);
        samples.beginPeaks();
    }

    /** Remembers across restarts which keys are in use, until the result is closed. Call it before clients come. */
    public AutoCloseable keepKeyUse(KeyUseStore store) {
        return keyUse.keepIn(store);
    }

    /** The same for the events of messages. */
    public void showTraces(NodeTraces ofNode) {
        traces.serve(ofNode);
    }

    /** The same for the links that this node runs. */
    public void showLinks(NodeLinks ofNode) {
        new LinkList(lists).serve(ofNode);
    }

    /** The same for the members of the consumer groups that this node coordinates. */
    public void showConsumerGroups(NodeConsumerGroups ofNode) {
        new GroupMemberList(lists).serve(ofNode);
    }

    /** Whether the value of an {@code Authorization} header shows a valid token or key. */
    public boolean admits(@Nullable String authorization) {
        return access.admits(authorization);
    }

    /** Whether it shows the token of an operator, in any role. */
    public boolean admitsOperator(@Nullable String authorization) {
        return access.admitsOperator(authorization);
    }

    @Override
    public void close() {
        parts.vertx().cancelTimer(providersTimer);
        control.directory().providers().close();
        samples.close();
        transfers.close();
        usage.close();
        lists.close();
        backups.close();
        replicas.close();
        control.close();
    }
}
