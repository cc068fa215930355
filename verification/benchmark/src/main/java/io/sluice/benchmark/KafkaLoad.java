package io.sluice.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The loads of {@link KafkaBench} on one broker. Each has new topics, and is sized by the rate of the one before. */
final class KafkaLoad {
    static final int FLOODS = 4;

    private static final int PARTITIONS = 6;
    private static final int FIRST_PER_SECOND = 40_000;

    /** For new topics to open, and for the files of deleted ones to go. */
    private static final int SETTLE_MS = 700;

    private final KafkaPerfTools tools;
    private final KafkaLibrary library;
    private final Side side;
    private double alonePerSecond = FIRST_PER_SECOND;
    private double floodsPerSecond = FIRST_PER_SECOND;

    /** @param logins the client properties of the light client, and of each flood @param configs of all topics */
    record Side(String name, ProcessHandle server, List<Map<String, String>> logins, Map<String, String> configs) {}

    /** CPU times are the server's, for one record. */
    record Alone(double producedPerSecond, double produceCpuNs, double consumedPerSecond, double consumeCpuNs) {}

    record Flooded(double p50Ns, double p99Ns, double floodsPerSecond) {}

    KafkaLoad(KafkaPerfTools tools, KafkaLibrary library, Side side) {
        this.tools = tools;
        this.library = library;
        this.side = side;
    }

    String name() {
        return side.name;
    }

    /** One producer writes for about so long, and then one consumer reads it all. */
    Alone alone(int seconds) throws Exception {
        Map<String, String> login = side.logins.get(1);
        String topic = newTopic(login, PARTITIONS);
        long records = (long) (alonePerSecond * seconds);
        Thread.sleep(SETTLE_MS);
        CpuWatch cpu = CpuWatch.start(side.server);
        tools.startProducer(login, topic, records);
        alonePerSecond = tools.awaitRate(records);
        double produceCpuNs = cpu.spent().workNs() / records;
        cpu = CpuWatch.start(side.server);
        tools.startConsumer(login, topic, records);
        double consumedPerSecond = tools.awaitRate(records);
        double consumeCpuNs = cpu.spent().workNs() / records;
        library.deleteTopic(login, topic);
        return new Alone(alonePerSecond, produceCpuNs, consumedPerSecond, consumeCpuNs);
    }

    /** Latencies count until the first flood ends, without the first fifth of that time, in which the tools start. */
    Flooded besideFloods(int seconds) throws Exception {
        List<String> topics = new ArrayList<>();
        for (Map<String, String> login : side.logins) {
            topics.add(newTopic(login, topics.isEmpty() ? 1 : PARTITIONS));
        }
        long records = (long) (floodsPerSecond * seconds / FLOODS);
        long[] tookNs;
        try (LightKafkaClient light = new LightKafkaClient(library, side.logins.get(0), topics.get(0))) {
            Thread.sleep(SETTLE_MS);
            long startNs = System.nanoTime();
            for (int i = 1; i <= FLOODS; i++) {
                tools.startProducer(side.logins.get(i), topics.get(i), records);
                tools.startConsumer(side.logins.get(i), topics.get(i), records);
            }
            double slowest = tools.awaitRate(records);
            long untilNs = System.nanoTime();
            for (int ended = 1; ended < 2 * FLOODS; ended++) {
                slowest = Math.min(slowest, tools.awaitRate(records));
            }
            floodsPerSecond = FLOODS * slowest;
            tookNs = light.finish(startNs + (untilNs - startNs) / 5, untilNs);
        }
        for (int i = 0; i <= FLOODS; i++) {
            library.deleteTopic(side.logins.get(i), topics.get(i));
        }
        return new Flooded(
                (double) tookNs[tookNs.length / 2], (double) tookNs[tookNs.length * 99 / 100], floodsPerSecond);
    }

    private String newTopic(Map<String, String> login, int partitions) throws Exception {
        String topic = "bench-" + UUID.randomUUID();
        library.createTopic(login, topic, partitions, side.configs);
        return topic;
    }
}
