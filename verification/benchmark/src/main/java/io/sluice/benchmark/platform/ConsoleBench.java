package io.sluice.benchmark.platform;

import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.measure.CpuWatch;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.benchmark.tenants.SteadyTenants;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What open consoles cost a node. */
@Command(
        name = "console",
        description = {
            "Measure the CPU that open web consoles cost a node with many active tenants.",
            "A run lasts --seconds without the consoles and --seconds with them. The exit code is 1 if the median is"
                    + " above --most."
        })
public final class ConsoleBench implements Callable<Integer> {
    private static final String COST = "CPU for the consoles, of one core";
    private static final double PERCENT = 100;

    @Mixin
    private Options options;

    @Option(names = "--tenants", defaultValue = "1000", description = "active tenants (default: ${DEFAULT-VALUE})")
    private int tenants;

    @Option(names = "--consoles", defaultValue = "10", description = "open consoles (default: ${DEFAULT-VALUE})")
    private int consoles;

    @Option(
            names = "--rate",
            defaultValue = "0.2",
            description = "messages per second of each tenant (default: ${DEFAULT-VALUE})")
    private double rate;

    @Option(
            names = "--most",
            defaultValue = "3",
            paramLabel = "PERCENT",
            description = "maximum share of one core that the consoles may use (default: ${DEFAULT-VALUE})")
    private double most;

    @Mixin
    private Warmup warmup;

    @Override
    public Integer call() throws Exception {
        Medians medians = new Medians(tenants + " tenants at " + rate + " msg/s, " + consoles + " consoles");
        SteadyTenants steady = new SteadyTenants(tenants, rate, false);
        try (Server server = Server.start(options)) {
            List<Pair> pairs = steady.connect(server, medians);
            try (OpenConsoles open = new OpenConsoles(server.node(), consoles)) {
                warmup.run(seconds -> steady.send(pairs, seconds));
            }
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                double without = used(server, steady, pairs);
                medians.add("CPU of the node without them", without, Medians::percent);
                try (OpenConsoles open = new OpenConsoles(server.node(), consoles)) {
                    medians.add(COST, used(server, steady, pairs) - without, Medians::percent);
                }
                Report.progress(
                        "run " + (run + 1) + " of " + options.runs() + ": " + Medians.percent(medians.last(COST)));
            }
            pairs.forEach(Pair::close);
        }
        double cost = PERCENT * medians.median(COST);
        Report.print(medians, "the consoles may cost " + most + " % of a core");
        return cost <= most ? 0 : 1;
    }

    /** Of one core, without JIT compilers. */
    private double used(Server server, SteadyTenants steady, List<Pair> pairs)
            throws IOException, InterruptedException {
        CpuWatch cpu = CpuWatch.start(server.node());
        long startNs = System.nanoTime();
        steady.send(pairs, options.seconds());
        long elapsedNs = System.nanoTime() - startNs;

        return cpu.spent().workNs() / elapsedNs;
    }
}
