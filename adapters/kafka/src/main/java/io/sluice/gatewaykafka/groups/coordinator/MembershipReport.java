package io.sluice.gatewaykafka.groups.coordinator;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gatewaykafka.groups.epochs.AssignedPartition;
import io.sluice.gatewaykafka.groups.epochs.EpochGroupView;
import io.sluice.gatewaykafka.groups.epochs.EpochMembership;
import io.sluice.gatewaykafka.groups.members.GroupMembers;
import io.sluice.gatewaykafka.groups.members.GroupMembership;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.groups.members.SubscribedTopics;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.KafkaNames;
import io.sluice.tenantmanager.spi.NodeConsumerGroups.Assignment;
import io.sluice.tenantmanager.spi.NodeConsumerGroups.Member;
import io.sluice.tenantmanager.spi.NodeConsumerGroups.Membership;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Describes the members of one consumer group for the admin API, in the same form for both of Kafka's protocols. Create
 * one for each request. <em>Confined to:</em> the group's event loop.
 */
final class MembershipReport {
    /** Limits the time on the event loop, since a client writes the assignments. Their user data does not count. */
    private static final int MAX_ASSIGNMENT_BYTES = 512 << 10;

    private static final int MAX_CLIENT_ID_CHARS = 255;
    private static final String CLASSIC = "classic";
    private static final Comparator<Member> ORDER = Comparator.comparing(
                    (Member member) -> Objects.requireNonNullElse(member.instanceId(), member.clientId()))
            .thenComparing(Member::memberId);

    private final Map<Long, String> topicNames;
    private int bytesLeft = MAX_ASSIGNMENT_BYTES;

    MembershipReport(Map<Long, String> topicNames) {
        this.topicNames = topicNames;
    }

    Membership of(GroupMembers group) {
        return group instanceof EpochMembership epochs ? of(epochs.describe()) : ofClassic((GroupMembership) group);
    }

    private Membership ofClassic(GroupMembership group) {
        boolean consumes = group.head().protocolType().equals(ConsumerGroupEntries.CONSUMER_TYPE);
        List<Member> members = new ArrayList<>();
        group.members()
                .forEach(each -> members.add(member(
                        each.identity(),
                        each.clientId(),
                        each.clientHost(),
                        CLASSIC,
                        consumes ? decode(each.assignment()) : null)));
        members.sort(ORDER);
        return new Membership(group.phase().kafkaName, group.protocol(), members);
    }

    /** Returns null if the assignment is malformed, or exceeds the rest of {@link #MAX_ASSIGNMENT_BYTES}. */
    private @Nullable Assignment decode(ByteBuffer assignment) {
        SortedMap<String, List<Integer>> assigned = new TreeMap<>();
        ByteBuf in = Unpooled.wrappedBuffer(assignment).slice(0, Math.min(assignment.remaining(), bytesLeft));
        try {
            if (assignment.hasRemaining()) {
                if (in.readShort() < 0) {
                    return null;
                }
                assigned.putAll(SubscribedTopics.readPartitions(in));
            }
        } catch (IndexOutOfBoundsException malformed) {
            return null;
        } finally {
            bytesLeft -= in.readerIndex();
        }
        if (!assigned.entrySet().stream().allMatch(MembershipReport::isValid)) {
            return null;
        }
        assigned.values().removeIf(List::isEmpty);
        assigned.replaceAll(
                (topic, numbers) -> numbers.stream().sorted().distinct().toList());
        return new Assignment(assigned, new TreeMap<>(), new TreeMap<>());
    }

    private static boolean isValid(Map.Entry<String, List<Integer>> topic) {
        return KafkaNames.isTopic(topic.getKey()) && topic.getValue().stream().allMatch(number -> number >= 0);
    }

    private Membership of(EpochGroupView group) {
        List<Member> members = group.members().stream()
                .map(each -> member(
                        each.identity(),
                        each.details().clientId(),
                        each.details().clientHost(),
                        each.classic() ? CLASSIC : "consumer",
                        assignmentOf(each)))
                .sorted(ORDER)
                .toList();
        return new Membership(group.phase().kafkaName, members.isEmpty() ? "" : group.assignor().kafkaName, members);
    }

    private Assignment assignmentOf(EpochGroupView.Shown member) {
        List<AssignedPartition> pending = member.target().stream()
                .filter(each -> !member.assigned().contains(each))
                .toList();
        return new Assignment(byName(member.assigned()), byName(member.revoking()), byName(pending));
    }

    /** Leaves out deleted topics. */
    private SortedMap<String, List<Integer>> byName(Collection<AssignedPartition> partitions) {
        SortedMap<String, List<Integer>> named = new TreeMap<>();
        AssignedPartition.byTopic(partitions).forEach((id, numbers) -> {
            String name = topicNames.get(id);
            if (name != null) {
                named.put(name, numbers);
            }
        });
        return named;
    }

    /** @param host as Kafka reports it, with a leading slash */
    private static Member member(
            MemberIdentity identity, String clientId, String host, String protocol, @Nullable Assignment partitions) {
        return new Member(
                identity.memberId(),
                identity.instanceId(),
                clientId.substring(0, Math.min(clientId.length(), MAX_CLIENT_ID_CHARS)),
                host.startsWith("/") ? host.substring(1) : host,
                protocol,
                partitions);
    }
}
