package io.sluice.app;

import io.sluice.app.cluster.ClusterJoin;
import io.sluice.app.cluster.ClusterMapApplier;
import io.sluice.app.cluster.ClusterOverview;
import io.sluice.app.cluster.ClusterSecurity;
import io.sluice.app.cluster.LeaderBalance;
import io.sluice.app.cluster.MemberDriver;
import io.sluice.app.cluster.Membership;
import io.sluice.app.folder.ClusterSecret;
import io.sluice.app.folder.DataFolder;
import io.sluice.app.folder.FirstStart;
import io.sluice.app.folder.SecretIdsFile;
import io.sluice.app.grid.Grid;
import io.sluice.app.health.HealthEffects;
import io.sluice.app.health.HealthSensors;
import io.sluice.app.health.HealthWatch;
import io.sluice.app.operator.AdminTokenSource;
import io.sluice.app.operator.OperatorListener;
import io.sluice.app.operator.OperatorRoutes;
import io.sluice.app.operator.OtlpSpans;
import io.sluice.app.report.CatchUp;
import io.sluice.app.report.ClusterReports;
import io.sluice.app.report.LastReports;
import io.sluice.app.report.LoadMeter;
import io.sluice.app.start.AdapterPorts;
import io.sluice.app.start.AdvertisedAddresses;
import io.sluice.app.start.ClosingStack;
import io.sluice.app.start.Endpoints;
import io.sluice.app.start.Lost;
import io.sluice.app.start.Readiness;
import io.sluice.app.start.StartRefused;
import io.sluice.app.start.StartStep;
import io.sluice.app.tls.CertificateWatch;
import io.sluice.config.BrokerProtocol;
import io.sluice.config.HeapAccount;
import io.sluice.config.LoadedConfig;
import io.sluice.config.SluiceConfig;
import io.sluice.config.SluiceConfig.ClusterSettings;
import io.sluice.format0.wire.Format0Dialect;
import io.sluice.gateway.Gateway;
import io.sluice.gateway.spi.GatewayProtocol;
import io.sluice.gateway.spi.HttpRoutes;
import io.sluice.gateway.spi.SpanSink;
import io.sluice.log.LogNodes;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.metrics.Event.Kind;
import io.sluice.metrics.MicrometerMeters;
import io.sluice.metrics.ReadableMeters;
import io.sluice.queuegroups.QueueGroupsFactory;
import io.sluice.queuegroups.api.ClusterClock;
import io.sluice.queuegroups.api.NodeIdentity;
import io.sluice.queuegroups.api.QueueGroups;
import io.sluice.queuegroups.api.QueueGroups.ShardStatus;
import io.sluice.queuegroups.api.QueueGroupsEnvironment;
import io.sluice.tenantmanager.AdminDescriptionCache;
import io.sluice.tenantmanager.TenantManager;
import io.sluice.tenantmanager.api.AdminSettings;
import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.spi.NodeLinks;
import io.sluice.tenantmanager.spi.TenantManagerEnvironment;
import io.sluice.tenantmanager.spi.TokenSource;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a node up, part after part, each handed what it needs of the ones before.
 *
 * <p>The tenant manager comes before the shards, because the control shard says which of them are here; clients come
 * last. <em>Confined to:</em> one thread, used once.
 */
final class NodeStarter {
    static final String LOGS = "logs";

    private static final Logger LOG = LoggerFactory.getLogger(NodeStarter.class);
    private static final long SMALL_HEAP_BYTES = 256L << 20;

    private final LoadedConfig loaded;
    private final SluiceConfig config;
    private final Membership membership;
    private final Lost lost;
    private final Shutdown shutdown;
    private final AdminDescriptionCache description;
    private final ClusterJoin entry;
    private final ClosingStack parts = new ClosingStack();
    private final Readiness readiness = new Readiness();
    private final AtomicBoolean listening = new AtomicBoolean();
    private final ClusterClock clock =
            new ClusterClock(System::currentTimeMillis, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));

    NodeStarter(LoadedConfig loaded, Lost lost, Shutdown shutdown, AdminDescriptionCache description) {
        this.loaded = loaded;
        this.lost = lost;
        this.shutdown = shutdown;
        this.description = description;
        this.config = loaded.config();
        this.membership = Membership.of(config);
        this.entry = new ClusterJoin(config, membership, lost, clock, parts);
    }

    Node start() throws StartRefused {
        warnOfSmallHeap();
        warnOfGuessedAddresses();
        loaded.warnings().forEach(LOG::warn);
        try {
            return startParts();
        } catch (StartRefused e) {
            parts.closeAll();
            throw e;
        } catch (IOException | RuntimeException e) {
            LOG.debug("the node can't start", e);
            parts.closeAll();
            throw new StartRefused("the node can't start: " + StartStep.reason(e));
        }
    }

    private Node startParts() throws StartRefused, IOException {
        MicrometerMeters registry = parts.add("meters", registry());
        DataFolder data = openFolder();
        ClusterSecurity security = parts.add("cluster.tls", new ClusterSecurity(config, data, registry));
        AdminTokenSource admin = parts.add("admin tokens", AdminTokenSource.open(config.admin(), data.path()));
        ClusterKeys keys = ClusterSecret.read(config.cluster().secretKey(), data.path(), membership.isAlone());
        ReadableMeters meters = new ReadableMeters(registry);
        List<String> secretIds = SecretIdsFile.with(keys.ids(), data.path());
        Vertx vertx = entry.startBus(security.tls(), secretIds, meters);
        CertificateWatch certificate = watchCertificate(vertx, meters);
        LogNode logs = startLogs(security.secure(logOptions(data).withSecretIds(secretIds)), data, meters);
        Promise<RoutedShards.Open> shardsOpen = Promise.promise();
        RoutedShards shards = new RoutedShards(shardsOpen.future());
        ClusterReports reports = parts.add("reports", entry.reports(vertx, logs));
        ClusterOverview cluster = new ClusterOverview(config.node().id(), reports);
        TokenSource tokens = entry.tokens(vertx, meters, reports);
        TenantManager tenants = startTenants(
                new TenantManagerEnvironment(logs, vertx, shards, cluster, meters, tokens, keys, heap()), admin, data);
        reportControl(reports, tenants, admin);
        security.follow(tenants, logs, reports.own());
        ClusterMap map = entry.enterCluster(vertx, tenants, cluster, data, logs);
        security.entered();
        SecretIdsFile.store(keys.ids(), data.path());
        ShardTenantLookup link = link(tenants, meters);
        ClusterMapApplier placed = follow(map, data, logs);
        QueueGroups groups = startGroups(shardsIn(vertx, logs, meters, link, identity(map, data), placed), data, link);
        requireShards(groups, tenants, reports.last(), logs);
        reports.own().addReplicas(groups::shards);
        reports.own().measures(new LoadMeter(registry, System::nanoTime));
        informAboutNodes(groups, reports, logs, tenants);
        shardsOpen.complete(RoutedShards.Open.of(
                groups, config.groups(), () -> tenants.clusterMap().usableShards()));
        parts.add("usage records", tenants.recordUsage());
        HttpRoutes http = startOperatorRoutes(vertx, tenants, registry, certificate, admin);
        entry.joinGrid(vertx, meters, reports);
        parts.add("last snapshots", logs::snapshotBeforeStop);
        Gateway gateway = startGateway(vertx, groups, tenants, cluster, meters, http);
        certificate.serve(gateway);
        link.reportDeparturesTo(gateway.departures());
        watchHealth(logs, tenants, reports, cluster, gateway, meters);
        Endpoints endpoints = endpoints(gateway);
        reports.own().serves(endpoints);
        reports.report();
        if (!membership.isAlone()) {
            parts.add("balance", startBalance(vertx, logs, cluster));
        }
        parts.add("members", new MemberDriver(vertx, config.node().id(), logs, tenants, groups, placed));
        return node(endpoints, data, reports, gateway, List.of(certificate::reload, security::reload, admin::reload));
    }

    private ClusterMapApplier follow(ClusterMap map, DataFolder data, LogNode logs) throws IOException {
        ClusterMapApplier applier =
                new ClusterMapApplier(data.path(), config.node().id(), logs);
        applier.follow(map);
        return applier;
    }

    private static void informAboutNodes(
            QueueGroups groups, ClusterReports reports, LogNode logs, TenantManager tenants) {
        reports.inform(groups);
        logs.health().onDisconnect(node -> {
            int number = tenants.clusterMap().number(node);
            // A node that is no member has the number 0.
            if (number != 0) {
                groups.nodeDisconnected(number);
            }
        });
    }

    private static void reportControl(ClusterReports reports, TenantManager tenants, AdminTokenSource admin) {
        reports.own().accepts(() -> admin.tokens().status(tenants.keys()));
        reports.members(() -> tenants.clusterMap().members().size());
        reports.own().addReplicas(() -> List.of(controlStatus(tenants.controlLog())));
    }

    private Node node(
            Endpoints endpoints, DataFolder data, ClusterReports reports, Gateway gateway, List<Runnable> reloads) {
        Path folder = data.path().toAbsolutePath();
        LOG.info("node {} serves on {}", config.node().id(), folder);
        return new Node(endpoints.readyLine(data.path()), readiness, reports, gateway, reloads, parts);
    }

    private LogNode startLogs(LogNodeOptions options, DataFolder data, ReadableMeters meters) throws IOException {
        LogNode logs = parts.add(LOGS, LogNodes.start(options, meters, shutdown.onFatal(data)));
        logs.onRemoved(this::removed);
        return logs;
    }

    private ShardTenantLookup link(TenantManager tenants, ReadableMeters meters) {
        return new ShardTenantLookup(
                meters, tenants.directory(), tenants.admission(), tenants.storageKeys(), listening::get);
    }

    private HeapAccount heap() {
        return new HeapAccount(config.tenantHeapBytes(Runtime.getRuntime().maxMemory()));
    }

    private void watchHealth(
            LogNode logs,
            TenantManager tenants,
            ClusterReports reports,
            ClusterOverview cluster,
            Gateway gateway,
            ReadableMeters meters) {
        HealthSensors sensors = new HealthSensors(config.node().id(), logs.health(), tenants, reports.last());
        HealthEffects effects = new HealthEffects(
                logs, readiness, meters.events(), gateway, cluster::otherClientAddresses, shutdown::halt);
        parts.add("health", new HealthWatch(config.node(), sensors, effects, logs.health(), reports))
                .start(meters);
    }

    private LeaderBalance startBalance(Vertx vertx, LogNode logs, ClusterOverview cluster) {
        long calmMs = config.cluster().balanceAfterMs();
        long lostMs = config.groups().gatewayLostMs();
        return new LeaderBalance(vertx, logs, config.node().id(), calmMs, () -> cluster.balance(lostMs));
    }

    /** Returns what the clients' HTTP port serves of them. */
    private HttpRoutes startOperatorRoutes(
            Vertx vertx,
            TenantManager tenants,
            MicrometerMeters registry,
            CertificateWatch certificate,
            AdminTokenSource source)
            throws IOException {
        Handler<HttpServerRequest> admin = StartStep.await("the admin API", tenants.adminRoutes(description))::handle;
        OperatorRoutes routes =
                new OperatorRoutes(vertx, readiness, registry, tenants::admitsOperator, tenants::admits, admin);
        readiness.require("the listeners for clients are not open yet", listening::get);
        OperatorListener.start(vertx, config.admin(), routes, certificate);
        return routes.atGateway(config.admin(), source.tokens())::handle;
    }

    private CertificateWatch watchCertificate(Vertx vertx, ReadableMeters meters) throws StartRefused {
        CertificateWatch watch = new CertificateWatch(vertx, config.gateway().tls(), meters);
        return parts.add("certificate watch", watch);
    }

    private Endpoints endpoints(Gateway gateway) {
        int format0Port = gateway.tcpPort(Format0Dialect.NAME);
        return Endpoints.of(config, gateway.tcpPort(), gateway.httpPort(), format0Port, gateway::tcpPort);
    }

    private MicrometerMeters registry() {
        return new MicrometerMeters(
                config.metrics().maxTenantSeries(), config.metrics().maxQueueSeries());
    }

    private static ShardStatus controlStatus(ReplicatedLog log) {
        return new ShardStatus(ClusterMap.CONTROL, log.leader(), log.isLeader(), log.status());
    }

    private DataFolder openFolder() throws StartRefused {
        return parts.add(
                "data directory",
                DataFolder.open(
                        config.node().data(),
                        config.node().id(),
                        config.cluster().name(),
                        config.cluster().holdFormatVersion()));
    }

    /** Of a shard that others took over the control shard tells. */
    private void removed(String log, String why) {
        if (log.equals(ClusterMap.CONTROL)) {
            shutdown.removed(why);
        }
    }

    private LogNodeOptions logOptions(DataFolder data) throws IOException {
        boolean wasEmpty = FirstStart.begin(data.path());
        ClusterSettings cluster = config.cluster();
        return LogNodeOptions.of(
                        config.node().id(),
                        cluster.name(),
                        cluster.host(),
                        cluster.raftPort(),
                        data.path(),
                        config.log())
                .withReplace(lost.replicas()
                        || (wasEmpty && Boolean.parseBoolean(config.node().replaceIfEmpty())))
                .withPeers(cluster.members().stream()
                        .map(member -> member.id() + "=" + member.host() + ":" + member.raftPort())
                        .toList());
    }

    private NodeIdentity identity(ClusterMap map, DataFolder data) {
        return new NodeIdentity(config.node().id(), map.number(config.node().id()), data.boot());
    }

    private QueueGroupsEnvironment shardsIn(
            Vertx vertx,
            LogNode logs,
            ReadableMeters meters,
            ShardTenantLookup link,
            NodeIdentity identity,
            ClusterMapApplier placed) {
        return new QueueGroupsEnvironment(
                vertx,
                logs,
                config.log(),
                config.groups(),
                meters,
                link,
                identity,
                shutdown::fatal,
                placed.placement());
    }

    private QueueGroups startGroups(QueueGroupsEnvironment needed, DataFolder data, ShardTenantLookup link)
            throws IOException {
        QueueGroupsEnvironment environment = needed.withAllowedVersion(data::allowed)
                .withClock(clock)
                .withResumeGrace(config.gateway().resumeGraceMs());
        Future<QueueGroups> opening = QueueGroupsFactory.start(environment, link);
        // A new shard waits for all its nodes, which may start much later.
        QueueGroups groups = membership.isAlone()
                ? StartStep.await("opening the shards", opening)
                : StartStep.awaitWithoutLimit("opening the shards", opening);
        parts.add("shards", () -> StartStep.awaitClose("closing the shards", groups.close()));
        FirstStart.end(data.path());
        return groups;
    }

    /** No client needs a shard that is forming, nor a replica that comes or goes. */
    private static boolean haveLeaders(QueueGroups groups, ClusterMap map) {

        return groups.shards().stream()
                .allMatch(shard -> !shard.leader().isEmpty() || map.unsettled().contains(shard.name()));
    }

    /** Replicas that are placed on this node later do not count, so the node stays ready while they arrive. */
    private void requireShards(QueueGroups groups, TenantManager tenants, LastReports reports, LogNode logs) {
        readiness.require("a shard has no leader", () -> haveLeaders(groups, tenants.clusterMap()));
        Set<String> opened = groups.shards().stream().map(ShardStatus::name).collect(Collectors.toSet());
        CatchUp catchUp = new CatchUp(reports, opened, System::nanoTime);
        readiness.require(
                "a replica is still catching up with its leader",
                () -> catchUp.isDone(groups.shards(), tenants.clusterMap().unsettled()));
        readiness.requireOnce(
                "a new replica cannot vote yet",
                () -> !logs.isJoining(ClusterMap.CONTROL) && opened.stream().noneMatch(logs::isJoining));
    }

    private TenantManager startTenants(TenantManagerEnvironment needed, AdminTokenSource admin, DataFolder data)
            throws IOException, StartRefused {
        TenantManager tenants = TenantManager.start(
                needed,
                new AdminSettings(
                        admin.tokens(),
                        config.admin().maxBodyBytes(),
                        config.admin().clientSecret(),
                        config.admin().providerCa(),
                        ClusterSecret.isBesideData(
                                config.cluster().secretKey(), config.node().data())),
                config.node().id(),
                membership.controlMembers());
        parts.add("tenant manager", tenants);
        parts.add("use of API keys", tenants.keepKeyUse(data.keyUse()));
        membership.requireFits(needed.logs().voters(ClusterMap.CONTROL));
        if (!membership.isAlone()) {
            parts.add("usage reports", tenants.shareUsage(config.node().id(), entry.nodes(needed.vertx())));
        }
        readiness.require("the tenants are not all known yet", tenants::isReady);
        return tenants;
    }

    private Gateway startGateway(
            Vertx vertx,
            QueueGroups groups,
            TenantManager tenants,
            ClusterOverview cluster,
            ReadableMeters meters,
            HttpRoutes http)
            throws IOException {
        AdapterPorts ports = new AdapterPorts(config);
        List<GatewayProtocol> protocols =
                new Adapters(config, tenants, cluster, clock, meters, vertx.eventBus()).protocols(ports);
        Gateway gateway = StartStep.awaitBesideShards(
                "binding %sgateway.tcpPort %d and gateway.httpPort %d on %s"
                        .formatted(
                                ports.describe(),
                                config.gateway().tcpPort(),
                                config.gateway().httpPort(),
                                config.gateway().host()),
                Gateway.start(
                        new Gateway.Parts(
                                vertx,
                                config.node().id(),
                                config.gateway(),
                                Grid.eventLoops(config),
                                tenants.directory(),
                                tenants.admission(),
                                tenants.routingGuard(),
                                tenants.keys(),
                                groups.router(),
                                meters,
                                http,
                                protocols,
                                cluster.clientEndpoints()),
                        config.tracing(),
                        startSpans()));
        parts.add("gateway", () -> StartStep.awaitClose("closing the gateway", gateway.close()));
        listening.set(true);
        tenants.chargeBodies(gateway.bodyMemory());
        tenants.chargePages(gateway.pageMemory());
        tenants.showClients(gateway.clients());
        tenants.showTraces(gateway.traces());
        NodeLinks links = gateway.runLinks(groups::ledShards);
        tenants.showLinks(links);
        tenants.showStalls(groups::stuckQueues, links);
        tenants.showOwners();
        tenants.showCluster(config.cluster().name(), config.node().id());
        if (!ports.tcp(BrokerProtocol.KAFKA).isEmpty()
                || !ports.tcp(BrokerProtocol.ROCKETMQ).isEmpty()) {
            parts.add("lag", tenants.watchLag(config.metrics().maxQueueSeries()));
        }
        long retryTopicMs = config.groups().expiry().retryTopicMs();
        if (retryTopicMs > 0) {
            parts.add("retry topics", tenants.expireRetryTopics(retryTopicMs));
        }
        announceStart(meters);
        return gateway;
    }

    private void warnOfGuessedAddresses() {
        for (BrokerProtocol protocol : BrokerProtocol.values()) {
            if (AdvertisedAddresses.areGuessed(protocol, config)) {
                LOG.warn(
                        "{}'s clients are told to connect to 127.0.0.1. For clients on other machines or in other"
                                + " containers, set gateway.advertisedHost or {}.advertisedAddress",
                        protocol.title(),
                        protocol.scheme());
            }
        }
    }

    private void announceStart(ReadableMeters meters) {
        String self = config.node().id();
        meters.events().happened(Kind.NODE_STARTED, self, "Node " + self + " has started.");
        LOG.info(
                "up to {} client connections: gateway.maxConnections is {}",
                config.gateway().maxConnections(),
                loaded.sources().get("gateway.maxConnections"));
    }

    private @Nullable SpanSink startSpans() {
        return config.tracing().otlpEndpoint().isEmpty()
                ? null
                : parts.add(
                        "spans",
                        new OtlpSpans(
                                config.tracing(),
                                config.cluster().name(),
                                config.node().id()));
    }

    private static void warnOfSmallHeap() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        if (heapBytes < SMALL_HEAP_BYTES) {
            LOG.warn(
                    "the heap of {} MB is small: give it at least 256 MB, or better 512 MB, to avoid"
                            + " constant garbage collection (SLUICE_HEAP=512m)",
                    heapBytes >> 20);
        }
    }
}
