package io.sluice.benchmark.brokers;

import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.nodes.Server;
import io.sluice.local.FreePorts;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Nodes of Kafka, each broker and controller, in JVMs of their own on loopback. All hold every topic. */
public final class KafkaBroker implements AutoCloseable {
    private static final String SETTINGS = """
        process.roles=broker,controller
        node.id=%1$s
        listeners=PLAINTEXT://127.0.0.1:%2$s,CONTROLLER://127.0.0.1:%3$s
        advertised.listeners=PLAINTEXT://127.0.0.1:%2$s,CONTROLLER://127.0.0.1:%3$s
        controller.listener.names=CONTROLLER
        controller.quorum.voters=%4$s
        socket.send.buffer.bytes=-1
        socket.receive.buffer.bytes=-1
        replica.socket.receive.buffer.bytes=-1
        default.replication.factor=%5$s
        min.insync.replicas=%6$s
        offsets.topic.replication.factor=%5$s
        offsets.topic.num.partitions=1
        transaction.state.log.replication.factor=%5$s
        transaction.state.log.min.isr=%6$s
        transaction.state.log.num.partitions=1
        group.initial.rebalance.delay.ms=0
        log.initial.task.delay.ms=0
        log.segment.delete.delay.ms=100
        log.dirs=data-%1$s
        """;
    private static final String CLUSTER_ID = "c2x1aWNlLWJlbmNobWFyaw";

    private final Path jars;
    private final Path folder;
    private final List<Integer> ports;
    private final List<Process> processes = new ArrayList<>();

    public KafkaBroker(Path jars, Options options) throws IOException, InterruptedException {
        this(jars, options, 1);
    }

    /** Returns before the brokers serve; their clients wait for that. */
    public KafkaBroker(Path jars, Options options, int nodeCount) throws IOException, InterruptedException {
        if (!Files.isDirectory(jars)) {
            throw new IOException(jars
                    + " is not a directory: ./mvnw -f verification/benchmark/peers/kafka.xml creates target/kafka");
        }
        this.jars = jars.toAbsolutePath();
        this.folder = Files.createTempDirectory(Files.createDirectories(options.folder()), "kafka-");
        this.ports = FreePorts.choose(2 * nodeCount);
        for (int id = 0; id < nodeCount; id++) {
            String file = format(id, nodeCount);
            // The collector is set as by Kafka's start script.
            processes.add(java(
                    "-Xms" + options.heap(),
                    "-Xmx" + options.heap(),
                    "-XX:+UseG1GC",
                    "-XX:MaxGCPauseMillis=20",
                    "kafka.Kafka",
                    file));
        }
    }

    /** Returns the name of the node's file of settings. */
    private String format(int id, int nodeCount) throws IOException, InterruptedException {
        String voters = IntStream.range(0, nodeCount)
                .mapToObj(each -> each + "@127.0.0.1:" + ports.get(nodeCount + each))
                .collect(Collectors.joining(","));
        String file = "server-" + id + ".properties";
        Files.writeString(
                folder.resolve(file),
                SETTINGS.formatted(id, ports.get(id), ports.get(nodeCount + id), voters, nodeCount, nodeCount / 2 + 1));
        if (java("kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", file)
                        .waitFor()
                != 0) {
            close();
            throw new IOException("Kafka could not format its storage: check the jars in " + jars);
        }
        return file;
    }

    private Process java(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                jars.resolve("*").toString()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    public List<ProcessHandle> processes() {
        return processes.stream().map(Process::toHandle).toList();
    }

    /** Of the first node's log files, for the topics that begin so and are not deleted. */
    public long logBytes(String prefix) throws IOException {
        long bytes = 0;
        try (DirectoryStream<Path> partitions = Files.newDirectoryStream(folder.resolve("data-0"), prefix + "*-?")) {
            for (Path partition : partitions) {
                try (Stream<Path> files = Files.list(partition)) {
                    bytes += files.filter(file -> file.toString().endsWith(".log"))
                            .mapToLong(file -> file.toFile().length())
                            .sum();
                }
            }
        }
        return bytes;
    }

    Path jars() {
        return jars;
    }

    public String address() {
        return "127.0.0.1:" + ports.get(0);
    }

    @Override
    public void close() throws IOException {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        Server.delete(folder);
    }
}
