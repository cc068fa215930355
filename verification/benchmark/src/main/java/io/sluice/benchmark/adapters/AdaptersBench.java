package io.sluice.benchmark.adapters;

import io.sluice.benchmark.adapters.kafka.KafkaBench;
import io.sluice.benchmark.adapters.kafka.KafkaLoad;
import io.sluice.benchmark.adapters.kafka.KafkaPerfTools;
import io.sluice.benchmark.brokers.KafkaLibrary;
import io.sluice.benchmark.drivers.MqttSocket;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.nodes.Cluster;
import io.sluice.benchmark.nodes.Server;
import io.sluice.local.LocalNodeSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** One node of this build and one of another in turn, with the loads of the protocols' own benchmarks. */
@Command(
        name = "adapters",
        description = {
            "Compare the rates of PerfTest, MQTT and Kafka's tools with the rates of another build.",
            "First run ./mvnw -f verification/benchmark/peers/perf-test.xml, and the same command with kafka.xml."
        })
public final class AdaptersBench implements Callable<Integer> {
    private static final List<String> PORTS = List.of("--amqp-port=0", "--mqtt-port=0", "--kafka-port=0");

    @Mixin
    private Options options;

    @Option(
            names = "--before",
            required = true,
            paramLabel = "CLASSPATH",
            description = "class path of the other build's nodes")
    private String before = "";

    @Option(
            names = "--jars",
            defaultValue = "target",
            description = "directory that contains perf-test and kafka (default: target)")
    private Path jars;

    @Option(names = "--warmup-runs", defaultValue = "2", description = "number of warm-up runs (default: 2)")
    private int warmupRuns;

    private record Side(String url, MqttSocket.Broker mqtt, KafkaLoad kafka) {}

    private interface Load {
        /** Messages a second, by the name of the figure. */
        Map<String, Double> rates(Side side) throws Exception;
    }

    @Override
    public Integer call() throws Exception {
        Medians medians = new Medians("256 B, confirmed");
        try (Server own = start("own", "");
                Server other = start("before", before);
                KafkaLibrary library = new KafkaLibrary(jars.resolve("kafka"), "");
                KafkaPerfTools tools = new KafkaPerfTools(jars.resolve("kafka"), options.folder())) {
            List<Side> sides = new ArrayList<>();
            for (Server server : List.of(own, other)) {
                KafkaLoad kafka = new KafkaLoad(tools, library, KafkaBench.sluice("Sluice", server, "unlimited"));
                sides.add(new Side(RabbitBench.onboard(server, "rabbit"), MqttBench.onboard(server, "mqtt"), kafka));
            }
            for (int run = -warmupRuns; run < options.runs(); run++) {
                Medians counted = run < 0 ? new Medians("warm-up") : medians;
                counted.beginRun();
                for (Load load : loads()) {
                    compare(load, sides, run & 1, counted);
                }
            }
        }
        Report.print(medians, "a run gives each load to one build, twice to the other, and to the first again");
        return 0;
    }

    private Server start(String name, String classPath) throws IOException {
        LocalNodeSpec node = Cluster.node(options, name, classPath);
        return Server.start(node.withFlags(LocalNodeSpec.freePorts()).withFlags(PORTS));
    }

    private List<Load> loads() {
        int seconds = options.seconds();
        Path perfTest = jars.resolve("perf-test");
        return List.of(
                side -> Map.of("PerfTest", RabbitBench.rate(RabbitBench.load(perfTest, options, side.url, 0, seconds))),
                side -> Map.of("MQTT", MqttLoad.run(side.mqtt, 4, 1_000, seconds)),
                side -> {
                    KafkaLoad.Alone kafka = side.kafka.alone(seconds, false);
                    return Map.of(
                            "Kafka produced", kafka.producedPerSecond(), "Kafka consumed", kafka.consumedPerSecond());
                });
    }

    /** What ran just before changes a rate. In this order, neither build is always the earlier one. */
    private static void compare(Load load, List<Side> sides, int first, Medians medians) throws Exception {
        Map<String, double[]> means = new TreeMap<>();
        for (int side : new int[] {first, 1 - first, 1 - first, first}) {
            load.rates(sides.get(side))
                    .forEach((figure, rate) -> means.computeIfAbsent(figure, none -> new double[2])[side] += rate / 2);
        }
        means.forEach((figure, mean) -> {
            medians.add(figure, mean[0], Medians::rate);
            medians.add(figure + " ÷ before", mean[0] / mean[1], Medians::plain);
            Report.progress(figure + ": " + Medians.rate(mean[0]) + " and " + Medians.rate(mean[1]));
        });
    }
}
