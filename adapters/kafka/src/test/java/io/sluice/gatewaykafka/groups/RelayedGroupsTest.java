package io.sluice.gatewaykafka.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.brokers.Broker;
import io.sluice.gatewaykafka.brokers.Brokers;
import io.sluice.gatewaykafka.brokers.FixedCluster;
import io.sluice.gatewaykafka.relay.LossyBus;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.MalformedRequest;
import io.vertx.core.Future;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three adapters over one shard. The clients use node 1, and at first node 2 coordinates. */
class RelayedGroupsTest {
    private static final String NOTE = "m".repeat(4_000);

    private final AdapterRig node = new AdapterRig();
    private final LossyBus bus = new LossyBus();
    private final List<KafkaRig> rigs = IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new KafkaRig(node, new FixedCluster(id, true), bus.of(id)))
            .toList();
    private final GroupClient a = new GroupClient(rigs.get(0), "g");
    private final GroupClient b = new GroupClient(rigs.get(0), "g");
    private final HeapAccount heap = node.tenants.heap;

    RelayedGroupsTest() {
        node.admin.makeQueue("kafka/t", Map.of("form", "stream", "partitions", 8L));
        coordinateAt(2);
    }

    private void coordinateAt(int id) {
        List<Broker> all = IntStream.rangeClosed(1, 3)
                .mapToObj(each -> new Broker(each, "n" + each, 9092, null))
                .toList();
        rigs.forEach(rig -> rig.cluster.set(new Brokers(all, Collections.nCopies(8, all.get(id - 1)))));
    }

    @Test
    void theCoordinatorReportsARetentionOfOffsetsThatExceedsTheDefault() {
        GroupClient.settle(a);
        a.link.send(a.commitRequest("t", 1, 5, "").setRetentionTimeMs(86_400_000), 4);
        assertThat(a.committed()).isEqualTo(Errors.NONE);
        assertThat(node.ignoredSettings()).isEmpty();

        a.link.send(a.commitRequest("t", 1, 6, "").setRetentionTimeMs(30 * 86_400_000L), 4);
        assertThat(a.committed()).isEqualTo(Errors.NONE);
        assertThat(node.ignoredSettings()).containsExactly("offset retention above 7 days on ");
    }

    @Test
    void membersOfAnyNodeFormOneGroup() {
        GroupClient direct = new GroupClient(rigs.get(1), "g");
        a.link.clientId = "far";
        GroupClient.settle(a, direct);
        assertThat(a.commit(5)).isEqualTo(Errors.NONE);
        assertThat(List.of(a.offset(), direct.offset())).containsOnly(5L);
        assertThat(List.of(a.heartbeat(), direct.heartbeat())).containsOnly(Errors.NONE);
        assertThat(b.describe(4).members())
                .isEqualTo(direct.describe(4).members())
                .extracting(member -> member.clientId() + member.clientHost())
                .containsExactlyInAnyOrder("far/10.0.0.1", "test/10.0.0.1");
        assertThat(List.of(a.leave(3), direct.leave(3), b.delete(1))).containsOnly(Errors.NONE);
    }

    @Test
    void theCoordinatorChecksThePermissionsOfTheClient() {
        node.admin.makeQueue("kafka/secret", Map.of("form", "stream"));
        assertThat(a.commit("secret", 1, 5, "")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        // This key may manage the topic, and so see it. The next one may not.
        assertThat(a.fetch("secret", 5).errorCode()).isZero();
        OffsetFetchResponseData refused = rigs.get(0)
                .logIn("acme", "key-of-acme-reader")
                .ask(a.fetchRequest("secret"), 5, OffsetFetchResponseData.class);
        assertThat(refused.topics().get(0).partitions().get(0).errorCode())
                .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }

    @Test
    void aJoinWaitsForAsLongAsItsRebalance() {
        GroupClient.settle(a);
        b.beginJoin();
        for (int i = 0; i < 5; i++) {
            node.time.pass(5_000);
            assertThat(a.heartbeat()).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        }
        assertThat(b.link.hasAnswer()).isFalse();
        a.beginJoin();
        assertThat(b.joined().generationId()).isEqualTo(a.joined().generationId());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ASK", "WORKING", "READY", "TAKE", "ANSWER"})
    void aLostMessageOnlyDelaysTheAnswer(String kind) {
        bus.toLose.add(kind);
        a.link.send(a.commitRequest("t", 8, 5, NOTE));
        node.time.pass(1_200);
        assertThat(a.committed()).isEqualTo(Errors.NONE);
        a.link.send(a.fetchRequest("").setTopics(null), 5);
        node.time.pass(1_200);
        assertThat(a.link.answer(OffsetFetchResponseData.class).topics().get(0).partitions())
                .hasSize(8)
                .allMatch(each -> each.committedOffset() == 5 && each.metadata().equals(NOTE));
        assertThat(bus.toLose).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aRequestForADeadCoordinatorGoesToItsSuccessor(int successorId) {
        GroupClient.settle(a);
        bus.cutOff.add(2);
        a.link.send(a.commitRequest("t", 1, 5, ""));
        node.time.pass(3_000);
        assertThat(a.link.hasAnswer()).isFalse();
        coordinateAt(successorId);
        node.time.pass(200);
        assertThat(List.of(a.committed(), a.heartbeat())).containsOnly(Errors.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givesUpOnACoordinatorThatIsSilentOrDeniesItsRole(boolean silent) {
        if (silent) {
            bus.cutOff.add(2);
        } else {
            rigs.get(1).cluster.set(new Brokers(List.of(FixedCluster.SELF), List.of()));
        }
        a.link.send(a.heartbeatRequest());
        b.link.send(b.fetchRequest("t"), 5);
        node.time.pass(7_000);
        assertThat(a.link.hasAnswer()).isFalse();
        node.time.pass(1_200);
        assertThat(a.link.answer(HeartbeatResponseData.class).errorCode()).isEqualTo(Errors.NOT_COORDINATOR.code());
        assertThat(b.link.answer(OffsetFetchResponseData.class).errorCode())
                .as("librdkafka would not ask again after NOT_COORDINATOR")
                .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
    }

    @Test
    void aTenantHasOneLargeMessageOnTheBusAndSmallOnesPassIt() {
        bus.toLose.add("ASK");
        a.link.send(a.commitRequest("t", 8, 1, NOTE));
        b.link.send(b.commitRequest("t", 8, 2, NOTE));
        assertThat(bus.sent).containsExactly("ASK");
        assertThat(new GroupClient(rigs.get(0), "other").commit(3)).isEqualTo(Errors.NONE);
        node.time.pass(1_200);
        assertThat(List.of(a.committed(), b.committed())).containsOnly(Errors.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ASK", "INCOMPLETE", "MORE", "TAKE", "ANSWER"})
    void largeBodiesCrossTheBusInPiecesAndStayChargedUntilTheLast(String lost) {
        a.metadata = new byte[900_000];
        new Random(1).nextBytes(a.metadata);
        bus.toLose.add(lost);
        a.link.send(a.joinRequest(), 3);
        node.time.pass(2_500);
        assertThat(a.link.answer(JoinGroupResponseData.class).members().get(0).metadata())
                .isEqualTo(a.metadata);
        assertThat(bus.toLose).isEmpty();

        GroupClient reader = new GroupClient(rigs.get(0), "other");
        reader.commit("t", 1, 5, NOTE);
        node.time.pass(200);
        long before = heap.usedBytes();
        var request = reader.fetchRequest("t");
        request.topics().get(0).setPartitionIndexes(Collections.nCopies(250, 0));
        bus.toLose.add("ANSWER");
        reader.link.send(request, 5);
        assertThat(heap.usedBytes() - before).isGreaterThan(1_000_000);
        node.time.pass(600);
        assertThat(reader.link
                        .answer(OffsetFetchResponseData.class)
                        .topics()
                        .get(0)
                        .partitions())
                .hasSize(250)
                .allMatch(each -> each.metadata().equals(NOTE));
        assertThat(heap.usedBytes()).isEqualTo(before);
        assertThat(bus.largestBytes).isLessThan(257 * 1024);
    }

    /** As aiokafka does after a restore, here of a backup that is older than the group. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberOfALostGenerationCannotCommitLikeATool(boolean byHeartbeat) {
        a.link.clientId = "member";
        if (byHeartbeat) {
            a.link.ask(a.heartbeatRequest().setMemberId("m").setGenerationId(4), HeartbeatResponseData.class);
        } else {
            a.link.send(a.commitRequest("t", 1, 900, "").setMemberId("m").setGenerationIdOrMemberEpoch(4));
            assertThat(a.committed()).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
        }
        node.time.pass(5_000);
        assertThat(a.commit(900)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(b.commit(7)).as("a tool").isEqualTo(Errors.NONE);
        assertThat(a.offset()).isEqualTo(7);
        node.time.pass(6_000);
        assertThat(a.commit(8)).isEqualTo(Errors.NONE);
    }

    @Test
    void aMemberThatWasExpelledMayCommitLikeAToolAsWithKafka() {
        GroupClient.settle(a);
        node.time.pass(GroupClient.SESSION_MS + 1_000);
        assertThat(a.heartbeat()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(b.commit(7)).isEqualTo(Errors.NONE);
    }

    @Test
    void withoutRoomOneLargeAnswerWaitsAtTheCoordinator() {
        a.commit("t", 8, 1, NOTE);
        long before = heap.usedBytes();
        heap.fullElsewhere(Map.of(AdapterRig.ACME, Set.of(HeapUse.CLIENTS)));
        bus.toLose.add("TAKE");
        a.link.send(a.fetchRequest("").setTopics(null), 5);
        assertThat(heap.usedBytes() - before).isGreaterThan(32_000);
        assertThat(b.link.ask(b.fetchRequest("").setTopics(null), 5, OffsetFetchResponseData.class)
                        .errorCode())
                .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
        assertThat(b.offset()).isEqualTo(1);
        node.time.pass(600);
        assertThat(a.link.answer(OffsetFetchResponseData.class).topics()).hasSize(1);
        assertThat(heap.usedBytes()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theCoordinatorForgetsTheRequestOfAClientOrNodeThatHasGone(boolean wholeNode) {
        rigs.get(1).handle(KafkaApi.HEARTBEAT, request -> Future.future(never -> {}));
        b.link.socket.close();
        node.time.pass(1_000);
        long before = heap.usedBytes();
        GroupClient c = new GroupClient(rigs.get(0), "g");
        c.link.send(c.heartbeatRequest());
        if (wholeNode) {
            bus.cutOff.add(1);
        }
        c.link.socket.close();
        node.time.pass(1_000);
        assertThat(heap.usedBytes() > before).isEqualTo(wholeNode);
        node.time.pass(11_000);
        assertThat(heap.usedBytes()).isEqualTo(before);
    }

    @Test
    void aRequestThatTheCoordinatorCannotAnswerClosesItsConnectionWithAnEvent() {
        rigs.get(1)
                .handle(
                        KafkaApi.JOIN_GROUP,
                        request -> Future.succeededFuture(out -> {
                            throw new MalformedRequest("its response is too large");
                        }));
        a.link.send(a.joinRequest());
        assertThat(a.link.isClosed()).isTrue();
        assertThat(rigs.get(0).events()).contains("JOIN_GROUP was refused: its response is too large");
    }

    @Test
    void eachGroupIsListedOnceWithItsStateAtTheCoordinator() {
        a.beginJoin();
        assertThat(rigs.stream().map(RelayedGroupsTest::listed))
                .containsExactly(List.of(), List.of("g PreparingRebalance"), List.of());

        Broker shared = new Broker(Broker.SHARED_ID, "balancer", 9092, null);
        rigs.forEach(rig -> rig.cluster.share(shared, 2));
        assertThat(rigs.stream().map(RelayedGroupsTest::listed)).containsOnly(List.of("g PreparingRebalance"));
        assertThat(b.link.ask(new FindCoordinatorRequestData().setKey("g"), 2, FindCoordinatorResponseData.class))
                .extracting(FindCoordinatorResponseData::nodeId, FindCoordinatorResponseData::host)
                .containsExactly(0, "balancer");
    }

    private static List<String> listed(KafkaRig rig) {
        return rig.logIn().ask(new ListGroupsRequestData(), ListGroupsResponseData.class).groups().stream()
                .map(group -> group.groupId() + " " + group.groupState())
                .toList();
    }

    @Test
    void nothingIsRelayedWhileANodeOfFormat4Runs() {
        KafkaRig early = new KafkaRig(node, new FixedCluster(1, false), bus.of(1));
        early.cluster.set(rigs.get(0).cluster.brokers(false));
        assertThat(early.logIn()
                        .ask(a.joinRequest(), JoinGroupResponseData.class)
                        .errorCode())
                .isEqualTo(Errors.NOT_COORDINATOR.code());
        assertThat(bus.sent).isEmpty();
    }
}
