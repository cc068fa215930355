package io.sluice.benchmark;

import io.sluice.local.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One Kafka node, broker and controller, in a JVM of its own on loopback. */
final class KafkaBroker implements AutoCloseable {
    private static final String SETTINGS = """
        process.roles=broker,controller
        node.id=1
        listeners=PLAINTEXT://127.0.0.1:%1$s,CONTROLLER://127.0.0.1:%2$s
        advertised.listeners=PLAINTEXT://127.0.0.1:%1$s,CONTROLLER://127.0.0.1:%2$s
        controller.listener.names=CONTROLLER
        controller.quorum.voters=1@127.0.0.1:%2$s
        socket.send.buffer.bytes=-1
        socket.receive.buffer.bytes=-1
        offsets.topic.replication.factor=1
        offsets.topic.num.partitions=1
        group.initial.rebalance.delay.ms=0
        log.initial.task.delay.ms=0
        log.segment.delete.delay.ms=100
        log.dirs=data
        """;
    private static final String SETTINGS_FILE = "server.properties";
    private static final String CLUSTER_ID = "c2x1aWNlLWJlbmNobWFyaw";

    private final Path jars;
    private final Path folder;
    private final int port;
    private final Process process;

    /** Returns before the broker serves; its clients wait for that. */
    KafkaBroker(Path jars, Options options) throws IOException, InterruptedException {
        if (!Files.isDirectory(jars)) {
            throw new IOException(
                    jars + " is no folder: ./mvnw -f verification/benchmark/peers/kafka.xml makes target/kafka");
        }
        List<Integer> ports = FreePorts.choose(2);
        this.jars = jars.toAbsolutePath();
        this.folder = Files.createTempDirectory(Files.createDirectories(options.folder()), "kafka-");
        this.port = ports.get(0);
        Files.writeString(folder.resolve(SETTINGS_FILE), SETTINGS.formatted(port, ports.get(1)));
        if (java("kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", SETTINGS_FILE)
                        .waitFor()
                != 0) {
            Server.delete(folder);
            throw new IOException("Kafka could not format its storage: check the jars in " + jars);
        }
        // The collector is set as by Kafka's start script.
        this.process = java(
                "-Xms" + options.heap(),
                "-Xmx" + options.heap(),
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=20",
                "kafka.Kafka",
                SETTINGS_FILE);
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

    ProcessHandle process() {
        return process.toHandle();
    }

    Path jars() {
        return jars;
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        Server.delete(folder);
    }
}
