package io.sluice.benchmark.chaos;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/** How many messages each kind of client had confirmed or delivered. Safe for any thread. */
final class Turnout {
    /** Kinds of clients. */
    enum Role {
        JAVA_PRODUCER,
        JSON_PRODUCER,
        /** Publishes what waits until the end. */
        BACKLOG,
        /** The producer of one of the many tenants with little traffic. */
        SMALL_TENANT,
        JAVA_CONSUMER,
        JSON_CONSUMER,
        /** Asks for messages, and settles them by their receipts. */
        PULL_CONSUMER,
        // Consumers of the other protocols.
        HTTP,
        SQS,
        AMQP_0_9_1,
        AMQP_1_0,
        MQTT,
        // Consumers of queues that keep their form for the whole run.
        WORK,
        TOPIC,
        STREAM,
        STATE,
        TRANSIENT,
        // Publishers and consumers of queues with partitions.
        PARTITIONS_DIRECT,
        PARTITIONS_FORWARDED,
        PARTITIONS_PUSHED,
        PARTITIONS_PULLED,
        KAFKA_PRODUCER,
        /** Counts the records whose offsets are committed. */
        KAFKA_GROUP;

        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private final Map<Role, LongAdder> messages = new EnumMap<>(Role.class);

    Turnout() {
        Arrays.stream(Role.values()).forEach(role -> messages.put(role, new LongAdder()));
    }

    void count(Role role) {
        Objects.requireNonNull(messages.get(role)).increment();
    }

    /** By role, for example {@code json-producer}; also those who had none. */
    Map<String, Long> messages() {
        Map<String, Long> byName = new TreeMap<>();
        messages.forEach((role, count) -> byName.put(role.label(), count.sum()));
        return byName;
    }

    /** The roles that every run has, and that had no message since {@link #messages} gave these counts. */
    List<String> idleSince(Map<String, Long> before) {
        Map<String, Long> idle = messages();
        idle.entrySet().retainAll(before.entrySet());
        idle.remove(Role.BACKLOG.label());
        idle.remove(Role.SMALL_TENANT.label());
        return List.copyOf(idle.keySet());
    }
}
