package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The Java client with {@code group.protocol=consumer}. */
@ExtendWith(SharedNodes.class)
class KafkaMemberEpochsIT {
    private static final String EPOCHS = "group.protocol=consumer";
    private static final int PARTITIONS = 4;

    private final List<String> read = new ArrayList<>();

    @Test
    void anApplicationRollsFromClassicMembersAndReadsEachRecordOnce(Account account) throws Exception {
        try (Admin admin = KafkaClients.admin(account);
                var producer = KafkaClients.producer(account);
                var first = member(account, EPOCHS);
                var second = member(account, EPOCHS, "group.instance.id=i")) {
            admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 1)))
                    .all()
                    .get();
            hurryHeartbeats(admin);
            try (var classic = member(account, "heartbeat.interval.ms=100")) {
                classic.subscribe(List.of("t"));
                shareAndRead(producer, List.of(classic));
                first.subscribe(List.of("t"));
                shareAndRead(producer, List.of(classic, first));
            }
            shareAndRead(producer, List.of(first));
            second.subscribe(new SubscriptionPattern("t.*"));
            shareAndRead(producer, List.of(first, second));
            assertThat(admin.listGroups(new ListGroupsOptions().withTypes(Set.of(GroupType.CONSUMER)))
                            .all()
                            .get())
                    .map(group -> group.protocol() + " " + group.groupState().orElseThrow())
                    .containsExactly("consumer Stable");
            assertThat(admin.listGroups(new ListGroupsOptions().withTypes(Set.of(GroupType.CLASSIC)))
                            .all()
                            .get())
                    .isEmpty();
            assertThat(account.admin("GET", "/groups/kafka/consumer-groups", "").encode())
                    .contains("\"protocolType\":\"consumer\",\"groupProtocol\":\"consumer\",\"members\":2");
            first.unsubscribe();
            shareAndRead(producer, List.of(second));
        }
        assertThat(read).hasSize(5 * PARTITIONS).doesNotHaveDuplicates();
    }

    static void hurryHeartbeats(Admin admin) throws Exception {
        var change = new AlterConfigOp(
                new ConfigEntry("group.consumer.heartbeat.interval.ms", "100"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                .all()
                .get();
    }

    private static KafkaConsumer<String, String> member(Account account, String... settings) {
        Stream<String> shared = Stream.of("group.id=g", "auto.offset.reset=earliest", "fetch.max.wait.ms=50");
        return KafkaClients.consumer(
                account, Stream.concat(shared, Stream.of(settings)).toArray(String[]::new));
    }

    /** Writes to each partition, and waits until the members have read that and have equal shares. */
    private void shareAndRead(KafkaProducer<String, String> producer, List<KafkaConsumer<String, String>> members)
            throws Exception {
        int count = read.size() + PARTITIONS;
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>("t", partition, "", count + "/" + partition))
                    .get();
        }
        Eventually.gets(() -> {
            members.forEach(member -> member.poll(Duration.ofMillis(10)).forEach(each -> read.add(each.value())));
            return read.size() >= count
                    && members.stream().allMatch(member -> member.assignment().size() == PARTITIONS / members.size());
        });
        members.forEach(KafkaConsumer::commitSync);
    }
}
