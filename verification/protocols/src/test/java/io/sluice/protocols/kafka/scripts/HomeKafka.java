package io.sluice.protocols.kafka.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One Kafka node on loopback, without logins. */
final class HomeKafka implements AutoCloseable {
    private static final Path JARS = Path.of("../../target/kafka").toAbsolutePath();

    private static final String SETTINGS_FILE = "server.properties";
    private static final String SETTINGS = """
        process.roles=broker,controller
        node.id=1
        listeners=PLAINTEXT://127.0.0.1:%1$s,CONTROLLER://127.0.0.1:%2$s
        advertised.listeners=PLAINTEXT://127.0.0.1:%1$s,CONTROLLER://127.0.0.1:%2$s
        controller.listener.names=CONTROLLER
        controller.quorum.voters=1@127.0.0.1:%2$s
        broker.heartbeat.interval.ms=200
        offsets.topic.replication.factor=1
        offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=1
        group.initial.rebalance.delay.ms=500
        log.initial.task.delay.ms=0
        log.retention.check.interval.ms=200
        log.cleaner.dedupe.buffer.size=2097152
        log.dirs=data
        """;

    final int port;
    private final Path folder;
    private Process process;

    /** Returns before it serves. */
    HomeKafka(Path folder) throws IOException {
        List<Integer> ports = FreePorts.choose(2);
        this.folder = folder;
        this.port = ports.get(0);
        Files.writeString(folder.resolve(SETTINGS_FILE), SETTINGS.formatted(port, ports.get(1)));
        Process format = java("kafka.tools.StorageTool", "format", "-t", "c2x1aWNlLXNjcmlwdHMtMQ", "-c", SETTINGS_FILE);
        assertThat(format.onExit().join().exitValue())
                .as("see target/kafka.log")
                .isZero();
        process = java("kafka.Kafka", SETTINGS_FILE);
    }

    /** In order, since after a kill Kafka may forget a DeleteRecords. */
    void restart() throws IOException {
        process.destroy();
        process.onExit().orTimeout(2, TimeUnit.MINUTES).join();
        process = java("kafka.Kafka", SETTINGS_FILE);
    }

    private Process java(String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                JARS.resolve("*").toString());
        builder.command().addAll(List.of(arguments));
        return builder.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", "kafka.log").toFile())
                .start();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
