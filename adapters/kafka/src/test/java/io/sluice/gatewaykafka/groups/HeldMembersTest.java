package io.sluice.gatewaykafka.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapUse;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.brokers.Broker;
import io.sluice.gatewaykafka.brokers.FixedCluster;
import io.sluice.gatewaykafka.groups.members.MemberDeadline;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.relay.LossyBus;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.protocol.FormatFeature;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Timeouts of members do not count the time in which Sluice holds them back. Node 1 coordinates, and node 2 relays. */
class HeldMembersTest {
    private final AdapterRig node = new AdapterRig();
    private final LossyBus bus = new LossyBus();
    private final List<KafkaRig> rigs = Stream.of(1, 2)
            .map(id -> new KafkaRig(node, new FixedCluster(id, true), bus.of(id)))
            .toList();
    private final GroupClient other = new GroupClient(rigs.get(0), "g");

    HeldMembersTest() {
        node.admin.makeQueue("kafka/t", Map.of("form", "stream", "partitions", 4L));
        rigs.forEach(each -> each.cluster.share(new Broker(Broker.SHARED_ID, "all", 9092, null), 1));
    }

    /** Sends a request that Sluice answers only when the promise completes. Later ones wait behind it. */
    private Promise<KafkaResponse> hold(int rigIndex, GroupClient client) {
        Promise<KafkaResponse> response = Promise.promise();
        rigs.get(rigIndex).handle(KafkaApi.METADATA, request -> response.future());
        client.link.send(new MetadataRequestData());
        return response;
    }

    private void release(Promise<KafkaResponse> held, GroupClient client) {
        held.complete(out -> {});
        node.time.pass(5);
        client.link.answer(MetadataResponseData.class);
    }

    private void eachSecond(int seconds, Runnable task) {
        for (int left = seconds; left > 0; left--) {
            node.time.pass(1_000);
            task.run();
        }
    }

    private static Errors heartbeatAnswer(GroupClient client) {
        return Errors.forCode(client.link.answer(HeartbeatResponseData.class).errorCode());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aHeartbeatBehindAThrottledCommitKeepsItsMemberWhileASilentOneIsRemoved(int rigIndex) {
        GroupClient member = new GroupClient(rigs.get(rigIndex), "g");
        GroupClient silent = new GroupClient(rigs.get(rigIndex), "g");
        GroupClient.settle(member, silent);
        node.tenants.gate(AdapterRig.ACME).operationWaitNs = TimeUnit.SECONDS.toNanos(50);

        member.link.send(member.commitRequest("t", 4, 5, "m".repeat(4_000)));
        member.link.send(member.heartbeatRequest());
        node.tenants.gate(AdapterRig.ACME).operationWaitNs = 0;
        node.time.pass(GroupClient.SESSION_MS + 1_500);
        assertThat(other.describe(4).members()).map(each -> each.memberId()).containsExactly(member.memberId);
        node.time.pass(38_000);
        assertThat(member.link.hasAnswer()).isFalse();
        node.time.pass(1_000);

        assertThat(member.committed()).isEqualTo(Errors.NONE);
        assertThat(heartbeatAnswer(member)).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        assertThat(rigs.get(0).events()).contains("its own timeouts may expire");
        assertThat(node.timeouts()).as("the client has waited to the end").isEmpty();
    }

    @Test
    void aGroupWaitsForTheRateBeforeItIsLoaded() {
        node.tenants.gate(AdapterRig.ACME).operationWaitNs = TimeUnit.SECONDS.toNanos(20);
        other.link.send(other.commitRequest("t", 1, 5, ""));
        node.tenants.gate(AdapterRig.ACME).operationWaitNs = 0;

        node.time.pass(21_000);

        assertThat(other.committed()).isEqualTo(Errors.NONE);
    }

    @Test
    void aMemberWhoseSocketIsNotReadIsKept() {
        GroupClient.settle(other);
        rigs.get(0).handle(KafkaApi.METADATA, request -> {
            request.client().peer().inflow().stopReadingFor(2 * GroupClient.SESSION_MS);
            return Future.succeededFuture(out -> {});
        });
        other.link.ask(new MetadataRequestData(), MetadataResponseData.class);
        assertThat(other.link.socket.isReadByNode()).isFalse();

        node.time.pass(2 * GroupClient.SESSION_MS + 1_000);

        assertThat(other.heartbeat()).isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRebalanceWaitsForAHeldJoinGroupAndSyncGroup(int rigIndex) {
        GroupClient member = new GroupClient(rigs.get(rigIndex), "g");
        GroupClient.settle(member);
        Promise<KafkaResponse> held = hold(rigIndex, member);
        other.beginJoin();
        member.beginJoin();
        node.time.pass(2 * GroupClient.REBALANCE_MS);
        release(held, member);
        assertThat(member.joined().members()).hasSize(2);

        other.joined();
        other.link.send(other.syncRequest());
        held = hold(rigIndex, member);
        member.link.send(member.syncRequest());
        node.time.pass(2 * GroupClient.REBALANCE_MS);
        release(held, member);

        assertThat(Stream.of(member, other))
                .allMatch(each -> each.link.answer(SyncGroupResponseData.class).errorCode() == 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aHeldMemberWithEpochsKeepsItsSessionAndItsTimeToRelease(int rigIndex) {
        EpochClient member = new EpochClient(rigs.get(rigIndex), "a");
        EpochClient newcomer = new EpochClient(rigs.get(0), "b");
        EpochClient.settle(member);
        newcomer.beat();
        member.beat();

        Promise<KafkaResponse> held = hold(rigIndex, member.shared);
        eachSecond(120, newcomer::beat);
        assertThat(newcomer.owned()).isEmpty();
        release(held, member.shared);

        EpochClient.settle(member, newcomer);
        assertThat(newcomer.owned()).hasSize(2);
    }

    @Test
    void aHeartbeatThatWaitsForItsShardKeepsItsMemberAlsoThroughARelayOfFormat5() {
        node.tenants.version = FormatFeature.RELAYED_HOLDS.since() - 1;
        EpochClient member = new EpochClient(rigs.get(1), "a");
        EpochClient.settle(member);
        node.time.pass(6_000);
        node.shards.hold();
        member.shared.link.send(member.request);
        node.time.pass(9_000);
        node.release();
        member.shared.link.answer(ConsumerGroupHeartbeatResponseData.class);

        node.time.pass(44_000);

        assertThat(member.beat()).isEqualTo(Errors.NONE);
        assertThat(bus.sent).doesNotContain("HOLDS");
    }

    private void lackHeap(boolean lacks) {
        node.tenants.heap.fullElsewhere(lacks ? Map.of(AdapterRig.ACME, Set.of(HeapUse.CLIENTS)) : Map.of());
        node.time.pass(100);
    }

    @Test
    void aClassicMemberOutlastsRefusalsForHeap() {
        GroupClient member = new GroupClient(rigs.get(0), "g");
        GroupClient.settle(member);
        other.beginJoin();
        member.metadata = new byte[3_000];
        lackHeap(true);
        eachSecond(
                60,
                () -> assertThat(member.link
                                .ask(member.joinRequest(), JoinGroupResponseData.class)
                                .errorCode())
                        .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code()));
        lackHeap(false);
        member.beginJoin();
        assertThat(member.joined().members()).hasSize(2);

        other.joined();
        other.link.send(other.syncRequest());
        var sync = member.syncRequest();
        sync.assignments().get(0).setAssignment(new byte[5_000]);
        lackHeap(true);
        eachSecond(
                60,
                () -> assertThat(member.link
                                .ask(sync, SyncGroupResponseData.class)
                                .errorCode())
                        .isEqualTo(Errors.NOT_COORDINATOR.code()));
        lackHeap(false);

        assertThat(member.link.ask(sync, SyncGroupResponseData.class).errorCode())
                .isZero();
    }

    @Test
    void aMemberWithEpochsOutlastsRefusalsForHeap() {
        EpochClient member = new EpochClient(rigs.get(0), "a");
        EpochClient newcomer = new EpochClient(rigs.get(0), "b");
        EpochClient.settle(member);
        newcomer.beat();
        member.beat();
        member.request.setSubscribedTopicNames(List.of("t", "more"));

        lackHeap(true);
        eachSecond(
                120,
                () -> assertThat(List.of(Errors.forCode(member.ask().errorCode()), newcomer.beat()))
                        .containsExactly(Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.NONE));
        lackHeap(false);

        assertThat(member.beat()).isEqualTo(Errors.NONE);
    }

    @Test
    void aMemberIsHeldForAtMostFiveMinutes() {
        GroupClient member = new GroupClient(rigs.get(0), "g");
        GroupClient.settle(member);
        hold(0, member);

        node.time.pass(MemberDeadline.MAX_HELD_MS + GroupClient.SESSION_MS - 1_000);
        assertThat(other.describe(4).members()).hasSize(1);
        node.time.pass(2_000);
        assertThat(other.describe(4).members()).isEmpty();
    }

    @Test
    void aSlowRelayKeepsItsMembersForHalfAMinute() {
        GroupClient member = new GroupClient(rigs.get(1), "g");
        GroupClient.settle(member);
        node.time.pass(1_000);
        bus.cutOff.add(2);
        node.time.pass(25_000);
        bus.cutOff.clear();
        assertThat(member.heartbeat()).isEqualTo(Errors.NONE);

        node.time.pass(1_000);
        bus.cutOff.add(2);
        node.time.pass(31_000 + GroupClient.SESSION_MS);
        assertThat(other.describe(4).members()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aMemberThatHasClosedItsHeldConnectionIsRemovedInTime(int rigIndex) {
        GroupClient member = new GroupClient(rigs.get(rigIndex), "g");
        GroupClient.settle(member);
        hold(rigIndex, member);
        node.time.pass(2_000);

        member.link.socket.close();
        node.time.pass(GroupClient.SESSION_MS + 1_500);

        assertThat(other.describe(4).members()).isEmpty();
    }
}
