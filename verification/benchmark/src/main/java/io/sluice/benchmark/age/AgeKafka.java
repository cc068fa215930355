package io.sluice.benchmark.age;

import io.sluice.benchmark.drivers.KafkaLogin;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** Kafka's Java client. A consumer goes on at the offsets of the one before it. */
final class AgeKafka implements AgeProtocol {
    @Override
    public String name() {
        return "Kafka";
    }

    @Override
    public String form(int number) {
        return "stream";
    }

    private static Map<String, Object> settings(Login login) {
        String servers =
                login.nodes().stream().map(node -> node.address("kafka")).collect(Collectors.joining(","));
        Map<String, Object> settings = new HashMap<>(KafkaLogin.settings(servers, login.tenant() + "/g", login.key()));
        settings.put("enable.metrics.push", false);
        settings.put("metric.reporters", "");
        return settings;
    }

    @Override
    public Publishing publisher(Login login, List<AgeQueue> queues) {
        Map<String, Object> settings = settings(login);
        settings.putAll(Map.of("linger.ms", 0, "batch.size", 1_024, "metadata.max.idle.ms", 86_400_000));
        KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        try {
            queues.forEach(queue -> producer.partitionsFor(queue.name));
        } catch (KafkaException e) {
            producer.close(Duration.ZERO);
            throw e;
        }
        return new Publishing() {
            @Override
            public void publish(AgeQueue queue, byte[] body, Consumer<@Nullable Throwable> outcome) {
                var unused = producer.send(
                        new ProducerRecord<>(queue.name, body), (sent, failure) -> outcome.accept(failure));
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    @Override
    public AutoCloseable consumer(Login login, List<AgeQueue> queues) {
        Map<String, Object> settings = settings(login);
        settings.put("auto.offset.reset", "earliest");
        KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        Thread thread = new Thread(() -> consume(consumer, queues, login.lost()), "kafka-" + login.tenant());
        thread.setDaemon(true);
        thread.start();
        return () -> {
            consumer.wakeup();
            thread.join();
        };
    }

    /** An idempotent producer sends one record, and a new consumer group commits its offset. */
    @Override
    public void visit(Login login, String name) throws Exception {
        Map<String, Object> settings = settings(login);
        settings.put("max.block.ms", AgeVisitors.TIMEOUT_MS);
        var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        long offset;
        try {
            offset = producer.send(new ProducerRecord<>(AgeTenant.VISITS, new byte[100]))
                    .get(AgeVisitors.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .offset();
        } finally {
            producer.close(Duration.ZERO);
        }
        settings = settings(login);
        settings.putAll(Map.of("group.id", name, "enable.auto.commit", false));
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.commitSync(
                    Map.of(new TopicPartition(AgeTenant.VISITS, 0), new OffsetAndMetadata(offset)),
                    Duration.ofMillis(AgeVisitors.TIMEOUT_MS));
        }
    }

    private static void consume(KafkaConsumer<byte[], byte[]> consumer, List<AgeQueue> queues, Runnable lost) {
        Map<TopicPartition, AgeQueue> byPartition = new HashMap<>();
        queues.forEach(queue -> byPartition.put(new TopicPartition(queue.name, 0), queue));
        try (consumer) {
            consumer.assign(byPartition.keySet());
            byPartition.forEach((partition, queue) -> {
                if (queue.nextOffset >= 0) {
                    consumer.seek(partition, queue.nextOffset);
                }
            });
            while (true) {
                var records = consumer.poll(Duration.ofSeconds(10));
                byPartition.forEach((partition, queue) -> {
                    for (ConsumerRecord<byte[], byte[]> each : records.records(partition)) {
                        queue.received(each.value(), false);
                        queue.nextOffset = each.offset() + 1;
                    }
                });
            }
        } catch (WakeupException closed) {
            // Its connection is being replaced.
        } catch (KafkaException e) {
            lost.run();
        }
    }
}
