package io.sluice.benchmark.heap;

import io.sluice.benchmark.isolation.SteadyNeighbour;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.nodes.Server;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Tenants fill a node's heap account, while a neighbour publishes, consumes and logs in. */
@Command(
        name = "heap",
        description = "Let tenants on the plan standard fill the heap until they are rejected, beside a quiet tenant."
                + " The node is then killed with kill -9. The benchmark runs once, and ignores --runs. The exit code"
                + " is 1 if a target is missed.")
public final class HeapBench implements Callable<Integer> {
    private static final String NEIGHBOUR = "neighbour";
    private static final int MOST_TIMES_ALONE = 3;
    private static final int PROGRESS_SECONDS = 5;

    @Mixin
    private Options options;

    @Option(
            names = "--tenants",
            defaultValue = "200",
            description = "number of tenants that fill the heap (default: ${DEFAULT-VALUE})")
    private int tenantCount;

    @Option(
            names = "--threads",
            defaultValue = "2",
            description = "number of tenants that create objects concurrently (default: ${DEFAULT-VALUE})")
    private int threadCount;

    @Option(
            names = "--one-by-one",
            description = "start each tenant only after all requests of the previous tenant are rejected")
    private boolean oneByOne;

    private final List<String> table = new ArrayList<>(List.of(
            "| the neighbour | publish to consume, p50 | p99 | p99 against alone | slowest | slowest login | refused |",
            "|---|---|---|---|---|---|---|"));
    private final List<String> notes = new ArrayList<>();
    private final List<String> missed = new ArrayList<>();
    private long aloneP99Ns;

    @Override
    public Integer call() throws Exception {
        try (Server server = Server.start(options, List.of("--amqp-port=0", "--mqtt-port=0"))) {
            JsonObject queue = JsonObject.of("name", SteadyNeighbour.QUEUE);
            JsonObject group = JsonObject.of("name", SteadyNeighbour.GROUP, "queues", JsonArray.of(queue));
            String key = onboard(server, NEIGHBOUR, JsonArray.of(group));
            List<GrowingTenant> tenants = onboardTenants(server);
            Growth growth = new Growth(tenants, !oneByOne);
            fill(server, key, growth);
            server.node().kill();
            for (GrowingTenant tenant : tenants) {
                tenant.disconnect();
            }
            restart(server, key);
            for (List<String> part : List.of(notes, growth.lines())) {
                table.add("");
                table.addAll(part);
            }
        }
        Report.print(table, missed.isEmpty() ? "All targets are met." : "MISSED: " + String.join("; ", missed));
        return missed.isEmpty() ? 0 : 1;
    }

    private List<GrowingTenant> onboardTenants(Server server) throws IOException {
        Report.progress("creating " + tenantCount + " tenants");
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        List<GrowingTenant> tenants = new ArrayList<>();
        for (int i = 0; i < tenantCount; i++) {
            String key = onboard(server, "t" + i, new JsonArray(GrowingTenant.GROUPS));
            tenants.add(new GrowingTenant(server, http, "t" + i, key));
        }
        return tenants;
    }

    private static String onboard(Server server, String tenant, JsonArray groups) throws IOException {
        JsonObject key =
                JsonObject.of("name", "app", "permissions", List.of("publish:*/*", "consume:*/*", "manage:*/*"));
        JsonObject body = JsonObject.of("plan", "standard", "groups", groups, "keys", JsonArray.of(key));
        JsonObject answer = new JsonObject(server.node().admin("PUT", "/v1/tenants/" + tenant, body.encode()));
        return answer.getJsonArray("keys").getJsonObject(0).getString("key");
    }

    private void fill(Server server, String key, Growth growth) throws Exception {
        noteHeap("Before", server);
        try (SteadyNeighbour neighbour = new SteadyNeighbour(server.node().tcp(), NEIGHBOUR, key)) {
            Report.progress("the neighbour warms up, and runs alone");
            // A node that still compiles is slow alone too, which would flatter the ratios.
            TimeUnit.SECONDS.sleep(3L * options.seconds());
            SteadyNeighbour.Seen alone = neighbour.during(this::pause);
            aloneP99Ns = alone.deliveredNs().getValueAtPercentile(99);
            row("alone", alone);
            judge("while the others grow", neighbour.during(() -> grow(server, growth)));
            judge("when all are refused", neighbour.during(this::pause));
            require(neighbour.lost() == 0, "the neighbour lost messages");
        }
        noteHeap("When all are refused", server);
    }

    private void grow(Server server, Growth growth) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        ExecutorService threads = Executors.newCachedThreadPool();
        for (int i = 0; i < (oneByOne ? 1 : threadCount); i++) {
            threads.execute(growth::work);
        }
        threads.shutdown();
        int all = tenantCount * GrowingTenant.KINDS.size();
        while (!threads.awaitTermination(PROGRESS_SECONDS, TimeUnit.SECONDS)) {
            Report.progress("%d of %d kinds refused; %s".formatted(growth.refusedCount(), all, account(server)));
        }
        require(growth.refusedCount() == all, "a step of the growth failed without a refusal");
        note("The growth took " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs) + " s");
    }

    /** The node's code is not compiled yet, so this p99 has no target. */
    private void restart(Server server, String key) throws Exception {
        note("Ready " + TimeUnit.NANOSECONDS.toMillis(server.restart()) + " ms after a start that follows kill -9");
        try (SteadyNeighbour neighbour = new SteadyNeighbour(server.node().tcp(), NEIGHBOUR, key)) {
            row("right after that start", neighbour.during(this::pause));
            require(neighbour.lost() == 0, "the neighbour lost messages after the start");
        }
        noteHeap("After that start", server);
    }

    private void pause() throws InterruptedException {
        TimeUnit.SECONDS.sleep(options.seconds());
    }

    private void judge(String phase, SteadyNeighbour.Seen seen) {
        row(phase, seen);
        require(
                seen.deliveredNs().getValueAtPercentile(99) <= MOST_TIMES_ALONE * aloneP99Ns,
                "p99 over " + MOST_TIMES_ALONE + " x alone " + phase);
    }

    private void row(String phase, SteadyNeighbour.Seen seen) {
        double p99Ns = (double) seen.deliveredNs().getValueAtPercentile(99);
        String row = String.format(
                Locale.ROOT,
                "| %s | %s | %s | %.1f x | %s | %s | %d |",
                phase,
                Medians.millis((double) seen.deliveredNs().getValueAtPercentile(50)),
                Medians.millis(p99Ns),
                p99Ns / aloneP99Ns,
                Medians.millis(seen.deliveredNs().getMaxValueAsDouble()),
                Medians.millis(seen.loginNs().getMaxValueAsDouble()),
                seen.refusals().values().stream().mapToInt(Integer::intValue).sum());
        Report.progress(row);
        table.add(row);
        require(seen.refusals().isEmpty(), "the neighbour was refused " + phase + ": " + seen.refusals());
    }

    private void require(boolean met, String otherwise) {
        if (!met) {
            missed.add(otherwise);
        }
    }

    /** Pauses the node for a full collection. */
    private void noteHeap(String when, Server server) throws IOException, InterruptedException {
        note(when + ": " + (server.liveKb() >> 10) + " MB of the heap are live; " + account(server));
    }

    private void note(String line) {
        Report.progress(line);
        notes.add("- " + line);
    }

    private static String account(Server server) throws IOException {
        JsonObject node = new JsonObject(server.node().admin("GET", "/v1/heap", ""))
                .getJsonArray("nodes")
                .getJsonObject(0);
        return "tenants use %d of %d MB, and one may use %d kB"
                .formatted(
                        node.getLong("heldBytes") >> 20,
                        node.getLong("capacityBytes") >> 20,
                        node.getLong("limitBytes") >> 10);
    }
}
