package io.sluice.benchmark.messaging;

import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.machine.RawLimits;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Bed;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** One producer, one consumer, as fast as it goes: confirmed, delivered and acked. */
@Command(
        name = "throughput",
        description = "Measure the maximum throughput of one producer with confirms and one consumer with acks.")
public final class ThroughputBench implements Callable<Integer> {
    @Mixin
    private Options options;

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
        Medians medians =
                new Medians(Bed.title(nodeCount) + sizeBytes + " B, 1 producer, 1 consumer, confirmed and acked");
        try (Bed bed = Bed.start(options, nodeCount)) {
            String key = bed.onboard("bench", List.of("q"), new JsonObject());
            try (Pair pair = new Pair(bed, "bench", key, "q", sizeBytes)) {
                warmup.run(seconds -> pair.sender().flood(seconds * 1_000_000_000L));
                pair.settle();
                for (int run = 0; run < options.runs(); run++) {
                    medians.beginRun();
                    measure(bed, pair, medians);
                    Report.progress("run " + (run + 1) + " of " + options.runs() + ": "
                            + Medians.rate(medians.last("messages")) + ", "
                            + Medians.micros(medians.last("server CPU per message")));
                }
                pair.check();
            }
        }
        Report.print(medians, "lost 0, duplicated 0, out of order 0");
        return 0;
    }

    private void measure(Bed bed, Pair pair, Medians medians) throws Exception {
        long before = pair.sender().published();
        long cpuNs = bed.cpuNs();
        long startNs = System.nanoTime();
        pair.sender().flood(options.seconds() * 1_000_000_000L);
        pair.settle();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        long count = pair.sender().published() - before;
        medians.add("messages", count / seconds, Medians::rate);
        medians.add("bodies", count * (double) sizeBytes / seconds, Medians::megabytes);
        medians.add("server CPU per message", (bed.cpuNs() - cpuNs) / (double) count, Medians::micros);
        RawLimits.add(medians, options.folder(), sizeBytes);
    }
}
