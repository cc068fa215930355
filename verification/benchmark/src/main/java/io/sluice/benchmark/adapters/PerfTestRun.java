package io.sluice.benchmark.adapters;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** RabbitMQ's PerfTest in a JVM of its own: one producer and one consumer of a quorum queue, confirmed and acked. */
final class PerfTestRun implements AutoCloseable {
    static final String QUEUE = "perf";

    private static final String LOAD =
            "--size 256 --flag persistent --quorum-queue --confirm 1000 --qos 1000 --queue " + QUEUE;
    private static final Pattern SECOND =
            Pattern.compile("received: (\\d+) msg/s.*?consumer latency: \\d+/\\d+/\\d+/\\d+/(\\d+)");
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(2);

    private final Path output;
    private final Process process;

    /** What the consumer saw in one second. */
    record Second(double receivedCount, double p99Ns) {}

    /** @param perSecond 0 for as fast as it can */
    PerfTestRun(Path jars, Path folder, String url, int perSecond) throws IOException {
        this.output = Files.createTempFile(folder, "perf-test-", ".log");
        // The optimizing compiler of a new client would take the CPU from the broker for longer than a run lasts.
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx128m",
                "-cp",
                jars.resolve("*").toString(),
                "com.rabbitmq.perf.PerfTest",
                "--uri",
                url));
        command.addAll(
                List.of((LOAD + (perSecond == 0 ? " --multi-ack-every 100" : " --rate " + perSecond)).split(" ")));
        this.process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Waits until it has reported so many seconds, and returns them. */
    List<Second> await(int count) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        while (true) {
            String text = Files.readString(output, StandardCharsets.ISO_8859_1);
            List<Second> seconds = SECOND.matcher(text)
                    .results()
                    .map(line -> new Second(Double.parseDouble(line.group(1)), 1e3 * Double.parseDouble(line.group(2))))
                    .toList();
            if (!process.isAlive() || System.nanoTime() - startNs > PATIENCE_NS + TimeUnit.SECONDS.toNanos(count)) {
                throw new IOException("PerfTest has failed:\n" + text);
            }
            if (seconds.size() >= count) {
                return seconds;
            }
            Thread.sleep(250);
        }
    }

    ProcessHandle process() {
        return process.toHandle();
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        Files.delete(output);
    }
}
