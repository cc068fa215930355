package io.sluice.benchmark.adapters.kafka;

import io.sluice.benchmark.adapters.kafka.KafkaCommitLoad.Committed;
import io.sluice.benchmark.adapters.kafka.KafkaLoad.Alone;
import io.sluice.benchmark.adapters.kafka.KafkaLoad.Flooded;
import io.sluice.benchmark.adapters.kafka.KafkaLoad.Side;
import io.sluice.benchmark.brokers.KafkaBroker;
import io.sluice.benchmark.brokers.KafkaLibrary;
import io.sluice.benchmark.drivers.KafkaLogin;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.StolenTime;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Cluster;
import io.sluice.benchmark.nodes.Server;
import io.sluice.local.LocalNodeSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.DoubleFunction;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** One node and one Kafka in turn, with Kafka's own tools. */
@Command(
        name = "kafka",
        description = {
            "Compare Sluice's Kafka port with Kafka, both with and without an fsync for each batch.",
            "The benchmark measures the rates of a producer, a consumer and transactions, and the latency beside four"
                    + " noisy neighbours. First run ./mvnw -f verification/benchmark/peers/kafka.xml."
        })
public final class KafkaBench implements Callable<Integer> {
    private static final List<String> PARTS = List.of("alone", "zstd", "transactions", "floods");
    private static final String ZSTD_TENANT = "zstd";
    private static final int WARMUP_SECONDS = 3;
    private static final String FLOODS_BYTES = "stored of them";

    @Mixin
    private Options options;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--kafka",
            defaultValue = "target/kafka",
            description = "directory with Kafka's jars (default: ${DEFAULT-VALUE})")
    private Path jars;

    @Option(names = "--warmup-runs", description = "number of warm-up runs (default: until the JIT compilers are idle)")
    private @Nullable Integer warmupRuns;

    @Option(names = "--only-sluice", description = "put no load on Kafka, for example to take a profile")
    private boolean onlySluice;

    @Option(
            names = "--only",
            split = ",",
            description = "run only these of alone, zstd, transactions and floods (default: all)")
    private List<String> parts = PARTS;

    @Option(names = "--no-forcing", description = "omit the Kafka that fsyncs each batch")
    private boolean noForcing;

    @Option(names = "--no-compression", description = "leave the compression of Sluice's tenant off in the part zstd")
    private boolean noCompression;

    @Option(names = "--before", paramLabel = "CLASSPATH", description = "compare with a node of another build too")
    private String before = "";

    @Option(
            names = "--plan",
            defaultValue = "unlimited",
            description = "plan of Sluice's tenants (default: ${DEFAULT-VALUE})")
    private String plan = "";

    @Option(
            names = "--plain",
            description = "after the last run, time a plain program that writes the same amount of data")
    private boolean plain;

    private final List<KafkaLoad> loads = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        if (!PARTS.containsAll(parts)) {
            throw new ParameterException(spec.commandLine(), "--only is " + parts + ": choose among " + PARTS);
        }
        Medians medians = new Medians("256 B, acks=all, 6 partitions");
        try (KafkaBroker kafka = onlySluice ? null : new KafkaBroker(jars, options);
                Server server = start("data", "");
                Server other = before.isEmpty() ? null : start("before", before);
                KafkaLibrary library = new KafkaLibrary(jars, "");
                KafkaPerfTools tools = new KafkaPerfTools(jars, options.folder())) {
            sides(server, other, kafka).forEach(side -> loads.add(new KafkaLoad(tools, library, side)));
            if (parts.contains("zstd") && !noCompression) {
                switchCompressionOn(server, other);
            }
            // Its rates size the first run, so it grows with the runs.
            int warmupSeconds = Math.max(options.seconds() / 6, Math.min(options.seconds(), WARMUP_SECONDS));
            Warmup.rounds(warmupRuns, () -> run(new Medians("warm-up"), warmupSeconds));
            for (int run = 1; run <= options.runs(); run++) {
                medians.beginRun();
                Report.progress("run " + run);
                run(medians, options.seconds());
            }
            if (plain && parts.contains("floods")) {
                Report.progress("the plain program");
                Thread.sleep(KafkaLoad.restMs(options.seconds()));
                double rate = medians.median(FLOODS_BYTES + ": Sluice");
                double p99Ns = PlainDisk.p99Ns(options.folder(), rate, options.seconds());
                medians.add("p99 of a plain program at Sluice's rate", p99Ns, Medians::millis);
            }
        }
        Report.print(
                medians,
                "each consumer read as many records as were written; Sluice's plan is " + plan
                        + ", and Kafka has no quotas");
        return 0;
    }

    private Server start(String name, String classPath) throws IOException {
        LocalNodeSpec node = Cluster.node(options, name, classPath);
        return Server.start(node.withFlags(LocalNodeSpec.freePorts()).withFlags(List.of("--kafka-port=0")));
    }

    private List<Side> sides(Server server, @Nullable Server other, @Nullable KafkaBroker kafka) throws IOException {
        List<Side> sides = new ArrayList<>(List.of(sluice("Sluice", server, plan)));
        if (other != null) {
            sides.add(sluice("before", other, plan));
        }
        if (kafka != null && !noForcing) {
            sides.add(kafka("Kafka with fsync", kafka, Map.of("flush.messages", "1")));
        }
        if (kafka != null) {
            sides.add(kafka("default Kafka", kafka, Map.of()));
        }
        return sides;
    }

    public static Side sluice(String name, Server server, String plan) throws IOException {
        List<Map<String, String>> logins = new ArrayList<>();
        for (int i = 0; i <= KafkaLoad.FLOODS; i++) {
            logins.add(newLogin(server, "t" + i, plan));
        }
        return new Side(
                name,
                ProcessHandle.of(server.node().pid()).orElseThrow(),
                logins,
                newLogin(server, ZSTD_TENANT, plan),
                Map.of(),
                server::loggedBytes);
    }

    private static Map<String, String> newLogin(Server server, String tenant, String plan) throws IOException {
        return KafkaLogin.settings(server.node().address("kafka"), tenant, server.onboardOnPlan(tenant, plan));
    }

    private void switchCompressionOn(Server server, @Nullable Server other) throws IOException {
        String tenant = "/v1/tenants/" + ZSTD_TENANT;
        String setting = "{\"compression\":\"zstd\"}";
        server.node().admin("PATCH", tenant, setting);
        if (other != null) {
            try {
                other.node().admin("PATCH", tenant, setting);
            } catch (IOException refused) {
                Report.progress("the build of --before runs without compression: " + refused.getMessage());
            }
        }
    }

    private static Side kafka(String name, KafkaBroker broker, Map<String, String> configs) {
        Map<String, String> login = Map.of("bootstrap.servers", broker.address());
        return new Side(
                name,
                broker.processes().get(0),
                Collections.nCopies(1 + KafkaLoad.FLOODS, login),
                login,
                configs,
                () -> broker.logBytes(KafkaLoad.TOPICS));
    }

    private void run(Medians medians, int seconds) throws Exception {
        StolenTime stolen = StolenTime.now();
        if (parts.contains("alone")) {
            alone(medians, seconds, false);
        }
        if (parts.contains("zstd")) {
            alone(medians, seconds, true);
        }
        if (parts.contains("transactions")) {
            transactions(medians, seconds, 1);
            transactions(medians, seconds, KafkaLoad.PARTITIONS);
        }
        if (parts.contains("floods")) {
            besideFloods(medians, seconds);
        }
        medians.add("stolen by the host", stolen.partSince(), StolenTime::percent);
    }

    private void alone(Medians medians, int seconds, boolean zstd) throws Exception {
        List<Alone> alone = new ArrayList<>();
        for (KafkaLoad load : loads) {
            alone.add(load.alone(seconds, zstd));
        }
        String of = zstd ? "JSON with zstd, " : "";
        compare(medians, of + "produced", alone, Alone::producedPerSecond, Medians::rate);
        compare(medians, of + "server CPU per produced record", alone, Alone::produceCpuNs, Medians::micros);
        compare(medians, of + "consumed", alone, Alone::consumedPerSecond, Medians::rate);
        compare(medians, of + "server CPU per consumed record", alone, Alone::consumeCpuNs, Medians::micros);
        compare(medians, of + "bytes stored per record", alone, Alone::storedBytes, Medians::plain);
        compare(medians, of + "bytes sent per consumed record", alone, Alone::sentBytes, Medians::plain);
    }

    private void transactions(Medians medians, int seconds, int partitions) throws Exception {
        List<Committed> committed = new ArrayList<>();
        for (KafkaLoad load : loads) {
            committed.add(load.transactions(seconds, partitions));
        }
        String of = partitions == 1 ? "1 partition, " : partitions + " partitions, ";
        compare(
                medians,
                of + "transactions of " + KafkaCommitLoad.RECORD_COUNT,
                committed,
                Committed::perSecond,
                Medians::rate);
        compare(medians, of + "p50 of a transaction", committed, Committed::p50Ns, Medians::millis);
        compare(medians, of + "server CPU per transaction", committed, Committed::cpuNs, Medians::millis);
    }

    private void besideFloods(Medians medians, int seconds) throws Exception {
        List<Flooded> flooded = new ArrayList<>();
        for (KafkaLoad load : loads) {
            flooded.add(load.besideFloods(seconds));
        }
        compare(medians, "p99 alone", flooded, Flooded::aloneP99Ns, Medians::millis);
        compare(medians, "p50 beside four floods", flooded, Flooded::p50Ns, Medians::millis);
        compare(medians, "p99 beside four floods", flooded, Flooded::p99Ns, Medians::millis);
        compare(medians, "that ÷ alone", flooded, each -> each.p99Ns() / each.aloneP99Ns(), Medians::plain);
        compare(medians, "four floods together", flooded, Flooded::floodsPerSecond, Medians::rate);
        compare(medians, "seconds until the first flood ended", flooded, each -> each.lengthNs() / 1e9, Medians::plain);
        compare(medians, FLOODS_BYTES, flooded, Flooded::bytesPerSecond, Medians::megabytes);
    }

    /** @param results in the order of the loads, of which Sluice's is the first */
    private <T> void compare(
            Medians medians, String name, List<T> results, ToDoubleFunction<T> figure, DoubleFunction<String> format) {
        double ours = figure.applyAsDouble(results.get(0));
        List<String> shown = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            double value = figure.applyAsDouble(results.get(i));
            String broker = loads.get(i).name();
            medians.add(name + ": " + broker, value, format);
            if (i > 0) {
                medians.add(name + ": Sluice ÷ " + broker, ours / value, Medians::plain);
            }
            shown.add(broker + " " + format.apply(value));
        }
        Report.progress("  " + name + ": " + String.join(", ", shown));
    }
}
