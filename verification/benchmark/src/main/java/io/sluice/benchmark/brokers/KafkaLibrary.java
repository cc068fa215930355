package io.sluice.benchmark.brokers;

import java.io.IOException;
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
import java.util.Optional;
import java.util.concurrent.Future;

/** Kafka's Java client, loaded from a broker's jars. The build does not depend on Kafka, so callers use reflection. */
public final class KafkaLibrary implements AutoCloseable {
    public static final Duration WAIT = Duration.ofSeconds(120);
    public static final int BATCH_BYTES = 256 << 10;

    private static final String KAFKA = "org.apache.kafka.";
    private static final String CODECS = KAFKA + "common.serialization.";

    private final String address;
    private final URLClassLoader loader;

    public KafkaLibrary(KafkaBroker broker) throws IOException {
        this(broker.jars(), broker.address());
    }

    /** @param address for clients whose settings name none */
    public KafkaLibrary(Path folder, String address) throws IOException {
        List<URL> urls = new ArrayList<>();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(folder, "*.jar")) {
            for (Path jar : jars) {
                urls.add(jar.toUri().toURL());
            }
        }
        this.address = address;
        loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    public Class<?> type(String name) throws ClassNotFoundException {
        return loader.loadClass(KAFKA + name);
    }

    public Object partition(String topic) throws ReflectiveOperationException {
        return type("common.TopicPartition")
                .getConstructor(String.class, int.class)
                .newInstance(topic, 0);
    }

    /** Its keys are strings, and its values arrays of bytes. */
    public AutoCloseable producer(Map<String, String> settings) throws ReflectiveOperationException {
        Map<String, String> all = new HashMap<>(settings);
        all.put("key.serializer", CODECS + "StringSerializer");
        all.put("value.serializer", CODECS + "ByteArraySerializer");
        all.put("max.block.ms", String.valueOf(WAIT.toMillis()));
        return client("clients.producer.KafkaProducer", all);
    }

    /** Its values are views of the fetched bytes. */
    public AutoCloseable consumer(Object partition, Map<String, String> settings) throws ReflectiveOperationException {
        Map<String, String> all = new HashMap<>(settings);
        all.put("key.deserializer", CODECS + "ByteBufferDeserializer");
        all.put("value.deserializer", CODECS + "ByteBufferDeserializer");
        all.put("max.poll.records", "50000");
        AutoCloseable consumer = client("clients.consumer.KafkaConsumer", all);
        consumer.getClass().getMethod("assign", Collection.class).invoke(consumer, List.of(partition));
        return consumer;
    }

    public void createTopic(Map<String, String> login, String topic, int partitions, Map<String, String> configs)
            throws Exception {
        Class<?> type = type("clients.admin.NewTopic");
        Object wanted = type.getConstructor(String.class, Optional.class, Optional.class)
                .newInstance(topic, Optional.of(partitions), Optional.empty());
        administer(login, "createTopics", type.getMethod("configs", Map.class).invoke(wanted, configs));
    }

    public void deleteTopic(String topic) throws Exception {
        deleteTopic(Map.of(), topic);
    }

    public void deleteTopic(Map<String, String> login, String topic) throws Exception {
        administer(login, "deleteTopics", topic);
    }

    private void administer(Map<String, String> login, String call, Object topic) throws Exception {
        try (AutoCloseable admin = client("clients.admin.Admin", new HashMap<>(login))) {
            Object result = admin.getClass().getMethod(call, Collection.class).invoke(admin, List.of(topic));
            ((Future<?>) result.getClass().getMethod("all").invoke(result)).get();
        }
    }

    private AutoCloseable client(String name, Map<String, String> settings) throws ReflectiveOperationException {
        settings.putIfAbsent("bootstrap.servers", address);
        settings.putAll(Map.of("send.buffer.bytes", "-1", "receive.buffer.bytes", "-1"));
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            Class<?> type = type(name);
            return (AutoCloseable)
                    (type.isInterface()
                            ? type.getMethod("create", Map.class).invoke(null, settings)
                            : type.getConstructor(Map.class).newInstance(settings));
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
