package io.sluice.benchmark.storage;

import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The throughput of one node with encryption at rest off and on, in turn. */
@Command(
        name = "encryption",
        description = "Measure the ratio of the throughput with encryption at rest to the throughput without it.")
public final class EncryptionBench implements Callable<Integer> {
    @Mixin
    private Options options;

    @Option(names = "--size", defaultValue = "256", description = "bytes of a body (default: ${DEFAULT-VALUE})")
    private int sizeBytes;

    @Mixin
    private Warmup warmup;

    @Override
    public Integer call() throws Exception {
        Medians medians = new Medians(sizeBytes + " B, 1 producer, 1 consumer, confirmed and acked");
        try (Server server = Server.start(options)) {
            String key = server.onboard("bench", List.of("q"), new JsonObject());
            try (Pair pair = new Pair(server, "bench", key, "q", sizeBytes)) {
                warmup.run(seconds -> {
                    measure(server, pair, false, seconds, new Medians("warm-up"));
                    measure(server, pair, true, seconds, new Medians("warm-up"));
                });
                for (int run = 0; run < options.runs(); run++) {
                    medians.beginRun();
                    measure(server, pair, run % 2 == 0, options.seconds(), medians);
                    measure(server, pair, run % 2 != 0, options.seconds(), medians);
                    medians.add(
                            "on ÷ off", medians.last("messages, on") / medians.last("messages, off"), Medians::plain);
                }
                pair.check();
            }
        }
        Report.print(medians, "lost 0, duplicated 0, out of order 0");
        return 0;
    }

    private static void measure(Server server, Pair pair, boolean on, long seconds, Medians medians) throws Exception {
        server.node()
                .admin(
                        "PUT",
                        "/v1/encryption",
                        new JsonObject().put("enabled", on).encode());
        long before = pair.sender().published();
        long cpuNs = server.cpuNs();
        long startNs = System.nanoTime();
        pair.sender().flood(seconds * 1_000_000_000L);
        pair.settle();
        double count = (double) (pair.sender().published() - before);
        String state = on ? "on" : "off";
        medians.add("messages, " + state, count * 1e9 / (System.nanoTime() - startNs), Medians::rate);
        medians.add("server CPU per message, " + state, (server.cpuNs() - cpuNs) / count, Medians::micros);
    }
}
