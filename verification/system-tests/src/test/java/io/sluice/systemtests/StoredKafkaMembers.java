package io.sluice.systemtests;

import static io.sluice.systemtests.StoredKafka.poll;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalNode;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A tenant with a Kafka consumer group of format 6, which has a stopped static member of each protocol. One of them
 * subscribes with a pattern in RE2's syntax. Each member and its topic are named after the protocol.
 *
 * <p>A new coordinator restarts the session of the classic member, which so outlasts a test. The other member's session
 * is shorter, and may have ended.
 */
record StoredKafkaMembers(JsonObject notes) implements Stored {
    private static final String GROUP = "mixed";
    private static final List<String> PROTOCOLS = List.of("consumer", "classic");
    private static final int SESSION_MS = 1_800_000;

    static StoredKafkaMembers write(LocalNode node, String name) throws Exception {
        StoredKafkaMembers stored = new StoredKafkaMembers(
                JsonObject.of("kind", "kafka-members", "name", name, "key", StoredKafka.onboard(node, name)));
        try (Admin admin = Admin.create(StoredKafka.settings(node, stored))) {
            admin.createTopics(PROTOCOLS.stream()
                            .map(topic -> new NewTopic(topic, 1, (short) 1).configs(Map.of("retention.ms", "-1")))
                            .toList())
                    .all()
                    .get();
        }
        stored.sendAndCommit(node, "committed");
        stored.checkWithoutTaking(node);
        return stored;
    }

    /** Each member must get only the new record. */
    private void sendAndCommit(LocalNode node, String value) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(StoredKafka.settings(node, this), new StringSerializer(), new StringSerializer())) {
            for (String protocol : PROTOCOLS) {
                producer.send(new ProducerRecord<>(protocol, value)).get();
                try (KafkaConsumer<String, String> member = member(node, protocol)) {
                    assertThat(poll(member, 1)).map(ConsumerRecord::value).containsExactly(value);
                    member.commitSync();
                }
            }
        }
    }

    private KafkaConsumer<String, String> member(LocalNode node, String protocol) {
        Map<String, Object> settings = StoredKafka.settings(node, this);
        settings.putAll(Map.of("group.id", GROUP, "group.protocol", protocol, "group.instance.id", protocol));
        settings.putAll(Map.of("enable.auto.commit", false, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 50));
        boolean isClassic = protocol.equals("classic");
        if (isClassic) {
            settings.put("session.timeout.ms", SESSION_MS);
        }
        KafkaConsumer<String, String> member =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        if (isClassic) {
            member.subscribe(List.of(protocol));
        } else {
            member.subscribe(new SubscriptionPattern("(?P<prefix>con)\\pL+"));
        }
        return member;
    }

    @Override
    public void checkWithoutTaking(LocalNode node) throws Exception {
        if (isCopy()) {
            return;
        }
        try (Admin admin = Admin.create(StoredKafka.settings(node, this))) {
            assertThat(admin.describeConsumerGroups(List.of(GROUP))
                            .all()
                            .get()
                            .get(GROUP)
                            .members())
                    .map(member -> member.groupInstanceId().orElse("") + " has "
                            + member.assignment().topicPartitions())
                    .contains("classic has [classic-0]");
        }
    }

    @Override
    public void checkByTaking(LocalNode node) throws Exception {
        sendAndCommit(node, "today");
    }
}
