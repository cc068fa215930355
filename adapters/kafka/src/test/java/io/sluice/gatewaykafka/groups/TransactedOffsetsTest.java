package io.sluice.gatewaykafka.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.TransactingClient;
import io.sluice.gatewaykafka.brokers.Broker;
import io.sluice.gatewaykafka.brokers.Brokers;
import io.sluice.gatewaykafka.brokers.FixedCluster;
import io.sluice.gatewaykafka.relay.LossyBus;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.protocol.RabbitArguments;
import io.sluice.queuegroups.api.CommandType;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Offsets in transactions. The clients use node 1, which at first relays to node 2. */
class TransactedOffsetsTest {
    private final AdapterRig node = new AdapterRig();
    private final LossyBus bus = new LossyBus();
    private final List<KafkaRig> rigs = Stream.of(1, 2)
            .map(id -> new KafkaRig(node, new FixedCluster(id, true), bus.of(id)))
            .toList();
    private final GroupClient member = new GroupClient(rigs.get(0), "g");
    private final TransactingClient producer;

    TransactedOffsetsTest() {
        node.admin.makeQueue("kafka/t", Map.of("form", "stream"));
        coordinateAt(2);
        producer = new TransactingClient(rigs.get(0));
    }

    private void coordinateAt(int id) {
        List<Broker> all = Stream.of(1, 2)
                .map(each -> new Broker(each, "n" + each, 9092, null))
                .toList();
        rigs.forEach(rig -> rig.cluster.set(new Brokers(all, Collections.nCopies(8, all.get(id - 1)))));
        node.time.pass(200);
    }

    private void stage(long offset) {
        assertThat(List.of(producer.addGroup(), producer.stage(producer.staging(offset))))
                .containsOnly(Errors.NONE);
    }

    private Errors stableFetch() {
        return member.fetchErrors(GroupClient.FETCH_OF_ONE, true).get(1);
    }

    @Test
    void offsetsAreUnstableUntilTheirTransactionEndsAlsoAtANewCoordinator() {
        for (int version : KafkaRig.versions(KafkaApi.TXN_OFFSET_COMMIT)) {
            producer.version = version;
            stage(99);
            assertThat(stableFetch()).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT);
            producer.end(false);
            stage(version);
            coordinateAt(1 + version % 2);
            assertThat(List.of(stableFetch(), member.offset()))
                    .containsExactly(Errors.UNSTABLE_OFFSET_COMMIT, version - 1L);
            producer.end(true);
            assertThat(List.of(stableFetch(), member.offset())).containsExactly(Errors.NONE, (long) version);
        }
        member.commit(50);
        assertThat(member.fetchAll().topics().get(0).partitions())
                .extracting("committedOffset")
                .containsExactly(50L);
        assertThat(List.of(member.delete(1), member.offset())).containsExactly(Errors.NONE, -1L);
    }

    @Test
    void aStagedOffsetIsRetainedBesideTheCommittedOneUntilItsTransactionEnds() {
        member.commit(50);
        stage(70);
        assertThat(floor()).isEqualTo(51);
        producer.end(true);
        assertThat(floor()).isEqualTo(71);
        stage(5);
        assertThat(floor()).isEqualTo(6);
        producer.end(false);
        assertThat(floor()).isEqualTo(71);
    }

    @Test
    void theOptionsOfSubscriptionsAreReportedWhenAnOffsetIsCommittedOrStaged() {
        node.admin.redefine("kafka/t", Map.of("form", "stream", "maxDeliveries", RabbitArguments.NO_DELIVERY_LIMIT));
        member.commit(1);
        assertThat(node.ignoredSettings()).isEmpty();

        node.admin.redefine("kafka/t", Map.of("form", "stream", "maxDeliveries", 3L));
        member.commit(2);
        node.admin.redefine("kafka/t", Map.of("form", "stream", "ackTimeoutMs", 60_000L));
        stage(3);
        assertThat(node.ignoredSettings())
                .containsExactly(
                        "ackTimeoutMs with a consumer group on kafka/t",
                        "maxDeliveries with a consumer group on kafka/t");
    }

    private long floor() {
        return node.neededFloors("kafka/t").get(0).offset();
    }

    @Test
    void aTimeoutForgetsTheOffsetsOfAGroupThatNobodyHasLoaded() {
        stage(5);
        node.passEverywhere(60_100);
        assertThat(List.of(stableFetch(), member.offset())).containsExactly(Errors.NONE, -1L);
        assertThat(producer.stage(producer.staging(6))).isEqualTo(Errors.ILLEGAL_GENERATION);
    }

    @Test
    void aNamedMemberMustBeOfThePresentGeneration() {
        GroupClient.settle(member);
        var named = producer.staging(5).setMemberId(member.memberId).setGenerationIdOrMemberEpoch(member.generation);
        assertThat(producer.stage(named)).isEqualTo(Errors.INVALID_TXN_STATE);
        stage(4);
        assertThat(producer.stage(named)).isEqualTo(Errors.NONE);
        member.beginJoin();
        member.joined();
        assertThat(producer.stage(named)).isEqualTo(Errors.ILLEGAL_GENERATION);
        assertThat(producer.stage(named.setGenerationIdOrMemberEpoch(member.generation)))
                .isEqualTo(Errors.NONE);
        assertThat(producer.stage(named.setMemberId("other"))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void aFetchWaitsForAStagingThatIsUnderWay() {
        member.commit(1);
        producer.addGroup();
        node.shards.drop(CommandType.TRANSACT, 1);
        producer.link.send(producer.staging(5));
        assertThat(stableFetch()).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT);
    }

    @Test
    void aDeposedCoordinatorStagesNothing() {
        stage(5);
        var late = node.shards.last(CommandType.TRANSACT);
        coordinateAt(1);
        stage(6);
        node.shards.submit(late);
        producer.end(true);
        assertThat(member.offset()).isEqualTo(6);
    }

    @Test
    void anOpenTransactionStagesItsOffsetsWithoutHeap() {
        producer.write();
        node.shards.flagOverLimit(CommandType.TRANSACT);
        stage(5);
        assertThat(List.of(producer.end(true), member.offset())).containsExactly(Errors.NONE, 5L);
    }

    @Test
    void aMemberFromBeforeARestoreStagesNothingOutsideItsGroup() {
        producer.addGroup();
        assertThat(producer.stage(producer.staging(5).setMemberId("old").setGenerationIdOrMemberEpoch(7)))
                .isEqualTo(Errors.ILLEGAL_GENERATION);
        assertThat(producer.stage(producer.staging(5))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void offsetsForATransactionThatHasTimedOutFailAsAfterARebalance() {
        producer.init("id", 1_000);
        producer.addGroup();
        node.passEverywhere(1_000);
        assertThat(List.of(producer.stage(producer.staging(7)), producer.end(false)))
                .containsExactly(Errors.ILLEGAL_GENERATION, Errors.NONE);
        stage(8);
        assertThat(List.of(producer.end(true), member.offset())).containsExactly(Errors.NONE, 8L);
    }

    @Test
    void aGroupIdWithRocketMqsPrefixKeepsWorking() {
        assertThat(producer.addGroup("%ROCKETMQ%g")).isEqualTo(Errors.NONE);
    }
}
