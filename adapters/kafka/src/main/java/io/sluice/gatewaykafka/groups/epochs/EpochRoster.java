package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.protocol.ConsumerGroupEntries;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members of a group, their subscriptions, and the partitions that they own.
 *
 * <p><em>Invariants:</em> at most one member owns a partition, as assigned or as revoking.
 */
final class EpochRoster {
    /** The greatest that any member has had. */
    int epoch;

    /** The greatest epoch that a classic member has had. Each one gets it when it joins again. */
    int generation;

    int classicCount;

    /** A former coordinator had members that are not known here, and that may still use their partitions. */
    boolean hasUnknownOwners;

    final Map<String, EpochMember> byId = new LinkedHashMap<>();
    final Map<String, TopicInterest> interests = new LinkedHashMap<>();

    /** Each with the epoch in which its member got it, or with a later one if that is unknown. */
    final Map<AssignedPartition, Integer> held = new HashMap<>();

    /** The ids and keys of the members and subscriptions that differ from the stored ones. */
    final Set<String> changedMembers = new LinkedHashSet<>();

    final Set<String> changedInterests = new LinkedHashSet<>();

    private final Map<String, EpochMember> byInstance = new HashMap<>();

    Collection<EpochMember> all() {
        return byId.values();
    }

    /** By the instance, if one is named. The member may then have another id. */
    @Nullable
    EpochMember find(MemberIdentity who) {
        return who.instanceId() == null ? byId.get(who.memberId()) : byInstance.get(who.instanceId());
    }

    void add(EpochMember member) {
        byId.put(member.id(), member);
        if (member.identity.instanceId() != null) {
            byInstance.put(member.identity.instanceId(), member);
        }
        hold(member.assigned, member.commitEpoch);
        hold(member.revoking, member.commitEpoch);
        retain(member.interest);
        if (member.classic != null) {
            classicCount++;
            generation = Math.max(generation, member.epoch);
        }
        changedMembers.add(member.id());
    }

    void hold(Set<AssignedPartition> partitions, int grantEpoch) {
        partitions.forEach(each -> held.put(each, grantEpoch));
    }

    /** Returns whether the member has owned the partition without a break since that epoch. */
    boolean holdsSince(EpochMember member, AssignedPartition partition, int sinceEpoch) {
        return (member.assigned.contains(partition) || member.revoking.contains(partition))
                && held.getOrDefault(partition, member.epoch) <= sinceEpoch;
    }

    void remove(EpochMember member) {
        byId.remove(member.id());
        byInstance.remove(member.identity.instanceId());
        member.assigned.forEach(held::remove);
        member.revoking.forEach(held::remove);
        drop(member.interest);
        classicCount -= member.classic == null ? 0 : 1;
        changedMembers.add(member.id());
    }

    boolean hasOnlyClassicMembers() {
        return classicCount > 0 && classicCount == byId.size() && !hasUnknownOwners;
    }

    void subscribe(EpochMember member, TopicInterest interest) {
        retain(interest);
        drop(member.interest);
        member.interest = interest;
        changedMembers.add(member.id());
    }

    private void retain(TopicInterest interest) {
        if (interest.memberCount++ == 0) {
            interests.put(interest.key, interest);
            changedInterests.add(interest.key);
        }
    }

    private void drop(TopicInterest interest) {
        if (--interest.memberCount == 0) {
            interests.remove(interest.key);
            changedInterests.add(interest.key);
        }
    }

    /** Frees the partitions that the member was asked to release. */
    void release(EpochMember member) {
        member.revoking.forEach(held::remove);
        member.revoking = Set.of();
        raiseEpoch(member);
        member.commitEpoch = member.epoch;
    }

    void raiseEpoch(EpochMember member) {
        member.epoch = ++epoch;
        generation = member.classic == null ? generation : epoch;
        changedMembers.add(member.id());
    }

    /** Begins to revoke the member's partitions that are outside its target. Returns false if there are none. */
    boolean revoke(EpochMember member) {
        if (member.target.containsAll(member.assigned)) {
            return false;
        }
        member.revoking = those(member.assigned, each -> !member.target.contains(each));
        member.assigned = those(member.assigned, member.target::contains);
        member.reportedRelease = false;
        changedMembers.add(member.id());
        return true;
    }

    /** The free partitions of the member's target, which may be older than its subscription. */
    Set<AssignedPartition> grantable(EpochMember member) {
        boolean ready = member.revoking.isEmpty() && member.interest.resolved && !hasUnknownOwners;
        return those(
                ready ? member.target : Set.of(),
                each -> !held.containsKey(each) && member.interest.topics.containsKey(each.topicId()));
    }

    /** A classic member keeps its generation, so that all can reach the same one. */
    void grant(EpochMember member) {
        Set<AssignedPartition> granted = grantable(member);
        if (!granted.isEmpty()) {
            if (member.classic == null) {
                raiseEpoch(member);
            }
            hold(granted, member.epoch);
            granted.addAll(member.assigned);
            member.assigned = granted;
            changedMembers.add(member.id());
        }
    }

    private static Set<AssignedPartition> those(Set<AssignedPartition> all, Predicate<AssignedPartition> wanted) {
        return all.stream().filter(wanted).collect(Collectors.toCollection(HashSet::new));
    }

    boolean hasChanged() {
        return !changedMembers.isEmpty() || !changedInterests.isEmpty();
    }

    void forgetChanges() {
        changedMembers.clear();
        changedInterests.clear();
    }

    /** Unknown owners count as a member, so that the next coordinator waits for them too. */
    ConsumerGroupEntries.Head head() {
        return new ConsumerGroupEntries.Head(
                epoch, Math.max(byId.size(), hasUnknownOwners ? 1 : 0), ConsumerGroupEntries.EPOCH_TYPE);
    }

    /** Without the partitions. Goes through all members. */
    long heapBytes() {
        return all().stream().mapToLong(EpochMember::heapBytes).sum()
                + interests.values().stream()
                        .mapToLong(TopicInterest::heapBytes)
                        .sum();
    }
}
