package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gatewaykafka.groups.members.GroupMembership;
import io.sluice.gatewaykafka.groups.members.MemberHandover;
import io.sluice.gatewaykafka.groups.members.MemberProfile;
import io.sluice.protocol.TextHeap;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Translates the classic members of a group, with all partitions that they may use, into a roster and back. */
final class ProtocolChange {
    /** Limits the time for which a change blocks its event loop. */
    static final int MAX_BYTES = 1 << 20;

    /**
     * The heap limit of a group that becomes classic. The rest of a group's limit is left for its members' user data.
     */
    private static final int MAX_CLASSIC_BYTES = GroupMembership.MAX_BYTES / 2;

    /** The access of a subscription whose member has not sent a request with its permissions yet. */
    private static final String UNKNOWN_ACCESS = "";

    /** The outcome of {@link #toRoster}. */
    sealed interface Outcome {}

    record Adopted(EpochRoster roster) implements Outcome {}

    /** @param reason continues a sentence after "since" */
    record Refused(String reason) implements Outcome {}

    private ProtocolChange() {}

    /** Charges the roster to the heap account. The members keep what they were assigned, and release the rest. */
    static Outcome toRoster(MemberHandover handover, EpochHost host, BoundedLookup lookup) {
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
            Map<String, List<Integer>> assignment = ClassicSubscription.readAssignment(
                    each.assignment(), ClassicTerms.of(each.profile()).assignor());
            if (subscription == null || assignment == null) {
                return new Refused("the assignor of the classic members uses data of its own");
            }
            EpochMember member =
                    EpochMember.classic(each.identity(), each.profile(), interest(subscription, roster, lookup));
            member.heard = each.heard();
            member.epoch = generation;
            member.commitEpoch = generation;
            member.assigned = unheld(byId(assignment, lookup::topic), roster);
            member.target = member.assigned;
            long interestBytes = member.interest.memberCount == 0 ? member.interest.heapBytes() : 0;
            long partitionBytes = (long) EpochMembership.PARTITION_BYTES * member.assigned.size();
            if (!host.reserve(member.heapBytes() + interestBytes + partitionBytes)) {
                return new Refused("its tenant has reached its heap limit");
            }
            roster.add(member);
            owned.put(member, byId(subscription.owned(), lookup::topic));
            if (lookup.isExceeded()) {
                return new Refused("the classic members name over " + BoundedLookup.MAX_NAMES + " topics");
            }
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
    private static TopicInterest interest(ClassicSubscription subscription, EpochRoster roster, BoundedLookup lookup) {
        TopicInterest asked = new TopicInterest(subscription.topics(), "", UNKNOWN_ACCESS);
        TopicInterest known = roster.interests.get(asked.key);
        if (known != null) {
            return known;
        }
        asked.topics = new TreeMap<>();
        subscription.topics().stream()
                .map(lookup::topic)
                .filter(Objects::nonNull)
                .forEach(topic -> asked.topics.put(topic.id(), topic.partitionCount()));
        return asked;
    }

    /**
     * Returns the members for a classic group. Returns null until only classic members are left, which have nothing to
     * release and have the same generation. That is needed because older cooperative assignors treat the partitions of
     * a member with a lower generation as unowned. Also returns null while the classic group would be too large for its
     * limit or for the heap account.
     */
    static @Nullable MemberHandover toClassic(EpochMembership group) {
        EpochRoster roster = group.roster;
        if (!roster.hasOnlyClassicMembers()
                || !group.isAtRest()
                || !roster.all().stream().allMatch(each -> isReady(each, roster))) {
            return null;
        }
        long bytes =
                roster.all().stream().mapToLong(ProtocolChange::classicBytes).sum();
        return bytes <= MAX_CLASSIC_BYTES && group.host.reserve(bytes)
                ? new MemberHandover(
                        roster.generation,
                        roster.epoch,
                        roster.all().stream()
                                .map(each -> handOver(each, group.host))
                                .toList())
                : null;
    }

    /**
     * Returns whether the member can be handed over. One that has sent nothing to this coordinator may still have a
     * SyncGroup due from the former coordinator.
     */
    private static boolean isReady(EpochMember member, EpochRoster roster) {
        return member.epoch == roster.generation
                && member.heard
                && !member.owesSync
                && !member.hasStaleClaims()
                && member.interest.knowsNames()
                && member.revoking.isEmpty()
                && member.target.containsAll(member.assigned);
    }

    /** An upper bound for the heap of the member after {@link #handOver}, which shares no subscription. */
    private static long classicBytes(EpochMember member) {
        ClassicTerms terms = Objects.requireNonNull(member.classic);
        long assignmentBytes = ClassicSubscription.assignmentBytes(member.interest, member.assigned.size());
        long metadataBytes = ClassicSubscription.topicsBytes(member.interest) + assignmentBytes;
        return MemberHandover.heapBytes(terms.protocols().size(), metadataBytes, assignmentBytes)
                + terms.heapBytes()
                + member.details.heapBytes()
                + TextHeap.bytes(member.identity.instanceId());
    }

    /** Converts a member for the classic group. The generated metadata are a substitute until the member rejoins. */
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
    static Set<AssignedPartition> byId(
            Map<String, List<Integer>> byName, Function<String, TopicCatalog.@Nullable Listed> lookup) {
        Set<AssignedPartition> partitions = new HashSet<>();
        byName.forEach((name, indexes) -> {
            TopicCatalog.Listed topic = lookup.apply(name);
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
        Map<String, List<Integer>> byName = new LinkedHashMap<>();
        AssignedPartition.byTopic(member.assigned).forEach((id, indexes) -> {
            String name = member.interest.nameOf(id, host);
            TopicCatalog.Listed topic = name == null ? null : host.topic(name);
            if (topic != null && topic.id() == id) {
                byName.put(topic.name(), indexes);
            }
        });
        return byName;
    }
}
