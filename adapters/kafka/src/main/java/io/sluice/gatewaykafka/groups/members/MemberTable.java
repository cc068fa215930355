package io.sluice.gatewaykafka.groups.members;

import io.sluice.gatewaykafka.wire.KafkaError;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The members of a group, by id and by instance, and what they have agreed on. */
final class MemberTable {
    GroupPhase phase = GroupPhase.EMPTY;
    int generation;

    /** The greatest epoch that a member had before the group became classic. */
    int formerEpoch;

    /** Whether the group was stored in part, so that its members' partitions are unknown until its next generation. */
    boolean hasUnknownOwners;

    String protocolType = "";
    String protocol = "";
    String leaderId = "";

    private final Map<String, GroupMember> byId = new LinkedHashMap<>();
    private final Map<String, GroupMember> byInstance = new HashMap<>();

    Collection<GroupMember> all() {
        return byId.values();
    }

    int size() {
        return byId.size();
    }

    int greatestEpoch() {
        return Math.max(generation, formerEpoch);
    }

    void beginGeneration() {
        generation = greatestEpoch() + 1;
        hasUnknownOwners = false;
    }

    void add(GroupMember member) {
        byId.put(member.id(), member);
        if (member.identity.instanceId() != null) {
            byInstance.put(member.identity.instanceId(), member);
        }
    }

    void remove(GroupMember member, KafkaError why) {
        byId.remove(member.id());
        byInstance.remove(member.identity.instanceId());
        member.dismiss(why);
    }

    /** Returns whether there was such a member. */
    boolean expel(Predicate<GroupMember> unwanted) {
        List<GroupMember> found = all().stream().filter(unwanted).toList();
        found.forEach(member -> remove(member, KafkaError.UNKNOWN_MEMBER_ID));
        return !found.isEmpty();
    }

    /** By the instance, if one is named. The member may then have another id. */
    @Nullable
    GroupMember find(MemberIdentity who) {
        return who.instanceId() == null ? byId.get(who.memberId()) : byInstance.get(who.instanceId());
    }

    GroupMember get(MemberIdentity who) {
        return Objects.requireNonNull(find(who));
    }

    KafkaError check(MemberIdentity who) {
        return MemberStanding.check(who, standing(who));
    }

    KafkaError check(MemberIdentity who, int itsGeneration) {
        return MemberStanding.check(who, itsGeneration, standing(who));
    }

    private @Nullable MemberStanding standing(MemberIdentity who) {
        GroupMember member = find(who);
        return member == null ? null : new MemberStanding(member.id(), generation, !member.inherited);
    }

    /** Those of the profile's protocols that all members support. */
    Set<String> sharedProtocols(MemberProfile profile) {
        Set<String> shared = new HashSet<>(profile.protocols().keySet());
        all().forEach(member -> shared.retainAll(member.profile.protocols().keySet()));
        return shared;
    }

    /** Each member votes for the first of its protocols that all support. There must be a member. */
    String electProtocol() {
        Set<String> shared = sharedProtocols(all().iterator().next().profile);
        Map<String, Integer> votes = new TreeMap<>();
        for (GroupMember member : all()) {
            votes.merge(
                    member.profile.protocols().keySet().stream()
                            .filter(shared::contains)
                            .findFirst()
                            .orElseThrow(),
                    1,
                    Integer::sum);
        }
        return Collections.max(votes.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    /** Keeps the leader if it has joined again. Returns false if no member has. */
    boolean electLeader() {
        List<String> joined = all().stream()
                .filter(GroupMember::isJoining)
                .map(GroupMember::id)
                .toList();
        if (!joined.isEmpty() && !joined.contains(leaderId)) {
            leaderId = joined.get(0);
        }
        return !joined.isEmpty();
    }

    int rebalanceTimeoutMs() {
        return all().stream()
                .mapToInt(member -> member.profile.rebalanceTimeoutMs())
                .max()
                .orElse(0);
    }

    GroupProtocol agreed() {
        return new GroupProtocol(protocolType, protocol);
    }

    JoinOutcome outcomeFor(GroupMember member) {
        boolean leads = member.id().equals(leaderId);
        return new JoinOutcome(
                KafkaError.NONE,
                generation,
                agreed(),
                leaderId,
                leads && phase == GroupPhase.STABLE,
                member.id(),
                leads
                        ? all().stream()
                                .map(each -> each.summary(protocol, false))
                                .toList()
                        : List.of());
    }

    SyncOutcome assignmentOf(GroupMember member) {
        return new SyncOutcome(KafkaError.NONE, agreed(), member.assignment);
    }
}
