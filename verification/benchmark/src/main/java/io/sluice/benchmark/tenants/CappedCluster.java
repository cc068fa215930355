package io.sluice.benchmark.tenants;

import io.sluice.benchmark.chaos.disk.DiskOrder;
import io.sluice.benchmark.chaos.disk.FaultyDisks;
import io.sluice.benchmark.load.ClientFlood;
import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.load.RateLimitedTenant;
import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.ClientLoop;
import io.sluice.benchmark.nodes.Cluster;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.VertxSluice;
import io.sluice.local.LocalCluster;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A light tenant beside floods, on three nodes whose disks are capped. One node leads the floods' shard, and another
 * node leads the light tenant's shard. Clients connect to the leader of their shard, so the tenants share only the
 * disks and the machine's cores. Each run has a new cluster.
 */
final class CappedCluster implements Measurement {
    private static final int NODE_COUNT = 3;
    private static final int FLOOD_COUNT = 4;
    private static final int FLOOD_BODY_BYTES = 1_024;
    private static final int FLOOD_IN_FLIGHT = 2_048;
    private static final int FLOOD_SHARD = 0;
    private static final int LIGHT_SHARD = 1;
    private static final String LIGHT = "light";
    private static final int LIGHT_BODY_BYTES = 256;
    private static final double LIGHT_PER_SECOND = 200;

    /** Well above the 4 MB/s within which the floods would be light, and well below what two cores can replicate. */
    private static final long DISK_BYTES_PER_SECOND = 10_000_000;

    private static final long SECOND_NS = 1_000_000_000;
    private static final long FLOODS_ALONE_MS = 4_000;
    private static final long POLL_MS = 100;
    private static final int MAX_POLLS = 600;

    /** Leaders that have stayed for this long are on their preferred nodes, since they move there within a second. */
    private static final int STABLE_POLLS = 30;

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        for (int run = 0; run < options.runs(); run++) {
            medians.beginRun();
            Vertx vertx = ClientLoop.start();
            try (Cluster cluster = start(options)) {
                new Run(cluster, vertx, medians).measure(options.seconds(), warmup);
            } finally {
                vertx.close();
            }
            Report.progress("run " + (run + 1) + " of " + options.runs() + ": p99 "
                    + Medians.millis(medians.last("beside the floods p99")) + ", alone "
                    + Medians.millis(medians.last("alone p99")) + ", flags of the nodes' JVMs " + options.jvmFlags());
        }
    }

    private static Cluster start(Options options) throws IOException {
        Path order = Files.createDirectories(options.folder()).toAbsolutePath().resolve("disk-order");
        new DiskOrder(order).give(DiskOrder.RATE + DISK_BYTES_PER_SECOND);
        LocalCluster.Place place = new LocalCluster.Place(
                LocalCluster.Place.LOOPBACK.host(), List.of("env", DiskOrder.VARIABLE + "=" + order));
        return Cluster.start(
                new LocalCluster.Spec(FaultyDisks.under(Cluster.node(options, "capped", "")), NODE_COUNT, 0)
                        .withFlags(List.of("--cluster-balance-after-ms", "1000"))
                        .withPlaces(Collections.nCopies(NODE_COUNT, place)));
    }

    /** The measurements on one cluster. */
    private record Run(Cluster cluster, Vertx vertx, Medians medians) {
        void measure(int seconds, Warmup warmup) throws Exception {
            String key = onboard(LIGHT, LIGHT_SHARD);
            List<RateLimitedTenant> tenants = new ArrayList<>();
            for (int i = 0; i < FLOOD_COUNT; i++) {
                tenants.add(new RateLimitedTenant(cluster, vertx, "flood" + i, onboard("flood" + i, FLOOD_SHARD)));
            }
            Leaders leaders = awaitDistinctLeaders();
            List<ClientFlood> floods =
                    tenants.stream().map(each -> flood(each, leaders.floods)).toList();
            Thread.sleep(FLOODS_ALONE_MS);
            measureFloods("floods alone", leaders, () -> Thread.sleep(FLOODS_ALONE_MS));
            try (Pair light = Pair.at(cluster, leaders.light, LIGHT, key, LIGHT_BODY_BYTES)) {
                warmup.run(length -> light.sender().steady(LIGHT_PER_SECOND, length * SECOND_NS));
                measureFloods("floods", leaders, () -> measureLight(light, "beside the floods", seconds));
                addLevels(leaders.floods);
                floods.forEach(ClientFlood::close);
                light.sender().steady(LIGHT_PER_SECOND, 2 * SECOND_NS);
                measureLight(light, "alone", Math.max(1, seconds / 2));
                light.check();
            }
            if (!leaders().equals(leaders)) {
                throw new IllegalStateException("a leader changed during the run; repeat it on an idle machine");
            }
            for (String figure : List.of("p50", "p99")) {
                double ratio = medians.last("beside the floods " + figure) / medians.last("alone " + figure);
                medians.add(figure + " beside the floods ÷ alone", ratio, Medians::plain);
            }
        }

        private String onboard(String tenant, int shard) throws IOException, InterruptedException {
            String key = cluster.onboard(tenant, List.of("q"), new JsonObject());
            String path = "/v1/tenants/" + tenant + "/groups/bench";
            for (int poll = 0; new JsonObject(cluster.node(0).admin("GET", path, "")).getInteger("shard") != shard; ) {
                if (poll == 0) {
                    cluster.node(0)
                            .admin(
                                    "POST",
                                    path + "/move",
                                    JsonObject.of("shard", shard).encode());
                }
                pause(poll++, "the group of " + tenant + " did not move to shard " + shard);
            }
            return key;
        }

        private Leaders awaitDistinctLeaders() throws InterruptedException {
            Leaders last = leaders();
            int stableCount = 0;
            for (int poll = 0; stableCount < STABLE_POLLS; poll++) {
                pause(poll, "the two shards did not get different leaders");
                Leaders now = leaders();
                stableCount = now.equals(last) && now.floods != now.light ? stableCount + 1 : 0;
                last = now;
            }
            return last;
        }

        private static void pause(int poll, String failure) throws InterruptedException {
            if (poll >= MAX_POLLS) {
                throw new IllegalStateException(failure);
            }
            Thread.sleep(POLL_MS);
        }

        private Leaders leaders() {
            return new Leaders(cluster.leader("flood0"), cluster.leader(LIGHT));
        }

        /** Starts a producer, and a consumer that keeps the backlog steady. */
        private ClientFlood flood(RateLimitedTenant target, int node) {
            ClientOptions client = ClientOptions.builder()
                    .seeds(cluster.node(node).tcp())
                    .tenant(target.tenant())
                    .key(target.key())
                    .name("bench")
                    .build();
            ConsumerOptions consuming =
                    ConsumerOptions.DEFAULT.withPrefetch(10_000, 8 << 20).withCallbacksOnEventLoop(true);
            VertxSluice.connect(vertx, client).batchConsumer("bench/q", consuming, batch -> batch.ackAll());
            return new ClientFlood(target, node, FLOOD_IN_FLIGHT, FLOOD_BODY_BYTES).start();
        }

        private void measureLight(Pair light, String when, int seconds) throws InterruptedException {
            light.settle();
            light.receiver().latency().reset();
            light.sender().steady(LIGHT_PER_SECOND, seconds * SECOND_NS);
            light.settle();
            medians.addPercentiles(when, light.receiver().latency());
        }

        private void measureFloods(String name, Leaders leaders, Warmup.Round during) throws Exception {
            double loggedBefore = loggedBytes(leaders.floods);
            long cpuBeforeNs = cluster.cpuNs();
            long startNs = System.nanoTime();
            during.run();
            double logged = loggedBytes(leaders.floods) - loggedBefore;
            double tookNs = (double) (System.nanoTime() - startNs);
            medians.add(
                    name + ": share of a disk", logged * SECOND_NS / tookNs / DISK_BYTES_PER_SECOND, Medians::percent);
            medians.add(name + ": busy cores of all nodes", (cluster.cpuNs() - cpuBeforeNs) / tookNs, Medians::plain);
        }

        /** The levels show whether the floods' leader throttles them for the cores or for the disks. */
        private void addLevels(int node) throws IOException {
            String metrics = cluster.node(node).admin("GET", "/metrics", "");
            medians.add(
                    "contention level of the cores",
                    Server.sum(metrics, "sluice_contention_level", ""),
                    Medians::plain);
            medians.add(
                    "contention level of the disks",
                    Server.sum(metrics, "sluice_shard_replica_contention_level", "shard=\"" + FLOOD_SHARD + '"'),
                    Medians::plain);
        }

        private double loggedBytes(int node) throws IOException {
            return Server.metric(cluster.node(node), "sluice_shard_entry_bytes_total", "shard=\"" + FLOOD_SHARD + '"');
        }
    }

    /** The numbers of the nodes that lead the two shards. */
    private record Leaders(int floods, int light) {}
}
