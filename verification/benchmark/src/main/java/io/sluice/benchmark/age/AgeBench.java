package io.sluice.benchmark.age;

import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.nodes.BackupRunner;
import io.sluice.benchmark.nodes.Bed;
import io.sluice.benchmark.nodes.Cluster;
import io.sluice.benchmark.nodes.NodeFootprint;
import io.sluice.benchmark.nodes.Server;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Whether a platform's footprint and latency level off while its retentions turn over. */
@Command(
        name = "age",
        description = "Plot a node's resource use over a long time. Many tenants send single messages through six"
                + " protocols. Meanwhile retention removes messages, clients reconnect, consumers are down, backups"
                + " run and nodes restart. Test tenants and clients with fresh names come and go."
                + " The benchmark runs once, and needs Linux.")
public final class AgeBench implements Callable<Integer> {
    static final int PROTOCOL_COUNT = 6;

    private static final String HELD = "sluice_heap_held_bytes";
    private static final int SAMPLES_PER_PERIOD = 5;
    private static final int MIN_QUEUES = 3;
    private static final int MIN_PERIOD_SECONDS = 60;
    private static final int PAUSE_SECONDS = 3;
    private static final double STEADY = 1.1;
    private static final double FLUCTUATING = 1.3;
    private static final double NOISY = 2;

    /** A run shows a trend only if the longest retention has turned over so often. */
    private static final int JUDGED_PERIODS = 4;

    /** A period holds a thousandth of a week's messages, so the log's sizes and times shrink too. */
    private static final List<String> SCALED = List.of(
            "--log-consolidate-after-ms=2s",
            "--log-consolidate-runs=128",
            "--log-segment-bytes=2MB",
            "--log-max-entry-bytes=768KB",
            "--gateway-max-frame-bytes=512KB",
            "--log-snapshot-log-bytes=16MB",
            "--log-catch-up-log-bytes=64MB");

    @Mixin
    private Options options;

    @Spec
    private CommandSpec spec;

    @Option(names = "--minutes", defaultValue = "30", description = "duration of the run (default: ${DEFAULT-VALUE})")
    private int minutes;

    @Option(
            names = "--nodes",
            defaultValue = "1",
            description = "number of nodes: 1, or 3 or more (default: ${DEFAULT-VALUE})")
    private int nodeCount;

    @Option(names = "--tenants", defaultValue = "200", description = "number of tenants (default: ${DEFAULT-VALUE})")
    private int tenantCount;

    @Option(names = "--queues", defaultValue = "20", description = "queues per tenant (default: ${DEFAULT-VALUE})")
    private int queueCount;

    @Option(
            names = "--connections",
            defaultValue = "10",
            description = "connections per tenant (default: ${DEFAULT-VALUE})")
    private int connectionCount;

    @Option(
            names = "--rate",
            defaultValue = "1000",
            description = "messages per second of all tenants together (default: ${DEFAULT-VALUE})")
    private double perSecond;

    @Option(
            names = "--period",
            defaultValue = "300",
            description = "number of seconds that simulate a week (default: ${DEFAULT-VALUE})")
    private int periodSeconds;

    @Option(
            names = "--test-tenants",
            defaultValue = "50",
            description = "tenants that are onboarded, used and deleted in each period (default: ${DEFAULT-VALUE})")
    private int testTenantCount;

    @Option(
            names = "--fresh-clients",
            defaultValue = "600",
            description = "clients in each period that use a new name once (default: ${DEFAULT-VALUE})")
    private int freshClientCount;

    @Option(names = "--java-only", description = "all tenants use the Java client, which needs the fewest threads")
    private boolean javaOnly;

    @Option(names = "--undisturbed", description = "run without backups and restarts")
    private boolean undisturbed;

    @Option(names = "--unscaled", description = "use the default log settings instead of smaller values")
    private boolean unscaled;

    @Option(names = "--plot", description = "the SVG file (default: age-NODES.svg in --folder)")
    private Path plot = Path.of("");

    @Option(names = "--launcher", description = "the script that takes the backups (default: ${DEFAULT-VALUE})")
    private String launcher = "./sluice";

    private final AgeFigures figures = new AgeFigures();

    @Override
    public Integer call() throws Exception {
        if (tenantCount < 1
                || perSecond <= 0
                || queueCount < MIN_QUEUES
                || connectionCount < AgeTenant.ACTIVE_CONNECTIONS
                || periodSeconds < MIN_PERIOD_SECONDS
                || 60L * minutes < periodSeconds) {
            throw new ParameterException(
                    spec.commandLine(),
                    "give at least 1 tenant, a positive --rate, 3 queues, 3 connections, a --period of 60, and"
                            + " --minutes for one period");
        }
        var shape = new AgePlatform.Shape(
                tenantCount,
                queueCount,
                connectionCount,
                perSecond,
                1_000L * periodSeconds,
                testTenantCount,
                freshClientCount);
        try (Cluster cluster = Cluster.start(nodes());
                AgePlatform platform = new AgePlatform(cluster.nodes(), shape)) {
            platform.start(
                    javaOnly
                            ? List.of(new AgeBinary())
                            : List.of(
                                    new AgeBinary(),
                                    new AgeKafka(),
                                    new AgeRabbit(),
                                    new AgeMqtt(),
                                    new AgeJms(),
                                    new AgeSqs()));
            ExecutorService operator = Executors.newSingleThreadExecutor();
            Object turn = new Object();
            try {
                Future<?> disturbing = operator.submit(() -> undisturbed ? null : disturb(platform, turn));
                sample(platform, turn);
                disturbing.get();
            } finally {
                operator.shutdownNow();
            }
            return report(platform);
        }
    }

    private LocalCluster.Spec nodes() {
        return Cluster.spec(options, nodeCount)
                .withFlags(List.of("--amqp-port=0", "--mqtt-port=0", "--kafka-port=0"))
                .withFlags(unscaled ? List.of() : SCALED)
                // The state of an ended client expires after a week.
                .withFlags(List.of(
                        "--groups-producer-expiry-ms=" + periodSeconds + "s",
                        "--groups-expiry-consumer-group-ms=" + periodSeconds + "s",
                        "--groups-expiry-session-ms=" + periodSeconds + "s"))
                .withJvmFlags(List.of("-XX:+AlwaysPreTouch"));
    }

    /**
     * Takes a backup in each period. A restart would hide a leak, so the node that is measured restarts only if it is
     * alone, and then only in the first third.
     */
    private Object disturb(AgePlatform platform, Object turn) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        Path folder = options.folder()
                .toAbsolutePath()
                .resolve("backups-" + ProcessHandle.current().pid());
        try (BackupRunner backups = new BackupRunner(launcher, folder)) {
            for (int period = 0; (period + 1L) * periodSeconds <= 60L * minutes; period++) {
                sleepUntil(startNs, (period + 0.3) * periodSeconds);
                backups.take(platform.nodes().node(0));
                sleepUntil(startNs, (period + 0.7) * periodSeconds);
                if (nodeCount > 1 || 3L * period * periodSeconds < 60L * minutes) {
                    // A sample pauses the node, which must not count as recovery.
                    synchronized (turn) {
                        platform.restart(nodeCount > 1 ? 1 + period % (nodeCount - 1) : 0);
                        platform.awaitRecovery();
                    }
                }
            }
        }
        return turn;
    }

    private static void sleepUntil(long startNs, double seconds) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(startNs + (long) (seconds * 1e9) - System.nanoTime());
    }

    private void sample(AgePlatform platform, Object turn) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        double stepSeconds = (double) periodSeconds / SAMPLES_PER_PERIOD;
        for (int step = 1; step * stepSeconds <= 60L * minutes; step++) {
            if (System.nanoTime() - startNs > step * stepSeconds * 1e9) {
                // A restart has delayed the sample before this one, so there is nothing to measure.
                continue;
            }
            platform.latencies().reset();
            long fromNs = System.nanoTime();
            long fromMs = System.currentTimeMillis();
            LocalNode before = platform.nodes().node(0);
            long cpuBeforeNs = before.alive() ? before.cpuNs() : 0;
            sleepUntil(startNs, step * stepSeconds);
            synchronized (turn) {
                LocalNode node = platform.nodes().node(0);
                double cpuNs = node.cpuNs() - (node.equals(before) ? cpuBeforeNs : 0);
                figures.begin(step * stepSeconds / 60, platform.hasRestartedSince(fromMs));
                measure(platform, node, cpuNs / (System.nanoTime() - fromNs));
            }
            Report.progress(figures.lastSample() + "; " + platform.failures());
            // Measuring the heap pauses the node, which must not count as its latency.
            TimeUnit.SECONDS.sleep(PAUSE_SECONDS);
        }
    }

    private void measure(AgePlatform platform, LocalNode node, double cores) throws IOException, InterruptedException {
        double p99Ms = platform.latencies().getIntervalHistogram().getValueAtPercentile(99) / 1e6;
        NodeFootprint footprint = new NodeFootprint(node);
        double storedMb = 0;
        for (LocalNode each : platform.nodesFrom(0)) {
            try {
                storedMb += Server.metric(each, "sluice_storage_bytes", "") / 1e6;
            } catch (IOException killed) {
                // The node that follows it as the leader counts its shards.
            }
        }
        double diskMb = footprint.diskMb();
        figures.add("live heap, MB", footprint.liveHeapMb(), STEADY);
        String metrics = node.admin("GET", "/metrics", "");
        figures.add("heap account, MB", Server.sum(metrics, HELD, "") / 1e6, STEADY);
        figures.add("producers, MB", Server.sum(metrics, HELD, "use=\"producers\"") / 1e6, STEADY);
        figures.add("subscriptions, MB", Server.sum(metrics, HELD, "use=\"subscriptions\"") / 1e6, STEADY);
        figures.addLimit(
                "a tenant's heap limit, MB", Server.sum(metrics, "sluice_heap_tenant_limit_bytes", "") / 1e6, STEADY);
        figures.add("native memory, MB", footprint.nativeMb(heapBytes()), STEADY);
        figures.add("open files", (double) footprint.openFileCount(), STEADY);
        figures.add("threads", (double) footprint.threadCount(), STEADY);
        figures.add("snapshots, MB", footprint.snapshotMb(), STEADY);
        figures.add("disk, MB", diskMb, FLUCTUATING);
        figures.add("disk ÷ stored bytes", storedMb < 1 ? 0 : diskMb / storedMb, FLUCTUATING);
        figures.add("publish to consume p99, ms", p99Ms, NOISY);
        figures.add("cores", cores, FLUCTUATING);
    }

    private long heapBytes() {
        String heap = options.heap();
        int shift = 10 * (1 + "kmg".indexOf(Character.toLowerCase(heap.charAt(heap.length() - 1))));
        return Long.parseLong(heap.replaceAll("\\D", "")) << shift;
    }

    private int report(AgePlatform platform) throws IOException, InterruptedException {
        AgeQueue.Tally tally = platform.drain();
        String setting = "%s%d tenants with %d queues and %d connections each, %.0f msg/s, a period of %d s"
                .formatted(Bed.title(nodeCount), tenantCount, queueCount, connectionCount, perSecond, periodSeconds);
        Path file = plot.toString().isEmpty() ? options.folder().resolve("age-" + nodeCount + ".svg") : plot;
        Files.writeString(file, figures.svg(setting));
        boolean judged = 60L * minutes >= (long) JUDGED_PERIODS * periodSeconds;
        List<String> drifting = judged ? figures.drifting() : List.of();
        Map<String, Long> failures = platform.failures();
        List<String> tables = new ArrayList<>(platform.recovery().finish());
        tables.addAll(figures.table());
        Report.print(
                tables,
                "%s.%n%s%n%s%nRefused outside of restarts: %s. Still drifting: %s. The plot is in %s."
                        .formatted(
                                setting,
                                tally,
                                platform.visitors().summary(),
                                failures.isEmpty() ? "nothing" : failures,
                                !judged ? "too short to tell" : drifting.isEmpty() ? "nothing" : drifting,
                                file));
        return tally.isRight() && failures.isEmpty() && drifting.isEmpty() ? 0 : 1;
    }
}
