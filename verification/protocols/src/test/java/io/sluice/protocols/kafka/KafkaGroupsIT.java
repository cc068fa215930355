package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Consumer groups of the Java client. */
@ExtendWith(SharedNodes.class)
class KafkaGroupsIT {
    private static final TopicPartition FIRST = new TopicPartition("t", 0);
    private static final int PARTITIONS = 4;

    private final List<AutoCloseable> clients = new ArrayList<>();

    @AfterEach
    void closeClients() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    private Admin admin(Account account, String... settings) {
        Admin admin = KafkaClients.admin(account, settings);
        clients.add(admin);
        return admin;
    }

    private Admin makeTopic(Account account) throws Exception {
        Admin admin = admin(account);
        admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 1)))
                .all()
                .get();
        return admin;
    }

    private KafkaConsumer<String, String> member(Account account, String setting) {
        var consumer = KafkaClients.consumer(
                account,
                "group.id=g",
                "enable.auto.commit=false",
                "heartbeat.interval.ms=100",
                "fetch.max.wait.ms=50",
                setting);
        clients.add(consumer);
        consumer.subscribe(List.of("t"));
        return consumer;
    }

    private static void awaitEvenShares(KafkaConsumer<?, ?>... members) {
        Eventually.gets(() -> {
            Stream.of(members).forEach(member -> member.poll(Duration.ofMillis(10)));
            return Stream.of(members).allMatch(member -> member.assignment().size() == PARTITIONS / members.length);
        });
        assertThat(Stream.of(members).flatMap(member -> member.assignment().stream()))
                .doesNotHaveDuplicates();
    }

    /** The client fails a commit if its member has lost its generation. */
    private static void commitAndRead(KafkaConsumer<?, ?> member, long offset) {
        assertThat(member.committed(Set.of(FIRST)).get(FIRST))
                .isEqualTo(offset == 0 ? null : new OffsetAndMetadata(offset - 1, "note"));
        member.commitSync(Map.of(FIRST, new OffsetAndMetadata(offset, "note")));
    }

    @Test
    void cooperativeMembersShareAndTakeOverPartitions(Account account) throws Exception {
        makeTopic(account);
        String cooperative = "partition.assignment.strategy=" + CooperativeStickyAssignor.class.getName();
        var first = member(account, cooperative);
        awaitEvenShares(first);
        var second = member(account, cooperative);
        awaitEvenShares(first, second);
        first.close();
        awaitEvenShares(second);
    }

    private static String uses(Account account, String topic) throws Exception {
        String path = "/groups/kafka/queues/" + topic + "?dryRun=true";
        return String.valueOf(account.admin("DELETE", path, "").getJsonArray("inUse"));
    }

    @Test
    void anEmptyTopicIsInUseByAnIdleReaderOrByCommits(Account account) throws Exception {
        makeTopic(account)
                .createTopics(List.of(new NewTopic("u", 2, (short) 1)))
                .all()
                .get();
        assertThat(uses(account, "t")).isEqualTo("null");

        var reader = KafkaClients.consumer(account, "group.id=g", "enable.auto.commit=false", "fetch.max.wait.ms=50");
        clients.add(reader);
        reader.commitSync(Map.of(FIRST, new OffsetAndMetadata(0)));
        assertThat(uses(account, "t")).contains("is in use: consumer group 'g', last used");
        assertThat(uses(account, "u")).isEqualTo("null");

        reader.assign(List.of(new TopicPartition("u", 1)));
        Eventually.gets(() -> reader.poll(Duration.ofMillis(10)).isEmpty()
                && uses(account, "u").contains("is in use: last used"));
    }

    @Test
    void aStaticMemberKeepsItsGenerationThroughItsRestartAndAMove(Account account) throws Exception {
        makeTopic(account);
        var first = member(account, "group.instance.id=a");
        awaitEvenShares(first);
        int generation = first.groupMetadata().generationId();
        commitAndRead(first, 0);
        first.close();
        int target = 1 - account.admin("GET", "/groups/kafka", "").getInteger("shard");
        account.admin("POST", "/groups/kafka/move", "{\"shard\":" + target + "}");
        Eventually.gets(() -> account.admin("GET", "/groups/kafka", "").getInteger("shard") == target);
        var again = member(account, "group.instance.id=a");
        awaitEvenShares(again);
        commitAndRead(again, 1);
        assertThat(again.groupMetadata().generationId()).isEqualTo(generation);
    }

    @Test
    void aKeyReachesOnlyTheOffsetsOfItsTopics(Account account) throws Exception {
        Admin owner = makeTopic(account);
        Admin writer = admin(account, KafkaClients.login(account.name(), account.newKey("w", "publish:kafka/*")));
        Admin other = admin(account, KafkaClients.login(account.name(), account.newKey("o", "consume:kafka/other")));
        Map<TopicPartition, OffsetAndMetadata> offsets = Map.of(FIRST, new OffsetAndMetadata(3));
        owner.alterConsumerGroupOffsets("g", offsets).all().get();

        assertThat(writer.listGroups().all().get()).isEmpty();
        assertThatThrownBy(writer.listConsumerGroupOffsets("g").all()::get)
                .hasCauseInstanceOf(GroupAuthorizationException.class);
        assertThat(other.listConsumerGroupOffsets("g").all().get().get("g")).isEmpty();
        assertThatThrownBy(other.alterConsumerGroupOffsets("g", offsets).all()::get)
                .hasCauseInstanceOf(TopicAuthorizationException.class);
        assertThatThrownBy(other.deleteConsumerGroups(List.of("g")).all()::get)
                .hasCauseInstanceOf(GroupAuthorizationException.class);

        assertThat(owner.listConsumerGroupOffsets("g").all().get().get("g")).isEqualTo(offsets);
        assertThat(owner.listGroups(new ListGroupsOptions().inGroupStates(Set.of(GroupState.EMPTY)))
                        .all()
                        .get())
                .extracting(GroupListing::groupId)
                .containsExactly("g");
        owner.deleteConsumerGroups(List.of("g")).all().get();
        assertThat(owner.listGroups().all().get()).isEmpty();
    }
}
