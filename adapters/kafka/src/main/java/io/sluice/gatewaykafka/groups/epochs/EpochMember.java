package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gatewaykafka.groups.members.MemberDeadline;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.groups.members.MemberProfile;
import io.sluice.protocol.TextHeap;
import io.vertx.core.Future;
import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One member. Its sets are replaced and never changed, so answers can share them. */
final class EpochMember {
    private static final int HEAP_BYTES = 950;

    final MemberIdentity identity;
    MemberDetails details;
    TopicInterest interest;

    /** Null unless it speaks the classic protocol. */
    @Nullable
    ClassicTerms classic;

    /** Rises whenever the member gains or has released partitions. A classic member knows it as its generation. */
    int epoch;

    /** The client still has this one if an answer was lost. */
    int previousEpoch;

    /** The member has released nothing since this epoch, so commits from then on are not outdated. */
    int commitEpoch;

    /** A static member that has stopped. */
    boolean paused;

    /** What it should have. This is not stored. */
    Set<AssignedPartition> target = Set.of();

    /** What it may use. */
    Set<AssignedPartition> assigned = Set.of();

    /** What it was told to release, and may still use. */
    Set<AssignedPartition> revoking = Set.of();

    /** Its latest report since the revocation began has none of {@link #revoking}. This is not stored. */
    boolean reportedRelease;

    /** This coordinator has had a heartbeat of it. Otherwise it may have stopped long ago. */
    boolean heard;

    /** Its latest request was refused for lack of heap, so it cannot release or join. This is not stored. */
    boolean waitsForHeap;

    /** What the answer to its latest request waits for. */
    Future<Void> awaited = Future.succeededFuture();

    final MemberDeadline session = new MemberDeadline();

    /** Counts only while it has something to release. */
    final MemberDeadline revocation = new MemberDeadline();

    /** Runs while a classic member owes a JoinGroup or a SyncGroup. */
    final MemberDeadline step = new MemberDeadline();

    /** A classic member has joined, and not asked for its assignment yet. This is not stored. */
    boolean owesSync;

    EpochMember(MemberIdentity identity, MemberDetails details, TopicInterest interest) {
        this.identity = identity;
        this.details = details;
        this.interest = interest;
    }

    static EpochMember classic(MemberIdentity identity, MemberProfile profile, TopicInterest interest) {
        EpochMember member = new EpochMember(identity, MemberDetails.of(profile), interest);
        member.classic = ClassicTerms.of(profile);
        return member;
    }

    int sessionTimeoutMs(EpochHost host) {
        return classic == null ? host.sessionTimeoutMs() : classic.sessionTimeoutMs();
    }

    void hear(EpochHost host) {
        session.start(sessionTimeoutMs(host));
        heard = true;
    }

    String id() {
        return identity.memberId();
    }

    /** @param owned null if the heartbeat has no report */
    void noteReport(@Nullable Set<AssignedPartition> owned) {
        if (owned != null) {
            reportedRelease = Collections.disjoint(owned, revoking);
        }
    }

    /** A classic member has entered with partitions from before its expulsion, and not given them up yet. */
    boolean hasStaleClaims() {
        return commitEpoch > epoch;
    }

    /** From now on, {@link #hasStaleClaims} holds. The member holds nothing, so none of its commits passes. */
    void noteStaleClaims() {
        commitEpoch = epoch + 1;
    }

    boolean isSettled() {
        return revoking.isEmpty() && assigned.equals(target);
    }

    void pass(long elapsedMs, boolean connectionHeld) {
        boolean held = connectionHeld || !awaited.isComplete();
        session.pass(elapsedMs, held);
        revocation.pass(elapsedMs, held || waitsForHeap);
        step.pass(elapsedMs, held || waitsForHeap);
    }

    boolean isOverdue() {
        return session.hasExpired() || step.hasExpired() || !revoking.isEmpty() && revocation.hasExpired();
    }

    /** Without its partitions and its subscription. */
    long heapBytes() {
        String instanceId = identity.instanceId();
        return HEAP_BYTES
                + (classic == null ? 0 : classic.heapBytes())
                + details.heapBytes()
                + 2L * TextHeap.bytes(id())
                + TextHeap.bytes(instanceId);
    }
}
