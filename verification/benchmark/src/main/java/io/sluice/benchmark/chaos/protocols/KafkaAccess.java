package io.sluice.benchmark.chaos.protocols;

import io.sluice.benchmark.drivers.KafkaLogin;
import io.sluice.local.LocalCluster;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Makes Kafka's clients, which wait for a silent node as long as those of the other protocols. Immutable. */
public final class KafkaAccess {
    private final Map<String, Object> common;

    public KafkaAccess(LocalCluster cluster, String user, String key) {
        String servers =
                cluster.nodes().stream().map(node -> node.address("kafka")).collect(Collectors.joining(","));
        common = new HashMap<>(KafkaLogin.settings(servers, user, key));
        common.put("metric.reporters", "");
        common.put("request.timeout.ms", ProtocolClient.TIMEOUT_MS);
    }

    /** It never gives a record up. Its batches are small, so that several of a partition are under way. */
    public KafkaProducer<byte[], byte[]> producer() {
        Map<String, Object> all = new HashMap<>(common);
        all.put("enable.idempotence", true);
        all.put("delivery.timeout.ms", Integer.MAX_VALUE);
        all.put("max.block.ms", Integer.MAX_VALUE);
        all.put("batch.size", 300);
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** It joins the group only if it subscribes. */
    public KafkaConsumer<byte[], byte[]> consumer() {
        Map<String, Object> all = new HashMap<>(common);
        all.put("group.id", "chaos");
        all.put("enable.auto.commit", false);
        all.put("auto.offset.reset", "earliest");
        all.put("session.timeout.ms", ProtocolClient.TIMEOUT_MS);
        all.put("heartbeat.interval.ms", 1_000);
        return new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }
}
