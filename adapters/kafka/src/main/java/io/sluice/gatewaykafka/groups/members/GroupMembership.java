package io.sluice.gatewaykafka.groups.members;

import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Admits and expels the members of one consumer group with the classic protocol, and leads them through rebalances.
 * Metadata and assignments are opaque, so eager and cooperative members differ only in what their clients do.
 *
 * <p><em>Invariants:</em> each request gets one response. No member gets an assignment before its generation is stored.
 * Time passes only in {@link #pass}. Listeners of responses must not call back. <em>Confined to:</em> one thread.
 */
public final class GroupMembership implements GroupMembers {

    public static final int MAX_MEMBERS = 2_000;

    /** An empty group waits this long after each new member, so that members which start together rebalance once. */
    public static final int GATHER_MS = 500;

    /** The limit on the heap of a group's members. */
    public static final int MAX_BYTES = 8 << 20;

    private static final int MAX_NAME_CHARS = 128;

    /** A member may grow to this size even if the tenant lacks heap, so that running groups can still rebalance. */
    private static final int SMALL_MEMBER_BYTES = 2_048;

    private final Host host;
    private final MemberTable table;
    private final OfferedIds offeredIds = new OfferedIds();

    private long nowMs;

    /** By when members must have joined, or asked for their assignments. */
    private final MemberDeadline deadline = new MemberDeadline();

    private long gatherUntilMs;
    private boolean assigned;
    /** A generation ended before members got their assignments, so these are not shown. */
    private boolean interrupted;

    /** The services that a coordinator provides to a group. */
    public interface Host {
        /** Replaces the stored members. If that fails, the coordinator must {@link #close} the group. */
        Future<Void> store(ConsumerGroupEntries.Head head, Map<String, String> members);

        /** The other protocol stores the group from now on, so no failed {@link #store} may be repeated. */
        void abandonStores();

        /** Charges heap, or returns false if the heap account refuses it. */
        boolean reserve(long bytes);

        /** Never returns the same twice. */
        String uniqueText();
    }

    public GroupMembership(Host host, StoredConsumerGroup stored) {
        this(host, MemberEntries.read(stored));
    }

    private GroupMembership(Host host, MemberTable table) {
        this.host = host;
        this.table = table;
        deadline.start(table.rebalanceTimeoutMs());
    }

    /**
     * Takes the members over from the other protocol, and begins a rebalance in which they may still commit. Until its
     * end nothing is stored or assigned, so the stored form of the other protocol stays true.
     */
    public static GroupMembership adopt(Host host, MemberHandover handover) {
        MemberTable table = new MemberTable();
        table.phase = GroupPhase.JOINING;
        table.protocolType = ConsumerGroupEntries.CONSUMER_TYPE;
        table.generation = handover.generation();
        table.formerEpoch = handover.greatestEpoch();
        for (MemberHandover.Member each : handover.members()) {
            GroupMember member = new GroupMember(each.identity(), each.profile());
            member.assignment = each.assignment();
            member.inherited = !each.heard();
            table.add(member);
        }
        return new GroupMembership(host, table);
    }

    /** Null while it is unknown which partitions the members use. */
    public @Nullable MemberHandover handover() {
        List<MemberHandover.Member> members = table.all().stream()
                .map(each -> new MemberHandover.Member(each.identity, each.profile, each.assignment, !each.inherited))
                .toList();
        return table.hasUnknownOwners ? null : new MemberHandover(table.generation, table.greatestEpoch(), members);
    }

    /** Ends after a {@link #handover}. @param join serves each open JoinGroup */
    public void giveWay(BiFunction<MemberIdentity, MemberProfile, Future<JoinOutcome>> join) {
        host.abandonStores();
        table.all().forEach(member -> member.forwardJoin(() -> join.apply(member.identity, member.profile)));
        close(KafkaError.REBALANCE_IN_PROGRESS);
    }

    /** @param takesOffer whether the client understands {@code MEMBER_ID_REQUIRED} */
    public Future<JoinOutcome> join(
            MemberIdentity who, String protocolType, MemberProfile profile, boolean takesOffer) {
        boolean offered = offeredIds.contains(who);
        KafkaError error = check(protocolType, profile);
        if (error == KafkaError.NONE && !offered && !who.memberId().isEmpty()) {
            error = table.check(who);
        }
        if (error == KafkaError.NONE) {
            error = checkRoom(new GroupMember(who, profile), offered);
        }
        if (error != KafkaError.NONE) {
            return Future.succeededFuture(JoinOutcome.refused(error, who.memberId()));
        }
        GroupMember known = table.find(who);
        if (known != null && !who.memberId().isEmpty()) {
            return rejoin(known, profile);
        }
        String id = offered ? who.memberId() : newId(host, who, profile);
        if (takesOffer && !offered && who.instanceId() == null) {
            return Future.succeededFuture(offeredIds.offer(id, profile));
        }
        offeredIds.remove(id);
        table.protocolType = protocolType;
        GroupMember member = new GroupMember(new MemberIdentity(id, who.instanceId()), profile);
        return known == null ? admit(member) : replace(known, member);
    }

    private KafkaError check(String protocolType, MemberProfile profile) {
        if (!profile.hasValidSession()) {
            return KafkaError.INVALID_SESSION_TIMEOUT;
        }
        boolean typeFits = table.size() == 0
                ? !protocolType.isEmpty()
                        && protocolType.length() <= MAX_NAME_CHARS
                        && !protocolType.equals(ConsumerGroupEntries.EPOCH_TYPE)
                : protocolType.equals(table.protocolType);
        return typeFits && !table.sharedProtocols(profile).isEmpty()
                ? KafkaError.NONE
                : KafkaError.INCONSISTENT_GROUP_PROTOCOL;
    }

    private KafkaError checkRoom(GroupMember joiner, boolean offered) {
        GroupMember known = table.find(joiner.identity);
        long moreBytes = known == null ? joiner.heapBytes() : joiner.profile.heapBytes() - known.profile.heapBytes();
        boolean tooMany = known == null && !offered && !offeredIds.hasRoom(table.size());
        if (tooMany || moreBytes > 0 && heapBytes() + moreBytes > MAX_BYTES) {
            return KafkaError.GROUP_MAX_SIZE_REACHED;
        }
        boolean assured = moreBytes <= 0 || known != null && joiner.heapBytes() <= SMALL_MEMBER_BYTES;
        if (assured || host.reserve(moreBytes)) {
            return KafkaError.NONE;
        }
        if (known != null && known.id().equals(joiner.id())) {
            known.hear();
            known.waitsForHeap = true;
        }
        return KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
    }

    /** Creates an id for a classic member that has none. */
    public static String newId(Host host, MemberIdentity who, MemberProfile profile) {
        String name = Objects.requireNonNullElse(who.instanceId(), profile.clientId());
        StringBuilder id = new StringBuilder();
        name.codePoints().limit(MAX_NAME_CHARS).forEach(id::appendCodePoint);
        return id + "-" + host.uniqueText();
    }

    private Future<JoinOutcome> admit(GroupMember member) {
        if (table.phase == GroupPhase.EMPTY || nowMs < gatherUntilMs) {
            gatherUntilMs = nowMs + GATHER_MS;
        }
        table.add(member);
        return joinRebalance(member);
    }

    private Future<JoinOutcome> rejoin(GroupMember member, MemberProfile profile) {
        // A leader rejoins a stable group to start a new assignment, for example for new partitions.
        boolean missedResponse = profile.hasProtocolsOf(member.profile)
                && (table.phase == GroupPhase.ASSIGNING
                        || table.phase == GroupPhase.STABLE && !member.id().equals(table.leaderId));
        member.profile = profile;
        member.lacksMetadata = false;
        member.hear();
        return missedResponse ? Future.succeededFuture(table.outcomeFor(member)) : joinRebalance(member);
    }

    /**
     * Replaces a static member that has restarted. A leader stays the leader, since only leaders watch for new
     * partitions. Older clients cannot be asked to skip the assignment, so a stable group ignores the one that they
     * send.
     */
    private Future<JoinOutcome> replace(GroupMember former, GroupMember member) {
        table.remove(former, KafkaError.FENCED_INSTANCE_ID);
        table.add(member);
        member.assignment = former.assignment;
        if (former.id().equals(table.leaderId)) {
            table.leaderId = member.id();
        }
        if (table.phase != GroupPhase.STABLE || !table.electProtocol().equals(table.protocol)) {
            return joinRebalance(member);
        }
        Future<JoinOutcome> response = member.awaitJoin();
        storeThen(() -> member.answer(table.outcomeFor(member)));
        return response;
    }

    private Future<JoinOutcome> joinRebalance(GroupMember member) {
        Future<JoinOutcome> response = member.awaitJoin();
        rebalance();
        return response;
    }

    private void rebalance() {
        if (table.phase != GroupPhase.JOINING) {
            interrupted = table.phase == GroupPhase.ASSIGNING;
            table.phase = GroupPhase.JOINING;
            deadline.start(table.rebalanceTimeoutMs());
            for (GroupMember member : table.all()) {
                member.owesSync = false;
                member.answer(SyncOutcome.refused(KafkaError.REBALANCE_IN_PROGRESS));
            }
        }
        endJoiningIfDue();
    }

    private void endJoiningIfDue() {
        if (table.phase != GroupPhase.JOINING || !deadline.hasExpired() && !haveAllJoined()) {
            return;
        }
        // A static member keeps its place until its session ends.
        table.expel(member -> !member.isJoining() && (member.identity.instanceId() == null || member.lacksMetadata));
        gatherUntilMs = 0;
        deadline.start(table.rebalanceTimeoutMs());
        if (table.size() == 0) {
            table.beginGeneration();
            table.phase = GroupPhase.EMPTY;
            storeThen(() -> {});
        } else if (table.electLeader()) {
            table.beginGeneration();
            table.phase = GroupPhase.ASSIGNING;
            table.protocol = table.electProtocol();
            assigned = false;
            for (GroupMember member : table.all()) {
                member.owesSync = true;
                member.answer(table.outcomeFor(member));
            }
        }
    }

    private boolean haveAllJoined() {
        return table.size() == 0
                || nowMs >= gatherUntilMs
                        && offeredIds.isEmpty()
                        && table.all().stream().allMatch(GroupMember::isJoining);
    }

    /** The step is left out if another rebalance has begun meanwhile. */
    private void storeThen(Runnable step) {
        int generation = table.generation;
        host.store(head(), MemberEntries.write(table)).onSuccess(stored -> {
            if (table.generation == generation && table.phase != GroupPhase.JOINING) {
                step.run();
            }
        });
    }

    /** @param assignments by member id; only the leader's count */
    public Future<SyncOutcome> sync(
            MemberIdentity who, int generation, GroupProtocol protocol, Map<String, ByteBuffer> assignments) {
        KafkaError error = heartbeat(who, generation);
        if (error == KafkaError.NONE && !protocol.equals(GroupProtocol.UNNAMED) && !protocol.equals(table.agreed())) {
            error = KafkaError.INCONSISTENT_GROUP_PROTOCOL;
        }
        boolean assigns = table.phase == GroupPhase.ASSIGNING
                && !assigned
                && who.memberId().equals(table.leaderId);
        if (error == KafkaError.NONE && assigns && !hasRoomFor(assignments)) {
            table.get(who).waitsForHeap = true;
            // The only code after which all clients repeat a SyncGroup, with a pause.
            error = KafkaError.NOT_COORDINATOR;
        }
        if (error != KafkaError.NONE) {
            return Future.succeededFuture(SyncOutcome.refused(error));
        }
        GroupMember member = table.get(who);
        member.owesSync = false;
        member.waitsForHeap = false;
        if (table.phase == GroupPhase.STABLE) {
            return Future.succeededFuture(table.assignmentOf(member));
        }
        Future<SyncOutcome> response = member.awaitSync();
        if (assigns) {
            assigned = true;
            interrupted = false;
            table.all().forEach(each -> each.assignment = assignments.getOrDefault(each.id(), ByteBuffer.allocate(0)));
            storeThen(() -> {
                table.phase = GroupPhase.STABLE;
                table.all().forEach(each -> each.answer(table.assignmentOf(each)));
            });
        }
        return response;
    }

    private boolean hasRoomFor(Map<String, ByteBuffer> assignments) {
        long bytes =
                assignments.values().stream().mapToLong(ByteBuffer::remaining).sum();
        long moreBytes = bytes
                - table.all().stream()
                        .mapToLong(each -> each.assignment.remaining())
                        .sum();
        return moreBytes <= 0 || bytes <= (long) SMALL_MEMBER_BYTES * table.size() || host.reserve(moreBytes);
    }

    public KafkaError heartbeat(MemberIdentity who, int generation) {
        return hear(who, generation, GroupPhase.JOINING);
    }

    /** Members may commit until the next generation begins. Other clients may while there are no members. */
    @Override
    public KafkaError admitCommit(MemberIdentity who, int generation, List<CommittedOffset> offsets) {
        return generation < 0 && table.size() == 0 ? KafkaError.NONE : hear(who, generation, GroupPhase.ASSIGNING);
    }

    private KafkaError hear(MemberIdentity who, int generation, GroupPhase refusedIn) {
        KafkaError error = table.check(who, generation);
        if (error != KafkaError.NONE) {
            return error;
        }
        table.get(who).hear();
        return table.phase == refusedIn ? KafkaError.REBALANCE_IN_PROGRESS : KafkaError.NONE;
    }

    @Override
    public Future<List<KafkaError>> remove(List<MemberIdentity> leavers) {
        return Future.succeededFuture(leave(leavers));
    }

    /** An administrator names static members by their instance alone. */
    public List<KafkaError> leave(List<MemberIdentity> leavers) {
        int countBefore = table.size();
        List<KafkaError> errors = new ArrayList<>();
        for (MemberIdentity who : leavers) {
            GroupMember member = table.find(who);
            if (member != null && (who.memberId().isEmpty() || who.memberId().equals(member.id()))) {
                table.remove(member, KafkaError.UNKNOWN_MEMBER_ID);
                errors.add(KafkaError.NONE);
            } else {
                errors.add(offeredIds.remove(who.memberId()) ? KafkaError.NONE : table.check(who));
            }
        }
        if (table.size() < countBefore) {
            rebalance();
        }
        return errors;
    }

    /** Removes the static member with the instance id of a successor that cannot take its place yet. */
    public void fencePredecessor(MemberIdentity successor) {
        GroupMember former = successor.instanceId() == null ? null : table.find(successor);
        if (former != null) {
            table.remove(former, KafkaError.FENCED_INSTANCE_ID);
            rebalance();
        }
    }

    @Override
    public boolean has(String memberId) {
        return table.find(new MemberIdentity(memberId, null)) != null;
    }

    @Override
    public void pass(long elapsedMs, Predicate<String> held) {
        nowMs += elapsedMs;
        boolean awaitsHeldMember = false;
        for (GroupMember member : table.all()) {
            boolean isHeld = held.test(member.id());
            member.session.pass(elapsedMs, isHeld);
            boolean awaited = table.phase == GroupPhase.JOINING ? !member.isJoining() : member.owesSync;
            awaitsHeldMember |= awaited && (isHeld || member.waitsForHeap);
        }
        deadline.pass(elapsedMs, awaitsHeldMember);
        offeredIds.pass(elapsedMs);
        if (table.expel(member -> member.hasTimedOut() || member.owesSync && deadline.hasExpired())) {
            rebalance();
        } else {
            endJoiningIfDue();
        }
    }

    @Override
    public void close(KafkaError error) {
        table.all().forEach(member -> member.dismiss(error));
    }

    @Override
    public GroupPhase phase() {
        return table.phase;
    }

    @Override
    public boolean isIdle() {
        return table.phase == GroupPhase.EMPTY && offeredIds.isEmpty();
    }

    @Override
    public ConsumerGroupEntries.Head head() {
        return new ConsumerGroupEntries.Head(table.generation, table.size(), table.protocolType);
    }

    /** Empty unless the group is stable. */
    public String protocol() {
        return table.phase == GroupPhase.STABLE ? table.protocol : "";
    }

    /** With metadata only if the group is stable. During a rebalance, the assignments are the former ones. */
    public List<MemberSummary> members() {
        return table.all().stream()
                .map(member -> member.summary(table.phase == GroupPhase.STABLE ? table.protocol : null, !interrupted))
                .toList();
    }

    @Override
    public @Nullable Set<String> subscribedAmong(Set<String> topics) {
        return table.size() == 0 || table.protocolType.equals("consumer")
                ? SubscribedTopics.among(topics, table.all())
                : null;
    }

    @Override
    public long heapBytes() {
        return offeredIds.heapBytes()
                + table.all().stream().mapToLong(GroupMember::heapBytes).sum();
    }
}
