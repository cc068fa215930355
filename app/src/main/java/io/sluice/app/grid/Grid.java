package io.sluice.app.grid;

import com.hazelcast.config.Config;
import com.hazelcast.config.JavaSerializationFilterConfig;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MultiMapConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.util.ConcurrencyUtil;
import io.github.bucket4j.grid.hazelcast.HazelcastProxyManager;
import io.sluice.app.start.Endpoints;
import io.sluice.app.tls.ClusterTls;
import io.sluice.app.tls.PeerRefusals;
import io.sluice.config.SluiceConfig;
import io.sluice.config.SluiceConfig.ClusterSettings;
import io.sluice.config.SluiceConfig.Member;
import io.sluice.gateway.ClientTransport;
import io.sluice.log.api.NameResolution;
import io.sluice.log.api.PeerGreeting;
import io.sluice.metrics.Meters;
import io.sluice.vertxaccess.VertxBus;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.EventBusOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * How Vert.x and Hazelcast are set up: on loopback unless configured otherwise, without multicast and without reports
 * to their makers.
 */
public final class Grid {
    private static final int PING_MS = 1_000;
    static final int PONG_MS = 2_000;
    /** Else a node that was cut off is called once, and again only after so many seconds as it has been away. */
    private static final int CONNECT_TIMEOUT_MS = 1_000;
    /** The same for bytes that the peer does not acknowledge. */
    private static final int UNTAKEN_TIMEOUT_MS = 3_000;

    /** Ids of Bucket4j's serializers count up from here; the same on every node. */
    private static final int BUCKET_SERIALIZERS = 10_000;

    // The system buffers bytes for a hung peer without an error; only this makes writes to it fail.
    private static final int READ_IDLE_S = 5;

    private static final Map<String, String> PROPERTIES = Map.ofEntries(
            Map.entry("hazelcast.logging.type", "slf4j"),
            Map.entry("hazelcast.phone.home.enabled", "false"),
            Map.entry("hazelcast.socket.bind.any", "false"),
            Map.entry("hazelcast.shutdownhook.enabled", "false"),
            Map.entry("hazelcast.health.monitoring.level", "OFF"),
            Map.entry("hazelcast.heartbeat.interval.seconds", "2"),
            Map.entry("hazelcast.max.no.heartbeat.seconds", "12"),
            // The default ends a join after five minutes, even if it makes progress. StartStep ends a join that hangs.
            Map.entry("hazelcast.max.join.seconds", "86400"),
            // A stop hands the token buckets over. They are not worth waiting for a member that cannot be reached.
            Map.entry("hazelcast.graceful.shutdown.max.wait", "10"),
            // A closed connection can lose the response to a migration. The grid's calls stall for the sum of these
            // two timeouts. Any other call fails after twice the second one, by when a silent member is removed.
            Map.entry("hazelcast.partition.migration.timeout", "5"),
            Map.entry("hazelcast.operation.call.timeout.millis", "10000"),
            // A member that starts waits so long for an address that nobody has any more.
            Map.entry("hazelcast.socket.connect.timeout.seconds", "3"),
            // Nodes that started apart, or were cut off, find each other again in seconds instead of minutes.
            Map.entry("hazelcast.merge.first.run.delay.seconds", "10"),
            Map.entry("hazelcast.merge.next.run.delay.seconds", "5"),
            // It holds a few hundred registrations: the defaults are made for a database.
            Map.entry("hazelcast.operation.thread.count", "2"),
            Map.entry("hazelcast.operation.generic.thread.count", "2"),
            Map.entry("hazelcast.io.thread.count", "1"),
            Map.entry("hazelcast.event.thread.count", "1"),
            Map.entry("hazelcast.partition.count", "31"));

    private Grid() {}

    /** For a node without others: no member of a grid, and an event bus that opens no port. */
    public static Vertx alone(SluiceConfig config) {
        return Vertx.builder()
                .with(new VertxOptions().setEventLoopPoolSize(eventLoops(config)))
                .withTransport(ClientTransport.best())
                .build();
    }

    /**
     * Completes when the event bus listens. It finds the other nodes without the grid, which this node joins meanwhile:
     * see {@link BusDirectory#joined}.
     *
     * @param tls null without {@code cluster.tls}
     */
    public static Future<Vertx> start(SluiceConfig config, @Nullable ClusterTls tls, PeerGreeting self, Meters meters) {
        reuseCallbackThreads();
        EventBusOptions bus = new EventBusOptions()
                .setHost(config.cluster().host())
                .setPort(config.cluster().busPort())
                .setClusterPingInterval(PING_MS)
                .setClusterPingReplyInterval(PONG_MS);
        bus.setConnectTimeout(CONNECT_TIMEOUT_MS).setTcpUserTimeout(UNTAKEN_TIMEOUT_MS);
        bus.setReadIdleTimeout(READ_IDLE_S).setIdleTimeoutUnit(TimeUnit.SECONDS);
        if (tls != null) {
            tls.secure(bus);
        }
        VertxOptions options = new VertxOptions()
                .setEventLoopPoolSize(eventLoops(config))
                .setEventBusOptions(bus)
                .setAddressResolverOptions(NameResolution.options());
        return Vertx.builder()
                .with(options)
                .withTransport(ClientTransport.best())
                .withClusterManager(
                        new BusDirectory(config, tls, new GridGreeting(self, new PeerRefusals(meters, "grid"))))
                .buildClustered()
                .map(vertx -> checkPeers(vertx, self, new PeerRefusals(meters, "bus")))
                .compose(vertx -> tls == null
                        ? Future.succeededFuture(vertx)
                        : tls.takeOverBus(vertx).map(vertx));
    }

    private static Vertx checkPeers(Vertx vertx, PeerGreeting self, PeerRefusals refusals) {
        VertxBus.dialWith(vertx, new BusDialer(vertx, self, refusals));
        VertxBus.beforeAccepting(vertx, socket -> BusCallerCheck.add(socket, self, refusals));
        return vertx;
    }

    /** With fewer than three cores, Hazelcast starts a thread for each answer. It has no setting for that. */
    private static void reuseCallbackThreads() {
        if (ForkJoinPool.getCommonPoolParallelism() <= 1) {
            ConcurrencyUtil.setDefaultAsyncExecutor(Executors.newCachedThreadPool(task -> {
                Thread thread = new Thread(task, "grid-callback");
                thread.setDaemon(true);
                return thread;
            }));
        }
    }

    /** The member that the event bus of this node registers with. */
    static HazelcastInstance of(Vertx vertx) {
        return directory(vertx).grid();
    }

    /** How this node's event bus finds the others. */
    public static BusDirectory directory(Vertx vertx) {
        return (BusDirectory) VertxRuntime.clusterManager(vertx);
    }

    public static int eventLoops(SluiceConfig config) {
        int told = config.node().eventLoops();
        return told > 0 ? told : Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    }

    static Config hazelcast(ClusterSettings cluster) {
        Config config = new Config().setClusterName(cluster.name());
        PROPERTIES.forEach(config::setProperty);
        config.setProperty("hazelcast.wait.seconds.before.join", cluster.nodes().isEmpty() ? "0" : "1");
        config.getMetricsConfig().setEnabled(false);
        // Not by `interfaces`: with these, Hazelcast drops each named member that has another address than this node.
        config.setProperty("hazelcast.local.localAddress", address(cluster.host()));
        network(config.getNetworkConfig(), cluster);
        config.getSerializationConfig().setJavaSerializationFilterConfig(classFilter());
        // As Vert.x' own default file has them.
        config.addMultiMapConfig(new MultiMapConfig("__vertx.subs").setValueCollectionType("SET"));
        config.addMapConfig(new MapConfig("__vertx.haInfo"));
        config.addMapConfig(new MapConfig("__vertx.nodeInfo"));
        config.addMapConfig(new MapConfig(GridBuckets.MAP).setPerEntryStatsEnabled(false));
        HazelcastProxyManager.addCustomSerializers(config.getSerializationConfig(), BUCKET_SERIALIZERS);
        return config;
    }

    /** Without TLS, anyone can send objects to the port. Hazelcast's defaults would accept every class of the JDK. */
    private static JavaSerializationFilterConfig classFilter() {
        JavaSerializationFilterConfig filter = new JavaSerializationFilterConfig().setDefaultsDisabled(true);
        filter.getWhitelist()
                .addPrefixes("com.hazelcast.", "io.vertx.", "io.github.bucket4j.", "io.sluice.")
                // What the exceptions that members send each other consist of. Each element of an array is checked.
                .addPackages("java.lang")
                .addPrefixes("[", "java.util.Collections$Empty", "java.util.Collections$Unmodifiable")
                .addClasses("java.util.ArrayList", "java.util.UUID", "java.io.IOException")
                .addClasses("java.util.concurrent.CancellationException", "java.util.concurrent.CompletionException")
                .addClasses("java.util.concurrent.ExecutionException", "java.util.concurrent.TimeoutException")
                .addClasses("java.util.concurrent.RejectedExecutionException");
        return filter;
    }

    private static void network(NetworkConfig network, ClusterSettings cluster) {
        network.setPort(cluster.gridPort()).setPortAutoIncrement(false).setReuseAddress(true);
        JoinConfig join = network.getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true);
        for (Member member : cluster.members()) {
            join.getTcpIpConfig().addMember(Endpoints.address(member.host(), member.gridPort()));
        }
    }

    /** A member is known by its number, so one that returns under another address is a new member. */
    private static String address(String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            if (address.isAnyLocalAddress()) {
                throw new IllegalArgumentException(
                        "cluster.host is " + host + ": give the one address at which the other nodes reach this node");
            }
            return address.getHostAddress();
        } catch (UnknownHostException e) {
            return host;
        }
    }
}
