package io.sluice.benchmark.adapters.kafka;

import io.sluice.benchmark.load.JsonRecords;
import io.sluice.benchmark.nodes.Server;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Kafka's ProducerPerformance and ConsumerPerformance, with their default settings, in a {@link KafkaToolHost}. */
public final class KafkaPerfTools implements AutoCloseable {
    static final int RECORD_BYTES = 256;

    private static final Pattern PRODUCED = Pattern.compile("(\\d+) records sent, ([\\d.]+) records/sec.* 99.9th\\.");

    /** The last column is the rate without the time for joining the group. */
    private static final Pattern CONSUMED = Pattern.compile("(?:[^,]+, ){4}(\\d+), (?:[^,]+, ){4}([\\d.]+)");

    /** A producer prints one for each record that fails, and goes on. */
    private static final String STACK_TRACE = "org.apache.kafka.";

    private final Path folder;
    private final Process process;
    private final BufferedReader output;
    private final Writer input;
    private final ArrayDeque<Matcher> summaries = new ArrayDeque<>();

    public KafkaPerfTools(Path jars, Path parent) throws IOException, URISyntaxException {
        Path host = Path.of(KafkaToolHost.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        folder = Files.createTempDirectory(parent, "kafka-tools-");
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms1g",
                        "-Xmx1g",
                        "-XX:+UseParallelGC",
                        "-Duser.language=en",
                        "-Duser.country=US",
                        "-cp",
                        jars.resolve("*") + File.pathSeparator + host,
                        KafkaToolHost.class.getName())
                .redirectErrorStream(true)
                .start();
        output = process.inputReader(StandardCharsets.UTF_8);
        input = process.outputWriter(StandardCharsets.UTF_8);
    }

    /** @param zstd {@link JsonRecords} compressed with zstd, in place of random letters */
    void startProducer(Map<String, String> login, String topic, long records, boolean zstd) throws IOException {
        List<String> tool = new ArrayList<>(words("ProducerPerformance --throughput -1 --command-property acks=all"));
        if (zstd) {
            Path file = folder.resolve("records.json");
            tool.addAll(words("compression.type=zstd --payload-file"));
            tool.add((Files.exists(file) ? file : JsonRecords.write(file)).toString());
        } else {
            tool.addAll(words("--record-size " + RECORD_BYTES));
        }
        start(tool, login, topic, records);
    }

    private static List<String> words(String line) {
        return List.of(line.split(" ", -1));
    }

    void startConsumer(Map<String, String> login, String topic, long records) throws IOException {
        start(
                words("ConsumerPerformance --timeout 60000 --group " + topic + " --bootstrap-server "
                        + login.get("bootstrap.servers")),
                login,
                topic,
                records);
    }

    private void start(List<String> tool, Map<String, String> login, String topic, long records) throws IOException {
        Path file = Files.createTempFile(folder, topic, ".properties");
        Properties properties = new Properties();
        login.forEach(properties::setProperty);
        properties.setProperty("client.id", topic);
        try (Writer writer = Files.newBufferedWriter(file)) {
            properties.store(writer, null);
        }
        List<String> all = new ArrayList<>(tool);
        all.addAll(List.of("--topic", topic, "--num-records", "" + records, "--command-config", file.toString()));
        input.write(String.join(KafkaToolHost.SEPARATOR, all) + "\n");
        input.flush();
    }

    /** Waits until a tool ends, and returns its records a second. Fails unless it has counted exactly so many. */
    double awaitRate(long records) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String line = output.readLine(); !KafkaToolHost.ENDED.equals(line); line = output.readLine()) {
            if (line == null || line.startsWith(STACK_TRACE)) {
                throw new IOException("Kafka's tools have failed:\n" + text + (line == null ? "" : line));
            }
            text.append(line).append('\n');
            Matcher summary = PRODUCED.matcher(line);
            if (summary.matches() || summary.usePattern(CONSUMED).matches()) {
                summaries.add(summary);
            }
        }
        Matcher summary = summaries.poll();
        if (summary == null || Long.parseLong(summary.group(1)) != records) {
            throw new IOException("a tool of Kafka did not count " + records + " records:\n" + text);
        }
        return Double.parseDouble(summary.group(2));
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        Server.delete(folder);
    }
}
