package io.sluice.gatewaykafka.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.groups.members.GroupMembership;
import io.sluice.tenantmanager.spi.NodeConsumerGroups.Assignment;
import io.sluice.tenantmanager.spi.NodeConsumerGroups.Member;
import io.sluice.tenantmanager.spi.NodeConsumerGroups.Membership;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The members of consumer groups as the admin API gets them. */
class MembershipReportTest {
    private final KafkaRig rig = new KafkaRig();
    private final GroupClient classic = new GroupClient(rig, "g").instance("a");

    MembershipReportTest() {
        rig.node.admin.makeQueue("kafka/t", Map.of("form", "stream", "partitions", 4L));
    }

    private Optional<Membership> find() {
        Future<Optional<Membership>> found = rig.consumerGroups.find(AdapterRig.ACME, "kafka", "g");
        rig.node.time.pass(1);
        return found.result();
    }

    private List<Assignment> assignments() {
        return find().orElseThrow().members().stream().map(Member::partitions).toList();
    }

    private void assign(String protocolType, byte[] assignment) {
        classic.link.send(classic.joinRequest().setProtocolType(protocolType));
        classic.joined();
        SyncGroupRequestData sync = classic.syncRequest().setProtocolType(protocolType);
        sync.assignments().get(0).setAssignment(assignment);
        assertThat(classic.link.ask(sync, SyncGroupResponseData.class).errorCode())
                .isZero();
    }

    private static byte[] assignment(int userDataBytes, int... partitions) {
        return Utils.toArray(ConsumerProtocol.serializeAssignment(new ConsumerPartitionAssignor.Assignment(
                IntStream.of(partitions)
                        .mapToObj(i -> new TopicPartition("t", i))
                        .toList(),
                ByteBuffer.allocate(userDataBytes))));
    }

    @Test
    void loadsNoGroup() {
        assertThat(find()).isEmpty();
        assertThat(find()).isEmpty();
    }

    @Test
    void showsTheLastAssignmentWhileAClassicGroupRebalances() {
        assign("consumer", assignment(600_000, 3, 0));
        assertThat(find().orElseThrow().assignor()).isEqualTo("range");

        new GroupClient(rig, "g").instance("b").beginJoin();
        rig.node.time.pass(GroupMembership.GATHER_MS);
        assertThat(find().orElseThrow().state()).isEqualTo("PreparingRebalance");
        assertThat(assignments()).map(Assignment::assigned).map(String::valueOf).containsExactly("{t=[0, 3]}", "{}");
    }

    /** Too short, a negative version, too many topics, a name with a space, and a negative partition. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "00",
                "ffff00000000",
                "00007fffffff00017400000000",
                "0000000000010001200000000100000000",
                "00000000000100017400000001ffffffff"
            })
    void showsAMemberWithAMalformedAssignmentWithoutPartitions(String hex) {
        assign("consumer", HexFormat.of().parseHex(hex));
        assertThat(assignments()).singleElement().isNull();
    }

    @Test
    void readsNoOversizedAssignment() {
        assign("consumer", assignment(0, IntStream.range(0, 140_000).toArray()));
        assertThat(assignments()).singleElement().isNull();
    }

    @Test
    void readsNoAssignmentOfAnotherProtocolType() {
        assign("connect", assignment(0, 1));
        assertThat(assignments()).singleElement().isNull();
    }

    @Test
    void showsThePartitionsThatMoveBetweenMembersWithEpochs() {
        EpochClient a = new EpochClient(rig, "a");
        EpochClient b = new EpochClient(rig, "b");
        EpochClient.settle(a);
        b.beat();
        rig.node.time.pass(1_000);
        a.beat();

        assertThat(find().orElseThrow().state()).isEqualTo("Reconciling");
        List<Assignment> moving = assignments();
        assertThat(moving.get(0).assigned()).isEqualTo(Map.of("t", a.owned()));
        assertThat(moving.get(1).assigned()).isEmpty();
        assertThat(moving.get(0).revoking()).hasSize(1).isEqualTo(moving.get(1).pending());

        EpochClient.settle(a, b);
        assertThat(assignments().get(1).assigned()).isEqualTo(moving.get(1).pending());
        assertThat(assignments())
                .allMatch(each -> each.revoking().isEmpty() && each.pending().isEmpty());
    }
}
