package io.sluice.simulation;

import io.sluice.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Each tenant has a work queue with order by key, and one with delays and times to live. {@link History} judges. */
final class WorkQueues implements Workload {
    static final String BY_KEY = "created";
    private static final List<String> QUEUES = List.of(BY_KEY, "paid");

    private final Cluster cluster;
    private final List<SimGroup> groups = new ArrayList<>();

    WorkQueues(Cluster cluster) {
        this(cluster, Cluster.TENANTS);
    }

    WorkQueues(Cluster cluster, List<String> tenants) {
        this.cluster = cluster;
        for (String tenant : tenants) {
            groups.add(cluster.control
                    .group(tenant, "orders", 0)
                    .queue(BY_KEY, Map.of("orderByKey", true))
                    .queue("paid", Map.of()));
        }
    }

    @Override
    public void begin() {
        for (SimGroup group : groups) {
            for (String queue : QUEUES) {
                String name = "p" + cluster.producers.size();
                SimProducer producer = new SimProducer(cluster.client(group), name);
                AtomicLong number = new AtomicLong();
                producer.repeat(
                        120,
                        () -> publish(
                                producer,
                                queue,
                                group.tenant + "|" + queue + "|" + name + "|" + number.incrementAndGet()));
            }
        }
        if (!cluster.consumersComeLater) {
            consume();
        }
    }

    void consume() {
        for (SimGroup group : groups) {
            for (String queue : QUEUES) {
                new SimConsumer(cluster.client(group), queue, 0.02);
                new SimConsumer(cluster.client(group), queue, 0);
            }
        }
    }

    private void publish(SimProducer producer, String queue, String prefix) {
        String key = queue.equals(BY_KEY) ? "k" + cluster.world.random.nextInt(3) : "";
        String body = prefix + "|" + key;
        Message message =
                key.isEmpty() ? timed(Message.of(body)) : Message.of(body).withKey(key);
        if (cluster.paddingBytes > 0) {
            message = message.withHeader("padding", "x".repeat(cluster.paddingBytes));
        }
        cluster.history.published(body, message);
        producer.publish(
                SimProducer.to(queue, message),
                () -> cluster.history.confirmed(body),
                code -> cluster.history.rejected(body, code));
    }

    /** Some with a delay, some that live for an hour, and some that soon expire. */
    private Message timed(Message message) {
        return switch (cluster.world.random.nextInt(12)) {
            case 0 -> message.withDelayMs(500 + cluster.world.random.nextInt(30_000));
            case 1 -> message.withTtlMs(3_600_000);
            case 2 -> message.withTtlMs(5_000 + cluster.world.random.nextInt(10_000));
            default -> message;
        };
    }

    @Override
    public Stream<String> missing() {
        return cluster.history.missing();
    }

    @Override
    public Map<String, Integer> counts() {
        return Map.of("confirms in work queues", cluster.history.confirmedCount());
    }
}
