package io.sluice.pulsartests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.ClientBuilder;

/** A standalone Pulsar on loopback, which checks no logins. Its JVM ends with this one at the latest. */
final class HomePulsar implements AutoCloseable {
    private static final Path JARS = Path.of("../../target/pulsar");

    private final Process process;

    /** Returns before it serves. */
    HomePulsar(Path directory) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Duser.home=" + directory));
        Stream.of("java.io", "java.nio", "java.util.zip", "sun.net", "sun.nio.ch", "jdk.internal.misc")
                .forEach(name -> command.add("--add-opens=java.base/" + name + "=ALL-UNNAMED"));
        command.addAll(List.of("-cp", JARS.resolve("*").toString(), "../benchmark/peers/PulsarNode.java"));
        // Sluice's streams keep acked messages for seeks, and Pulsar does so only with a retention.
        command.addAll(List.of("defaultRetentionTimeInMinutes=60", "defaultRetentionSizeInMB=256"));
        // By default, Pulsar looks for expired messages every five minutes.
        command.add("messageExpiryCheckIntervalInMinutes=1");
        // A loaded machine must not make it give up its only bookie.
        command.addAll(List.of("bookkeeperClientTimeoutInSeconds=300", "bookkeeperClientHealthCheckEnabled=false"));
        process = new ProcessBuilder(command)
                .redirectError(Path.of("target", "pulsar.log").toFile())
                .start();
    }

    /** Call it once. */
    ScriptedBroker await() throws IOException {
        String[] words = process.inputReader(UTF_8)
                .lines()
                .filter(line -> line.startsWith("ready "))
                .findFirst()
                .orElseThrow(() -> new IOException("Pulsar has ended: see target/pulsar.log"))
                .split(" ", -1);
        // In a seek, Pulsar closes a reader first, and then removes its subscription and moves its cursor. On a loaded
        // machine, a reader that reconnects after the default 100 ms sometimes gets no more messages.
        ClientBuilder client = new PulsarAccess(words[1], "unchecked").client().startingBackoffInterval(2, SECONDS);
        return new ScriptedBroker(client.build(), new AdminCalls(words[2], ""));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
