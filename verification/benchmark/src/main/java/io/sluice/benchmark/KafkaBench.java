package io.sluice.benchmark;

import io.sluice.benchmark.KafkaLoad.Alone;
import io.sluice.benchmark.KafkaLoad.Flooded;
import io.sluice.benchmark.KafkaLoad.Side;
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
import picocli.CommandLine.Option;

/** One node and one Kafka in turn, with Kafka's own tools. */
@Command(
        name = "kafka",
        description = {
            "Compares Kafka's protocol with a Kafka that forces each batch to disk, and with one that does not:"
                    + " the rates of a producer and of a consumer, and the latency beside four floods.",
            "Needs ./mvnw -f verification/benchmark/peers/kafka.xml."
        })
final class KafkaBench implements Callable<Integer> {
    @Mixin
    private Options options;

    @Option(names = "--kafka", defaultValue = "target/kafka", description = "its jars (default: ${DEFAULT-VALUE})")
    private Path jars;

    @Option(names = "--warmup-runs", description = "runs that do not count (default: until the compilers rest)")
    private @Nullable Integer warmupRuns;

    @Option(names = "--only-sluice", description = "puts no load on Kafka, for example to take a profile")
    private boolean onlySluice;

    private final List<KafkaLoad> loads = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        Medians medians = new Medians("256 B, acks=all, 6 partitions");
        try (KafkaBroker kafka = new KafkaBroker(jars, options);
                Server server = Server.start(options, List.of("--kafka-port=0"));
                KafkaLibrary library = new KafkaLibrary(kafka);
                KafkaPerfTools tools = new KafkaPerfTools(jars, options.folder())) {
            loads.add(new KafkaLoad(tools, library, sluice(server)));
            if (!onlySluice) {
                loads.add(new KafkaLoad(tools, library, kafka("forcing Kafka", kafka, Map.of("flush.messages", "1"))));
                loads.add(new KafkaLoad(tools, library, kafka("default Kafka", kafka, Map.of())));
            }
            Warmup.rounds(warmupRuns, () -> run(new Medians("warm-up")));
            for (int run = 1; run <= options.runs(); run++) {
                medians.beginRun();
                Report.progress("run " + run);
                run(medians);
            }
        }
        Report.print(medians, "each consumer read as many records as were written; no side has rate limits or quotas");
        return 0;
    }

    static Side sluice(Server server) throws IOException {
        List<Map<String, String>> logins = new ArrayList<>();
        for (int i = 0; i <= KafkaLoad.FLOODS; i++) {
            String tenant = "t" + i;
            String login = "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"" + tenant
                    + "\" password=\"" + RabbitBench.unlimitedTenant(server, tenant) + "\";";
            logins.add(Map.of(
                    "bootstrap.servers",
                    server.node().address("kafka"),
                    "security.protocol",
                    "SASL_PLAINTEXT",
                    "sasl.mechanism",
                    "PLAIN",
                    "sasl.jaas.config",
                    login));
        }
        return new Side("Sluice", ProcessHandle.of(server.node().pid()).orElseThrow(), logins, Map.of());
    }

    private static Side kafka(String name, KafkaBroker broker, Map<String, String> configs) {
        Map<String, String> login = Map.of("bootstrap.servers", broker.address());
        return new Side(name, broker.processes().get(0), Collections.nCopies(1 + KafkaLoad.FLOODS, login), configs);
    }

    private void run(Medians medians) throws Exception {
        StolenTime stolen = StolenTime.now();
        List<Alone> alone = new ArrayList<>();
        for (KafkaLoad load : loads) {
            alone.add(load.alone(options.seconds()));
        }
        compare(medians, "produced", alone, Alone::producedPerSecond, Medians::rate);
        compare(medians, "server CPU a produced record", alone, Alone::produceCpuNs, Medians::micros);
        compare(medians, "consumed", alone, Alone::consumedPerSecond, Medians::rate);
        compare(medians, "server CPU a consumed record", alone, Alone::consumeCpuNs, Medians::micros);
        List<Flooded> flooded = new ArrayList<>();
        for (KafkaLoad load : loads) {
            flooded.add(load.besideFloods(options.seconds()));
        }
        compare(medians, "p50 beside four floods", flooded, Flooded::p50Ns, Medians::millis);
        compare(medians, "p99 beside four floods", flooded, Flooded::p99Ns, Medians::millis);
        compare(medians, "four floods together", flooded, Flooded::floodsPerSecond, Medians::rate);
        medians.add("stolen by the host", stolen.partSince(), StolenTime::percent);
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
