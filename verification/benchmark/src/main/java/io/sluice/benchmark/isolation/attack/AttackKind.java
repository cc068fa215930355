package io.sluice.benchmark.isolation.attack;

import java.io.IOException;
import java.util.Arrays;
import java.util.stream.Collectors;

/** The attacks by name. */
public enum AttackKind {
    PUBLISH_FLOOD(
            "publish-flood",
            "messages of 256 B as fast as credit allows, 16 connections",
            1,
            target -> new Flood(target, Load.of(100, 256), 4)),
    TINY_MESSAGES(
            "tiny-messages",
            "messages of one byte, no two alike, 500 in a frame",
            1,
            target -> new Flood(target, Load.tiny(500), 4)),
    SINGLE_MESSAGES(
            "single-messages",
            "messages of one byte, each in a frame of its own, 64 connections",
            1,
            target -> new Flood(target, Load.tiny(1), 16)),
    REFUSED_PUBLISHES(
            "refused-publishes",
            "publishes to a queue that does not exist, 64 connections",
            1,
            target -> new Flood(target.withQueue("missing"), Load.of(1, 256), 16)),
    JSON_FLOOD("json-flood", "small messages as JSON, 32 connections", 1, JsonFlood::new),
    LARGE_MESSAGES(
            "large-messages",
            "messages of 1 MB on 480 connections at once",
            1,
            target -> new Flood(target, Load.of(1, 1_000_000), 120)),
    CONNECTION_STORM(
            "connection-storm",
            "connects as often as it can, with and without login; leaves at once, or stays silent",
            2,
            ConnectionStorm::new),
    FAILED_LOGINS(
            "failed-logins", "wrong API keys of the victim, from the victim's address and others", 2, LoginFlood::new),
    HALF_FRAMES(
            "half-frames",
            "2,000 connections without login, each with a frame or an HTTP request that never ends",
            2,
            target -> new HalfFrames(target, false)),
    HALF_PUBLISHES(
            "half-publishes",
            "1,000 connections with a login, each with a PUBLISH of 4 MB that never ends",
            1,
            target -> new HalfFrames(target, true)),
    NEVER_READING(
            "never-reading",
            "480 connections that read neither the large messages nor the responses to their requests",
            1,
            NeverReading::new,
            NeverReading::prepare),
    NEVER_ACKING(
            "never-acking",
            "4,000 consumers that take all they get and ack nothing",
            1,
            NeverAcking::new,
            NeverAcking::prepare),
    BACKLOG_DRAIN(
            "backlog-drain",
            "a backlog of millions of messages is consumed",
            2,
            target -> new Consumption(target, Consumption.Manner.DRAIN),
            Consumption::fillBacklog),
    GAPPY_ACKS(
            "gappy-acks",
            "consumers that ack every other message",
            2,
            target -> new Consumption(target, Consumption.Manner.GAPS),
            target -> Flood.fill(target, Load.tiny(500), 1_000_000, 10)),
    SUBSCRIPTION_CHURN(
            "subscription-churn",
            "subscribes and unsubscribes without end, on a queue with messages",
            1,
            target -> new Churn(target, false),
            target -> Flood.fill(target, Load.of(100, 256), 50_000, 5)),
    QUEUE_CHURN("queue-churn", "queues are defined and deleted without end", 1, QueueChurn::new),
    PRODUCER_CHURN(
            "producer-churn",
            "opens and closes producers without end, each under a new name",
            1,
            target -> new Churn(target, true)),
    POISON_MESSAGES(
            "poison-messages",
            "consumers that return every message at once, and crash now and then",
            2,
            target -> new Consumption(target, Consumption.Manner.POISON),
            target -> Flood.fill(target, Load.of(100, 256), 20_000, 5)),
    KAFKA_FETCHES(
            "kafka-fetches",
            "400 consumers of Kafka fetch a message of 63 kB that inflates to 16 MB",
            1,
            KafkaInflation::fetches,
            KafkaInflation::fillTopic),
    KAFKA_BATCHES(
            "kafka-batches",
            "400 producers of Kafka send batches of 4 kB that inflate to 4 MB",
            1,
            KafkaInflation::batches,
            KafkaInflation::makeTopic),
    OFFSET_FETCHES(
            "offset-fetches",
            "200 clients of Kafka fetch the offsets of groups in which open transactions have staged 25,000",
            1,
            OffsetFetches::new,
            OffsetFetches::prepare),
    RABBIT_INFLATION(
            "rabbit-inflation",
            "400 clients of AMQP 0-9-1 consume or get messages of 63 kB that inflate to 16 MB",
            1,
            target -> new Inflation(target, new RabbitInflation(target)),
            Inflation::storeLargest),
    AMQP_INFLATION(
            "amqp-inflation",
            "400 clients of AMQP 1.0 take such messages, a third of them with a closed window",
            1,
            target -> new Inflation(target, new AmqpInflation(target)),
            Inflation::storeLargest),
    MQTT_INFLATION(
            "mqtt-inflation",
            "400 clients of MQTT take such messages",
            1,
            target -> new Inflation(target, new MqttInflation(target)),
            Inflation::storeLargest),
    SQS_INFLATION(
            "sqs-inflation",
            "400 clients of SQS ask for ten messages of 4 kB, each 5 MB as XML",
            1,
            target -> new Inflation(target, new SqsInflation(target)),
            SqsInflation::prepare),
    JSON_INFLATION(
            "json-inflation",
            "400 clients of JSON consume or receive messages of 1 MB, each 6 MB as text",
            1,
            target -> new Inflation(target, new JsonInflation(target)),
            JsonInflation::prepare),
    TENANT_DELETION(
            "tenant-deletion",
            "a tenant with 10,000 queues is deleted and recreated",
            1,
            TenantDeletion::new,
            TenantDeletion::prepare);

    interface Maker {
        Attack make(Target target) throws IOException;
    }

    interface Preparation {
        void prepare(Target target) throws IOException, InterruptedException;
    }

    private final String label;
    private final String description;
    private final int threads;
    private final Maker maker;
    private final Preparation preparation;

    AttackKind(String label, String description, int threads, Maker maker) {
        this(label, description, threads, maker, target -> {});
    }

    AttackKind(String label, String description, int threads, Maker maker, Preparation preparation) {
        this.label = label;
        this.description = description;
        this.threads = threads;
        this.maker = maker;
        this.preparation = preparation;
    }

    /** As it is named on the command line, and the queue that it uses. */
    public String label() {
        return label;
    }

    /** For people. */
    public String description() {
        return description;
    }

    /** Threads for each hostile tenant. */
    int threads() {
        return threads;
    }

    Attack make(Target target) throws IOException {
        return maker.make(target);
    }

    /** Fills and defines, for one tenant, what the attack needs before it begins. */
    void prepare(Target target) throws IOException, InterruptedException {
        preparation.prepare(target);
    }

    public static String labels() {
        return Arrays.stream(values()).map(AttackKind::label).collect(Collectors.joining(", "));
    }

    /** @throws IllegalArgumentException for an unknown one; the message names all */
    public static AttackKind of(String label) {
        return Arrays.stream(values())
                .filter(kind -> kind.label.equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no attack '" + label + "'; there are " + labels()));
    }
}
