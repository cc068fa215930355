package io.sluice.benchmark.messaging;

import io.sluice.benchmark.chaos.disk.DiskOrder;
import io.sluice.benchmark.chaos.disk.FaultyDisks;
import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Cluster;
import io.sluice.client.PublisherOptions;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.local.LocalNodeSpec;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What partitions gain where disks bound the rate, and what they cost where nothing does. */
@Command(
        name = "partitions",
        description = "Compare one queue on three nodes with one node, with rate-limited disks, and measure the CPU"
                + " cost of partitions.")
public final class PartitionsBench implements Callable<Integer> {
    private static final int SIZE_BYTES = 256;
    private static final int NODES = 3;
    private static final PublisherOptions USUAL = PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true);

    /** The usual window would take a capped disk many seconds. */
    private static final PublisherOptions NARROW = USUAL.withWindow(2_048, 1 << 20);

    @Mixin
    private Options options;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--partitions",
            defaultValue = "12",
            description = "number of partitions of the queue (default: ${DEFAULT-VALUE})")
    private int partitions;

    @Option(
            names = "--keys",
            defaultValue = "10000",
            description = "number of message keys, which are used round robin; 0 for none (default: ${DEFAULT-VALUE})")
    private int keyCount;

    @Option(
            names = "--disk-rate",
            defaultValue = "1000000",
            description = "bytes per second that the logs of a rate-limited node may write (default: ${DEFAULT-VALUE})")
    private long diskBytesPerSecond;

    @Option(
            names = "--clients",
            split = ",",
            defaultValue = "java",
            description = "clients that publish to the rate-limited disks: java, node, python (default:"
                    + " ${DEFAULT-VALUE})")
    private List<String> clients = List.of();

    @Mixin
    private Warmup warmup;

    @Option(names = "--only", description = "run only one of the two comparisons: disks or cpu")
    private String only = "";

    @Option(
            names = "--before",
            paramLabel = "CLASSPATH",
            description = "instead, compare a queue without partitions with the node of another build")
    private String before = "";

    /** One of two that are compared. @param script publishes in place of the pair's producer */
    private record Side(
            String name,
            Cluster cluster,
            Pair pair,
            @Nullable ScriptPublisher script) implements AutoCloseable {
        /** Publishes for so long, and waits until all is received. */
        void flood(long ms) throws IOException, InterruptedException {
            if (script == null) {
                pair.sender().flood(ms * 1_000_000);
                pair.settle();
            } else {
                pair.await(script.flood(ms));
            }
        }

        @Override
        public void close() {
            if (script != null) {
                script.close();
            }
            pair.close();
        }
    }

    @Override
    public Integer call() throws Exception {
        if (!List.of("", "disks", "cpu").contains(only)) {
            throw new ParameterException(spec.commandLine(), "--only takes disks or cpu, not '" + only + "'");
        }
        if (!List.of("java", "node", "python").containsAll(clients)) {
            throw new ParameterException(spec.commandLine(), "--clients takes java, node and python, not " + clients);
        }
        if (partitions < 2 || keyCount < 0 || diskBytesPerSecond < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--partitions must be at least 2, --keys at least 0, --disk-rate at least 1");
        }
        if (!before.isEmpty()) {
            compareBuilds();
            return 0;
        }
        if (!only.equals("cpu")) {
            compareClusters();
        }
        if (!only.equals("disks")) {
            compareQueues();
        }
        return 0;
    }

    private void compareClusters() throws Exception {
        Path file = folder("disk-order");
        DiskOrder order = new DiskOrder(file);
        try (Cluster one = capped(1, file);
                Cluster three = capped(NODES, file)) {
            for (String client : clients) {
                try (Side base = open("1 node", one, partitions, NARROW, client);
                        Side other = open(NODES + " nodes", three, partitions, NARROW, client)) {
                    order.give(DiskOrder.RATE + diskBytesPerSecond);
                    compare(
                            client + ", " + partitions + " partitions, disks of " + diskBytesPerSecond / 1e6 + " MB/s",
                            base,
                            other);
                }
            }
        } finally {
            order.withdraw();
        }
    }

    private void compareQueues() throws Exception {
        try (Cluster node = start(node("one"));
                Side base = open("1 partition", node, 1, USUAL, "java");
                Side other = open(partitions + " partitions", node, partitions, USUAL, "java")) {
            compare("one node", base, other);
        }
    }

    private void compareBuilds() throws Exception {
        try (Cluster old = start(Cluster.node(options, "before", before));
                Cluster own = start(node("now"));
                Side base = open("before", old, 1, USUAL, "java");
                Side other = open("this build", own, 1, USUAL, "java")) {
            compare("no partitions", base, other);
        }
    }

    private Path folder(String name) {
        return options.folder()
                .toAbsolutePath()
                .resolve(name + "-" + ProcessHandle.current().pid());
    }

    private LocalNodeSpec node(String name) {
        return Cluster.node(options, name, "");
    }

    private static Cluster start(LocalNodeSpec node) throws IOException {
        return Cluster.start(new LocalCluster.Spec(node, 1, 0));
    }

    private Cluster capped(int nodeCount, Path orderFile) throws IOException {
        LocalCluster.Place place = new LocalCluster.Place(
                LocalCluster.Place.LOOPBACK.host(), List.of("env", DiskOrder.VARIABLE + "=" + orderFile));
        return Cluster.start(new LocalCluster.Spec(FaultyDisks.under(node("capped" + nodeCount)), nodeCount, 0)
                .withFlags(List.of("--log-shards", "" + NODES, "--log-replicas", "1"))
                .withPlaces(Collections.nCopies(nodeCount, place)));
    }

    private Side open(String name, Cluster cluster, int count, PublisherOptions publishing, String client)
            throws IOException {
        String tenant = "bench" + count + client;
        String key = cluster.onboard(tenant, List.of(), new JsonObject());
        JsonObject queue = count == 1 ? new JsonObject() : JsonObject.of("partitions", count);
        // Through each node, so that all of them know the queue before the clients come.
        for (LocalNode node : cluster.nodes().nodes()) {
            node.admin("PUT", "/v1/tenants/" + tenant + "/groups/bench/queues/q", queue.encode());
        }
        Pair.Messages messages = new Pair.Messages(SIZE_BYTES, keyCount, count > 1);
        Pair pair = new Pair(cluster, tenant, key, "q", messages, publishing);
        LocalNode entry = cluster.node(cluster.leader(tenant) + 1);
        return new Side(
                name,
                cluster,
                pair,
                client.equals("java") ? null : new ScriptPublisher(client, entry, tenant, key, messages));
    }

    private void compare(String title, Side base, Side other) throws Exception {
        // In turns too, since each side makes the compiler discard code that it made for the other.
        warmup.run(seconds -> {
            for (Side side : List.of(base, other, base, other)) {
                measure(side, seconds * 500L, new Medians("warm-up"));
            }
        });
        Medians medians = new Medians(title + ", " + SIZE_BYTES + " B, " + keyCount + " keys");
        for (int run = 0; run < options.runs(); run++) {
            medians.beginRun();
            for (Side side : run % 2 == 0 ? List.of(base, other) : List.of(other, base)) {
                measure(side, options.seconds() * 1_000L, medians);
            }
            for (String figure : List.of("messages, ", "server CPU per message, ")) {
                double ratio = medians.last(figure + other.name) / medians.last(figure + base.name);
                medians.add(figure + other.name + " ÷ " + base.name, ratio, Medians::plain);
            }
        }
        base.pair.check();
        other.pair.check();
        Report.print(medians, "lost 0, duplicated 0, out of order within a message key 0");
    }

    private static void measure(Side side, long ms, Medians medians) throws IOException, InterruptedException {
        long earlier = side.pair.receiver().received();
        long cpuNs = side.cluster.cpuNs();
        long startNs = System.nanoTime();
        side.flood(ms);
        double count = (double) (side.pair.receiver().received() - earlier);
        double perSecond = count * 1e9 / (System.nanoTime() - startNs);
        double eachNs = (side.cluster.cpuNs() - cpuNs) / count;
        medians.add("messages, " + side.name, perSecond, Medians::rate);
        medians.add("server CPU per message, " + side.name, eachNs, Medians::micros);
        Report.progress(side.name + ": " + Medians.rate(perSecond) + ", " + Medians.micros(eachNs));
    }
}
