package io.sluice.gatewaykafka.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.brokers.FixedCluster;
import io.sluice.gatewaykafka.wire.KafkaApi;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** What members and administrators see of a coordinator that does not fail. */
class GroupRequestsTest {
    private final KafkaRig rig = new KafkaRig();
    private final GroupClient a = new GroupClient(rig, "g");
    private final GroupClient b = new GroupClient(rig, "g");

    GroupRequestsTest() {
        Stream.of("t", "u", "secret").forEach(this::makeTopic);
    }

    private void makeTopic(String name) {
        rig.node.admin.makeQueue("kafka/" + name, Map.of("form", "stream"));
    }

    @Test
    void findsTheCoordinatorOfANewQueueGroupAndOfItsTransactions() {
        KafkaRig.Client client = rig.logIn("acme/fresh", AdapterRig.KEY);
        FindCoordinatorRequestData find = new FindCoordinatorRequestData().setKey("g");
        assertThat(rig.logIn("acme/fresh", "key-of-acme")
                        .ask(find, 3, FindCoordinatorResponseData.class)
                        .errorCode())
                .isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE.code());
        for (int version = 0; version <= 3; version++) {
            assertThat(client.ask(find, version, FindCoordinatorResponseData.class)
                            .port())
                    .isEqualTo(FixedCluster.SELF.port());
        }
        assertThat(client.ask(find.setKeyType((byte) 1), 3, FindCoordinatorResponseData.class)
                        .port())
                .isEqualTo(FixedCluster.SELF.port());
    }

    @Test
    void aMissingGroupIsDeadInTheNewestVersionsIfTheQueueGroupAsksForThat() {
        rig.node.admin.makeQueue(
                "kafka/__broker_configs", Map.of(), Map.of("kafka.sluice.group.not.found.enable", "false"));
        a.beginJoin(0);
        a.joined();
        assertThat(a.leave(0)).isEqualTo(Errors.NONE);
        a.delete(2);

        assertThat(a.describe(6)).extracting("errorCode", "groupState").containsExactly((short) 0, "Dead");
        a.link.send(a.commitRequest("t", 1, 1, ""), 9);
        assertThat(a.committed()).isEqualTo(Errors.ILLEGAL_GENERATION);
    }

    @Test
    void servesTheLifeOfAGroupInEachVersion() {
        for (int version = 0; version <= KafkaApi.OFFSET_COMMIT.maxVersion; version++) {
            GroupClient one = new GroupClient(rig, "g");
            one.beginJoin(near(KafkaApi.JOIN_GROUP, version));
            assertThat(one.joined().members().get(0).metadata()).isEqualTo(one.metadata);
            assertThat(one.link
                            .ask(one.syncRequest(), near(KafkaApi.SYNC_GROUP, version), SyncGroupResponseData.class)
                            .assignment())
                    .asString()
                    .isEqualTo(one.memberId);
            assertThat(one.link
                            .ask(one.heartbeatRequest(), near(KafkaApi.HEARTBEAT, version), HeartbeatResponseData.class)
                            .errorCode())
                    .isZero();
            assertThat(one.offset()).isEqualTo(-1);
            one.link.send(one.commitRequest("t", 1, 42, "é \0"), near(KafkaApi.OFFSET_COMMIT, version));
            assertThat(one.committed()).isEqualTo(Errors.NONE);
            assertThat(one.fetch("t", near(KafkaApi.OFFSET_FETCH, Math.min(version, GroupClient.FETCH_OF_ONE))))
                    .extracting("committedOffset", "metadata", "committedLeaderEpoch")
                    .containsExactly(42L, "é \0", version >= 6 ? 7 : -1);
            assertThat(one.describe(near(KafkaApi.DESCRIBE_GROUPS, version))
                            .members()
                            .get(0)
                            .memberAssignment())
                    .asString()
                    .isEqualTo(one.memberId);
            assertThat(one.link
                            .ask(
                                    new ListGroupsRequestData(),
                                    near(KafkaApi.LIST_GROUPS, version),
                                    ListGroupsResponseData.class)
                            .groups())
                    .extracting("groupId")
                    .containsExactly("g");
            assertThat(one.delete(0)).isEqualTo(Errors.NON_EMPTY_GROUP);
            assertThat(one.leave(near(KafkaApi.LEAVE_GROUP, version))).isEqualTo(Errors.NONE);
            assertThat(one.describe(0).groupState()).isEqualTo("Empty");
            assertThat(one.delete(1)).isEqualTo(Errors.NONE);
            assertThat(one.describe(0).groupState()).isEqualTo("Dead");
            assertThat(one.describe(6).errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
            assertThat(one.delete(2)).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
            one.link.send(one.commitRequest("t", 1, 1, ""), near(KafkaApi.OFFSET_COMMIT, version));
            assertThat(one.committed()).isEqualTo(version < 9 ? Errors.ILLEGAL_GENERATION : Errors.GROUP_ID_NOT_FOUND);
        }
    }

    @Test
    void findsTheCoordinatorsOfManyKeys() {
        FindCoordinatorRequestData find = new FindCoordinatorRequestData().setCoordinatorKeys(List.of("g", "h"));
        for (int version = 4; version <= KafkaApi.FIND_COORDINATOR.maxVersion; version++) {
            assertThat(a.link.ask(find, version, FindCoordinatorResponseData.class)
                            .coordinators())
                    .allMatch(each -> each.errorCode() == 0 && each.port() == FixedCluster.SELF.port())
                    .extracting("key")
                    .containsExactly("g", "h");
        }
        assertThat(a.link.ask(find.setKeyType((byte) 1), FindCoordinatorResponseData.class)
                        .coordinators())
                .hasSize(2)
                .allMatch(each -> each.errorCode() == 0 && each.port() == FixedCluster.SELF.port());
    }

    @Test
    void joinAndSyncNameTheProtocol() {
        a.beginJoin();
        assertThat(a.joined())
                .extracting("protocolType", "protocolName", "skipAssignment")
                .containsExactly("consumer", "range", false);
        for (var wrong : List.of(
                a.syncRequest().setProtocolName("other"), a.syncRequest().setProtocolType(null))) {
            assertThat(a.link.ask(wrong, SyncGroupResponseData.class).errorCode())
                    .isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL.code());
        }
        assertThat(a.link.ask(a.syncRequest(), SyncGroupResponseData.class))
                .extracting("protocolType", "protocolName")
                .containsExactly("consumer", "range");
    }

    @Test
    void fetchesTheOffsetsOfManyGroupsByNameOrId() {
        a.commit(5);
        new GroupClient(rig, "h").commit("u", 1, 6, "");
        OffsetFetchRequestTopics t = new OffsetFetchRequestTopics()
                .setName("t")
                .setTopicId(a.idOf("t"))
                .setPartitionIndexes(List.of(0));
        OffsetFetchRequestData request = new OffsetFetchRequestData()
                .setGroups(List.of(
                        new OffsetFetchRequestGroup().setGroupId("g").setTopics(List.of(t)),
                        new OffsetFetchRequestGroup().setGroupId("h").setTopics(null),
                        new OffsetFetchRequestGroup().setGroupId("none").setTopics(List.of(t))));
        for (int version = 8; version <= 10; version++) {
            var groups =
                    a.link.ask(request, version, OffsetFetchResponseData.class).groups();
            assertThat(groups)
                    .map(group -> group.groupId()
                            + group.topics().get(0).partitions().get(0).committedOffset())
                    .containsExactly("g5", "h6", "none-1");
            assertThat(groups.get(1).topics().get(0))
                    .extracting(version < 10 ? "name" : "topicId")
                    .isEqualTo(version < 10 ? "u" : a.idOf("u"));
        }

        var commit = a.commitRequest("t", 1, 7, "");
        makeTopic("t");
        a.link.send(commit);
        assertThat(a.committed()).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
        assertThat(a.link.ask(request, OffsetFetchResponseData.class)
                        .groups()
                        .get(0)
                        .topics()
                        .get(0)
                        .partitions()
                        .get(0))
                .extracting("committedOffset", "errorCode")
                .containsExactly(-1L, Errors.UNKNOWN_TOPIC_ID.code());
    }

    @Test
    void leavesTheGroupsThatDoNotFitAnAnswerToTheNextRequest() {
        rig.node.admin.makeQueue("kafka/wide", Map.of("form", "stream", "partitions", 32L));
        a.commit("wide", 32, 1, "m".repeat(4_000));
        long before = rig.node.tenants.heap.usedBytes();
        a.link.send(new OffsetFetchRequestData()
                .setGroups(IntStream.range(0, 100)
                        .mapToObj(i ->
                                new OffsetFetchRequestGroup().setGroupId("g").setTopics(null))
                        .toList()));
        rig.node.time.pass(200);
        List<OffsetFetchResponseGroup> groups =
                a.link.answer(OffsetFetchResponseData.class).groups();
        assertThat(groups.subList(0, 40)).allMatch(group -> group.topics().size() == 1);
        assertThat(groups.subList(50, 100))
                .allMatch(group -> group.errorCode() == Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
        assertThat(rig.node.tenants.heap.usedBytes()).isEqualTo(before);
    }

    private static int near(KafkaApi api, int version) {
        return Math.max(api.minVersion, Math.min(api.maxVersion, version));
    }

    @Test
    void aHundredMembersThatStartTogetherRebalanceOnce() {
        GroupClient[] all =
                Stream.generate(() -> new GroupClient(rig, "g")).limit(100).toArray(GroupClient[]::new);
        GroupClient.settle(all);
        assertThat(all).allMatch(each -> each.generation == 1);
    }

    @Test
    void expelsACrashedMemberAfterItsSessionAndRefusesItsCommits() {
        GroupClient.settle(a, b);
        rig.node.time.pass(GroupClient.SESSION_MS - 500);
        assertThat(b.heartbeat()).isEqualTo(Errors.NONE);
        rig.node.time.pass(1_000);
        assertThat(b.heartbeat()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        assertThat(b.commit(5)).isEqualTo(Errors.NONE);
        assertThat(a.commit(1)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        GroupClient.settle(b);
        b.generation--;
        assertThat(b.commit(2)).isEqualTo(Errors.ILLEGAL_GENERATION);
        assertThat(new GroupClient(rig, "g").commit(3)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(b.offset()).isEqualTo(5);
    }

    @Test
    void goesOnWithoutAMemberThatSendsHeartbeatsButDoesNotJoin() {
        GroupClient.settle(a);
        b.beginJoin();
        stall(a, Errors.REBALANCE_IN_PROGRESS);
        assertThat(b.joined().members()).hasSize(1);
    }

    @Test
    void goesOnWithoutALeaderThatDoesNotAssign() {
        a.beginJoin();
        b.beginJoin();
        a.joined();
        b.joined();
        assertThat(b.commit(1)).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        b.link.send(b.syncRequest());
        stall(a, Errors.NONE);
        assertThat(b.link.answer(SyncGroupResponseData.class).errorCode())
                .isEqualTo(Errors.REBALANCE_IN_PROGRESS.code());
        GroupClient.settle(b);
    }

    private void stall(GroupClient member, Errors meanwhile) {
        for (int i = 0; i < 10; i++) {
            assertThat(member.heartbeat()).isEqualTo(meanwhile);
            rig.node.time.pass(GroupClient.REBALANCE_MS / 10 + 50);
        }
        assertThat(member.heartbeat()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void aStaticLeaderRestartsWithoutARebalanceAndFencesItsFormerSelf() {
        GroupClient.settle(a.instance("a"), b.instance("b"));
        GroupClient again = new GroupClient(rig, "g").instance("a");
        again.beginJoin();
        assertThat(again.joined()).extracting("leader", "skipAssignment").containsExactly(again.memberId, true);
        assertThat(again.link
                        .ask(again.syncRequest(), SyncGroupResponseData.class)
                        .assignment())
                .asString()
                .isEqualTo(a.memberId);
        assertThat(b.heartbeat()).isEqualTo(Errors.NONE);
        assertThat(List.of(a.heartbeat(), a.commit(1), a.leave(3))).containsOnly(Errors.FENCED_INSTANCE_ID);
        assertThat(new GroupClient(rig, "g").instance("a").leave(3)).isEqualTo(Errors.NONE);
        assertThat(b.heartbeat()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
    }

    @Test
    void refusesMembersThatDoNotFit() {
        GroupClient.settle(a);
        JoinGroupRequestData otherProtocol = b.joinRequest();
        otherProtocol.protocols().iterator().next().setName("other");
        assertThat(Stream.of(
                                b.joinRequest().setGroupId(""),
                                b.joinRequest().setSessionTimeoutMs(5_999),
                                b.joinRequest().setProtocolType("connect"),
                                otherProtocol,
                                b.joinRequest().setMemberId("invented"))
                        .map(request -> Errors.forCode(
                                b.link.ask(request, JoinGroupResponseData.class).errorCode())))
                .containsExactly(
                        Errors.INVALID_GROUP_ID,
                        Errors.INVALID_SESSION_TIMEOUT,
                        Errors.INCONSISTENT_GROUP_PROTOCOL,
                        Errors.INCONSISTENT_GROUP_PROTOCOL,
                        Errors.UNKNOWN_MEMBER_ID);
        assertThat(a.heartbeat()).isEqualTo(Errors.NONE);
    }

    @Test
    void checksEachCommittedPartition() {
        assertThat(a.commit("t", 2, 9, "")).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(a.commit("missing", 1, 1, "")).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(a.commit("secret", 1, 1, "")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(a.commit("t", 1, 1, "m".repeat(4_097))).isEqualTo(Errors.OFFSET_METADATA_TOO_LARGE);
        assertThat(a.offset()).isEqualTo(9);
        assertThat(a.fetchAll().topics()).extracting("name").containsExactly("t");
    }

    @Test
    void deletesOnlyOffsetsThatNoMemberSubscribesTo() {
        assertThat(b.deleteOffset("t")).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
        GroupClient.settle(a);
        a.commit(1);
        a.commit("u", 1, 2, "");
        assertThat(b.deleteOffset("t")).isEqualTo(Errors.GROUP_SUBSCRIBED_TO_TOPIC);
        assertThat(b.deleteOffset("u")).isEqualTo(Errors.NONE);
        assertThat(a.fetchAll().topics()).extracting("name").containsExactly("t");
    }

    @Test
    void aTopicThatIsMadeAgainInheritsNoOffsets() {
        assertThat(a.commit(5)).isEqualTo(Errors.NONE);
        makeTopic("t");
        assertThat(a.offset()).isEqualTo(-1);
        assertThat(a.fetchAll().topics()).isEmpty();
    }

    @Test
    void keepsGroupsOfAnyIdApart() {
        List<GroupClient> all = Stream.of("", " ", "a/b:ü\0", "x".repeat(1_000), "x".repeat(1_001), "x".repeat(32_767))
                .map(id -> new GroupClient(rig, id))
                .toList();
        all.forEach(each -> each.commit(each.groupId.length()));
        rig.node.time.pass(11_000);
        assertThat(all).allMatch(each -> each.offset() == each.groupId.length());
    }
}
