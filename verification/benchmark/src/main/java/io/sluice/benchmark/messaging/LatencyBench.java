package io.sluice.benchmark.messaging;

import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.machine.RawLimits;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Bed;
import io.sluice.client.PublisherOptions;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** One producer at a steady rate; latency from the intended send time. */
@Command(
        name = "latency",
        description = "Measure the latency from the intended send time, with one producer at a steady rate and one"
                + " consumer.")
public final class LatencyBench implements Callable<Integer> {
    @Mixin
    private Options options;

    @Option(names = "--rate", defaultValue = "2000", description = "messages per second (default: ${DEFAULT-VALUE})")
    private double perSecond;

    @Option(
            names = "--nodes",
            defaultValue = "1",
            description = "number of nodes: 1, or 3 or more (default: ${DEFAULT-VALUE})")
    private int nodeCount;

    @Option(names = "--size", defaultValue = "256", description = "bytes of a body (default: ${DEFAULT-VALUE})")
    private int sizeBytes;

    @Mixin
    private Warmup warmup;

    @Override
    public Integer call() throws Exception {
        Medians medians = new Medians(Bed.title(nodeCount) + (long) perSecond + " msg/s of " + sizeBytes + " B");
        try (Bed bed = Bed.start(options, nodeCount)) {
            String key = bed.onboard("bench", List.of("q"), new JsonObject());
            PublisherOptions publishing = PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true);
            try (Pair pair = new Pair(bed, "bench", key, "q", sizeBytes, publishing)) {
                warmup.run(seconds -> pair.sender().steady(perSecond * 2, seconds * 1_000_000_000L));
                pair.settle();
                for (int run = 0; run < options.runs(); run++) {
                    medians.beginRun();
                    pair.receiver().latency().reset();
                    pair.sender().confirmLatency().reset();
                    long cpuNs = bed.cpuNs();
                    long before = pair.sender().published();
                    pair.sender().steady(perSecond, options.seconds() * 1_000_000_000L);
                    pair.settle();
                    medians.addPercentiles("publish to consume", pair.receiver().latency());
                    medians.addPercentiles("publish to confirm", pair.sender().confirmLatency());
                    medians.add(
                            "server CPU per message",
                            (bed.cpuNs() - cpuNs) / (double) (pair.sender().published() - before),
                            Medians::micros);
                    RawLimits.addSmall(medians, options.folder(), sizeBytes);
                    Report.progress("run " + (run + 1) + " of " + options.runs() + ": p50 "
                            + Medians.millis(medians.last("publish to consume p50")) + ", p99 "
                            + Medians.millis(medians.last("publish to consume p99")));
                }
                pair.check();
            }
        }
        Report.print(medians, "lost 0, duplicated 0, out of order 0");
        return 0;
    }
}
