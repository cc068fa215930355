package io.sluice.benchmark.storage;

import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The heap and the open files that a long stream takes. */
@Command(
        name = "long-stream",
        description = "Fill a stream with keyed messages of 16 B, kill and restart the node, then seek and replay. The"
                + " benchmark runs once, and needs Linux.")
public final class LongStreamBench implements Callable<Integer> {
    private static final String TENANT = "long";
    private static final int SEEKS = 20;
    private static final int READ_AFTER_SEEK = 100;
    private static final long SILENCE_MS = 120_000;

    /** Segments of 2 MB, so that a few gigabytes make more of them than the node may open. */
    private static final List<String> SMALL_SEGMENTS =
            List.of("--log-segment-bytes=2MB", "--log-max-entry-bytes=768KB", "--gateway-max-frame-bytes=512KB");

    @Mixin
    private Options options;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--messages",
            defaultValue = "100000000",
            description = "number of messages (default: ${DEFAULT-VALUE})")
    private long count;

    @Option(
            names = "--open-files",
            defaultValue = "1024",
            description = "the node's limit of open files (default: ${DEFAULT-VALUE})")
    private int openFiles;

    @Option(names = "--one-by-one", description = "publish each message by itself")
    private boolean oneByOne;

    private final List<String> table =
            new ArrayList<>(List.of("| step | time | live heap after it | open files after it |", "|---|---|---|---|"));

    @Override
    public Integer call() throws Exception {
        if (count < 1 || openFiles < 1) {
            throw new ParameterException(spec.commandLine(), "--messages and --open-files must be 1 or more");
        }
        List<String> limited = List.of("sh", "-c", "ulimit -n " + openFiles + " && exec \"$@\"", "sh");
        try (Server server = Server.start(options, SMALL_SEGMENTS, limited)) {
            String key = server.onboard(TENANT, List.of(), new JsonObject());
            JsonObject stream =
                    JsonObject.of("form", "stream", "maxMessages", 0, "maxAgeMs", TimeUnit.DAYS.toMillis(7));
            measure(server, "create the stream", () -> server.define(TENANT, "history", stream));
            try (SluiceClient client = server.client(TENANT, key)) {
                measure(server, "publish", () -> fill(client));
            }
            server.node().kill();
            String stored = segmentCount(server) + " segments, " + server.diskBytes() / 1_000_000 + " MB";
            measure(server, "restart after kill -9", server::restart);
            try (SluiceClient client = server.client(TENANT, key)) {
                measure(server, SEEKS + " seeks", () -> seek(client));
                measure(server, "replay", () -> read(client, 1, count));
            }
            Report.print(
                    table, count + " messages in " + stored + "; each was replayed with its offset, key and body.");
        }
        return 0;
    }

    private interface Step {
        void run() throws Exception;
    }

    private void measure(Server server, String name, Step step) throws Exception {
        long startNs = System.nanoTime();
        step.run();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        try (Stream<Path> open = Files.list(Path.of("/proc/" + server.node().pid() + "/fd"))) {
            long openCount = open.count();
            table.add(String.format(
                    Locale.ROOT, "| %s | %.1f s | %.1f MB | %d |", name, seconds, server.liveKb() / 1024.0, openCount));
        }
        Report.progress(table.get(table.size() - 1));
    }

    private static long segmentCount(Server server) throws IOException {
        // Not as deep as the links of snapshots.
        try (Stream<Path> files = Files.walk(server.node().data(), 3)) {
            return files.filter(file -> file.toString().endsWith(".seg")).count();
        }
    }

    private static byte[] body(long offset) {
        return ByteBuffer.allocate(16).putLong(offset).putLong(~offset).array();
    }

    private void fill(SluiceClient client) throws InterruptedException {
        PublisherOptions batched = PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true);
        AtomicReference<Object> refusal = new AtomicReference<>();
        try (Publisher publisher =
                client.publisher("bench", oneByOne ? batched.withBatch(1, batched.batchBytes()) : batched)) {
            for (long offset = 1; offset <= count && refusal.get() == null; offset++) {
                publisher.publish("history", Message.of(body(offset)).withKey("k" + offset), (sequence, rejection) -> {
                    if (rejection != null) {
                        refusal.set(rejection);
                    }
                });
            }
            if (!publisher.awaitOutcomes(SILENCE_MS) || refusal.get() != null) {
                throw new IllegalStateException("not all messages were confirmed; refusal: " + refusal.get());
            }
        }
    }

    private void seek(SluiceClient client) throws Exception {
        Random random = new Random(1);
        for (int i = 0; i < SEEKS; i++) {
            long first = 1 + random.nextLong(count);
            read(client, first, Math.min(count, first + READ_AFTER_SEEK));
        }
    }

    /** Moves the subscription to the first offset, and checks all messages up to the last. */
    private static void read(SluiceClient client, long first, long last) throws Exception {
        ConsumerOptions reading = ConsumerOptions.DEFAULT
                .withPrefetch((int) Math.min(50_000, last - first + 1), 16 << 20)
                .withCallbacksOnEventLoop(true)
                .withSubscription("reader")
                .withDurable(true)
                .withSeek(StartPosition.offset(first));
        AtomicLong next = new AtomicLong(first);
        CompletableFuture<Long> done = new CompletableFuture<>();
        var consumer = client.batchConsumer("bench/history", reading, batch -> {
            long offset = next.get();
            for (Delivery each : batch) {
                if (each.offset() != offset
                        || !("k" + offset).equals(each.key())
                        || !Arrays.equals(each.body(), body(offset))) {
                    done.completeExceptionally(new IllegalStateException("offset " + offset + " is not as published"));
                }
                offset++;
            }
            next.set(offset);
            batch.ackAll();
            if (offset > last) {
                done.complete(offset);
            }
        });
        try (consumer) {
            done.get(SILENCE_MS + (last - first) / 10, TimeUnit.MILLISECONDS);
        }
    }
}
