package io.sluice.benchmark.tenants;

import io.sluice.benchmark.chaos.disk.DiskOrder;
import io.sluice.benchmark.chaos.disk.FaultyDisks;
import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.machine.RawLimits;
import io.sluice.benchmark.measure.CpuFigures;
import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Cluster;
import io.sluice.benchmark.nodes.SegmentFigures;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.PublisherOptions;
import io.sluice.local.LocalNodeSpec;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * A tenant at a steady rate beside floods, on a node that has just started. A new node for each run.
 *
 * @param perSecond messages of that tenant
 */
public record BesideFloods(double perSecond, int floodCount, Kind kind) implements Measurement {
    public static final BesideFloods USUAL = new BesideFloods(500, 4, Kind.GROWING);
    static final BesideFloods CONSUMED = new BesideFloods(500, 4, Kind.CONSUMED);
    static final BesideFloods CAPPED = new BesideFloods(500, 4, Kind.CAPPED);

    private static final int SIZE_BYTES = 256;
    private static final int FLOOD_BODY_BYTES = 1_024;
    private static final int FLOOD_UNDER_WAY = 8_192;
    private static final int ALONE_SECONDS = 3;
    private static final int FIRST_SECONDS = 5;

    private static final long CAPPED_BYTES_PER_SECOND = 20_000_000;

    enum Kind {
        /** The floods have no consumers. */
        GROWING,
        CONSUMED,
        /** Consumed, on a disk that writes less than the cores could. */
        CAPPED
    }

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        for (int run = 0; run < options.runs(); run++) {
            medians.beginRun();
            try (Server server = start(options)) {
                measure(server, options.seconds(), warmup, medians);
            }
            RawLimits.addSmall(medians, options.folder(), SIZE_BYTES);
            Report.progress("run " + (run + 1) + " of " + options.runs() + ": p99 first "
                    + Medians.millis(medians.last("first 5 s p99")) + ", later "
                    + Medians.millis(medians.last("later p99"))
                    + ", floods " + Medians.rate(medians.last("floods, later")));
        }
    }

    private Server start(Options options) throws IOException {
        if (kind != Kind.CAPPED) {
            return Server.start(options);
        }
        Path order = Files.createDirectories(options.folder()).toAbsolutePath().resolve("disk-order");
        new DiskOrder(order).give(DiskOrder.RATE + CAPPED_BYTES_PER_SECOND);
        LocalNodeSpec node =
                FaultyDisks.under(Cluster.node(options, "capped", "")).withFlags(LocalNodeSpec.freePorts());
        List<String> prefix = List.of("env", DiskOrder.VARIABLE + "=" + order);
        return Server.start(
                new LocalNodeSpec(node.classPath(), node.heap(), node.data(), node.jvmFlags(), node.flags(), prefix));
    }

    private void measure(Server server, int seconds, Warmup warmup, Medians medians) throws Exception {
        TenantFloods floods = new TenantFloods(server, floodCount, FLOOD_BODY_BYTES, FLOOD_UNDER_WAY);
        if (kind != Kind.GROWING) {
            floods.consume(server);
        }
        String key = server.onboard("victim", List.of("q"), new JsonObject());
        PublisherOptions publishing = PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true);
        try (Pair victim = new Pair(server, "victim", key, "q", SIZE_BYTES, publishing)) {
            measure(victim, "alone", ALONE_SECONDS, medians);
            Thread starting = new Thread(floods::start, "starting floods");
            starting.start();
            measure(victim, "first 5 s", FIRST_SECONDS, medians);
            starting.join();
            warmup.run(length -> victim.sender().steady(perSecond, length * 1_000_000_000L));
            SegmentFigures files = SegmentFigures.start(server);
            CpuFigures cpu = CpuFigures.start(server.node());
            long before = Arrays.stream(floods.confirmed()).sum();
            long startNs = System.nanoTime();
            long loggedBefore = server.loggedBytes();
            measure(victim, "later", seconds, medians);
            double tookSeconds = (System.nanoTime() - startNs) / 1e9;
            medians.add("logged, later", (server.loggedBytes() - loggedBefore) / tookSeconds, Medians::megabytes);
            long count = Arrays.stream(floods.confirmed()).sum() - before;
            medians.add("floods, later", count / tookSeconds, Medians::rate);
            cpu.add(medians, "", count);
            files.add(medians);
            floods.stop();
            victim.sender().steady(perSecond, 1_000_000_000L);
            measure(victim, "alone afterwards", Math.max(ALONE_SECONDS, seconds / 4), medians);
            victim.check();
        }
    }

    public void measure(Pair victim, String when, int seconds, Medians medians) throws InterruptedException {
        victim.settle();
        victim.receiver().latency().reset();
        victim.sender().steady(perSecond, seconds * 1_000_000_000L);
        victim.settle();
        medians.addPercentiles(when, victim.receiver().latency());
    }
}
