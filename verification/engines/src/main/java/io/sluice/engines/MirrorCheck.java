package io.sluice.engines;

import static io.sluice.engines.EngineRig.require;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** MirrorMaker 2 copies topics and the offsets of groups from Kafka, across a crash of the node. */
final class MirrorCheck {
    private static final String ORDERS = "orders";
    private static final String PRICES = "prices";
    private static final Map<String, String> ORDERS_CONFIGS =
            Map.of("retention.ms", "259200000", "max.message.bytes", "500000", "compression.type", "zstd");
    private static final Map<String, String> PRICES_CONFIGS =
            Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "3600000");
    private static final int BACKLOG_COUNT = 40_000;
    private static final int LAG_COUNT = 200;

    private final EngineRig rig;
    private final EngineTopics kafka;
    private final EngineTopics sluice;
    private final long firstTimestampMs =
            System.currentTimeMillis() - Duration.ofDays(1).toMillis();
    private int nextNumber;

    private MirrorCheck(EngineRig rig, EngineTopics kafka, EngineTopics sluice) {
        this.rig = rig;
        this.kafka = kafka;
        this.sluice = sluice;
    }

    static void run(EngineRig rig, EngineCluster cluster, EngineTopics sluice) throws Exception {
        String address = SourceKafka.start(rig);
        Properties login = new Properties();
        login.put("bootstrap.servers", address);
        Properties settings = cluster.settings("mirror");
        settings.put("kafka.bootstrap.servers", address);
        // The default scans all classes of all jars, which is slow.
        settings.put("sluice.plugin.discovery", "service_load");
        try (EngineTopics kafka = new EngineTopics(login)) {
            MirrorCheck check = new MirrorCheck(rig, kafka, sluice);
            check.writeBacklog();
            rig.java("mirror", "kafka", "org.apache.kafka.connect.mirror.MirrorMaker", rig.store("mirror", settings));
            rig.await("the backlog is under way", () -> sluice.writtenCount(ORDERS) > 0);
            cluster.crashAndRestart();
            rig.await("the backlog has arrived", () -> sluice.writtenCount(ORDERS) >= BACKLOG_COUNT);
            check.awaitCopy(ORDERS, ORDERS_CONFIGS);
            check.awaitCopy(PRICES, PRICES_CONFIGS);
            check.moveGroups();
            check.changeTopic();
        }
    }

    private void writeBacklog() throws Exception {
        rig.say("writing " + BACKLOG_COUNT + " records to Kafka");
        kafka.create(ORDERS, 3, ORDERS_CONFIGS);
        kafka.create(PRICES, 1, PRICES_CONFIGS);
        // These records must not be copied. So the offsets differ, and a group needs them translated.
        try (var producer = kafka.producer(Map.of("transactional.id", "aborting"))) {
            producer.initTransactions();
            producer.beginTransaction();
            records(ORDERS, 3, 3000).forEach(producer::send);
            producer.flush();
            producer.abortTransaction();
        }
        kafka.write(records(ORDERS, 3, BACKLOG_COUNT));
        kafka.write(records(PRICES, 1, 100));
        commitAtKafka("billing", BACKLOG_COUNT / 6);
        commitAtKafka("connect-audit", BACKLOG_COUNT / 6);
    }

    private void moveGroups() throws Exception {
        commitAtKafka("connect-audit", LAG_COUNT);
        commitAtKafka("billing", 0);
        rig.await(
                "the offsets of two groups are translated",
                () -> sluice.caughtUp("billing", ORDERS)
                        && sluice.committed("connect-audit").size() == 3);
        long expectedCount = sluice.writtenCount(ORDERS) + 300;
        kafka.write(records(ORDERS, 3, 300));
        rig.await("newer records have arrived", () -> sluice.writtenCount(ORDERS) >= expectedCount);
        require(moveGroup("billing") == 0, "a group without lag read records again");
        moveGroup("connect-audit");
    }

    /** Reads on at Sluice, and returns how many records the group had already read at Kafka. */
    private int moveGroup(String group) throws Exception {
        Map<TopicPartition, Long> offsets = kafka.committed(group);
        List<String> unread = contents(kafka.read(ORDERS).stream()
                .filter(record -> record.offset() >= offsets.get(new TopicPartition(ORDERS, record.partition())))
                .toList());
        Set<String> read = new HashSet<>(contents(sluice.resume(group, ORDERS)));
        require(read.containsAll(unread), "the group " + group + " skipped records");
        int repeatCount = read.size() - unread.size();
        rig.say("the group " + group + " got its " + unread.size() + " unread records, and " + repeatCount + " again");
        return repeatCount;
    }

    private void changeTopic() throws Exception {
        rig.say("adding a partition and a config at Kafka");
        var change = new AlterConfigOp(new ConfigEntry("delete.retention.ms", "7200000"), AlterConfigOp.OpType.SET);
        kafka.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, PRICES), List.of(change)))
                .all()
                .get();
        kafka.admin()
                .createPartitions(Map.of(PRICES, NewPartitions.increaseTo(2)))
                .all()
                .get();
        kafka.write(records(PRICES, 2, 100));
        awaitCopy(PRICES, Map.of("cleanup.policy", "compact", "delete.retention.ms", "7200000"));
    }

    private void commitAtKafka(String group, int lagCount) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        kafka.ends(ORDERS).forEach((partition, end) -> offsets.put(partition, new OffsetAndMetadata(end - lagCount)));
        kafka.admin().alterConsumerGroupOffsets(group, offsets).all().get();
    }

    private void awaitCopy(String topic, Map<String, String> configs) throws Exception {
        List<String> expected = contents(kafka.read(topic));
        rig.await(
                "the records of " + topic + " are equal",
                () -> contents(sluice.read(topic)).equals(expected));
        rig.await(
                "its partitions and configs are equal",
                () -> sluice.partitions(topic).equals(kafka.partitions(topic)) && sluice.hasConfigs(topic, configs));
        rig.say(expected.size() + " records arrived, with " + (sluice.writtenCount(topic) - expected.size())
                + " repeats");
    }

    /** Makes records with binary and null fields and a repeated header. Each has a timestamp of its own. */
    private List<ProducerRecord<String, String>> records(String topic, int partitionCount, int count) {
        List<ProducerRecord<String, String>> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int number = nextNumber++;
            String key = topic.equals(ORDERS) && number % 7 == 0 ? null : "key" + (char) (number % 256);
            String value = number % 11 == 0 ? null : ("value " + number).repeat(number % 5);
            var record = new ProducerRecord<>(topic, number % partitionCount, firstTimestampMs + number, key, value);
            record.headers()
                    .add("trace", new byte[] {(byte) number})
                    .add("none", null)
                    .add("trace", new byte[0]);
            records.add(record);
        }
        return records;
    }

    /** Describes all fields but the offset, in each partition's order and without repeats. */
    private static List<String> contents(List<ConsumerRecord<String, String>> records) {
        return records.stream()
                .sorted(Comparator.comparingInt(ConsumerRecord::partition))
                .map(record -> Arrays.toString(new Object[] {
                    record.partition(),
                    record.timestamp(),
                    record.key(),
                    record.value(),
                    List.of(record.headers().toArray())
                }))
                .distinct()
                .toList();
    }
}
