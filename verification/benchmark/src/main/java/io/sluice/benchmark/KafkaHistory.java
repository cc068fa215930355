package io.sluice.benchmark;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;

/**
 * One partition, written and replayed by Kafka's Java client. The build does not depend on Kafka, so the client is
 * called by reflection: a few times for each poll, not for each message read. <em>Confined to:</em> one thread.
 */
final class KafkaHistory implements AutoCloseable {
    private static final String TOPIC = "history";
    private static final String KAFKA = "org.apache.kafka.";
    private static final String CODECS = KAFKA + "common.serialization.";
    private static final Duration WAIT = Duration.ofSeconds(120);
    private static final int BATCH_BYTES = 256 << 10;

    private final String address;
    private final URLClassLoader loader;
    private final AutoCloseable consumer;
    private final Object partition;

    KafkaHistory(KafkaBroker broker) throws IOException, ReflectiveOperationException {
        List<URL> urls = new ArrayList<>();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(broker.jars(), "*.jar")) {
            for (Path jar : jars) {
                urls.add(jar.toUri().toURL());
            }
        }
        address = broker.address();
        loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        partition = type("common.TopicPartition")
                .getConstructor(String.class, int.class)
                .newInstance(TOPIC, 0);
        consumer = client(
                "clients.consumer.KafkaConsumer",
                Map.of(
                        "key.deserializer", CODECS + "ByteBufferDeserializer",
                        "value.deserializer", CODECS + "ByteBufferDeserializer",
                        "max.poll.records", "50000",
                        "receive.buffer.bytes", "-1",
                        // The fetch behind the last message would hold up the next replay.
                        "fetch.max.wait.ms", "0"));
        consumer.getClass().getMethod("assign", Collection.class).invoke(consumer, List.of(partition));
    }

    private Class<?> type(String name) throws ClassNotFoundException {
        return loader.loadClass(KAFKA + name);
    }

    private AutoCloseable client(String name, Map<String, String> settings) throws ReflectiveOperationException {
        Map<String, String> all = new HashMap<>(settings);
        all.put("bootstrap.servers", address);
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return (AutoCloseable) type(name).getConstructor(Map.class).newInstance(all);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** @param oneByOne whether each message has a batch and a key of its own */
    void fill(int count, byte[] body, boolean oneByOne) throws Exception {
        Class<?> record = type("clients.producer.ProducerRecord");
        Constructor<?> message = record.getConstructor(String.class, Object.class, Object.class);
        try (AutoCloseable producer = client(
                "clients.producer.KafkaProducer",
                Map.of(
                        "key.serializer",
                        CODECS + "StringSerializer",
                        "value.serializer",
                        CODECS + "ByteArraySerializer",
                        "max.block.ms",
                        String.valueOf(WAIT.toMillis()),
                        "batch.size",
                        String.valueOf(oneByOne ? 0 : BATCH_BYTES)))) {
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
            Method offset = type("clients.consumer.ConsumerRecord").getMethod("offset");
            consumer.getClass()
                    .getMethod("seek", partition.getClass(), long.class)
                    .invoke(consumer, partition, 0L);
            long next = 0;
            while (next < count) {
                List<?> batch = (List<?>) records.invoke(poll.invoke(consumer, WAIT), partition);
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
        try (loader) {
            consumer.close();
        }
    }
}
