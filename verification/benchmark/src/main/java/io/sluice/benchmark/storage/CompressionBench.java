package io.sluice.benchmark.storage;

import io.sluice.benchmark.load.JsonRecords;
import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** What compression saves and costs on one node with one shard. Stored bytes are those of the log's entries. */
@Command(
        name = "compression",
        description = "Measure the stored bytes and the CPU time of JSON messages with and without compression.")
public final class CompressionBench implements Callable<Integer> {
    private static final String TENANT = "bench";
    private static final String CONSOLIDATED = "sluice_shard_consolidated_messages_total";
    private static final int LIGHT_PER_SECOND = 500;

    /** The default of {@code batch.size} in Kafka's producer. */
    private static final int KAFKA_BATCH_BYTES = 16 << 10;

    /** Single messages are published for this time, and are consolidated only after it. */
    private static final long SINGLES_MS = 2_500;

    private static final int MAX_CONSOLIDATION_SECONDS = 60;

    private static final Mode PLAIN = new Mode("plain", false, false);
    private static final Mode ZSTD = new Mode("zstd", true, false);
    private static final List<Mode> MODES =
            List.of(PLAIN, ZSTD, new Mode("encrypted", false, true), new Mode("zstd and encrypted", true, true));

    @Mixin
    private Options options;

    @Mixin
    private Warmup warmup;

    private record Mode(String label, boolean compressed, boolean encrypted) {
        void set(Server server) throws IOException {
            server.node()
                    .admin(
                            "PUT",
                            "/v1/encryption",
                            JsonObject.of("enabled", encrypted).encode());
            server.node()
                    .admin(
                            "PATCH",
                            "/v1/tenants/" + TENANT,
                            JsonObject.of("compression", compressed ? "zstd" : "none")
                                    .encode());
        }
    }

    @Override
    public Integer call() throws Exception {
        List<byte[]> bodies = bodies();
        double kafkaBytes = kafkaBytes(bodies);
        Medians medians = new Medians("JSON orders of 249 B");
        medians.add("bytes per record, Kafka's producer with zstd", kafkaBytes, Medians::plain);
        List<String> flags = List.of("--log-shards=1", "--log-consolidate-after-ms=" + (SINGLES_MS + 500));
        try (Server server = Server.start(options, flags)) {
            String key = server.onboard(TENANT, List.of("q"), new JsonObject());
            try (OrderFlood flood = new OrderFlood(server, TENANT, key, bodies)) {
                floods(server, flood, kafkaBytes, medians);
            }
            try (SluiceClient client = server.client(TENANT, key);
                    Publisher publisher = client.publisher("bench")) {
                for (Mode mode : MODES) {
                    medians.beginRun();
                    double bytes = consolidatedBytes(server, publisher, bodies, mode);
                    addBytes(medians, "single and consolidated", mode, bytes, kafkaBytes);
                }
            }
        }
        Report.print(medians, "every batched message arrived once, in order and unchanged");
        return 0;
    }

    private List<byte[]> bodies() throws IOException {
        Path file = JsonRecords.write(Files.createDirectories(options.folder()).resolve("orders.json"));
        List<String> lines = Files.readAllLines(file);
        Files.delete(file);
        return lines.stream().map(line -> line.getBytes(StandardCharsets.UTF_8)).toList();
    }

    /** Fills batches as Kafka's producer does, which estimates the ratio of a batch from the earlier ones. */
    private static double kafkaBytes(List<byte[]> bodies) {
        long bytes = 0;
        float ratio = 1;
        int next = 0;
        while (next < bodies.size()) {
            try (MemoryRecordsBuilder batch = MemoryRecords.builder(
                    ByteBuffer.allocate(KAFKA_BATCH_BYTES), Compression.zstd().build(), TimestampType.CREATE_TIME, 0)) {
                batch.setEstimatedCompressionRatio(ratio);
                do {
                    batch.append(0, null, bodies.get(next++));
                } while (next < bodies.size() && batch.hasRoomFor(0, null, bodies.get(next), Record.EMPTY_HEADERS));
                bytes += batch.build().sizeInBytes();
                ratio = (float) batch.compressionRatio();
            }
        }
        return bytes / (double) bodies.size();
    }

    private void floods(Server server, OrderFlood flood, double kafkaBytes, Medians medians) throws Exception {
        try (Pair light =
                new Pair(server, "light", server.onboard("light", List.of("q"), new JsonObject()), "q", 256)) {
            warmup.run(seconds -> {
                for (Mode mode : MODES) {
                    beside(
                            server,
                            flood,
                            light,
                            mode,
                            TimeUnit.SECONDS.toNanos(seconds) / MODES.size(),
                            new Medians("warm-up"));
                }
            });
            long durationNs = TimeUnit.SECONDS.toNanos(options.seconds());
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                for (Mode mode : MODES) {
                    mode.set(server);
                    long bytes = server.loggedBytes();
                    long cpuNs = server.cpuNs();
                    double count = (double) flood.run(durationNs);
                    medians.add(
                            "server CPU per message, " + mode.label, (server.cpuNs() - cpuNs) / count, Medians::micros);
                    medians.add("messages, " + mode.label, count / options.seconds(), Medians::rate);
                    addBytes(medians, "batched", mode, (server.loggedBytes() - bytes) / count, kafkaBytes);
                }
                beside(server, flood, light, run % 2 == 0 ? PLAIN : ZSTD, durationNs, medians);
                beside(server, flood, light, run % 2 == 0 ? ZSTD : PLAIN, durationNs, medians);
                Report.progress("run " + (run + 1) + " of " + options.runs());
            }
            light.check();
        }
    }

    private static void addBytes(Medians medians, String load, Mode mode, double bytes, double kafkaBytes) {
        medians.add("stored bytes, " + load + ", " + mode.label, bytes, Medians::plain);
        if (mode.compressed) {
            medians.add("stored ÷ Kafka, " + load + ", " + mode.label, bytes / kafkaBytes, Medians::plain);
        }
    }

    /** Measures a light tenant without compression, in the shard of the flood. */
    private static void beside(Server server, OrderFlood flood, Pair light, Mode mode, long durationNs, Medians medians)
            throws Exception {
        mode.set(server);
        // A tenant counts as heavy only after some time, so the first quarter of the flood is not measured.
        long rampNs = durationNs / 4;
        FutureTask<Long> flooding = new FutureTask<>(() -> flood.run(durationNs));
        new Thread(flooding, "flood").start();
        light.sender().steady(LIGHT_PER_SECOND, rampNs);
        light.settle();
        light.receiver().latency().reset();
        light.sender().steady(LIGHT_PER_SECOND, durationNs - rampNs);
        light.settle();
        double perSecond = flooding.get() * 1e9 / durationNs;
        medians.add(
                "light tenant's p99 beside a flood, " + mode.label,
                light.receiver().latency().getValueAtPercentile(99),
                Medians::millis);
        medians.add("that flood, " + mode.label, perSecond, Medians::rate);
    }

    /** Returns the bytes of copies and index pages for each message. The log releases the originals. */
    private static double consolidatedBytes(Server server, Publisher publisher, List<byte[]> bodies, Mode mode)
            throws Exception {
        mode.set(server);
        String stream = "s" + MODES.indexOf(mode);
        server.define(TENANT, stream, JsonObject.of("form", "stream"));
        double copiedBefore = server.metric(CONSOLIDATED);
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SINGLES_MS);
        for (int i = 0; i < bodies.size() && System.nanoTime() < endNs; i++) {
            publisher.publish(stream, Message.of(bodies.get(i))).get();
        }
        long bytesBefore = server.loggedBytes();
        double copied = 0;
        for (int second = 0; second < MAX_CONSOLIDATION_SECONDS; second++) {
            Thread.sleep(1_000);
            double earlier = copied;
            copied = server.metric(CONSOLIDATED) - copiedBefore;
            if (copied > 0 && copied == earlier && server.metric("sluice_shard_consolidation_due_bytes") == 0) {
                return (server.loggedBytes() - bytesBefore) / copied;
            }
        }
        throw new IllegalStateException("the single messages were not consolidated; is the disk too slow for them?");
    }
}
