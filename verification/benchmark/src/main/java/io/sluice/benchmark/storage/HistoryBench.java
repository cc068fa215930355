package io.sluice.benchmark.storage;

import io.sluice.benchmark.load.GapSender;
import io.sluice.benchmark.load.Numbered;
import io.sluice.benchmark.measure.LineChart;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.nodes.BackupRunner;
import io.sluice.benchmark.nodes.Cluster;
import io.sluice.benchmark.nodes.NodeFootprint;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.protocol.StartPosition;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What grows with the number of stored single messages. */
@Command(
        name = "history",
        description = "Fill the streams of three nodes with single messages, and measure the cluster at each size. The"
                + " measurements cover the heap, a backup, a restart, a failover, a new replica and a move. The"
                + " benchmark runs once, and needs Linux.")
public final class HistoryBench implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int TENANTS = 4;
    private static final int STREAMS = 5;
    private static final int SIZE_BYTES = 100;
    private static final int PROBE_RATE = 200;
    private static final int ROUND_MESSAGES = 20_000;
    private static final int MAX_LAG_ENTRIES = 100;
    private static final int REST_SECONDS = 40;
    private static final long PATIENCE_MS = 900_000;

    @Mixin
    private Options options;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--messages",
            split = ",",
            defaultValue = "2000000,20000000",
            description = "the numbers of messages at which to measure, in ascending order (default: ${DEFAULT-VALUE})")
    private List<Long> sizes = List.of();

    @Option(names = "--launcher", description = "the script that takes the backups (default: ${DEFAULT-VALUE})")
    private String launcher = "./sluice";

    private final Map<String, List<String>> rows = new LinkedHashMap<>();
    private final List<String> keys = new ArrayList<>();
    private long perStream;
    private int probeCount;

    private interface Step {
        void run() throws Exception;
    }

    @Override
    public Integer call() throws Exception {
        if (sizes.get(0) < TENANTS * STREAMS
                || !sizes.equals(sizes.stream().sorted().toList())) {
            throw new ParameterException(
                    spec.commandLine(), "--messages must be in ascending order, and begin with at least 20");
        }
        try (Cluster cluster = Cluster.start(options, NODES)) {
            for (int tenant = 0; tenant < TENANTS; tenant++) {
                keys.add(cluster.onboard("t" + tenant, List.of(), new JsonObject()));
                for (int stream = 0; stream < STREAMS; stream++) {
                    define(cluster, tenant, "s" + stream, JsonObject.of("form", "stream", "maxAgeMs", 604_800_000));
                }
            }
            for (long size : sizes) {
                fill(cluster, size / (TENANTS * STREAMS));
                measure(cluster);
            }
        }
        List<String> table = new ArrayList<>(List.of(
                "| stored messages | "
                        + String.join(
                                " | ", sizes.stream().map("%,d"::formatted).toList()) + " |",
                "|---|" + "---|".repeat(sizes.size())));
        rows.forEach((title, cells) -> table.add("| " + title + " | " + String.join(" | ", cells) + " |"));
        Report.print(table, "After its move, each stream of one tenant was replayed, and each message checked.");
        return 0;
    }

    private static void define(Cluster cluster, int tenant, String queue, JsonObject definition) throws IOException {
        cluster.node(0).admin("PUT", "/v1/tenants/t" + tenant + "/groups/bench/queues/" + queue, definition.encode());
    }

    /** Neighbours in the log are of different streams, so that no two messages of a stream are adjacent. */
    private void fill(Cluster cluster, long target) throws Exception {
        AtomicReference<Object> refusal = new AtomicReference<>();
        PublisherOptions singly =
                PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true).withBatch(STREAMS, 1 << 16);
        List<SluiceClient> clients = new ArrayList<>();
        List<Publisher> publishers = new ArrayList<>();
        for (int tenant = 0; tenant < TENANTS; tenant++) {
            clients.add(cluster.client(cluster.leader("t" + tenant), "t" + tenant, keys.get(tenant)));
            publishers.add(clients.get(tenant).publisher("bench", singly));
        }
        for (; perStream < target && refusal.get() == null; perStream++) {
            for (int i = 0; i < TENANTS * STREAMS; i++) {
                publishers
                        .get(i / STREAMS)
                        .publish(
                                "s" + i % STREAMS,
                                Numbered.message(SIZE_BYTES, perStream, i),
                                (sequence, rejection) -> {
                                    if (rejection != null) {
                                        refusal.set(rejection);
                                    }
                                });
            }
            if (perStream % (5L * ROUND_MESSAGES) == 0) {
                Report.progress("%,d messages".formatted(perStream * TENANTS * STREAMS));
            }
        }
        for (Publisher publisher : publishers) {
            if (!publisher.awaitOutcomes(PATIENCE_MS) || refusal.get() != null) {
                throw new IllegalStateException("not all messages were confirmed; refusal: " + refusal.get());
            }
        }
        clients.forEach(SluiceClient::close);
        TimeUnit.SECONDS.sleep(REST_SECONDS);
        await(() -> sum(cluster, "sluice_shard_consolidation_due_bytes") == 0);
    }

    private static double sum(Cluster cluster, String metric) throws IOException {
        double sum = 0;
        for (LocalNode node : cluster.nodes().nodes()) {
            sum += Server.metric(node, metric, "");
        }
        return sum;
    }

    private void measure(Cluster cluster) throws Exception {
        Path folder = options.folder()
                .toAbsolutePath()
                .resolve("backups-" + ProcessHandle.current().pid());
        try (BackupRunner backups = new BackupRunner(launcher, folder)) {
            time("full backup", () -> backups.take(cluster.node(0)));
            add("size of the backup", Server.diskBytes(folder) / 1e6, "MB");
        }
        add("stored", sum(cluster, "sluice_storage_bytes") / 1e6, "MB");
        add(
                "heap account for the backlog",
                Server.metric(cluster.node(0), "sluice_heap_held_bytes", "backlog") / 1e6,
                "MB");
        add("newest snapshots, soon after the last publish", new NodeFootprint(cluster.node(0)).snapshotMb(), "MB");
        add("disk of a node at that time", new NodeFootprint(cluster.node(0)).diskMb(), "MB");
        // Node 0 answers the questions, so the others are killed.
        time("restart after kill -9, until it has caught up", () -> restart(cluster, 1));
        add("live heap after the restart", new NodeFootprint(cluster.node(1)).liveHeapMb(), "MB");
        probed(cluster, "longest pause of confirms in a failover", () -> restart(cluster, cluster.leader("t0")));
        cluster.nodes().kill(2);
        cluster.nodes().wipe(2);
        time("a node with an empty disk catches up", () -> {
            cluster.nodes().start(2, List.of("--replace"));
            awaitCaughtUp(cluster, 2);
        });
        probed(
                cluster,
                "longest pause of confirms in the move",
                () -> time("move of a group with a quarter of the messages", () -> move(cluster)));
        time("replay of that group", () -> replay(cluster));
        add("newest snapshots at the end", new NodeFootprint(cluster.node(0)).snapshotMb(), "MB");
    }

    private static void restart(Cluster cluster, int node) throws Exception {
        cluster.nodes().kill(node);
        cluster.nodes().start(node);
        awaitCaughtUp(cluster, node);
    }

    private static void awaitCaughtUp(Cluster cluster, int node) throws Exception {
        await(() -> cluster.lagEntries(node) <= MAX_LAG_ENTRIES);
    }

    private static void move(Cluster cluster) throws Exception {
        String path = "/v1/tenants/t0/groups/bench";
        Callable<Integer> shard = () -> new JsonObject(cluster.node(0).admin("GET", path, "")).getInteger("shard");
        int to = 1 - shard.call();
        cluster.node(0).admin("POST", path + "/move", JsonObject.of("shard", to).encode());
        await(() -> shard.call() == to);
    }

    /** Runs a step while a client publishes to the first tenant's group. */
    private void probed(Cluster cluster, String title, Step step) throws Exception {
        String queue = "probe" + probeCount++;
        define(cluster, 0, queue, new JsonObject());
        int beside = (cluster.leader("t0") + 1) % NODES;
        try (GapSender probe = new GapSender(
                cluster.client(beside, "t0", keys.get(0)),
                cluster.client(beside, "t0", keys.get(0)),
                queue,
                PROBE_RATE)) {
            probe.awaitConfirms(PROBE_RATE);
            probe.takeLongestGapNs();
            step.run();
            probe.awaitConfirms(PROBE_RATE);
            add(title, probe.takeLongestGapNs() / 1e9, "s");
            probe.finish();
        }
    }

    private void replay(Cluster cluster) throws Exception {
        ConsumerOptions reading = ConsumerOptions.DEFAULT
                .withPrefetch(ROUND_MESSAGES, 16 << 20)
                .withCallbacksOnEventLoop(true)
                .withStart(StartPosition.EARLIEST);
        try (SluiceClient client = cluster.client(cluster.leader("t0"), "t0", keys.get(0))) {
            for (int stream = 0; stream < STREAMS; stream++) {
                int own = stream;
                AtomicLong next = new AtomicLong();
                CompletableFuture<Long> done = new CompletableFuture<>();
                var consumer = client.batchConsumer("bench/s" + stream, reading, batch -> {
                    batch.forEach(each -> {
                        if (Numbered.number(each.bodyView()) != next.getAndIncrement()
                                || Numbered.intendedNs(each.bodyView()) != own
                                || each.offset() != next.get()) {
                            done.completeExceptionally(
                                    new IllegalStateException("offset " + each.offset() + " is wrong"));
                        }
                    });
                    batch.ackAll();
                    if (next.get() == perStream) {
                        done.complete(perStream);
                    }
                });
                try (consumer) {
                    done.get(PATIENCE_MS, TimeUnit.MILLISECONDS);
                }
            }
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long deadlineMs = System.currentTimeMillis() + PATIENCE_MS;
        while (!condition.call()) {
            if (System.currentTimeMillis() > deadlineMs) {
                throw new IOException("a step did not end within " + PATIENCE_MS / 60_000 + " minutes");
            }
            Thread.sleep(100);
        }
    }

    private void time(String title, Step step) throws Exception {
        long startNs = System.nanoTime();
        step.run();
        add(title, (System.nanoTime() - startNs) / 1e9, "s");
    }

    private void add(String title, double value, String unit) {
        String cell = LineChart.number(value) + " " + unit;
        rows.computeIfAbsent(title, first -> new ArrayList<>()).add(cell);
        Report.progress(title + ": " + cell);
    }
}
