package io.sluice.benchmark.adapters.kafka;

import io.sluice.benchmark.brokers.KafkaLibrary;
import io.sluice.benchmark.measure.CpuWatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** The loads of {@link KafkaBench} on one broker. Each has new topics, and is sized by the rate of the one before. */
public final class KafkaLoad {
    static final int FLOODS = 4;

    /** The names of all topics begin so. */
    static final String TOPICS = "bench-";

    static final int PARTITIONS = 6;
    private static final int FIRST_PER_SECOND = 40_000;

    /** For new topics to open, and for the files of deleted ones to go. */
    private static final int SETTLE_MS = 700;

    private static final long START_NS = TimeUnit.SECONDS.toNanos(2);

    private final KafkaPerfTools tools;
    private final KafkaLibrary library;
    private final Side side;
    private final Map<Boolean, Double> alonePerSecond = new HashMap<>();
    private double floodsPerSecond = FIRST_PER_SECOND;

    /**
     * A broker under test.
     *
     * @param logins the client properties of the light client, and of each flood
     * @param zstdLogin the client properties for compressed records
     * @param configs of all topics
     */
    public record Side(
            String name,
            ProcessHandle server,
            List<Map<String, String>> logins,
            Map<String, String> zstdLogin,
            Map<String, String> configs,
            Disk disk) {}

    interface Disk {
        /** A count that grows by what the broker stores. */
        long bytes() throws IOException;
    }

    /** Times and bytes are the server's, for one record. */
    public record Alone(
            double producedPerSecond,
            double produceCpuNs,
            double consumedPerSecond,
            double consumeCpuNs,
            double storedBytes,
            double sentBytes) {}

    /** @param bytesPerSecond what the broker stored of the floods */
    record Flooded(
            double p50Ns,
            double p99Ns,
            double floodsPerSecond,
            double bytesPerSecond,
            double aloneP99Ns,
            double lengthNs) {}

    public KafkaLoad(KafkaPerfTools tools, KafkaLibrary library, Side side) {
        this.tools = tools;
        this.library = library;
        this.side = side;
    }

    String name() {
        return side.name;
    }

    /** One producer writes for about so long, and then one consumer reads it all. */
    public Alone alone(int seconds, boolean zstd) throws Exception {
        Map<String, String> login = zstd ? side.zstdLogin : side.logins.get(1);
        // Kafka stores a zstd producer's batches unchanged with this config too.
        String topic = newTopic(login, PARTITIONS, zstd ? Map.of("compression.type", "zstd") : Map.of());
        long records = (long) (alonePerSecond.getOrDefault(zstd, (double) FIRST_PER_SECOND) * seconds);
        Thread.sleep(SETTLE_MS);
        long storedBefore = side.disk.bytes();
        CpuWatch cpu = CpuWatch.start(side.server);
        tools.startProducer(login, topic, records, zstd);
        double producedPerSecond = tools.awaitRate(records);
        double produceCpuNs = cpu.spent().workNs() / records;
        alonePerSecond.put(zstd, producedPerSecond);
        double storedBytes = (side.disk.bytes() - storedBefore) / (double) records;
        double sentBefore = loopbackBytes();
        cpu = CpuWatch.start(side.server);
        tools.startConsumer(login, topic, records);
        double consumedPerSecond = tools.awaitRate(records);
        double consumeCpuNs = cpu.spent().workNs() / records;
        double sentBytes = (loopbackBytes() - sentBefore) / records;
        library.deleteTopic(login, topic);
        return new Alone(producedPerSecond, produceCpuNs, consumedPerSecond, consumeCpuNs, storedBytes, sentBytes);
    }

    /** One producer commits transactions for so long, and then one consumer checks them. */
    KafkaCommitLoad.Committed transactions(int seconds, int partitions) throws Exception {
        Map<String, String> login = side.logins.get(1);
        String topic = newTopic(login, partitions);
        Thread.sleep(SETTLE_MS);
        KafkaCommitLoad.Committed committed = new KafkaCommitLoad(side, login, topic, partitions).run(seconds);
        library.deleteTopic(login, topic);
        return committed;
    }

    /** NaN outside Linux. */
    private static double loopbackBytes() throws IOException {
        Path count = Path.of("/sys/class/net/lo/statistics/tx_bytes");
        return Files.exists(count) ? Double.parseDouble(Files.readString(count).strip()) : Double.NaN;
    }

    /**
     * The light client first runs alone, for a quarter of the time. Its latencies then count until the first flood
     * ends, without the first fifth of that time or 2 s, in which the tools start.
     */
    Flooded besideFloods(int seconds) throws Exception {
        List<String> topics = new ArrayList<>();
        for (Map<String, String> login : side.logins) {
            topics.add(newTopic(login, topics.isEmpty() ? 1 : PARTITIONS));
        }
        long records = (long) (floodsPerSecond * seconds / FLOODS);
        Thread.sleep(restMs(seconds));
        long storedBefore = side.disk.bytes();
        double windowNs;
        long[] aloneNs;
        long[] tookNs;
        try (LightKafkaClient light = new LightKafkaClient(library, side.logins.get(0), topics.get(0))) {
            Thread.sleep(2 * SETTLE_MS);
            long settledNs = System.nanoTime();
            Thread.sleep(TimeUnit.SECONDS.toMillis(seconds) / 4);
            long startNs = System.nanoTime();
            for (int i = 1; i <= FLOODS; i++) {
                tools.startProducer(side.logins.get(i), topics.get(i), records, false);
                tools.startConsumer(side.logins.get(i), topics.get(i), records);
            }
            double slowest = tools.awaitRate(records);
            long untilNs = System.nanoTime();
            for (int ended = 1; ended < 2 * FLOODS; ended++) {
                slowest = Math.min(slowest, tools.awaitRate(records));
            }
            floodsPerSecond = FLOODS * slowest;
            tookNs = light.finish(startNs + Math.min(START_NS, (untilNs - startNs) / 5), untilNs);
            windowNs = (double) (untilNs - startNs);
            aloneNs = light.finish(settledNs, startNs);
        }
        double bytesEach = (side.disk.bytes() - storedBefore) / (double) (FLOODS * records);
        for (int i = 0; i <= FLOODS; i++) {
            library.deleteTopic(side.logins.get(i), topics.get(i));
        }
        return new Flooded(
                percentile(tookNs, 50),
                percentile(tookNs, 99),
                floodsPerSecond,
                floodsPerSecond * bytesEach,
                percentile(aloneNs, 99),
                windowNs);
    }

    /** For the disk to get over the deletion of what a run of that length wrote. */
    static long restMs(int seconds) {
        return 100L * seconds;
    }

    private static double percentile(long[] sorted, int percent) {
        return sorted.length == 0 ? Double.NaN : (double) sorted[sorted.length * percent / 100];
    }

    private String newTopic(Map<String, String> login, int partitions) throws Exception {
        return newTopic(login, partitions, Map.of());
    }

    private String newTopic(Map<String, String> login, int partitions, Map<String, String> more) throws Exception {
        String topic = TOPICS + UUID.randomUUID();
        Map<String, String> configs = new HashMap<>(side.configs);
        configs.putAll(more);
        library.createTopic(login, topic, partitions, configs);
        return topic;
    }
}
