package io.sluice.benchmark.limits;

import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.load.RateLimitedTenant;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.nodes.Bed;
import io.sluice.benchmark.nodes.ClientLoop;
import io.sluice.client.PublisherOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Does a tenant's publish rate hold, whatever its clients do? */
@Command(
        name = "clients",
        description = "Measure how much of a tenant's publish rate limit each kind of client achieves after the burst."
                + " The exit code is 1 if a client achieves more than 105 %%, or an ordinary client less than 95 %%.")
final class ClientLimitsBench implements Callable<Integer> {
    private static final long SPEND_BURST_MS = 5_000;
    private static final long WARMUP_NS = 20_000_000_000L;
    private static final double MOST = 1.05;
    private static final double LEAST = 0.95;

    @Mixin
    private Options options;

    @Option(
            names = "--rate",
            split = ",",
            defaultValue = "10,1000,5000",
            description = "the rate limit, in messages per second")
    private List<Long> rates;

    @Option(names = "--nodes", split = ",", defaultValue = "1,3", description = "cluster sizes to measure")
    private List<Integer> sizes;

    @Option(names = "--way", split = ",", description = "measure only these kinds of clients: ${COMPLETION-CANDIDATES}")
    private List<PublishWay> ways = List.of(PublishWay.values());

    private final List<String> table = new ArrayList<>();
    private boolean broken;

    @Override
    public Integer call() throws Exception {
        table.add("| nodes | limit, messages/s | clients | confirmed | of rate × time | refused | |");
        table.add("|---|---|---|---|---|---|---|");
        Vertx vertx = ClientLoop.start();
        try {
            for (int size : sizes) {
                try (Bed bed = Bed.start(options, size)) {
                    warmUp(bed);
                    for (PublishWay way : ways) {
                        measure(bed, vertx, size, way);
                    }
                }
            }
        } finally {
            vertx.close();
        }
        Report.print(table, broken ? "a limit is not enforced" : "all limits are enforced");
        return broken ? 1 : 0;
    }

    /** Nodes that have compiled nothing yet are slower than the highest rate. */
    private static void warmUp(Bed bed) throws Exception {
        String key = bed.onboard("warmup", List.of("q"), new JsonObject());
        try (Pair warming = new Pair(bed, "warmup", key, "q", 256, PublisherOptions.DEFAULT)) {
            warming.sender().steady(5_000, WARMUP_NS);
            warming.settle();
        }
    }

    /** A tenant for each rate, all at the same time. */
    private void measure(Bed bed, Vertx vertx, int size, PublishWay way) throws Exception {
        List<RateLimitedTenant> targets = new ArrayList<>();
        List<AutoCloseable> running = new ArrayList<>();
        try {
            for (long rate : rates) {
                String tenant = way.name().toLowerCase(Locale.ROOT).replace('_', '-') + "-" + rate;
                JsonObject limits = new JsonObject().put("publish.messagesPerSecond", rate);
                RateLimitedTenant target =
                        new RateLimitedTenant(bed, vertx, tenant, bed.onboard(tenant, List.of("q"), limits));
                targets.add(target);
                way.start(target, running);
            }
            Thread.sleep(SPEND_BURST_MS);
            List<Outcomes> before = targets.stream().map(Outcomes::of).toList();
            Thread.sleep(options.seconds() * 1_000L);
            for (int i = 0; i < targets.size(); i++) {
                addRow(size, rates.get(i), way, Outcomes.of(targets.get(i)).since(before.get(i)));
            }
        } finally {
            // Closing waits for the outcomes of messages under way.
            String unlimited = "{\"limits\":{\"publish.messagesPerSecond\":null}}";
            for (RateLimitedTenant target : targets) {
                bed.node(0).admin("PATCH", "/v1/tenants/" + target.tenant(), unlimited);
            }
            for (AutoCloseable each : running) {
                each.close();
            }
        }
    }

    private record Outcomes(long confirmed, long refused, long timeNs) {
        static Outcomes of(RateLimitedTenant target) {
            return new Outcomes(target.confirmed().sum(), target.refused().sum(), System.nanoTime());
        }

        Outcomes since(Outcomes before) {
            return new Outcomes(confirmed - before.confirmed, refused - before.refused, timeNs - before.timeNs);
        }
    }

    private void addRow(int size, long rate, PublishWay way, Outcomes outcomes) {
        double part = outcomes.confirmed / (rate * (outcomes.timeNs / 1e9));
        boolean holds = part <= MOST && (part >= LEAST || !way.isOrdinary);
        broken |= !holds;
        table.add(String.format(
                Locale.ROOT,
                "| %d | %,d | %s | %,d | %.1f %% | %,d | %s |",
                size,
                rate,
                way.title,
                outcomes.confirmed,
                100 * part,
                outcomes.refused,
                holds ? "holds" : "**broken**"));
        Report.progress(table.get(table.size() - 1));
    }
}
