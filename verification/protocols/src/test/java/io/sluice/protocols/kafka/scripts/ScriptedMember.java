package io.sluice.protocols.kafka.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** The requests of one member. Its group subscribes to the topic of the same name. */
final class ScriptedMember {
    /** A timeout that no script reaches. */
    static final int LONG_MS = 600_000;

    final String name;
    final ScriptedLink link;
    String id = "";
    int generation = -1;
    int sessionMs = LONG_MS;
    int rebalanceMs = LONG_MS;
    /** Changes its subscription, as the partitions that a cooperative member owns do. */
    int revision;

    boolean joining;

    private final String group;
    private final String instance;
    private final String assignor;

    ScriptedMember(ScriptedBroker broker, String group, String name, MembersScript.Style style) {
        this.name = name;
        this.link = new ScriptedLink(broker);
        this.group = group;
        this.instance = style == MembersScript.Style.STATIC ? name : null;
        this.assignor = style == MembersScript.Style.COOPERATIVE ? "cooperative-sticky" : "range";
    }

    JoinGroupRequestData join() {
        var request = new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setGroupInstanceId(instance)
                .setSessionTimeoutMs(sessionMs)
                .setRebalanceTimeoutMs(rebalanceMs)
                .setProtocolType("consumer");
        byte[] metadata = Utils.toArray(ConsumerProtocol.serializeSubscription(
                new Subscription(List.of(group), UTF_8.encode(name + "." + revision))));
        for (String each : List.of("only-" + name, assignor)) {
            request.protocols().add(new JoinGroupRequestProtocol().setName(each).setMetadata(metadata));
        }
        return request;
    }

    /** The name and the revision. */
    static String describe(byte[] metadata) {
        return metadata.length == 0
                ? ""
                : UTF_8.decode(ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(metadata))
                                .userData())
                        .toString();
    }

    /** Does all that precedes the join of a new member. */
    void introduce() throws IOException {
        id = "";
        link.open();
        if (instance == null) {
            var offer = (JoinGroupResponseData) link.ask(join()).data();
            assertThat(Errors.forCode(offer.errorCode())).isEqualTo(Errors.MEMBER_ID_REQUIRED);
            id = offer.memberId();
        }
    }

    void beginJoin() throws IOException {
        if (!joining) {
            joining = true;
            link.send(join());
        }
    }

    JoinGroupResponseData joined() throws IOException {
        var answer = (JoinGroupResponseData) link.answer().data();
        assertThat(Errors.forCode(answer.errorCode()))
                .as("join of %s in %s", name, group)
                .isEqualTo(Errors.NONE);
        joining = false;
        id = answer.memberId();
        generation = answer.generationId();
        return answer;
    }

    SyncGroupRequestData sync(List<ScriptedMember> led) {
        return new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setGroupInstanceId(instance)
                .setGenerationId(generation)
                .setProtocolType("consumer")
                .setProtocolName(assignor)
                .setAssignments(led.stream()
                        .map(each -> new SyncGroupRequestAssignment()
                                .setMemberId(each.id)
                                .setAssignment((each.name + "@" + generation).getBytes(UTF_8)))
                        .toList());
    }

    String synced() throws IOException {
        var answer = (SyncGroupResponseData) link.answer().data();
        return Errors.forCode(answer.errorCode()) + " " + new String(answer.assignment(), UTF_8);
    }

    HeartbeatRequestData heartbeat() {
        return new HeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setGroupInstanceId(instance)
                .setGenerationId(generation);
    }

    OffsetCommitRequestData commit(long offset) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setGroupInstanceId(instance)
                .setGenerationIdOrMemberEpoch(generation)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(group)
                        .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(offset)))));
    }

    LeaveGroupRequestData leave() {
        return new LeaveGroupRequestData()
                .setGroupId(group)
                .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity()
                        .setMemberId(id)
                        .setGroupInstanceId(instance)));
    }
}
