package io.sluice.benchmark;

import io.sluice.local.LocalNodeSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** One node of this build and one of another in turn, with the loads of the protocols' own benchmarks. */
@Command(
        name = "adapters",
        description = {
            "Compares the rates of PerfTest, MQTT and Kafka's tools with those of another build.",
            "Needs ./mvnw -f verification/benchmark/peers/perf-test.xml, and the same with kafka.xml."
        })
final class AdaptersBench implements Callable<Integer> {
    private static final List<String> PORTS = List.of("--amqp-port=0", "--mqtt-port=0", "--kafka-port=0");
    private static final List<String> FIGURES = List.of("PerfTest", "MQTT", "Kafka produced", "Kafka consumed");

    @Mixin
    private Options options;

    @Option(names = "--before", required = true, paramLabel = "CLASSPATH", description = "the other build's nodes")
    private String before = "";

    @Option(names = "--jars", defaultValue = "target", description = "has perf-test and kafka (default: target)")
    private Path jars;

    @Option(names = "--warmup-runs", defaultValue = "2", description = "runs that do not count (default: 2)")
    private int warmupRuns;

    private record Side(String url, MqttSocket.Broker mqtt, KafkaLoad kafka) {}

    @Override
    public Integer call() throws Exception {
        Medians medians = new Medians("256 B, confirmed");
        try (Server own = start("own", "");
                Server other = start("before", before);
                KafkaLibrary library = new KafkaLibrary(jars.resolve("kafka"), "");
                KafkaPerfTools tools = new KafkaPerfTools(jars.resolve("kafka"), options.folder())) {
            List<Side> sides = new ArrayList<>();
            for (Server server : List.of(own, other)) {
                KafkaLoad kafka = new KafkaLoad(tools, library, KafkaBench.sluice(server));
                sides.add(new Side(RabbitBench.onboard(server, "rabbit"), MqttBench.onboard(server, "mqtt"), kafka));
            }
            for (int run = -warmupRuns; run < options.runs(); run++) {
                Medians counted = run < 0 ? new Medians("warm-up") : medians;
                counted.beginRun();
                int first = run & 1;
                double[][] rates = new double[2][];
                rates[first] = rates(sides.get(first));
                rates[1 - first] = rates(sides.get(1 - first));
                add(counted, rates[0], rates[1]);
            }
        }
        Report.print(medians, "the builds take turns, in reverse order in every second run");
        return 0;
    }

    private Server start(String name, String classPath) throws IOException {
        LocalNodeSpec node = Cluster.node(options, name, classPath);
        return Server.start(node.withFlags(LocalNodeSpec.freePorts()).withFlags(PORTS));
    }

    private double[] rates(Side side) throws Exception {
        int seconds = options.seconds();
        double perfTest = RabbitBench.rate(RabbitBench.load(jars.resolve("perf-test"), options, side.url, 0, seconds));
        double mqtt = MqttLoad.run(side.mqtt, 4, 1_000, seconds);
        KafkaLoad.Alone kafka = side.kafka.alone(seconds);
        return new double[] {perfTest, mqtt, kafka.producedPerSecond(), kafka.consumedPerSecond()};
    }

    private static void add(Medians medians, double[] own, double[] other) {
        for (int i = 0; i < own.length; i++) {
            medians.add(FIGURES.get(i), own[i], Medians::rate);
            medians.add(FIGURES.get(i) + " ÷ before", own[i] / other[i], Medians::plain);
            Report.progress(FIGURES.get(i) + ": " + Medians.rate(own[i]) + " and " + Medians.rate(other[i]));
        }
    }
}
