package io.sluice.benchmark.platform;

import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ClientOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How the operator's commands scale with the number of tenants. */
@Command(
        name = "platform",
        description = "Measure how much longer apply, backup and export take with ten times as many tenants.")
public final class PlatformBench implements Callable<Integer> {
    private static final int FACTOR = 10;
    private static final int MESSAGES_EACH = 20;
    private static final int WAIT_S = 600;
    private static final String TENANT = """
        ---
        tenant: t%d
        groups: [{name: orders, queues: [{name: created}, {name: paid}]}]
        keys: [{name: app, permissions: ["publish:*/*"]}]
        """;

    @Mixin
    private Options options;

    @Option(
            names = "--tenants",
            defaultValue = "200",
            description = "the smaller number of tenants (default: ${DEFAULT-VALUE})")
    private int tenantCount;

    @Option(names = "--launcher", description = "the script that runs the commands (default: ${DEFAULT-VALUE})")
    private String launcher = "./sluice";

    @Override
    public Integer call() throws Exception {
        if (tenantCount < 1) {
            throw new IllegalArgumentException("--tenants must be at least 1, is " + tenantCount);
        }
        int many = FACTOR * tenantCount;
        Medians medians = new Medians("1 node; each tenant has 2 queues and " + MESSAGES_EACH + " messages of 1 kB");
        for (int run = 0; run < options.runs(); run++) {
            medians.beginRun();
            Map<String, Double> small = measure(tenantCount);
            measure(many).forEach((step, ms) -> {
                double smallMs = Objects.requireNonNull(small.get(step));
                medians.add(step + ", " + tenantCount + " tenants, ms", smallMs, Medians::plain);
                medians.add(step + ", " + many + " tenants, ms", ms, Medians::plain);
                medians.add(
                        step + ", " + many + " ÷ " + tenantCount,
                        ms / smallMs,
                        ratio -> String.format(Locale.ROOT, "%.1f ×", ratio));
            });
        }
        Report.print(medians, "every tenant was exported; times include the start of each command");
        return 0;
    }

    /** Milliseconds by step, on a new node. */
    private Map<String, Double> measure(int count) throws Exception {
        Path dir = Files.createTempDirectory("sluice-platform");
        Path out = dir.resolve("out");
        Map<String, Double> times = new LinkedHashMap<>();
        try (Server server = Server.start(options)) {
            LocalNode node = server.node();
            Path file = Files.write(
                    dir.resolve("tenants.yaml"),
                    IntStream.range(0, count).mapToObj(TENANT::formatted).toList());
            times.put("apply", time(node, out, "apply", "--json", "-f", file.toString()));
            fill(node, Files.readAllLines(out));
            times.put("backup", time(node, out, "backup", dir.resolve("backup").toString()));
            times.put("tenant export", time(node, out, "tenant", "export", "t0", "--file", dir + "/t0.tenant"));
            times.put("export --definitions", time(node, out, "export", "--definitions"));
            long exported = Files.readAllLines(out).stream()
                    .filter(line -> line.startsWith("tenant: "))
                    .count();
            if (exported != count) {
                throw new IllegalStateException(exported + " of " + count + " tenants were exported");
            }
        } finally {
            Server.delete(dir);
        }
        Report.progress(count + " tenants, ms: " + times);
        return times;
    }

    private static void fill(LocalNode node, List<String> applied) throws Exception {
        for (String line : applied) {
            JsonObject made = new JsonObject(line);
            ClientOptions login = ClientOptions.builder()
                    .seeds(node.tcp())
                    .tenant(made.getString("tenant"))
                    .key(made.getJsonArray("keys").getJsonObject(0).getString("key"))
                    .build();
            try (SluiceClient client = SluiceClient.connect(login);
                    Publisher orders = client.publisher("orders")) {
                CompletableFuture.allOf(IntStream.range(0, MESSAGES_EACH)
                                .mapToObj(each -> orders.publish("created", Message.of(new byte[1_000])))
                                .toArray(CompletableFuture<?>[]::new))
                        .get(WAIT_S, TimeUnit.SECONDS);
            }
        }
    }

    private double time(LocalNode node, Path out, String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(launcher));
        command.addAll(List.of(words));
        command.addAll(List.of("--server", node.http(), "--data", node.data().toString()));
        Path errors = out.resolveSibling("errors");
        long startNs = System.nanoTime();
        Process process = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(errors.toFile())
                .start();
        try {
            if (!process.waitFor(WAIT_S, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IOException(command + " failed: " + Files.readString(errors));
            }
            return Math.rint((System.nanoTime() - startNs) / 1e6);
        } finally {
            process.destroyForcibly();
        }
    }
}
