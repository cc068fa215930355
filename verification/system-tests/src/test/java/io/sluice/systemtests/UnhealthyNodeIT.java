package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.chaos.disk.DiskOrder;
import io.sluice.benchmark.chaos.disk.FaultyFiles;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNodeSpec;
import io.sluice.local.NodeLauncher;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three child JVMs whose disks obey orders, and which reach each other's Raft and bus ports through relays. */
@Timeout(360)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class UnhealthyNodeIT {
    /** Places in {@code id=host:raftPort:gridPort:busPort}. */
    private static final int RAFT = 1;

    private static final int BUS = 3;
    private static final Map<Route, Relay> RELAYS = new ConcurrentHashMap<>();

    @TempDir
    static Path dir;

    private static Vertx vertx;
    private static TestCluster cluster;

    private record Route(int from, int to, int port) {}

    @BeforeAll
    static void start() throws IOException {
        vertx = Vertx.vertx();
        LocalCluster.Spec spec = TestCluster.spec(
                        3, dir.resolve("data"), "--node-max-stall-ms=15s", TestCluster.LEADERS_STAY)
                .withJvmFlags(List.of("-Dsluice.fileLayer=" + FaultyFiles.class.getName()));
        cluster = new TestCluster(LocalCluster.start(spec, Duration.ofSeconds(120), UnhealthyNodeIT::launch));
    }

    private static Process launch(LocalNodeSpec spec, Path logFile) throws IOException {
        List<String> flags = new ArrayList<>(spec.flags());
        int self = flags.get(flags.indexOf("--node-id") + 1).charAt(1) - '1';
        int flag = flags.indexOf("--cluster-nodes") + 1;
        String[] members = flags.get(flag).split(",");
        for (int other : List.of(TestCluster.after(self, 1), TestCluster.after(self, 2))) {
            String[] parts = members[other].split(":");
            for (int port : List.of(RAFT, BUS)) {
                Relay relay = Eventually.answered(() -> new Relay(vertx, Integer.parseInt(parts[port])));
                RELAYS.put(new Route(self, other, port), relay);
                parts[port] = String.valueOf(relay.port());
            }
            members[other] = String.join(":", parts);
        }
        flags.set(flag, String.join(",", members));
        List<String> prefix = List.of("env", DiskOrder.VARIABLE + "=" + orders(self));
        URL faultyFiles =
                FaultyFiles.class.getProtectionDomain().getCodeSource().getLocation();
        String classPath = spec.classPath() + File.pathSeparator + Path.of(URI.create(faultyFiles.toString()));
        return NodeLauncher.CHILD.launch(
                new LocalNodeSpec(classPath, spec.heap(), spec.data(), spec.jvmFlags(), flags, prefix), logFile);
    }

    private static Path orders(int node) {
        return dir.resolve("disk-" + node);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        vertx.close();
    }

    @BeforeEach
    void heal() throws Exception {
        RELAYS.values().forEach(relay -> relay.block(false));
        cluster.heal();
        Eventually.holds(() -> !get(0, "/v1/cluster").contains("\"ailments\":[\""), () -> "a node stays unhealthy");
    }

    /** The flood's leader has a fast disk and serves no light tenant, unless it happens to lead both shards. */
    @Test
    @Order(0)
    void leaderOfAFloodThrottlesItForTheDisksOfItsFollowers() throws Exception {
        String key = cluster.onboard(0, "flood", "orders/created");
        try (Load light = Load.of(cluster, "light")) {
            TestNode.move(cluster.node(0), "flood", "orders", 0);
            TestNode.move(cluster.node(0), "light", "orders", 1);
            // Apply time counts against a tenant's allowance. On a busy machine, a weight of 1 would make it heavy.
            cluster.admin(0, "PATCH", "/v1/tenants/light", "{\"weight\": 100}");
            light.consumeOn(light.leader(0)).produceOn(light.leader(0)).passes(100);
            try (SluiceClient client = cluster.connect(cluster.leader(0, "shard-0"), "flood", key)) {
                Publisher flood = Eventually.answered(() -> client.publisher("orders", PublisherOptions.DEFAULT));
                awaitThrottled(flood);
            } finally {
                for (int node = 0; node < TestCluster.SIZE; node++) {
                    new DiskOrder(orders(node)).withdraw();
                }
            }
            light.finish("contended disks");
        }
    }

    /** An election can come at any time, and only the current leader counts entries. */
    private static void awaitThrottled(Publisher flood) {
        AtomicInteger leader = new AtomicInteger();
        Eventually.holds(
                () -> {
                    leader.set(cluster.leader(0, "shard-0"));
                    capDisksOfFollowers(leader.get());
                    return meanEntryBytes(flood, leader.get()) < 128 << 10
                            && shardMetric(leader.get(), "replica_contention_level") > 0.5;
                },
                () -> "the flood is not throttled: " + get(leader.get(), "/metrics"));
    }

    private static void capDisksOfFollowers(int leader) throws IOException {
        for (int node = 0; node < TestCluster.SIZE; node++) {
            new DiskOrder(orders(node)).give(node == leader ? "" : DiskOrder.RATE + 10_000_000);
        }
    }

    /** Publishes 4 MB, and returns the mean size of the log entries that they took. */
    private static double meanEntryBytes(Publisher flood, int leader) throws IOException, InterruptedException {
        double entriesBefore = shardMetric(leader, "entries_total");
        Message message = Message.of(new byte[8_000]);
        for (int i = 0; i < 500; i++) {
            flood.publish("created", message, (sequence, rejection) -> {});
        }
        assertThat(flood.awaitOutcomes(60_000)).isTrue();
        return 4e6 / (shardMetric(leader, "entries_total") - entriesBefore);
    }

    private static double shardMetric(int node, String name) throws IOException {
        return cluster.node(node)
                .admin("GET", "/metrics", "")
                .lines()
                .filter(line -> line.startsWith("sluice_shard_" + name + "{") && line.contains("shard=\"0\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    @ParameterizedTest
    @ValueSource(ints = {RAFT, BUS})
    @Order(1)
    void thirdNodeLeadsWhileAPortIsBlockedInOneDirection(int port) throws Exception {
        try (Load load = Load.of(cluster, "port-" + port)) {
            int leader = load.leader(0);
            int second = TestCluster.after(leader, 1);
            int third = TestCluster.after(leader, 2);
            load.consumeOn(second).produceOn(second).passes(100);

            RELAYS.get(new Route(leader, second, port)).block(true);
            Eventually.holds(
                    () -> load.leader(third) == third && cluster.leader(third, "control") == third,
                    () -> "the node that reaches both does not lead");
            load.passes(500);
            cluster.awaitServing(second);
            awaitText(second, "/metrics", "sluice_node_unhealthy{reason=\"link-cut\"} 1");
            awaitText(third, "/v1/events?kind=node-unhealthy", "blocked to or from n" + (second + 1));
            Load.tell("port blocked: no confirm for " + load.takeLongestGapMs() + " ms");
            load.finish("port blocked");
        }
    }

    @Test
    @Order(2)
    void leaderWhoseFsyncHangsGivesUpItsClientsAndEnds() throws Exception {
        try (Load load = Load.of(cluster, "hung")) {
            int leader = load.leader(0);
            load.consumeOn(leader).produceOn(leader).passes(100);

            new DiskOrder(orders(leader)).give(DiskOrder.SLOW + Integer.MAX_VALUE);
            awaitText(leader, "/readyz", "of the disk has taken more than 5 s");
            load.passes(500);
            Load.tell("fsync hangs: no confirm for " + load.takeLongestGapMs() + " ms");
            load.finish("fsync hangs");
            Eventually.holds(() -> !cluster.node(leader).alive(), () -> "the stalled node does not end");
            assertThat(Files.readString(cluster.node(leader).logFile()))
                    .contains("clients are asked to try other nodes", "lasted longer than node.maxStallMs");
        }
    }

    private static void awaitText(int node, String path, String text) {
        Eventually.holds(
                () -> get(node, path).contains(text), () -> path + " lacks '" + text + "': " + get(node, path));
    }

    private static String get(int node, String path) {
        try {
            return cluster.node(node).admin("GET", path, "");
        } catch (IOException refused) {
            return refused.toString();
        }
    }
}
