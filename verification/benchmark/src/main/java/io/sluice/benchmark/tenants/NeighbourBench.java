package io.sluice.benchmark.tenants;

import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The former name of {@code bench tenants beside-floods}. */
@Command(name = "neighbour", hidden = true, description = "Deprecated: use `bench tenants beside-floods`.")
public final class NeighbourBench implements Callable<Integer> {
    @Mixin
    private Options options;

    @Mixin
    private Warmup warmup;

    @Option(names = "--rate", defaultValue = "500", description = "messages per second of the steady tenant")
    private double perSecond;

    @Option(names = "--floods", defaultValue = "4", description = "number of noisy neighbours")
    private int floods;

    @Override
    public Integer call() throws Exception {
        Medians medians = new Medians("a tenant at " + perSecond + " msg/s beside " + floods + " floods");
        new BesideFloods(perSecond, floods, BesideFloods.Kind.GROWING).run(options, warmup, medians);
        Report.print(medians, "./sluice bench neighbour");
        return 0;
    }
}
