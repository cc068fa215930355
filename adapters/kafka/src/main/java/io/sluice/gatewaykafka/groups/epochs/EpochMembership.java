package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gateway.spi.session.RefusalEventLimiter;
import io.sluice.gateway.spi.session.TopicPattern;
import io.sluice.gatewaykafka.groups.members.GroupMembers;
import io.sluice.gatewaykafka.groups.members.GroupMembership;
import io.sluice.gatewaykafka.groups.members.GroupPhase;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.groups.members.OfferedIds;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Admits and expels the members of one consumer group with member epochs. Each member's heartbeats move it towards its
 * <em>target</em>, the partitions that it should have. A member first releases the partitions outside its target, and
 * then gets those that others have released (ADR 0227). {@link ClassicMembers} serves the members that use the classic
 * protocol.
 *
 * <p><em>Invariants:</em> a partition is granted only while no other member owns it. No response shows a change before
 * that change is stored. Time passes only in {@link #pass}. <em>Confined to:</em> one thread.
 */
public final class EpochMembership implements GroupMembers {
    private static final int MAX_BYTES = 8 << 20;
    static final int PARTITION_BYTES = 220;

    /** The heartbeat interval of a member that waits for partitions. */
    private static final int HURRIED_MS = 500;

    /** Limits the share of time for assignments: after one, the next waits a millisecond for each this many steps. */
    private static final int STEPS_PER_MS = 100;

    private static final int LONGEST_PAUSE_MS = 10_000;
    private static final String FULL = "has reached its limit of " + GroupMembership.MAX_MEMBERS + " members, or of "
            + (MAX_BYTES >> 20) + " MB for them and their subscriptions: divide it into several consumer groups";
    private static final String NO_HEAP = "cannot grow while its tenant is at its heap limit: delete unused consumer"
            + " groups, or have the operator raise SLUICE_HEAP";

    final EpochHost host;
    final EpochRoster roster;
    final OfferedIds offeredIds = new OfferedIds();

    private final RosterWriter writer;

    /** The time by which all sessions end that a former coordinator may have extended. */
    private final long inheritedEndMs;

    private long nowMs;
    private boolean targetsOutdated;
    private long nextAssignmentMs;
    private int targetCount;

    /** @param adopted whether the roster was taken over from a classic group */
    EpochMembership(EpochHost host, EpochRoster roster, boolean adopted) {
        this.host = host;
        this.roster = roster;
        this.writer = new RosterWriter(host, roster, adopted);
        this.inheritedEndMs = (long) host.sessionTimeoutMs() + RosterWriter.LEASE_MS;
        for (EpochMember member : roster.all()) {
            member.session.start((long) member.sessionTimeoutMs(host) + RosterWriter.LEASE_MS);
            member.revocation.start((long) member.details.rebalanceTimeoutMs() + host.heartbeatIntervalMs());
        }
        targetsOutdated = true;
        assignIfDue();
    }

    /**
     * Creates a group without members.
     *
     * @param epoch the last generation or epoch of the group
     */
    public static EpochMembership after(EpochHost host, int epoch) {
        EpochRoster roster = new EpochRoster();
        roster.epoch = epoch;
        return new EpochMembership(host, roster, false);
    }

    /** Null unless the stored group has this protocol. */
    public static @Nullable EpochMembership load(EpochHost host, StoredConsumerGroup stored) {
        ConsumerGroupEntries.Head head = stored.head();
        if (head == null || !head.protocolType().equals(ConsumerGroupEntries.EPOCH_TYPE)) {
            return null;
        }
        EpochRoster roster = EpochEntries.read(head, stored);
        if (roster.hasUnknownOwners) {
            host.report("pauses for a session timeout, since its former coordinator had not stored all members");
        }
        return new EpochMembership(host, roster, false);
    }

    public Future<BeatOutcome> heartbeat(MemberBeat beat, TopicCatalog catalog) {
        EpochMember known = roster.find(beat.who());
        BeatOutcome outcome = check(beat, known);
        if (outcome == null) {
            outcome = known != null && beat.epoch() < 0 ? depart(beat, known) : serve(beat, known, catalog);
        }
        return afterStoring(beat.who().memberId(), outcome);
    }

    /** Completes with the response once the roster is stored. The member's timeouts pause until then. */
    <T> Future<T> afterStoring(String memberId, T response) {
        Future<Void> stored = writer.stored();
        EpochMember member = roster.byId.get(memberId);
        if (member != null) {
            member.awaited = stored;
        }
        return stored.map(response);
    }

    /** Returns the refusal of the heartbeat, or null if it may take effect. */
    private @Nullable BeatOutcome check(MemberBeat beat, @Nullable EpochMember known) {
        boolean same = known != null && known.id().equals(beat.who().memberId());
        boolean classic = known != null && known.classic != null;
        if (beat.epoch() == MemberBeat.JOINS) {
            if ((!same || classic) && roster.byId.containsKey(beat.who().memberId())) {
                return BeatOutcome.refused(KafkaError.INVALID_REQUEST, "another instance has this member id");
            }
            // A static member of the classic protocol stops without notifying the coordinator.
            return known == null || same || known.paused || classic
                    ? null
                    : BeatOutcome.refused(
                            known.heard ? KafkaError.UNRELEASED_INSTANCE_ID : KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
                            "another member has this group.instance.id: close it, or wait until its session ends");
        } else if (known == null || same && classic) {
            return BeatOutcome.ofStranger(beat);
        } else if (!same) {
            return BeatOutcome.refused(KafkaError.FENCED_INSTANCE_ID, "another member has this group.instance.id");
        }
        return beat.epoch() < 0 || !known.paused && (beat.epoch() == known.epoch || beat.epoch() == known.previousEpoch)
                ? null
                : BeatOutcome.refused(
                        KafkaError.FENCED_MEMBER_EPOCH,
                        "the member does not have epoch " + beat.epoch() + ": release all partitions, and join again");
    }

    private BeatOutcome depart(MemberBeat beat, EpochMember member) {
        if (beat.epoch() == MemberBeat.LEAVES) {
            expel(member);
        } else if (!member.paused) {
            member.paused = true;
            member.session.start(host.sessionTimeoutMs());
            roster.release(member);
        }
        return BeatOutcome.left(beat);
    }

    private void expel(EpochMember member) {
        roster.remove(member);
        roster.epoch++;
        targetsOutdated = true;
    }

    private BeatOutcome serve(MemberBeat beat, @Nullable EpochMember known, TopicCatalog catalog) {
        EpochMember former = beat.epoch() == MemberBeat.JOINS ? null : known;
        TopicInterest interest =
                interestOf(beat.topics(), beat.pattern(), former == null ? null : former.interest, catalog.access());
        String problem = problemOfPattern(interest);
        if (problem != null) {
            // librdkafka only retries, and does not report the error to its application.
            host.report("refuses a member: " + RefusalEventLimiter.printable(problem));
            return BeatOutcome.refused(KafkaError.INVALID_REGULAR_EXPRESSION, problem);
        }
        EpochMember asked = new EpochMember(
                beat.who(), former == null ? beat.details() : beat.details().orElse(former.details), interest);
        KafkaError error = checkRoom(asked, known);
        if (error != KafkaError.NONE) {
            return BeatOutcome.refused(
                    error, "the consumer group " + (error == KafkaError.GROUP_MAX_SIZE_REACHED ? FULL : NO_HEAP));
        }
        boolean enters = known == null || known.paused || known.classic != null;
        EpochMember member = accept(asked, known, enters, catalog);
        // Any other heartbeat is late, or its client has missed a response. It moves no partition.
        if (enters || beat.epoch() == member.epoch) {
            reconcile(member, beat);
        }
        boolean waits = targetsOutdated || interest.isSearching() || !member.isSettled();
        int intervalMs = Math.min(host.heartbeatIntervalMs(), waits ? HURRIED_MS : Integer.MAX_VALUE);
        return new BeatOutcome(KafkaError.NONE, null, member.id(), member.epoch, intervalMs, member.assigned);
    }

    private @Nullable String problemOfPattern(TopicInterest interest) {
        try {
            interest.matcher();
        } catch (IllegalArgumentException e) {
            return e.getMessage();
        }
        boolean storable = interest.memberCount > 0
                || host.allows(FormatFeature.RE2_PATTERNS)
                || TopicPattern.ofFormat5(interest.pattern) != null;
        return storable ? null : "not all nodes support the syntax of this pattern yet: " + FormatVersion.REMEDY;
    }

    /**
     * Returns the subscription that a request describes. Topics or a pattern that are null stay as in {@code former}.
     */
    TopicInterest interestOf(
            @Nullable List<String> topics, @Nullable String pattern, @Nullable TopicInterest former, String access) {
        if (former != null && topics == null && pattern == null && former.access.equals(access)) {
            return former;
        }
        TopicInterest asked = new TopicInterest(
                Objects.requireNonNullElse(topics, former == null ? List.of() : former.names),
                Objects.requireNonNullElse(pattern, former == null ? "" : former.pattern),
                access);
        return roster.interests.getOrDefault(asked.key, asked);
    }

    /**
     * Checks the group's limits and reserves heap for the member, which must precede {@link #accept}. A new
     * subscription begins with the topics of the former one.
     */
    KafkaError checkRoom(EpochMember asked, @Nullable EpochMember known) {
        if (known != null && asked.interest.memberCount == 0) {
            asked.interest.topics = known.interest.topics;
        }
        if (known == null && roster.byId.size() >= GroupMembership.MAX_MEMBERS) {
            return KafkaError.GROUP_MAX_SIZE_REACHED;
        }
        long moreBytes = asked.heapBytes() - (known == null ? 0 : known.heapBytes());
        if (asked.interest.memberCount == 0) {
            moreBytes += asked.interest.heapBytes()
                    - (known != null && known.interest.memberCount == 1 ? known.interest.heapBytes() : 0);
        }
        KafkaError error = reserve(moreBytes, 0);
        if (known != null && !known.paused && known.id().equals(asked.id())) {
            known.waitsForHeap = error == KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
            if (known.waitsForHeap) {
                known.hear(host);
            }
        }
        return error;
    }

    private KafkaError reserve(long moreBytes, int morePartitions) {
        if (moreBytes > 0 && roster.heapBytes() + moreBytes > MAX_BYTES) {
            return KafkaError.GROUP_MAX_SIZE_REACHED;
        }
        long bytes = moreBytes + (long) PARTITION_BYTES * morePartitions;
        return bytes <= 0 || host.reserve(bytes) ? KafkaError.NONE : KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
    }

    /**
     * Stores the member's details and subscription, and updates the targets.
     *
     * @param enters whether the member is new
     */
    EpochMember accept(EpochMember asked, @Nullable EpochMember known, boolean enters, TopicCatalog catalog) {
        targetsOutdated |= known == null
                || !known.interest.equals(asked.interest)
                || known.details.assignor() != asked.details.assignor();
        EpochMember member = known == null || enters ? admit(asked, known) : update(known, asked);
        member.hear(host);
        resolve(asked.interest, catalog);
        assignIfDue();
        return member;
    }

    /** @param paused the former member of the same instance */
    private EpochMember admit(EpochMember member, @Nullable EpochMember paused) {
        if (paused != null) {
            roster.remove(paused);
            member.assigned = paused.assigned;
            member.target = paused.target;
        }
        roster.raiseEpoch(member);
        member.commitEpoch = member.epoch;
        roster.add(member);
        return member;
    }

    private EpochMember update(EpochMember member, EpochMember asked) {
        if (!member.details.equals(asked.details)
                || !member.interest.equals(asked.interest)
                || !Objects.equals(member.classic, asked.classic)) {
            member.details = asked.details;
            member.classic = asked.classic;
            roster.subscribe(member, asked.interest);
        }
        return member;
    }

    /**
     * Continues the search for the subscription's topics. If further topics do not fit, the members keep those that
     * they have.
     */
    private void resolve(TopicInterest interest, TopicCatalog catalog) {
        Map<Long, Integer> found = interest.search(catalog);
        if (found == null || interest.resolved && found.equals(interest.topics)) {
            return;
        }
        int partitionCount = found.values().stream().mapToInt(Integer::intValue).sum();
        KafkaError error = reserve(
                (long) TopicInterest.TOPIC_BYTES * (found.size() - interest.topics.size()),
                Math.max(0, partitionCount - targetCount));
        if (error != KafkaError.NONE) {
            host.report("leaves new partitions unassigned, since it "
                    + (error == KafkaError.GROUP_MAX_SIZE_REACHED ? FULL : NO_HEAP));
            interest.searchAgain();
            found.keySet().retainAll(interest.topics.keySet());
            found.replaceAll(interest.topics::getOrDefault);
        }
        if (!interest.resolved || !found.equals(interest.topics)) {
            interest.topics = found;
            interest.resolved = true;
            roster.changedInterests.add(interest.key);
            targetsOutdated = true;
        }
    }

    private void assignIfDue() {
        if (targetsOutdated && nowMs >= nextAssignmentMs) {
            targetsOutdated = false;
            nextAssignmentMs =
                    nowMs + Math.min(LONGEST_PAUSE_MS, TargetAssignment.compute(roster.all()) / STEPS_PER_MS);
            targetCount =
                    roster.all().stream().mapToInt(each -> each.target.size()).sum();
        }
    }

    private void reconcile(EpochMember member, MemberBeat beat) {
        int epochBefore = member.epoch;
        member.noteReport(beat.owned());
        if (beat.epoch() == MemberBeat.JOINS && roster.revoke(member)
                || !member.revoking.isEmpty() && member.reportedRelease) {
            // A client that has just joined uses none of the partitions that its instance had.
            roster.release(member);
        }
        // After a release, further ones wait until the client has the new epoch: only then do its reports count.
        if (member.revoking.isEmpty() && member.epoch == epochBefore && roster.revoke(member)) {
            member.revocation.start(member.details.rebalanceTimeoutMs());
            // If librdkafka has not taken up these partitions, it sees no change, and reports nothing more.
            member.noteReport(beat.owned());
        } else {
            roster.grant(member);
        }
        if (member.epoch != epochBefore) {
            member.previousEpoch = beat.epoch();
        }
    }

    /**
     * Checks the epoch of a commit. Commits race with heartbeats, so an older epoch is accepted if the member has lost
     * none of the partitions since.
     */
    @Override
    public KafkaError admitCommit(MemberIdentity who, int epoch, List<CommittedOffset> offsets) {
        EpochMember member = roster.byId.get(who.memberId());
        if (member == null) {
            return epoch < 0 && head().memberCount() == 0 ? KafkaError.NONE : KafkaError.UNKNOWN_MEMBER_ID;
        }
        boolean kept = epoch >= member.commitEpoch
                || !offsets.isEmpty()
                        && offsets.stream()
                                .map(offset -> new AssignedPartition(offset.topicId(), offset.partition()))
                                .allMatch(partition -> roster.holdsSince(member, partition, epoch));
        if (member.paused || epoch > member.epoch || !kept) {
            return member.classic == null ? KafkaError.STALE_MEMBER_EPOCH : KafkaError.ILLEGAL_GENERATION;
        } else if (member.classic != null) {
            member.hear(host);
        }
        return KafkaError.NONE;
    }

    @Override
    public Future<List<KafkaError>> remove(List<MemberIdentity> leavers) {
        List<KafkaError> errors = new ArrayList<>();
        for (MemberIdentity who : leavers) {
            EpochMember member = roster.find(who);
            if (member == null) {
                errors.add(offeredIds.remove(who.memberId()) ? KafkaError.NONE : KafkaError.UNKNOWN_MEMBER_ID);
            } else if (who.memberId().isEmpty() || who.memberId().equals(member.id())) {
                expel(member);
                errors.add(KafkaError.NONE);
            } else {
                errors.add(KafkaError.FENCED_INSTANCE_ID);
            }
        }
        return writer.stored().map(errors);
    }

    @Override
    public boolean has(String memberId) {
        return roster.byId.containsKey(memberId);
    }

    @Override
    public void pass(long elapsedMs, Predicate<String> held) {
        nowMs += elapsedMs;
        offeredIds.pass(elapsedMs);
        roster.all().forEach(member -> member.pass(elapsedMs, held.test(member.id())));
        roster.hasUnknownOwners &= nowMs <= inheritedEndMs;
        roster.all().stream().filter(EpochMember::isOverdue).toList().forEach(this::expel);
        assignIfDue();
        writer.pass(elapsedMs);
    }

    @Override
    public void close(KafkaError error) {
        // Open requests wait only for writes, and fail with them.
    }

    @Override
    public GroupPhase phase() {
        if (isIdle()) {
            return GroupPhase.EMPTY;
        } else if (targetsOutdated || roster.byId.isEmpty()) {
            return GroupPhase.TARGETING;
        }
        return roster.all().stream().allMatch(EpochMember::isSettled) ? GroupPhase.STABLE : GroupPhase.RECONCILING;
    }

    @Override
    public boolean isIdle() {
        return head().memberCount() == 0 && !writer.isBusy();
    }

    @Override
    public ConsumerGroupEntries.Head head() {
        return roster.head();
    }

    public EpochGroupView describe() {
        return new EpochGroupView(
                phase(),
                roster.epoch,
                ServerAssignor.electedBy(roster.all()),
                roster.all().stream().map(EpochGroupView.Shown::of).toList());
    }

    @Override
    public Set<String> subscribedAmong(Set<String> topics) {
        Set<String> names = new HashSet<>();
        Set<Long> ids = new HashSet<>();
        for (TopicInterest interest : roster.interests.values()) {
            names.addAll(interest.names);
            ids.addAll(interest.topics.keySet());
        }
        return topics.stream()
                .filter(name -> roster.hasUnknownOwners || names.contains(name) || isAmong(name, ids))
                .collect(Collectors.toSet());
    }

    private boolean isAmong(String name, Set<Long> topicIds) {
        TopicCatalog.Listed topic = host.topic(name);
        return topic != null && topicIds.contains(topic.id());
    }

    /** Whether the targets are up to date, and the store has the roster. */
    boolean isAtRest() {
        return !targetsOutdated && !roster.hasChanged() && !writer.isBusy();
    }

    @Override
    public long heapBytes() {
        return roster.heapBytes()
                + offeredIds.heapBytes()
                + (long) PARTITION_BYTES * Math.max(targetCount, roster.held.size());
    }
}
