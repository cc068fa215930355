package io.sluice.benchmark.adapters.kafka;

import io.sluice.benchmark.brokers.KafkaLibrary;
import io.sluice.benchmark.load.DueTime;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Writes 200 records a second to one partition, and times each from when it was due until it is read. Kafka's own tool
 * for that waits for each record before it sends the next, so a stall would count only once.
 */
final class LightKafkaClient implements AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final ExecutorService threads = Executors.newFixedThreadPool(2);
    private final Future<Integer> sentCount;
    private final Future<List<Trip>> trips;
    private volatile boolean stopped;

    private record Trip(long dueNs, long tookNs) {}

    LightKafkaClient(KafkaLibrary library, Map<String, String> login, String topic) {
        sentCount = threads.submit(() -> write(library, login, topic));
        trips = threads.submit(() -> read(library, login, topic));
    }

    private int write(KafkaLibrary library, Map<String, String> login, String topic) throws Exception {
        Class<?> type = library.type("clients.producer.ProducerRecord");
        Constructor<?> record = type.getConstructor(String.class, Object.class);
        try (AutoCloseable producer = library.producer(with(login, "linger.ms", "0"))) {
            Method send = producer.getClass().getMethod("send", type);
            int count = 0;
            for (long dueNs = System.nanoTime(); !stopped; dueNs += INTERVAL_NS) {
                DueTime.await(dueNs);
                byte[] value = new byte[KafkaPerfTools.RECORD_BYTES];
                ByteBuffer.wrap(value).putLong(dueNs);
                Future<?> confirm = (Future<?>) send.invoke(producer, record.newInstance(topic, value));
                // A new partition of Kafka may refuse the first batch and take the second, which blocks the producer.
                if (count++ == 0) {
                    confirm.get();
                }
            }
            return count;
        }
    }

    private List<Trip> read(KafkaLibrary library, Map<String, String> login, String topic) throws Exception {
        Method value = library.type("clients.consumer.ConsumerRecord").getMethod("value");
        List<Trip> seen = new ArrayList<>();
        try (AutoCloseable consumer =
                library.consumer(library.partition(topic), with(login, "auto.offset.reset", "earliest"))) {
            Method poll = consumer.getClass().getMethod("poll", Duration.class);
            while (!sentCount.isDone() || seen.size() < sentCount.get()) {
                for (Object record : (Iterable<?>) poll.invoke(consumer, Duration.ofMillis(100))) {
                    long dueNs = ((ByteBuffer) value.invoke(record)).getLong();
                    seen.add(new Trip(dueNs, System.nanoTime() - dueNs));
                }
            }
        }
        return seen;
    }

    private static Map<String, String> with(Map<String, String> login, String name, String value) {
        Map<String, String> all = new HashMap<>(login);
        all.put(name, value);
        return all;
    }

    /** Waits for all its records, and returns the sorted latencies in ns of those that were due in that time. */
    long[] finish(long fromNs, long untilNs) throws Exception {
        stopped = true;
        return trips.get(KafkaLibrary.WAIT.toSeconds(), TimeUnit.SECONDS).stream()
                .filter(trip -> trip.dueNs - fromNs >= 0 && trip.dueNs - untilNs < 0)
                .mapToLong(Trip::tookNs)
                .sorted()
                .toArray();
    }

    @Override
    public void close() {
        stopped = true;
        threads.shutdownNow();
    }
}
