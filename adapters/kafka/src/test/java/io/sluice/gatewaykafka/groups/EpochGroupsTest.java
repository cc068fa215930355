package io.sluice.gatewaykafka.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapUse;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.TransactingClient;
import io.sluice.gatewaykafka.brokers.Broker;
import io.sluice.gatewaykafka.brokers.FixedCluster;
import io.sluice.gatewaykafka.relay.LossyBus;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ShardEvent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code group.protocol=consumer} on three adapters over one shard. The clients use node 1, which relays. */
class EpochGroupsTest {
    private final AdapterRig node = new AdapterRig();
    private final LossyBus bus = new LossyBus();
    private final List<KafkaRig> rigs = IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new KafkaRig(node, new FixedCluster(id, true), bus.of(id)))
            .toList();
    private final KafkaRig rig = rigs.get(0);
    private final EpochClient a = new EpochClient(rig, "a");
    private final EpochClient b = new EpochClient(rig, "b");
    private final GroupClient tool = new GroupClient(rig, "g");

    EpochGroupsTest() {
        makeTopic("t", 4);
        coordinateAt(2);
    }

    private void makeTopic(String name, long partitions) {
        node.admin.makeQueue("kafka/" + name, Map.of("form", "stream", "partitions", partitions));
    }

    private void coordinateAt(int id) {
        rigs.forEach(each -> each.cluster.share(new Broker(Broker.SHARED_ID, "all", 9092, null), id));
    }

    private void beatFor(int seconds, EpochClient member) {
        for (int left = seconds; left > 0; left--) {
            node.time.pass(1_000);
            assertThat(member.beat()).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void aPartitionMovesOnlyAfterItsReleaseAlsoAtTheNextCoordinator() {
        EpochClient.settle(a);
        b.beat();
        a.beat();
        coordinateAt(3);
        EpochClient.settle(b);
        assertThat(b.owned()).isEmpty();
        assertThat(b.ask().heartbeatIntervalMs()).isEqualTo(500);
        assertThat(b.describe().groupState()).isEqualTo("Reconciling");
        EpochClient.settle(a, b);
        assertThat(b.owned()).hasSize(2).doesNotContainAnyElementsOf(a.owned());
        assertThat(b.ask().heartbeatIntervalMs()).isEqualTo(5_000);
        var before = a.describe();
        coordinateAt(1);
        EpochClient.settle(a, b);
        assertThat(a.describe()).isEqualTo(before);
    }

    @Test
    void noAnswerComesBeforeTheMemberIsStored() {
        a.beat();
        node.shards.hold();
        b.shared.link.send(b.request.setMemberId(""), 0);
        assertThat(b.shared.link.hasAnswer()).isFalse();
        node.release();
        assertThat(b.shared
                        .link
                        .answer(ConsumerGroupHeartbeatResponseData.class)
                        .memberId())
                .isNotEmpty();
    }

    @Test
    void aCoordinatorThatMissedItsDeposalSoonStopsProlongingSessions() {
        EpochClient.settle(a);
        rigs.get(2).cluster.share(FixedCluster.SELF, 3);
        node.shards.drop(ShardEvent.ConsumerClosed.class, 1);
        new EpochClient(rigs.get(2), "c").beat();
        node.time.pass(5_200);
        assertThat(a.beat()).isEqualTo(Errors.NOT_COORDINATOR);
    }

    @Test
    void aGroupThatWasTooLargeToStoreWaitsOutItsFormerMembers() {
        a.request.setSubscribedTopicNames(IntStream.range(0, 400)
                .mapToObj(i -> i == 0 ? "t" : "x".repeat(200) + i)
                .toList());
        EpochClient.settle(a);
        assertThat(a.owned()).hasSize(4);
        coordinateAt(3);
        beatFor(2, b);
        coordinateAt(1);
        assertThat(b.beat()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        beatFor(45, b);
        assertThat(b.owned()).isEmpty();
        assertThat(a.shared.commit(1)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        beatFor(6, b);
        coordinateAt(2);
        EpochClient.settle(b);
        assertThat(b.owned()).hasSize(4);
        assertThat(rig.events()).contains("cannot store its members", "pauses for a session timeout");
    }

    @Test
    void anOlderEpochCommitsAnyPartitionOnlyUntilItsMemberHasReleasedOne() {
        a.beat();
        int first = a.shared.generation;
        makeTopic("t", 6);
        assertThat(a.ask().memberEpoch()).isGreaterThan(first);
        assertThat(List.of(a.shared.commit(1), a.fetchOffsets(first), a.beat())).containsOnly(Errors.NONE);
        assertThat(List.of(tool.commit(2), b.fetchOffsets(first))).containsOnly(Errors.UNKNOWN_MEMBER_ID);

        EpochClient.settle(b, a);
        a.shared.generation = first;

        assertThat(List.of(a.shared.commit("t", 6, 3, ""), a.fetchOffsets(first)))
                .containsOnly(Errors.STALE_MEMBER_EPOCH);
        assertThat(a.beat(first)).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
        assertThat(tool.offset()).isEqualTo(1);
    }

    /** The errors of an OffsetCommit and of a TxnOffsetCommit of {@link #a}. */
    private List<Errors> commit(TransactingClient producer, int epoch, int partition) {
        var plain = a.shared.commitRequest("t", 1, 5, "").setGenerationIdOrMemberEpoch(epoch);
        plain.topics().get(0).partitions().get(0).setPartitionIndex(partition);
        a.shared.link.send(plain);
        var staged = producer.staging(5).setMemberId("a").setGenerationIdOrMemberEpoch(epoch);
        staged.topics().get(0).partitions().get(0).setPartitionIndex(partition);
        return List.of(a.shared.committed(), producer.stage(staged));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void anOlderEpochCommitsOnlyThePartitionsThatItsMemberHasKeptSince(int nextCoordinator) {
        TransactingClient producer = new TransactingClient(rig);
        producer.addGroup();
        List<Errors> refused = List.of(Errors.STALE_MEMBER_EPOCH, Errors.ILLEGAL_GENERATION);
        EpochClient.settle(a);
        int before = a.shared.generation;
        EpochClient.settle(b, a);
        int kept = a.owned().get(0);
        int lost = b.owned().get(0);
        assertThat(commit(producer, before, kept)).containsOnly(Errors.NONE);
        assertThat(commit(producer, before, lost)).isEqualTo(refused);

        b.beat(-1);
        EpochClient.settle(a);
        assertThat(a.owned()).contains(lost);
        coordinateAt(nextCoordinator);

        assertThat(commit(producer, before, kept)).containsOnly(Errors.NONE);
        assertThat(commit(producer, before, lost)).as("lost and regained").isEqualTo(refused);
        assertThat(commit(producer, before - 1, kept)).as("before the grant").isEqualTo(refused);
        assertThat(commit(producer, a.shared.generation + 1, kept)).isEqualTo(refused);
    }

    @Test
    void atFormat5OnlyTheCoordinatorThatMadeAGrantKnowsItsEpoch() {
        node.tenants.version = FormatFeature.GRANT_EPOCHS.since() - 1;
        TransactingClient producer = new TransactingClient(rig);
        producer.addGroup();
        EpochClient.settle(a);
        int before = a.shared.generation;
        EpochClient.settle(b, a);
        int kept = a.owned().get(0);
        assertThat(commit(producer, before, kept)).containsOnly(Errors.NONE);

        coordinateAt(3);

        assertThat(commit(producer, before, kept)).doesNotContain(Errors.NONE);
        assertThat(commit(producer, a.shared.generation, kept)).containsOnly(Errors.NONE);
    }

    @Test
    void expelsAMemberThatIsSilentOrKeepsWhatItShouldRelease() {
        EpochClient.settle(a, b);
        beatFor(44, a);
        assertThat(a.owned()).hasSize(2);
        beatFor(2, a);
        assertThat(a.owned()).hasSize(4);
        assertThat(b.beat()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        for (int round = 0; round < 3; round++) {
            b.beat();
            assertThat(a.ask().errorCode()).isZero();
            assertThat(b.owned()).isEmpty();
            beatFor(10, b);
        }
        assertThat(b.owned()).hasSize(4);
        assertThat(a.beat()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void anInstanceKeepsItsPartitionsUntilAnAdministratorRemovesIt() {
        EpochClient next = new EpochClient(rig, "next");
        Stream.of(a, next).forEach(each -> each.request.setInstanceId("i"));
        EpochClient.settle(a, b);
        List<Integer> owned = a.owned();
        assertThat(next.beat()).isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
        assertThat(a.beat(-2)).isEqualTo(Errors.NONE);
        coordinateAt(3);
        EpochClient.settle(b, next);
        assertThat(next.owned()).isEqualTo(owned);
        assertThat(a.beat(1)).isEqualTo(Errors.FENCED_INSTANCE_ID);
        assertThat(tool.instance("i").leave(5)).isEqualTo(Errors.NONE);
        b.beat();
        assertThat(b.owned()).hasSize(4);
    }

    @Test
    void aSuccessorWaitsWhileTheNewCoordinatorHasNotHeardItsInstance() {
        EpochClient next = new EpochClient(rig, "next");
        Stream.of(a, next).forEach(each -> each.request.setInstanceId("i"));
        a.beat();
        coordinateAt(3);
        assertThat(next.beat()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        a.beat();
        assertThat(next.beat()).isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
    }

    @Test
    void aLostMemberCannotCommitWithoutAnEpochUntilItHasJoinedAgain() {
        assertThat(a.beat(7)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        node.time.pass(60_000);
        a.shared.memberId = "a";
        assertThat(tool.commit(1)).isEqualTo(Errors.NONE);
        assertThat(a.shared.commit(9)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(List.of(a.beat(), a.beat(-1))).containsOnly(Errors.NONE);
        a.shared.generation = -1;
        assertThat(a.shared.commit(2)).isEqualTo(Errors.NONE);
    }

    /** The client has two partitions, and reports only these just when a grant of two more is revoked. */
    private void revokeAnUnusedGrant() {
        EpochClient.settle(a, b);
        b.beat(-1);
        a.request.setMemberEpoch(a.ask().memberEpoch());
        b.beat(0);
        a.ask();
        b.beat();
        assertThat(b.owned()).isEmpty();
    }

    @Test
    void aGrantThatWasNeverUsedIsReleasedWithoutAFurtherReport() {
        revokeAnUnusedGrant();
        a.request.setTopicPartitions(null);
        a.ask();
        b.beat();
        assertThat(b.owned()).hasSize(2);
    }

    @Test
    void aGrantThatWasUsedLateWaitsForItsRelease() {
        revokeAnUnusedGrant();
        a.request.topicPartitions().get(0).setPartitions(List.of(0, 1, 2, 3));
        a.ask();
        a.request.setTopicPartitions(null);
        a.ask();
        b.beat();
        assertThat(b.owned()).isEmpty();
    }

    @Test
    void aDelayedAssignmentGrantsNoTopicOfAFormerSubscription() {
        makeTopic("t", 100);
        a.beat();
        b.beat();
        node.time.pass(100);
        EpochClient.settle(a);
        assertThat(a.owned()).hasSize(50);
        b.request.setSubscribedTopicNames(List.of("other"));
        b.beat();
        assertThat(b.owned()).isEmpty();
    }

    @Test
    void aPatternFollowsTheTopicsThatItsKeyMayConsume() {
        Stream.of("secret", "tt").forEach(name -> makeTopic(name, 2));
        a.request.setSubscribedTopicNames(null).setSubscribedTopicRegex("(?i)T|s.*");
        a.beat();
        assertThat(a.owned()).hasSize(4);
        a.request.setSubscribedTopicRegex(null);
        coordinateAt(3);
        makeTopic("sales", 3);
        a.beat();
        assertThat(a.owned()).hasSize(7);
        assertThat(tool.deleteOffset("sales")).isEqualTo(Errors.GROUP_SUBSCRIBED_TO_TOPIC);
        assertThat(tool.deleteOffset("tt")).isEqualTo(Errors.NONE);
        tool.link.send(new DeleteTopicsRequestData().setTopicNames(List.of("t")), 5);
        a.beat();
        assertThat(a.owned()).hasSize(3);
    }

    @Test
    void aPatternThatOnlyRe2TakesWaitsForTheClusterAndThenSurvivesAMove() {
        a.request.setSubscribedTopicNames(null).setSubscribedTopicRegex("\\Qt\\E[[:digit:]]*");
        node.tenants.version = FormatFeature.RE2_PATTERNS.since() - 1;
        assertThat(a.ask().errorMessage()).contains("finish the upgrade");

        node.tenants.version = FormatFeature.RE2_PATTERNS.since();
        a.beat();
        a.request.setSubscribedTopicRegex(null);
        coordinateAt(3);
        makeTopic("t2", 3);
        a.beat();

        assertThat(a.owned()).hasSize(7);
    }

    @Test
    void aCostlyPatternIsMatchedOverSeveralHeartbeats() {
        IntStream.range(0, 20).forEach(i -> makeTopic("x".repeat(70) + i, 2));
        a.request.setSubscribedTopicRegex("(.?){900}");
        a.beat();
        assertThat(a.owned()).isEmpty();
        EpochClient.settle(a);
        assertThat(a.owned()).hasSize(44);
    }

    @Test
    void refusesMistakesWithoutMakingAGroup() {
        assertThat(a.beat(-2)).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(a.beat(7)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        a.request.setSubscribedTopicRegex("a)(b");
        assertThat(a.beat()).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
        assertThat(rig.events()).contains("refuses a member: invalid pattern 'a)(b': ", "; use the syntax of RE2.");
        a.request.setSubscribedTopicRegex("\n" + "a".repeat(2_000));
        assertThat(a.beat()).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
        assertThat(rig.events()).contains("it has 2001 characters; shorten it").doesNotContain("\n");
        a.request.setSubscribedTopicNames(List.of("secret"));
        assertThat(a.beat()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        a.request.setServerAssignor("sticky");
        assertThat(a.beat()).isEqualTo(Errors.UNSUPPORTED_ASSIGNOR);
        assertThat(a.describe().errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
    }

    @Test
    void atFormat5MembersOfTheOtherProtocolWaitAndThenTakeOverWithTheOffsets() {
        node.tenants.version = FormatFeature.MIXED_GROUPS.since() - 1;
        GroupClient.settle(tool);
        tool.commit(5);
        assertThat(a.beat()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        tool.leave(5);
        EpochClient.settle(a);
        assertThat(a.shared.offset()).isEqualTo(5);
        assertThat(tool.heartbeat()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);

        GroupClient back = new GroupClient(rig, "g");
        assertThat(back.link
                        .ask(back.joinRequest(), JoinGroupResponseData.class)
                        .errorCode())
                .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
        a.beat(-1);
        GroupClient.settle(back);
        coordinateAt(3);
        assertThat(back.commit(6)).isEqualTo(Errors.NONE);
        assertThat(rig.events())
                .contains("with group.protocol=classic", "with group.protocol=consumer", "finish the upgrade");
    }

    @Test
    void onlyAnEmptyGroupIsDeleted() {
        a.beat();
        assertThat(tool.describe(6).errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
        assertThat(tool.delete(2)).isEqualTo(Errors.NON_EMPTY_GROUP);
        a.beat(-1);
        node.time.pass(1_000);
        assertThat(a.describe().groupState()).isEqualTo("Empty");
        assertThat(List.of(tool.commit(1), tool.delete(2))).containsOnly(Errors.NONE);
        assertThat(a.describe().errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
    }

    @Test
    void withoutHeapOnlyNewMembersWait() {
        coordinateAt(1);
        long before = node.tenants.heap.usedBytes();
        a.beat();
        node.tenants.heap.fullElsewhere(Map.of(AdapterRig.ACME, Set.of(HeapUse.CLIENTS)));
        assertThat(b.beat()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        makeTopic("t", 6);
        beatFor(1, a);
        assertThat(a.owned()).hasSize(4);
        node.tenants.heap.fullElsewhere(Map.of());
        a.beat();
        assertThat(a.owned()).hasSize(6);
        node.time.pass(46_000);
        assertThat(node.tenants.heap.usedBytes()).isEqualTo(before);
    }

    @Test
    void isRefusedUntilAllNodesKnowIt() {
        rig.cluster.memberEpochs = false;
        assertThat(a.beat()).isEqualTo(Errors.UNSUPPORTED_VERSION);
    }

    @Test
    void aStartingNodeNeverDeniesIt() {
        rig.cluster.memberEpochs = false;
        var client = rig.logIn();
        for (boolean starting : List.of(false, true)) {
            node.tenants.caughtUp = !starting;
            var offered = client.ask(new ApiVersionsRequestData(), ApiVersionsResponseData.class);
            assertThat(offered.apiKeys().find(ApiKeys.CONSUMER_GROUP_HEARTBEAT.id) != null)
                    .isEqualTo(starting);
        }
        client.send(a.request);
        assertThat(client.isClosed()).isTrue();
    }
}
