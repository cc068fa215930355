package io.sluice.benchmark.tenants;

import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Many tenants at once: whether they are served fast, fairly and cheaply. */
@Command(
        name = "tenants",
        description = "Measure many tenants on one node, with confirms and acks at 256 B, and print one table for each"
                + " scenario.")
public final class TenantsBench implements Callable<Integer> {
    @Parameters(paramLabel = "SCENARIO", description = "the scenarios to run, as --list shows them (default: all)")
    private List<String> scenarios = List.of();

    @Option(names = "--list", description = "list the scenarios and exit")
    private boolean list;

    @Mixin
    private Options options;

    @Mixin
    private Warmup warmup;

    @Option(
            names = "--tenants",
            hidden = true,
            description = "deprecated: run this many steady tenants instead of a scenario")
    private @Nullable Integer tenants;

    @Option(names = "--rate", hidden = true, description = "deprecated: messages per second of each steady tenant")
    private @Nullable Double perSecond;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        if (list) {
            Arrays.stream(Scenario.values())
                    .forEach(each -> System.out.printf("%-18s %s%n", each.label(), each.description()));
            return 0;
        }
        if (tenants != null || perSecond != null) {
            SteadyTenants steady = new SteadyTenants(
                    Objects.requireNonNullElse(tenants, 1_000), Objects.requireNonNullElse(perSecond, 5.0), false);
            Medians medians = new Medians(steady.tenants() + " tenants at " + steady.perSecond() + " msg/s");
            steady.run(options, warmup, medians);
            Report.print(medians, "./sluice bench tenants --tenants " + steady.tenants());
        }
        for (Scenario scenario : chosen()) {
            Report.progress(scenario.label());
            Report.print(scenario.measure(options, warmup), "./sluice bench tenants " + scenario.label());
        }
        return 0;
    }

    private List<Scenario> chosen() {
        try {
            return scenarios.isEmpty() && tenants == null && perSecond == null
                    ? List.of(Scenario.values())
                    : scenarios.stream().map(Scenario::of).toList();
        } catch (IllegalArgumentException unknown) {
            throw new ParameterException(spec.commandLine(), unknown.getMessage(), unknown);
        }
    }
}
