package io.sluice.protocols.kafka.scripts;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;

/** What Java's admin client and producer are told about their mistakes. */
record MistakesScript(ScriptedBroker broker, String topic, List<String> notes) implements BrokerScript {
    private static final List<String> CONFIGS = List.of(
            "nonsense=1",
            "retention.ms=soon",
            "retention.ms=-2",
            "retention.ms=0",
            "retention.ms= 5 ",
            "retention.ms=",
            "retention.ms=" + Long.MAX_VALUE,
            "retention.bytes=0",
            "retention.bytes=-5",
            "retention.bytes=" + Long.MAX_VALUE,
            "cleanup.policy=shred",
            "cleanup.policy=",
            "cleanup.policy=compact, delete",
            "cleanup.policy=delete,delete",
            "segment.bytes=100",
            "segment.ms=0",
            "min.insync.replicas=0",
            "max.message.bytes=-1",
            "max.message.bytes=3000000000",
            "compression.type=rar",
            "message.timestamp.type=createtime",
            "min.cleanable.dirty.ratio=2",
            "delete.retention.ms=-1",
            "preallocate=TRUE",
            "preallocate=yes",
            "message.format.version=2.8");

    @Override
    public void beforeRestart() throws Exception {
        broker.make(topic, 2);
        for (String name :
                List.of(topic, "", ".", "..", "a b", "a/b", "ä", "a~1", ".a", "-", "x".repeat(249), "x".repeat(250))) {
            validate("name " + name, new NewTopic(name, 1, (short) 1));
        }
        for (int count = -2; count <= 1; count++) {
            validate("partitions " + count, new NewTopic("new", count, (short) 1));
            validate("replicas " + count, new NewTopic("new", 1, (short) count));
        }
        validate("assignment with a gap", new NewTopic("new", Map.of(1, List.of(1))));
        for (String config : CONFIGS) {
            String[] parts = config.split("=", 2);
            validate(config, new NewTopic("new", 1, (short) 1).configs(Map.of(parts[0], parts[1])));
        }
        for (int count = 0; count <= 3; count++) {
            note(
                    "grow to " + count,
                    broker.admin()
                            .createPartitions(Map.of(topic, NewPartitions.increaseTo(count)))
                            .all());
        }
        askForMissing("new");
        askForMissing("a b");
        note("append to a number", broker.alter(topic, OpType.APPEND, "retention.ms", "1"));
        note("append", broker.alter(topic, OpType.APPEND, "cleanup.policy", "compact"));
        note("subtract", broker.alter(topic, OpType.SUBTRACT, "cleanup.policy", "delete"));
        note("set to null", broker.alter(topic, OpType.SET, "retention.ms", null));
        note("reset", broker.alter(topic, OpType.DELETE, "retention.ms", null));
        note("reset nonsense", broker.alter(topic, OpType.DELETE, "nonsense", null));
        note("set", broker.alter(topic, OpType.SET, "max.message.bytes", "1000"));
    }

    private void askForMissing(String name) throws InterruptedException {
        Admin admin = broker.admin();
        note("describe " + name, admin.describeTopics(List.of(name)).allTopicNames());
        note("delete " + name, admin.deleteTopics(List.of(name)).all());
        note(
                "grow " + name,
                admin.createPartitions(Map.of(name, NewPartitions.increaseTo(2)))
                        .all());
        note("configs of " + name, configs(name));
        note("alter " + name, broker.alter(name, OpType.SET, "retention.ms", "1"));
        note("delete group " + name, admin.deleteConsumerGroups(List.of(name)).all());
        note("offsets of group " + name, admin.listConsumerGroupOffsets(name).all());
        note(
                "delete offsets of group " + name,
                admin.deleteConsumerGroupOffsets(name, Set.of(new TopicPartition(topic, 0)))
                        .all());
    }

    @Override
    public void afterRestart() throws Exception {
        configs(topic).get().entries().stream()
                .map(each -> "config %s=%s, own: %s"
                        .formatted(
                                each.name(),
                                each.value(),
                                each.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG))
                .sorted()
                .forEach(notes::add);
        try (var producer = new KafkaProducer<>(broker.settings(), new StringSerializer(), new StringSerializer())) {
            note("no key", producer.send(new ProducerRecord<>(topic, 2, null, "v")));
            note("first", producer.send(new ProducerRecord<>(topic, 2, "k", "v")));
            note("too large", producer.send(new ProducerRecord<>(topic, 2, "k", "v".repeat(1_000))));
            note("far ahead", producer.send(new ProducerRecord<>(topic, 2, Long.MAX_VALUE, "k", "v")));
            note("second", producer.send(new ProducerRecord<>(topic, 2, "k", "v")));
        }
        note(
                "delete compacted records",
                broker.admin()
                        .deleteRecords(Map.of(new TopicPartition(topic, 2), RecordsToDelete.beforeOffset(1)))
                        .all());
    }

    private KafkaFuture<Config> configs(String name) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
        return broker.admin().describeConfigs(List.of(resource)).values().get(resource);
    }

    private void validate(String what, NewTopic wanted) throws InterruptedException {
        note(
                what,
                broker.admin()
                        .createTopics(List.of(wanted), new CreateTopicsOptions().validateOnly(true))
                        .all());
    }

    private void note(String what, Future<?> call) throws InterruptedException {
        notes.add(what + ": " + ScriptedBroker.outcome(call));
    }
}
