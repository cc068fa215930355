package io.sluice.benchmark.queuetypes;

import io.sluice.benchmark.brokers.KafkaBroker;
import io.sluice.benchmark.brokers.KafkaLibrary;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;

/**
 * One partition, written and replayed by Kafka's Java client. The build does not depend on Kafka, so the client is
 * called by reflection: a few times for each poll, not for each message read. <em>Confined to:</em> one thread.
 */
final class KafkaHistory implements AutoCloseable {
    private static final String TOPIC = "history";

    private final KafkaLibrary library;
    private final AutoCloseable consumer;
    private final Object partition;

    KafkaHistory(KafkaBroker broker) throws IOException, ReflectiveOperationException {
        library = new KafkaLibrary(broker);
        partition = library.partition(TOPIC);
        // The fetch behind the last message would hold up the next replay.
        consumer = library.consumer(partition, Map.of("fetch.max.wait.ms", "0"));
    }

    /** @param oneByOne whether each message has a batch and a key of its own */
    void fill(int count, byte[] body, boolean oneByOne) throws Exception {
        Class<?> record = library.type("clients.producer.ProducerRecord");
        Constructor<?> message = record.getConstructor(String.class, Object.class, Object.class);
        try (AutoCloseable producer =
                library.producer(Map.of("batch.size", String.valueOf(oneByOne ? 0 : KafkaLibrary.BATCH_BYTES)))) {
            Method send = producer.getClass().getMethod("send", record);
            for (int i = 0; i < count; i++) {
                Future<?> sent =
                        (Future<?>) send.invoke(producer, message.newInstance(TOPIC, oneByOne ? "k" + i : null, body));
                // The first one waits for the broker and the topic. A replay finds any gap before the last.
                if (i == 0 || i == count - 1) {
                    sent.get();
                }
            }
        }
    }

    /** Reads so many messages from the start, and checks the first offset of each poll. */
    void replay(int count) {
        try {
            Method poll = consumer.getClass().getMethod("poll", Duration.class);
            Method records = poll.getReturnType().getMethod("records", partition.getClass());
            Method offset = library.type("clients.consumer.ConsumerRecord").getMethod("offset");
            consumer.getClass()
                    .getMethod("seek", partition.getClass(), long.class)
                    .invoke(consumer, partition, 0L);
            long next = 0;
            while (next < count) {
                List<?> batch = (List<?>) records.invoke(poll.invoke(consumer, KafkaLibrary.WAIT), partition);
                if (batch.isEmpty() || (long) offset.invoke(batch.get(0)) != next) {
                    throw new IllegalStateException("Kafka did not deliver offset " + next);
                }
                next += batch.size();
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Kafka's consumer failed", e);
        }
    }

    @Override
    public void close() throws Exception {
        try (library) {
            consumer.close();
        }
    }
}
