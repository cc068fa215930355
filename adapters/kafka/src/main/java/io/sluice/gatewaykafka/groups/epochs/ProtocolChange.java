package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gatewaykafka.groups.members.MemberHandover;
import io.sluice.gatewaykafka.groups.members.MemberProfile;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Translates the classic members of a group, with all partitions that they may use, into a roster and back. */
final class ProtocolChange {
    /** Bounds the time for which a change blocks its event loop. */
    static final int MAX_BYTES = 1 << 20;

    /** Of a subscription whose member has not shown its permissions yet. */
    private static final String UNKNOWN_ACCESS = "";

    /** The outcome of {@link #toRoster}. */
    sealed interface Outcome {}

    record Adopted(EpochRoster roster) implements Outcome {}

    /** @param reason continues a sentence after "since" */
    record Refused(String reason) implements Outcome {}

    private ProtocolChange() {}

    /** Charges the roster to the heap account. The members keep what they were assigned, and release the rest. */
    static Outcome toRoster(MemberHandover handover, EpochHost host) {
        if (handover.sizeBytes() > MAX_BYTES) {
            return new Refused("the classic members have over 1 MB of subscriptions and assignments");
        }
        EpochRoster roster = new EpochRoster();
        // A member that waits for the first generation cannot keep the epoch 0.
        int generation = Math.max(1, handover.generation());
        roster.epoch = Math.max(generation, handover.greatestEpoch());
        Map<EpochMember, Set<AssignedPartition>> owned = new LinkedHashMap<>();
        for (MemberHandover.Member each : handover.members()) {
            ClassicSubscription subscription =
                    ClassicSubscription.read(each.profile().metadata());
            Map<String, List<Integer>> assignment = ClassicSubscription.readAssignment(each.assignment());
            if (subscription == null || assignment == null) {
                return new Refused("the assignor of the classic members uses data of its own");
            }
            EpochMember member =
                    EpochMember.classic(each.identity(), each.profile(), interest(subscription, roster, host));
            member.heard = each.heard();
            member.epoch = generation;
            member.commitEpoch = generation;
            member.assigned = unheld(byId(assignment, host), roster);
            member.target = member.assigned;
            long interestBytes = member.interest.memberCount == 0 ? member.interest.heapBytes() : 0;
            long partitionBytes = (long) EpochMembership.PARTITION_BYTES * member.assigned.size();
            if (!host.reserve(member.heapBytes() + interestBytes + partitionBytes)) {
                return new Refused("its tenant lacks heap");
            }
            roster.add(member);
            owned.put(member, byId(subscription.owned(), host));
        }
        owned.forEach((member, partitions) -> {
            member.revoking = unheld(partitions, roster);
            roster.hold(member.revoking, generation);
        });
        roster.forgetChanges();
        return new Adopted(roster);
    }

    private static Set<AssignedPartition> unheld(Set<AssignedPartition> partitions, EpochRoster roster) {
        partitions.removeIf(roster.held::containsKey);
        return partitions;
    }

    /** It keeps partitions in the target of its members, but grants none. */
    private static TopicInterest interest(ClassicSubscription subscription, EpochRoster roster, EpochHost host) {
        TopicInterest asked = new TopicInterest(subscription.topics(), "", UNKNOWN_ACCESS);
        TopicInterest known = roster.interests.get(asked.key);
        if (known != null) {
            return known;
        }
        asked.topics = new TreeMap<>();
        subscription.topics().stream()
                .map(host::topic)
                .filter(Objects::nonNull)
                .forEach(topic -> asked.topics.put(topic.id(), topic.partitionCount()));
        return asked;
    }

    /**
     * Null until only classic members are left, which have nothing to release and the same generation. Older
     * cooperative assignors take the partitions of a member with a lower generation for free.
     */
    static @Nullable MemberHandover toClassic(EpochMembership group) {
        EpochRoster roster = group.roster;
        boolean ready = roster.hasOnlyClassicMembers()
                && group.isAtRest()
                && roster.all().stream()
                        .allMatch(each -> each.epoch == roster.generation
                                && each.revoking.isEmpty()
                                && each.target.containsAll(each.assigned));
        return ready
                ? new MemberHandover(
                        roster.generation,
                        roster.epoch,
                        roster.all().stream()
                                .map(each -> handOver(each, group.host))
                                .toList())
                : null;
    }

    /** The metadata stand in until the member joins again. */
    private static MemberHandover.Member handOver(EpochMember member, EpochHost host) {
        ClassicTerms terms = Objects.requireNonNull(member.classic);
        Map<String, List<Integer>> assigned = assignedByName(member, host);
        ByteBuffer metadata = new ClassicSubscription(member.interest.names, assigned).write();
        Map<String, ByteBuffer> protocols = new LinkedHashMap<>();
        terms.protocols().forEach(name -> protocols.put(name, metadata));
        MemberDetails details = member.details;
        MemberProfile profile = new MemberProfile(
                details.clientId(),
                details.clientHost(),
                terms.sessionTimeoutMs(),
                details.rebalanceTimeoutMs(),
                protocols);
        return new MemberHandover.Member(
                member.identity, profile, ClassicSubscription.writeAssignment(assigned), member.heard);
    }

    /** Leaves out the partitions that do not exist. */
    static Set<AssignedPartition> byId(Map<String, List<Integer>> byName, EpochHost host) {
        Set<AssignedPartition> partitions = new HashSet<>();
        byName.forEach((name, indexes) -> {
            TopicCatalog.Listed topic = host.topic(name);
            for (int index : indexes) {
                if (topic != null && index >= 0 && index < topic.partitionCount()) {
                    partitions.add(new AssignedPartition(topic.id(), index));
                }
            }
        });
        return partitions;
    }

    /** Leaves out the topics that are deleted, or that the member no longer names. */
    static Map<String, List<Integer>> assignedByName(EpochMember member, EpochHost host) {
        Map<Long, List<Integer>> byId = AssignedPartition.byTopic(member.assigned);
        Map<String, List<Integer>> byName = new LinkedHashMap<>();
        for (String name : member.interest.names) {
            TopicCatalog.Listed topic = host.topic(name);
            List<Integer> indexes = topic == null ? null : byId.get(topic.id());
            if (indexes != null) {
                byName.put(name, indexes);
            }
        }
        return byName;
    }
}
