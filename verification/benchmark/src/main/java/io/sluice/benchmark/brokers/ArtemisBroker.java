package io.sluice.benchmark.brokers;

import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.nodes.Server;
import io.sluice.local.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * One Artemis on loopback, whose NIO journal is forced before each confirm. It ends with this process at the latest.
 */
public final class ArtemisBroker implements AutoCloseable {
    private static final Path JARS = Path.of("target/artemis");

    /**
     * Its installer sets this to the time of one write on the disk. The default, 3.3 ms, would slow each synchronous
     * send.
     */
    public static final int JOURNAL_TIMEOUT_NS = 100_000;

    private final Path folder;
    private final int port;
    private final Process process;

    public ArtemisBroker(Options options, int journalTimeoutNs) throws IOException {
        if (!Files.isDirectory(JARS)) {
            throw new IOException("there is no " + JARS + ": run ./mvnw -f verification/benchmark/peers/artemis.xml");
        }
        Path log = options.folder().resolve("artemis.log");
        this.folder = Files.createTempDirectory(Files.createDirectories(options.folder()), "artemis-");
        this.port = FreePorts.choose(1).get(0);
        this.process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms" + options.heap(),
                        "-Xmx" + options.heap(),
                        "-cp",
                        JARS.resolve("*").toString(),
                        "verification/benchmark/peers/ArtemisNode.java",
                        folder.toAbsolutePath().toString(),
                        "" + port,
                        "" + journalTimeoutNs)
                .redirectError(log.toFile())
                .start();
        if (process.inputReader(StandardCharsets.UTF_8).lines().noneMatch("ready"::equals)) {
            throw new IOException("Artemis did not start: see " + log);
        }
    }

    public String url() {
        return "amqp://127.0.0.1:" + port;
    }

    public ProcessHandle process() {
        return process.toHandle();
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        Server.delete(folder);
    }
}
