package io.sluice.benchmark.limits;

import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.nodes.Bed;
import io.sluice.benchmark.nodes.Cluster;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How much of its rate does a tenant get through one node, while the cores are so busy that the grid answers late? */
@Command(
        name = "overload",
        description = "Measure tenants that exceed their rate limit at one of three nodes, while other threads keep"
                + " all cores busy.")
final class OverloadedLimitsBench implements Callable<Integer> {
    private static final int SIZE = 3;

    /** Their buckets lie on different members of the grid. */
    private static final int TENANTS = 6;

    private static final double OFFERED = 2;
    private static final long SPEND_BURST_MS = 6_000;

    @Mixin
    private Options options;

    @Option(
            names = "--rate",
            defaultValue = "50",
            description = "each tenant's publish.messagesPerSecond (default: ${DEFAULT-VALUE})")
    private long perSecond;

    @Option(
            names = "--busy",
            defaultValue = "16",
            description = "number of busy threads per core (default: ${DEFAULT-VALUE})")
    private int busyPerCore;

    @Option(names = "--before", paramLabel = "CLASSPATH", description = "also measure the nodes of another build")
    private String before = "";

    private final List<String> table = new ArrayList<>();
    private volatile boolean busy;

    @Override
    public Integer call() throws Exception {
        table.add("| build | over the rate | lowest tenant | mean | highest | without a limit | late settlements |");
        table.add("|---|---|---|---|---|---|---|");
        if (!before.isEmpty()) {
            measure("before", before);
        }
        measure("this", "");
        try (Server alone = Server.start(options)) {
            measure("a node alone", alone, alone::client);
        }
        Report.print(table, "confirmed of " + perSecond + " msg/s; " + busyPerCore + " busy threads for each core");
        return 0;
    }

    private void measure(String build, String classPath) throws Exception {
        try (Cluster cluster = Cluster.start(new LocalCluster.Spec(Cluster.node(options, build, classPath), SIZE, 0))) {
            measure(build, cluster, (tenant, key) -> cluster.client(0, tenant, key));
        }
    }

    private void measure(String build, Bed bed, BiFunction<String, String, SluiceClient> clients) throws Exception {
        List<PacedSender> senders = new ArrayList<>();
        try {
            for (int i = 0; i <= 2 * TENANTS; i++) {
                JsonObject limits = new JsonObject();
                if (i < 2 * TENANTS) {
                    limits.put("publish.messagesPerSecond", perSecond).put("overRate", i < TENANTS ? "pace" : "reject");
                }
                senders.add(new PacedSender(clients.apply("t" + i, bed.onboard("t" + i, List.of("q"), limits))));
                senders.get(i).offer(OFFERED * perSecond);
            }
            Thread.sleep(SPEND_BURST_MS);
            overload(build, bed, senders);
        } finally {
            busy = false;
            senders.forEach(sender -> sender.offer(0));
            senders.forEach(PacedSender::close);
        }
    }

    private void overload(String build, Bed bed, List<PacedSender> senders) throws Exception {
        long lateBefore = lateSettlements(bed);
        long[] first = senders.stream().mapToLong(PacedSender::confirmed).toArray();
        long startNs = System.nanoTime();
        busy = true;
        for (int i = 0; i < busyPerCore * Runtime.getRuntime().availableProcessors(); i++) {
            new Thread(this::compute, "busy").start();
        }
        Thread.sleep(options.seconds() * 1_000L);
        double allowed = perSecond * (System.nanoTime() - startNs) / 1e9;
        double[] percent = IntStream.range(0, senders.size())
                .mapToDouble(i -> 100 * (senders.get(i).confirmed() - first[i]) / allowed)
                .toArray();
        busy = false;
        long late = lateSettlements(bed) - lateBefore;
        for (int from : new int[] {0, TENANTS}) {
            var tenants = Arrays.stream(percent, from, from + TENANTS).summaryStatistics();
            table.add(String.format(
                    Locale.ROOT,
                    "| %s | %s | %.0f %% | %.0f %% | %.0f %% | %.0f %% | %d |",
                    build,
                    from == 0 ? "paced" : "refused",
                    tenants.getMin(),
                    tenants.getAverage(),
                    tenants.getMax(),
                    percent[2 * TENANTS],
                    late));
            Report.progress(table.get(table.size() - 1));
        }
    }

    private void compute() {
        while (busy) {
            Thread.onSpinWait();
        }
    }

    private static long lateSettlements(Bed bed) throws IOException {
        return (long) Server.metric(bed.node(0), "sluice_limits_grid_failures_total", "");
    }
}
