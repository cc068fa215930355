package io.sluice.protocols.jms;

import io.sluice.local.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Artemis on loopback, in a JVM that ends with this one at the latest. */
final class HomeArtemis implements AutoCloseable {
    private static final Path JARS = Path.of("../../target/artemis");

    final int port;
    private final Path folder;
    private Process process;

    HomeArtemis(Path folder) throws IOException {
        this.folder = folder;
        this.port = FreePorts.choose(1).get(0);
        start();
    }

    void restart() throws IOException {
        close();
        start();
    }

    private void start() throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        JARS.resolve("*").toString(),
                        "../benchmark/peers/ArtemisNode.java",
                        folder.toString(),
                        "" + port,
                        "100000")
                .redirectError(Path.of("target", "artemis.log").toFile())
                .start();
        if (process.inputReader(StandardCharsets.UTF_8).lines().noneMatch("ready"::equals)) {
            throw new IOException("Artemis did not start: see target/artemis.log");
        }
    }

    /** Kills it. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
