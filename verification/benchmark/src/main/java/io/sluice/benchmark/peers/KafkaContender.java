package io.sluice.benchmark.peers;

import io.sluice.benchmark.brokers.KafkaBroker;
import io.sluice.benchmark.brokers.KafkaLibrary;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** One partition of Kafka. Each run deletes its topic, or the kernel would write it during the next broker's run. */
final class KafkaContender implements Contender {
    private static final Duration POLL = Duration.ofMillis(50);

    private final KafkaBroker broker;
    private final KafkaLibrary library;
    private final boolean forcing;
    private int topicCount;

    /** @param broker stays open, since both kinds of Kafka may share it */
    KafkaContender(KafkaBroker broker, boolean forcing) throws Exception {
        this.broker = broker;
        this.library = new KafkaLibrary(broker);
        this.forcing = forcing;
        try (AutoCloseable producer = library.producer(Map.of())) {
            // Waits until all brokers are there, since only then can they make the topic.
            producer.getClass().getMethod("partitionsFor", String.class).invoke(producer, "ready");
        }
    }

    @Override
    public String name() {
        return forcing ? "Kafka with fsync" : "Kafka";
    }

    @Override
    public String terms() {
        return "a confirmed message is "
                + (forcing ? "fsynced (flush.messages=1)" : "in the page cache, NOT fsynced")
                + ". One partition with a replica on each node, acks=all, batch.size="
                + KafkaLibrary.BATCH_BYTES
                + ", linger.ms=5 (0 at the steady rate), fetches of 8 MB, offsets committed every 100 ms.";
    }

    @Override
    public List<ProcessHandle> processes() {
        return broker.processes();
    }

    @Override
    public Clients connect(PeerLoad load) throws Exception {
        String topic = (forcing ? "forced-" : "bench-") + topicCount++;
        library.createTopic(Map.of(), topic, 1, forcing ? Map.of("flush.messages", "1") : Map.of());
        return new KafkaClients(topic, load);
    }

    @Override
    public void close() throws IOException {
        library.close();
    }

    private final class KafkaClients implements Clients {
        private final String topic;
        private final AutoCloseable producer;
        private final Constructor<?> message;
        private final Method send;
        private final Object callback;
        private final Thread consuming;
        private volatile boolean closed;

        KafkaClients(String topic, PeerLoad load) throws ReflectiveOperationException {
            this.topic = topic;
            Class<?> record = library.type("clients.producer.ProducerRecord");
            Class<?> outcome = library.type("clients.producer.Callback");
            producer = library.producer(
                    Map.of("batch.size", "" + KafkaLibrary.BATCH_BYTES, "linger.ms", load.isSteady() ? "0" : "5"));
            message = record.getConstructor(String.class, Object.class);
            send = producer.getClass().getMethod("send", record, outcome);
            callback = Proxy.newProxyInstance(
                    outcome.getClassLoader(), new Class<?>[] {outcome}, (self, method, arguments) -> {
                        load.answered((Exception) arguments[1]);
                        return null;
                    });
            consuming = new Thread(() -> consume(load), "kafka-consumer");
            consuming.start();
        }

        private void consume(PeerLoad load) {
            Map<String, String> settings = Map.of(
                    "group.id", "bench",
                    "auto.offset.reset", "earliest",
                    "auto.commit.interval.ms", "100",
                    "fetch.max.wait.ms", "" + POLL.toMillis(),
                    "max.partition.fetch.bytes", "" + (8 << 20));
            try (AutoCloseable consumer = library.consumer(library.partition(topic), settings)) {
                Method poll = consumer.getClass().getMethod("poll", Duration.class);
                Method value = library.type("clients.consumer.ConsumerRecord").getMethod("value");
                while (!closed) {
                    for (Object record : (Iterable<?>) poll.invoke(consumer, POLL)) {
                        load.received((ByteBuffer) value.invoke(record));
                    }
                }
            } catch (Exception e) {
                load.failed(e);
            }
        }

        @Override
        public void send(byte[] body) throws ReflectiveOperationException {
            send.invoke(producer, message.newInstance(topic, body), callback);
        }

        @Override
        public void close() throws Exception {
            closed = true;
            producer.close();
            consuming.join();
            library.deleteTopic(topic);
        }
    }
}
