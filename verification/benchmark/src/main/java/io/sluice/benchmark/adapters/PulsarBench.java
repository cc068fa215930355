package io.sluice.benchmark.adapters;

import io.sluice.benchmark.adapters.ClientComparison.Moved;
import io.sluice.benchmark.adapters.ClientComparison.Rival;
import io.sluice.benchmark.brokers.PeerProgram;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** One node and a standalone Pulsar that fsyncs before it confirms, in turn, with Pulsar's Java client. */
@Command(
        name = "pulsar",
        description = {
            "Compare with Pulsar with a synced journal: single sends, batches, end to end, and a noisy neighbour.",
            "First run ./mvnw -f verification/benchmark/peers/pulsar.xml."
        })
public final class PulsarBench implements Callable<Integer> {
    /** Each is the name of a load of {@code PulsarLoad}, and of its topic. */
    private static final List<String> LOADS = List.of("single", "batches", "shared", "exclusive");

    /** The bookie's caches and the broker's cache are in direct memory, and grow with its limit. */
    private static final PeerProgram.Peer PULSAR = new PeerProgram.Peer(
            "pulsar",
            List.of(
                    "-XX:MaxDirectMemorySize=2g",
                    "--add-opens=java.base/java.io=ALL-UNNAMED",
                    "--add-opens=java.base/java.util.zip=ALL-UNNAMED",
                    "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                    "--add-opens=java.base/sun.net=ALL-UNNAMED"));

    private static final String BUSY = "busy";
    private static final String QUIET = "quiet";
    /** The flood begins this long before the quiet tenant is measured, and ends this long afterwards. */
    private static final int FLOOD_MARGIN_SECONDS = 1;

    @Mixin
    private Options options;

    @Mixin
    private Warmup warmup;

    @Option(
            names = "--threads",
            defaultValue = "64",
            description = "number of threads that send single messages (default: ${DEFAULT-VALUE})")
    private int threadCount;

    private final Medians medians = new Medians("Pulsar's Java client, 256 B");

    /** A broker with the clients of its two tenants. */
    private record Side(Rival busy, PeerProgram quiet) {}

    @Override
    public Integer call() throws Exception {
        try (Server server = Server.start(options, List.of("--pulsar-port=0"));
                ClientComparison comparison = new ClientComparison(options, medians, PULSAR)) {
            measure(comparison, List.of(sluice(comparison, server), pulsar(comparison)));
        }
        Report.print(
                medians, "the clients share the machine with the broker; end to end, every confirmed message arrived");
        return 0;
    }

    private void measure(ClientComparison comparison, List<Side> sides) throws Exception {
        for (Side side : sides) {
            warmup.run(seconds -> {
                side.quiet.tell(QUIET + " " + seconds);
                ClientComparison.warmUp(side.busy, LOADS, seconds);
                side.quiet.await("p99");
            });
        }
        List<Rival> rivals = sides.stream().map(Side::busy).toList();
        for (int run = 0; run < options.runs(); run++) {
            medians.beginRun();
            for (String load : LOADS) {
                comparison.compare(load, rivals, run);
            }
            for (Side side : ClientComparison.turns(sides, run)) {
                measureNeighbour(side);
            }
        }
    }

    private Side sluice(ClientComparison comparison, Server server) throws IOException {
        String url = "pulsar://" + server.node().address("pulsar");
        ProcessHandle node = ProcessHandle.of(server.node().pid()).orElseThrow();
        return new Side(
                new Rival("Sluice", node, client(comparison, url, onboard(server, BUSY), BUSY)),
                client(comparison, url, onboard(server, QUIET), QUIET));
    }

    /** Returns the tenant's token. The client's first use creates the topics, as it does on Pulsar. */
    private static String onboard(Server server, String tenant) throws IOException {
        JsonObject key =
                JsonObject.of("name", "bench", "permissions", List.of("publish:*/*", "consume:*/*", "manage:*/*"));
        JsonObject wanted = JsonObject.of("plan", "unlimited", "keys", List.of(key));
        JsonObject created = new JsonObject(server.node().admin("PUT", "/v1/tenants/" + tenant, wanted.encode()));
        return tenant + ":" + created.getJsonArray("keys").getJsonObject(0).getString("key");
    }

    private Side pulsar(ClientComparison comparison) throws IOException {
        PeerProgram broker = comparison.start("PulsarNode", "journalSyncData=true");
        String url = broker.await("ready").split(" ")[0];
        broker.ask(namespace(BUSY), "created");
        broker.ask(namespace(QUIET), "created");
        return new Side(
                new Rival("Pulsar", broker.process(), client(comparison, url, "unchecked", BUSY)),
                client(comparison, url, "unchecked", QUIET));
    }

    private PeerProgram client(ClientComparison comparison, String url, String token, String tenant)
            throws IOException {
        return comparison.start("PulsarLoad", url, token, namespace(tenant), "" + threadCount);
    }

    private static String namespace(String tenant) {
        return tenant + "/bench";
    }

    private void measureNeighbour(Side side) throws IOException, InterruptedException {
        String figure = "neighbour: " + side.busy.name();
        medians.add(figure + ", p99 alone", quietP99Ns(side), Medians::millis);
        side.busy.client().tell("shared " + (options.seconds() + 2 * FLOOD_MARGIN_SECONDS));
        TimeUnit.SECONDS.sleep(FLOOD_MARGIN_SECONDS);
        long p99Ns = quietP99Ns(side);
        medians.add(figure + ", p99 beside the flood", p99Ns, Medians::millis);
        medians.add(figure + ", the flood", Moved.await(side.busy.client()).perSecond(), Medians::rate);
        Report.progress(figure + " " + Medians.millis((double) p99Ns));
    }

    private long quietP99Ns(Side side) throws IOException {
        return Long.parseLong(side.quiet.ask(QUIET + " " + options.seconds(), "p99"));
    }
}
