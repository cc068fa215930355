package io.sluice.app.cluster;

import io.sluice.app.report.ClusterReports;
import io.sluice.app.report.LastReports;
import io.sluice.app.report.NodeReport;
import io.sluice.app.start.Endpoints;
import io.sluice.config.SluiceConfig;
import io.sluice.gateway.api.NodeEndpoints;
import io.sluice.gatewaykafka.ReportedCluster;
import io.sluice.gatewaykafka.spi.NodeBus;
import io.sluice.gatewayrocketmq.spi.RocketCluster;
import io.sluice.queuegroups.api.ClusterClock;
import io.sluice.tenantmanager.api.AdminTokenStatus;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.spi.ClusterView;
import io.vertx.core.eventbus.EventBus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The cluster as its nodes last reported it: a hint for people, clients and the balance of leaders. Thread-safe. */
public final class ClusterOverview implements ClusterView {
    /** For an election, and for a leader to log that a gateway is lost. */
    private static final long FAILOVER_MS = 5_000;

    private final String self;
    private final ClusterReports reports;
    private volatile Supplier<ClusterMap> map = () -> ClusterMap.EMPTY;

    public ClusterOverview(String self, ClusterReports reports) {
        this.self = self;
        this.reports = reports;
    }

    /** @param current the cluster as the control shard has it now */
    void follow(Supplier<ClusterMap> current) {
        map = current;
    }

    @Override
    public String self() {
        return self;
    }

    @Override
    public List<Node> nodes() {
        LastReports last = reports.last();
        return map.get().members().stream()
                .map(member -> node(member.id(), last.of(member.id()), last.isAlive(member.id())))
                .toList();
    }

    private static Node node(String id, @Nullable NodeReport report, boolean alive) {
        return report == null
                ? new Node(id, "", "", "", /* alive= */ false, /* freeDiskBytes= */ -1, /* diskShort= */ false)
                : new Node(
                        id,
                        report.tcp(),
                        report.http(),
                        report.ws(),
                        alive,
                        report.freeDiskBytes(),
                        report.diskShort(),
                        alive ? report.ailments() : List.of());
    }

    @Override
    public Map<String, String> adapterAddresses() {
        Endpoints own = reports.own().endpoints();
        return own == null ? Map.of() : own.advertisedAdapters();
    }

    @Override
    public List<Shard> shards() {
        LastReports last = reports.refreshed();
        List<Shard> shards = new ArrayList<>();
        shards.add(shard(ClusterMap.CONTROL, last));
        List<List<String>> placed = map.get().replicas();
        for (int i = 0; i < placed.size(); i++) {
            shards.add(shard(ClusterMap.log(i), last));
        }
        return shards;
    }

    @Override
    public @Nullable Load load(String node) {
        NodeReport report = reports.last().of(node);
        return report != null && reports.last().isAlive(node) ? report.load() : null;
    }

    @Override
    public @Nullable String zone(String node) {
        NodeReport report = reports.last().of(node);
        return report == null ? null : report.zone();
    }

    @Override
    public @Nullable String version(String node) {
        NodeReport report = reports.last().of(node);
        return report == null ? null : report.release();
    }

    @Override
    public @Nullable Certificate certificate(String node) {
        NodeReport report = reports.last().of(node);
        return report == null ? null : report.certificate();
    }

    @Override
    public AdminTokenStatus adminTokens(String node) {
        NodeReport report = reports.last().of(node);
        return report == null ? AdminTokenStatus.UNKNOWN : report.adminTokens();
    }

    /** A node that never reported is taken to be like this one. */
    @Override
    public int maxShards(String node) {
        NodeReport report = reports.last().of(node);
        return (report == null ? reports.own().now() : report).mostShards();
    }

    /** Returns the last reports. That of a removed node never expires, and would name replicas that do not exist. */
    private List<NodeReport> withoutRemoved(LastReports last) {
        List<String> removed = map.get().removed();
        return last.all().stream()
                .filter(report -> !removed.contains(report.node()))
                .toList();
    }

    private Shard shard(String name, LastReports last) {
        LastReports.Leader leader = last.leaderOf(name);
        List<Replica> replicas = new ArrayList<>();
        for (NodeReport report : withoutRemoved(last)) {
            NodeReport.Replica replica = report.replica(name);
            if (replica != null) {
                long end = leader == null
                        ? replica.lastIndex()
                        : Math.max(leader.replica().lastIndex(), replica.lastIndex());
                String role = leader == null ? "" : leader.replica().role(replica);
                replicas.add(new Replica(report.node(), role, replica.appliedIndex(), end - replica.appliedIndex()));
            }
        }
        return leader == null
                ? new Shard(name, "", replicas, 0)
                : new Shard(name, leader.node(), replicas, leader.replica().diskBytes());
    }

    /**
     * The data shards whose leaders may be moved. None while the leaders wait for a gateway that fell silent: a new
     * leader would begin to wait anew, and the gateway's unacked messages would return twice as late.
     */
    public List<BalanceRule.Shard> balance(long gatewayLostMs) {
        LastReports last = reports.refreshed();
        if (last.hasFallenSilent(gatewayLostMs + FAILOVER_MS)) {
            return List.of();
        }
        List<List<String>> placed = map.get().replicas();
        List<BalanceRule.Shard> shards = new ArrayList<>();
        for (int i = 0; i < placed.size(); i++) {
            shards.add(balance(ClusterMap.log(i), placed.get(i).get(0), last));
        }
        return shards;
    }

    private static BalanceRule.Shard balance(String name, String preferred, LastReports last) {
        LastReports.Leader leader = last.leaderOf(name);
        NodeReport target = last.of(preferred);
        NodeReport.Replica follower = target == null ? null : target.replica(name);
        if (leader == null || target == null || follower == null) {
            return new BalanceRule.Shard(
                    name,
                    leader == null ? "" : leader.node(),
                    preferred,
                    /* preferredServes= */ false,
                    /* preferredLagEntries= */ 0);
        }
        boolean serves = last.isAlive(preferred)
                && !target.tcp().isEmpty()
                && target.ailments().isEmpty()
                && follower.leader().equals(leader.node());
        long lagEntries = leader.replica().lastIndex() - follower.appliedIndex();
        return new BalanceRule.Shard(name, leader.node(), preferred, serves, lagEntries);
    }

    /**
     * {@code host:port} for the binary protocol on each node that serves, this one first; where none does, this one,
     * which may come back.
     */
    private List<String> clientAddresses() {
        List<String> addresses = new ArrayList<>();
        for (Node node : nodes()) {
            if (node.alive() && !node.tcp().isEmpty()) {
                addresses.add(node.id().equals(self) ? 0 : addresses.size(), node.tcp());
            }
        }
        Endpoints own = reports.own().endpoints();
        return addresses.isEmpty() && own != null ? List.of(own.tcp()) : addresses;
    }

    /** For the gateway. */
    public NodeEndpoints clientEndpoints() {
        return new NodeEndpoints() {
            @Override
            public List<String> all() {
                return clientAddresses();
            }

            @Override
            public String ofLeader(int shard) {
                LastReports.Leader leader = reports.last().leaderOf(ClusterMap.log(shard));
                NodeReport report = leader == null ? null : reports.last().of(leader.node());
                return report == null || report.node().equals(self) ? "" : report.tcp();
            }
        };
    }

    /**
     * {@code host:port} for the binary protocol on every other node, as last reported, alive or not: a node that is cut
     * off can't tell. Healthy nodes come first.
     */
    public List<String> otherClientAddresses() {
        return withoutRemoved(reports.last()).stream()
                .filter(report -> !report.node().equals(self) && !report.tcp().isEmpty())
                .sorted(Comparator.comparingInt(report -> report.ailments().size()))
                .map(NodeReport::tcp)
                .toList();
    }

    /** For these addresses of the binary protocol, those at which the same nodes serve format 0, where they do. */
    public List<String> format0Addresses(List<String> tcp) {
        List<NodeReport> all = reports.last().all();
        return tcp.stream()
                .flatMap(address -> all.stream().filter(report -> report.tcp().equals(address)))
                .map(NodeReport::format0)
                .filter(address -> !address.isEmpty())
                .toList();
    }

    /** The cluster as Kafka's clients see it. This node must have entered it. */
    public ReportedCluster forKafka(SluiceConfig config, IntSupplier version) {
        int selfId = map.get().number(self);
        BrokerReports brokers = new BrokerReports(config, selfId, reports);
        return new ReportedCluster(
                config.cluster().name(), selfId, () -> brokers.of(map.get()), version, System::nanoTime);
    }

    /** The cluster as RocketMQ's adapter needs it. */
    public RocketCluster forRocketmq(SluiceConfig config, EventBus bus) {
        return new ReportedRocketCluster(config, reports, bus);
    }

    /** The way of Kafka's adapter to those of other nodes. */
    public NodeBus kafkaBus(EventBus bus) {
        return new KafkaBus(bus, self, number -> map.get().id(number));
    }

    /** Whether a node that leads the control shard reported lately. */
    boolean hearsControlLeader() {
        return reports.last().hasLeader(ClusterMap.CONTROL);
    }

    /** The highest index of the control log that a node has applied. */
    long controlIndex() {
        return reports.last().appliedIndex(ClusterMap.CONTROL);
    }

    @Override
    public long nowMs() {
        return reports.clock().nowMs();
    }

    @Override
    public boolean isTimeProvisional() {
        return reports.clock().read().status() == ClusterClock.Status.PROVISIONAL;
    }

    @Override
    public @Nullable Long clockOffsetMs(String node) {
        ClusterClock clock = reports.clock();
        return node.equals(self) ? clock.ownOffsetMs() : clock.offsetMs(node);
    }
}
