package io.sluice.benchmark.sharing;

import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What offers and links carry and cost on one node. */
@Command(
        name = "sharing",
        description = "Measure links between tenants with messages of 256 B, and print one table for each scenario.")
public final class SharingBench implements Callable<Integer> {
    @Parameters(paramLabel = "SCENARIO", description = "any of ${COMPLETION-CANDIDATES} (default: all)")
    private List<Kind> chosen = List.of(Kind.values());

    @Mixin
    private Options options;

    @Mixin
    private Warmup warmup;

    @Option(
            names = "--partitions",
            defaultValue = "1",
            description = "partitions of each stream in the scenario idle (default: ${DEFAULT-VALUE})")
    private int partitionCount;

    enum Kind {
        RATE,
        READERS,
        IDLE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Override
    public Integer call() throws Exception {
        for (Kind kind : chosen) {
            Medians medians = new Medians(kind.toString());
            try (Server server = Server.start(options)) {
                Measurement measurement = switch (kind) {
                    case RATE -> new LinkRate(server);
                    case READERS -> new BesideReaders(server);
                    case IDLE -> new IdleLinks(server, partitionCount);
                };
                measurement.run(options, warmup, medians);
            }
            Report.print(medians, "./sluice bench sharing " + kind);
        }
        return 0;
    }
}
