package io.sluice.benchmark.tenants;

import io.sluice.benchmark.load.DueTime;
import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.machine.RawLimits;
import io.sluice.benchmark.measure.CpuFigures;
import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Tenants with one queue and two connections each, all at a steady rate.
 *
 * @param perSecond messages of each tenant
 * @param ownRuntimes whether each connection has threads of its own
 */
public record SteadyTenants(int tenants, double perSecond, boolean ownRuntimes) implements Measurement {
    private static final int SIZE_BYTES = 256;

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        try (Server server = Server.start(options)) {
            List<Pair> pairs = connect(server, medians);
            warmup.run(seconds -> send(pairs, seconds));
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                measure(server, pairs, options.seconds(), medians);
                RawLimits.addSmall(medians, options.folder(), SIZE_BYTES);
                Report.progress("run " + (run + 1) + " of " + options.runs() + ": p50 "
                        + Medians.millis(medians.last("publish to consume p50")) + ", p99 "
                        + Medians.millis(medians.last("publish to consume p99")) + ", server CPU per message "
                        + Medians.micros(medians.last("server CPU per message")));
            }
            for (Pair pair : pairs) {
                pair.check();
                pair.close();
            }
        }
    }

    public List<Pair> connect(Server server, Medians medians) throws Exception {
        long emptyKb = server.liveKb();
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < tenants; i++) {
            keys.add(server.onboard("t" + i, List.of("q"), new JsonObject()));
        }
        if (tenants > 1) {
            double each = (server.liveKb() - emptyKb) / (double) tenants;
            medians.add("heap of an idle tenant", each, value -> Medians.plain(value) + " kB");
        }
        List<Pair> pairs = new ArrayList<>();
        for (int i = 0; i < tenants; i++) {
            pairs.add(
                    ownRuntimes
                            ? new Pair(server, "t" + i, keys.get(i), "q", SIZE_BYTES)
                            : Pair.sharing(server, "t" + i, keys.get(i), "q", SIZE_BYTES));
        }
        return pairs;
    }

    private void measure(Server server, List<Pair> pairs, int seconds, Medians medians) throws Exception {
        for (Pair pair : pairs) {
            pair.receiver().latency().reset();
            pair.sender().confirmLatency().reset();
        }
        CpuFigures cpu = CpuFigures.start(server.node());
        long count = send(pairs, seconds);
        cpu.add(medians, "", count);
        Histogram delivered = new Histogram(3);
        Histogram confirmed = new Histogram(3);
        for (Pair pair : pairs) {
            delivered.add(pair.receiver().latency());
            confirmed.add(pair.sender().confirmLatency());
        }
        medians.addPercentiles("publish to consume", delivered);
        medians.addPercentiles("publish to confirm", confirmed);
    }

    /** Publishes for each tenant in turn, and waits until all is confirmed and received. Answers how much that was. */
    public long send(List<Pair> pairs, int seconds) throws InterruptedException {
        double allPerSecond = perSecond * tenants;
        long count = (long) (allPerSecond * seconds);
        long startNs = System.nanoTime();
        for (long i = 0; i < count; i++) {
            long intendedNs = DueTime.awaitMessage(startNs, i, allPerSecond);
            pairs.get((int) (i % tenants)).sender().send(intendedNs);
        }
        for (Pair pair : pairs) {
            pair.settle();
        }
        return count;
    }
}
