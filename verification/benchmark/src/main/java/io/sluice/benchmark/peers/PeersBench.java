package io.sluice.benchmark.peers;

import io.sluice.benchmark.brokers.ArtemisBroker;
import io.sluice.benchmark.brokers.KafkaBroker;
import io.sluice.benchmark.brokers.RabbitBroker;
import io.sluice.benchmark.measure.BarChart;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Bed;
import io.sluice.benchmark.nodes.Cluster;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Sluice and its peers in turn, on the same work. Each broker starts once, and is idle while another is measured. */
@Command(
        name = "peers",
        description = {
            "Compare Sluice with Kafka, Artemis and RabbitMQ, using one producer with confirms and one consumer with"
                    + " acks.",
            "First fetch the brokers: run ./mvnw -f verification/benchmark/peers/kafka.xml, the same command with"
                    + " artemis.xml, and build/tools.sh rabbitmq."
        })
public final class PeersBench implements Callable<Integer> {
    private static final List<String> PEERS =
            List.of("kafka", "forcing-kafka", "artemis", "rabbitmq", "one-node", "none");
    private static final List<String> USUAL_PEERS = List.of("kafka", "artemis", "rabbitmq");
    private static final List<String> CLUSTER_PEERS = List.of("one-node", "kafka", "forcing-kafka", "rabbitmq");
    private static final int MOST_BYTES = 1_000_000;
    private static final int STEADY_BYTES = 256;
    private static final int SMALL_BYTES = 4096;

    /** Time for a broker to delete its files before the next one is measured. */
    private static final int REST_MS = 200;

    @Mixin
    private Options options;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--peers",
            split = ",",
            description = "any of kafka, forcing-kafka (with fsync), artemis, rabbitmq, one-node (a single Sluice"
                    + " node) and none (default: kafka,artemis,rabbitmq; for a cluster"
                    + " one-node,kafka,forcing-kafka,rabbitmq)")
    private @Nullable Set<String> chosenPeers;

    @Option(
            names = "--nodes",
            defaultValue = "1",
            description = "nodes of each broker: 1, or 3 with three replicas (default: ${DEFAULT-VALUE})")
    private int nodeCount;

    @Option(names = "--before", paramLabel = "CLASSPATH", description = "compare with the nodes of another build too")
    private String before = "";

    @Option(
            names = "--sizes",
            split = ",",
            defaultValue = "256,16384,1000000",
            description = "body sizes in bytes, each sent at full speed (default: ${DEFAULT-VALUE})")
    private Set<Integer> sizes;

    @Option(
            names = "--rate",
            defaultValue = "2000",
            description = "messages per second of the steady load; 0 for none (default: ${DEFAULT-VALUE})")
    private int perSecond;

    @Mixin
    private Warmup warmup;

    @Option(
            names = "--kafka",
            defaultValue = "target/kafka",
            description = "directory with Kafka's jars (default: ${DEFAULT-VALUE})")
    private Path kafkaJars;

    @Option(names = "--chart", paramLabel = "FILE", description = "write the medians to this file as an SVG chart")
    private @Nullable Path chartFile;

    private final Medians medians = new Medians("1 producer, 1 consumer, confirmed and acked");
    private @Nullable KafkaBroker kafka;

    /** Sluice is the first. */
    private final List<Contender> contenders = new ArrayList<>();

    /** @param better "more" or "less" for a figure of the chart, else empty */
    private record Figure(
            String name, String better, ToDoubleFunction<PeerLoad.Result> value, DoubleFunction<String> format) {
        String of(Contender contender) {
            return name + ": " + contender.name();
        }
    }

    private record Work(int sizeBytes, int perSecond, List<Figure> figures) {}

    @Override
    public Integer call() throws Exception {
        check();
        List<Work> works = new ArrayList<>(sizes.stream().map(PeersBench::flood).toList());
        if (perSecond > 0) {
            works.add(steady());
        }
        try {
            startAll();
            warmUp(works);
            for (Work work : works) {
                for (int run = 0; run < options.runs(); run++) {
                    compare(work, run % 2 == 1);
                }
            }
        } finally {
            for (Contender contender : contenders) {
                contender.close();
            }
            if (kafka != null) {
                kafka.close();
            }
        }
        Report.print(
                medians,
                contenders.stream()
                        .map(each -> "- " + each.name() + ": " + each.terms())
                        .collect(Collectors.joining("\n")));
        if (chartFile != null) {
            Files.writeString(chartFile, chart(works));
        }
        return 0;
    }

    private void check() {
        require(nodeCount == 1 || nodeCount == 3, "--nodes is " + nodeCount + ": give 1 or 3");
        require(PEERS.containsAll(peers()), "--peers is " + peers() + ": choose among " + PEERS);
        require(
                nodeCount == 1 || !peers().contains("artemis"),
                "Artemis runs only as one node: take it out of --peers");
        require(
                sizes.stream().allMatch(size -> size >= PeerLoad.LEAST_BYTES && size <= MOST_BYTES),
                "--sizes is " + sizes + ": give " + PeerLoad.LEAST_BYTES + " to " + MOST_BYTES + " bytes");
        require(options.runs() > 0 && options.seconds() > 0, "--runs and --seconds must be 1 or more");
        require(perSecond >= 0, "--rate must be 0 or more");
        require(
                chartFile == null || !Files.isDirectory(chartFile) && Files.isDirectory(chartFile.resolveSibling(".")),
                "--chart is " + chartFile + ": name a file in a directory that exists");
    }

    private void require(boolean holds, String problem) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), problem);
        }
    }

    private Collection<String> peers() {
        if (chosenPeers != null) {
            return chosenPeers;
        }
        return nodeCount == 1 ? USUAL_PEERS : CLUSTER_PEERS;
    }

    private void startAll() throws Exception {
        Report.progress("starting the brokers");
        contenders.add(sluice("Sluice", nodeCount, ""));
        if (!before.isEmpty()) {
            contenders.add(sluice("before", nodeCount, before));
        }
        for (String peer : peers()) {
            if (!peer.equals("none")) {
                contenders.add(start(peer));
            }
        }
    }

    private Contender sluice(String name, int count, String classPath) throws IOException {
        LocalNodeSpec node = Cluster.node(options, "sluice" + contenders.size(), classPath);
        return new SluiceContender(name, Cluster.start(new LocalCluster.Spec(node, count, 0)));
    }

    private KafkaBroker kafka() throws IOException, InterruptedException {
        if (kafka == null) {
            kafka = new KafkaBroker(kafkaJars, options, nodeCount);
        }
        return kafka;
    }

    private Contender start(String peer) throws Exception {
        return switch (peer) {
            case "one-node" -> sluice("one node", 1, "");
            case "kafka" -> new KafkaContender(kafka(), false);
            case "forcing-kafka" -> new KafkaContender(kafka(), true);
            case "artemis" -> new ArtemisContender(new ArtemisBroker(options, ArtemisBroker.JOURNAL_TIMEOUT_NS));
            default -> new RabbitContender(new RabbitBroker(options, nodeCount));
        };
    }

    private static Work flood(int sizeBytes) {
        String name = String.format(Locale.ROOT, "%,d B", sizeBytes);
        DoubleFunction<String> format =
                sizeBytes < SMALL_BYTES ? Medians::rate : rate -> Medians.megabytes(rate * sizeBytes);
        return new Work(
                sizeBytes,
                0,
                List.of(
                        new Figure(name, "more", PeerLoad.Result::perSecond, format),
                        new Figure(name + ", server CPU", "", PeerLoad.Result::serverNs, Medians::micros),
                        new Figure(name + ", client CPU", "", PeerLoad.Result::clientNs, Medians::micros)));
    }

    private Work steady() {
        String at = " at " + Medians.rate(perSecond);
        return new Work(
                STEADY_BYTES,
                perSecond,
                List.of(
                        new Figure("p50" + at, "less", PeerLoad.Result::p50Ns, Medians::millis),
                        new Figure("p99" + at, "", PeerLoad.Result::p99Ns, Medians::millis),
                        new Figure("server CPU" + at, "less", PeerLoad.Result::serverNs, Medians::micros)));
    }

    /** In rounds, since each new kind of load makes a JVM discard compiled code. */
    private void warmUp(List<Work> works) throws Exception {
        for (Contender contender : contenders) {
            warmup.run(seconds -> {
                for (Work work : works) {
                    measure("warm-up, ", contender, work, TimeUnit.SECONDS.toNanos(seconds) / works.size());
                }
            });
        }
    }

    private static PeerLoad.Result measure(String phase, Contender contender, Work work, long durationNs)
            throws Exception {
        PeerLoad.Result result = new PeerLoad(work.sizeBytes, work.perSecond).run(contender, durationNs);
        Figure first = work.figures.get(0);
        Report.progress(phase + first.of(contender) + " " + first.format.apply(first.value.applyAsDouble(result)));
        return result;
    }

    private void compare(Work work, boolean backwards) throws Exception {
        medians.beginRun();
        PeerLoad.Result[] results = new PeerLoad.Result[contenders.size()];
        for (int turn = 0; turn < results.length; turn++) {
            int i = backwards ? results.length - 1 - turn : turn;
            Thread.sleep(REST_MS);
            results[i] = measure("", contenders.get(i), work, TimeUnit.SECONDS.toNanos(options.seconds()));
        }
        for (Figure figure : work.figures) {
            double[] values = Arrays.stream(results).mapToDouble(figure.value).toArray();
            for (int i = 0; i < values.length; i++) {
                medians.add(figure.of(contenders.get(i)), values[i], figure.format);
                if (i > 0) {
                    medians.add(
                            figure.name + ": Sluice ÷ " + contenders.get(i).name(),
                            values[0] / values[i],
                            Medians::plain);
                }
            }
        }
    }

    private String chart(List<Work> works) {
        BarChart chart = new BarChart();
        for (Figure figure : works.stream()
                .flatMap(work -> work.figures.stream())
                .filter(each -> !each.better.isEmpty())
                .toList()) {
            for (Contender contender : contenders) {
                double median = medians.median(figure.of(contender));
                chart.add(
                        figure.name + " (" + figure.better + " is better)",
                        new BarChart.Bar(contender.name(), median, figure.format.apply(median)));
            }
        }
        return chart.svg(List.of(
                Bed.title(nodeCount) + "1 producer, 1 consumer. Confirmed messages are fsynced"
                        + (peers().contains("kafka") ? ", except by Kafka." : "."),
                "Medians of " + options.runs() + " × " + options.seconds() + " s; " + Options.machine() + "."));
    }
}
