package io.sluice.tenantmanager;

import io.sluice.log.api.LogMembers;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.metrics.Event.Kind;
import io.sluice.metrics.Meters;
import io.sluice.queuegroups.api.StuckQueues;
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
import io.sluice.tenantmanager.lists.IgnoredSettingList;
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
import io.sluice.tenantmanager.samples.RetainingTopics;
import io.sluice.tenantmanager.samples.Samples;
import io.sluice.tenantmanager.samples.Stalls;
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
 * The entry class of the module, which the node creates at its start. It creates and connects these parts:
 * <ul>
 *   <li>the node's replica of the <em>control shard</em>, the Raft log that stores tenants, API keys, queue definitions
 *       and the cluster's nodes. Messages are stored in other Raft logs, the <em>data shards</em>;
 *   <li>the {@link Directory}, which authenticates clients and looks up their queues;
 *   <li>the {@link Admission}, which applies rate limits and quotas;
 *   <li>the routes of the admin API.
 * </ul>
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
    private final IgnoredSettingList ignoredSettings;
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
        this.samples = new Samples(
                parts.vertx(),
                parts.meters(),
                parts.cluster(),
                admission::waitedForGrid,
                tenant -> RetainingTopics.advice(control.state(), tenant),
                heap::warning);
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
        this.ignoredSettings =
                new IgnoredSettingList(lists, parts.meters().events().ignoredSettings());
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

    /**
     * Refreshes the public keys of identity providers. It does nothing while the control log is replayed, because old
     * entries may name provider URLs that the operator no longer allows.
     */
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
     * Opens and recovers the log {@code control}. It blocks, so do not call it on an event loop.
     *
     * @throws IOException when the log or its snapshot cannot be read
     */
    public static TenantManager start(TenantManagerEnvironment parts, AdminSettings settings) throws IOException {
        return new TenantManager(ControlService.open(parts), parts, settings);
    }

    /**
     * Like {@link #start(TenantManagerEnvironment, AdminSettings)}, for a node of a cluster.
     *
     * @param node the id of this node
     * @param members the members of the control shard at the time when the cluster is formed
     */
    public static TenantManager start(
            TenantManagerEnvironment parts, AdminSettings settings, String node, LogMembers members)
            throws IOException {
        ProviderTrust.check(settings.providerCa());
        return new TenantManager(ControlService.open(parts, node, members), parts, settings);
    }

    /** Sets the format version that this node allows, and lets the operator raise it. Call it before {@link #enter}. */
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
                        .compose(map -> enter(
                                node,
                                map.staying(),
                                map.replicas().size(),
                                /* replicaCount= */ 1,
                                /* newSecret= */ false))
                        .compose(refusal ->
                                refusal.isEmpty() ? Future.succeededFuture() : Future.failedFuture(refusal)));
    }

    /**
     * Registers this node in the control shard, which gives it a node number and forms the cluster if there is none
     * yet.
     *
     * @param nodes the sorted ids of all nodes
     * @param shardCount the number of data shards to create, if the cluster is new
     * @param replicaCount the number of replicas of each new data shard
     * @param newSecret whether the cluster's secret was lost, and this node has a replacement
     * @return an empty string, or the reason why the node must not start. The future fails if the control shard has no
     *     leader; the caller should then retry
     */
    public Future<String> enter(String node, List<String> nodes, int shardCount, int replicaCount, boolean newSecret) {
        return control.proposeOwn(entry(node, nodes, shardCount, replicaCount, newSecret))
                .map(TenantManager::refusal);
    }

    /**
     * Like {@link #enter}, but waits without a timeout for a leader, and for this node's replica to catch up.
     *
     * @param waiting receives the reason for the wait about every ten seconds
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
     * Records in the control shard that a Raft log which this node leads now has the members that the map assigns to
     * it. If the future fails, the caller should retry.
     */
    public Future<Void> settle(String log, ClusterMap map) {
        return control.proposeOwn(new NodeCommand.SettleLog(log, map.change())).mapEmpty();
    }

    /**
     * Starts to monitor the contact with the control shard's leader. After five seconds without contact, this node
     * refuses new clients, because it would not learn of revoked API keys.
     *
     * @param leaderHeard whether this node is in contact with the leader now; polled twice a second
     * @param heardIndex the highest control index that any node has applied; see {@link Directory#isMissingChanges}
     */
    public void follow(BooleanSupplier leaderHeard, LongSupplier heardIndex) {
        control.watchLeader(leaderHeard, heardIndex);
    }

    /**
     * Returns whether the control shard's leader has been unreachable for five seconds, or the directory is missing
     * changes.
     */
    public boolean isStale() {
        return control.directory().isLeaderUnreachable() || control.directory().isMissingChanges();
    }

    /** Returns the nodes and the placement of the data shards, from this node's replica of the control shard. */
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

    /** Returns the fingerprints of the revoked node certificates, from this node's replica of the control shard. */
    public List<String> revokedCertificates() {
        return control.state().revokedCertificates();
    }

    /**
     * Exchanges reports with the other nodes until the result is closed: the tenants' use of their quotas, of the heap,
     * and of their rates.
     *
     * @param nodes the ids of all nodes, including this one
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

    /**
     * Publishes the lag of Kafka consumer groups in at most {@code maxSeries} metric series, until the result is
     * closed.
     */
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

    /** Returns Bucket4j token buckets in this node's memory. Each node that uses them grants the whole rate. */
    public static TokenSource localTokens() {
        return new LocalTokenSource();
    }

    /**
     * Returns token buckets that limit the sum over all nodes. This node leases tokens from the cluster's Bucket4j
     * buckets in Hazelcast, and spends them locally. The caller closes the source.
     */
    public static TokenSource leasedTokens(ClusterBuckets buckets, Meters meters) {
        return LeasedTokenSource.start(buckets, meters);
    }

    /**
     * Returns the log {@code control}, for reading its status and its leader. The caller must not write to it or close
     * it.
     */
    public ReplicatedLog controlLog() {
        return control.log();
    }

    /**
     * Returns whether this node's directory has caught up. Until then, {@link Directory#authenticate} returns
     * {@code UNAVAILABLE} instead of rejecting an unknown credential.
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

    /** Returns the interface through which protocol adapters create, change and delete queues. */
    public QueueAdmin queueAdmin() {
        return new ClientQueues(control, changes, parts.shards(), operations);
    }

    /** Returns the interface through which protocol adapters change exchanges and bindings. */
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
     * Creates the router for every path under {@code /v1/} and {@code /api/}. Pass it whole requests
     * ({@code router.handle(request)}) instead of mounting it. It reads request bodies itself, so the caller must not
     * have paused or read the request.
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
                ignoredSettings,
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

    /** Sets where memory is reserved for the bodies of tenants' HTTP requests. Until this call, none is reserved. */
    public void chargeBodies(BodyMemory memory) {
        bodyMemory = memory;
    }

    /** Sets where memory is reserved for the responses in which a tenant browses its messages. */
    public void chargePages(BodyMemory memory) {
        pageMemory = memory;
    }

    /** Makes this node's client connections visible to the admin API. */
    public void showClients(NodeClients clients) {
        connections.serve(clients);
        keyUse.serve(clients);
        samples.beginPeaks();
    }

    /** Persists which API keys were recently used, until the result is closed. Call it before clients connect. */
    public AutoCloseable keepKeyUse(KeyUseStore store) {
        return keyUse.keepIn(store);
    }

    /** Makes this node's message trace events visible to the admin API. */
    public void showTraces(NodeTraces ofNode) {
        traces.serve(ofNode);
    }

    /** Makes the admin API show this node's links, which copy a stream into another tenant's queue. */
    public void showLinks(NodeLinks ofNode) {
        new LinkList(lists).serve(ofNode);
    }

    /** Makes the operator's overview name this node's stuck queues and stalled links. */
    public void showStalls(Supplier<StuckQueues> queues, NodeLinks links) {
        samples.reportStalls(() -> Stalls.of(queues.get(), links.stalled()));
    }

    /** Makes the members of the consumer groups that this node coordinates visible to the admin API. */
    public void showConsumerGroups(NodeConsumerGroups ofNode) {
        new GroupMemberList(lists).serve(ofNode);
    }

    /** Returns whether the value of an {@code Authorization} header contains a valid token or API key. */
    public boolean admits(@Nullable String authorization) {
        return access.admits(authorization);
    }

    /** Returns whether the value of an {@code Authorization} header contains an operator's token, of any role. */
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
