package io.sluice.benchmark.tenants;

import io.sluice.benchmark.measure.CpuFigures;
import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import java.util.Arrays;

/** Tenants of equal weight that publish as fast as they can: how equal is what they get? */
final class EqualFloods implements Measurement {
    private static final int TENANTS = 1_000;
    private static final int BODY_BYTES = 256;
    private static final int UNDER_WAY = 500;

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        try (Server server = Server.start(options)) {
            TenantFloods floods = new TenantFloods(server, TENANTS, BODY_BYTES, UNDER_WAY);
            floods.start();
            warmup.run(seconds -> Thread.sleep(seconds * 1_000L));
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                CpuFigures cpu = CpuFigures.start(server.node());
                long[] before = floods.confirmed();
                long startNs = System.nanoTime();
                Thread.sleep(options.seconds() * 1_000L);
                long[] after = floods.confirmed();
                double seconds = (System.nanoTime() - startNs) / 1e9;
                long[] count = new long[TENANTS];
                Arrays.setAll(count, tenant -> after[tenant] - before[tenant]);
                long all = Arrays.stream(count).sum();
                medians.add("Jain's index", jain(count), value -> "%.4f".formatted(value));
                medians.add("messages of all", all / seconds, Medians::rate);
                medians.add("minimum of a tenant", Arrays.stream(count).min().orElseThrow() / seconds, Medians::rate);
                medians.add("maximum of a tenant", Arrays.stream(count).max().orElseThrow() / seconds, Medians::rate);
                cpu.add(medians, "", all);
                Report.progress("run " + (run + 1) + " of " + options.runs() + ": " + medians.last("Jain's index")
                        + ", " + Medians.rate(medians.last("messages of all")));
            }
        }
    }

    /** 1 when all are equal, 1 / n when one has all. */
    private static double jain(long[] shares) {
        double sum = Arrays.stream(shares).asDoubleStream().sum();
        double squares = Arrays.stream(shares)
                .asDoubleStream()
                .map(share -> share * share)
                .sum();
        return sum * sum / (shares.length * squares);
    }
}
