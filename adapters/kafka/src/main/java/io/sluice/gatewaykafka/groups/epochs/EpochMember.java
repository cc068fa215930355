package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gatewaykafka.groups.members.MemberDeadline;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.groups.members.MemberProfile;
import io.sluice.protocol.TextHeap;
import io.vertx.core.Future;
import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One member of a consumer group with member epochs. Its sets are replaced and never modified, so responses can share
 * them.
 */
final class EpochMember {
    private static final int HEAP_BYTES = 950;

    final MemberIdentity identity;
    MemberDetails details;
    TopicInterest interest;

    /** Null unless the member uses the classic protocol. */
    @Nullable
    ClassicTerms classic;

    /** Rises whenever the member gains or has released partitions. A classic member receives it as its generation. */
    int epoch;

    /** The epoch that the client still has if a response was lost. */
    int previousEpoch;

    /** The member has released nothing since this epoch, so commits from then on are not outdated. */
    int commitEpoch;

    /** Whether this is a static member that has stopped. */
    boolean paused;

    /** The partitions that the member should have. This is not stored. */
    Set<AssignedPartition> target = Set.of();

    /** The partitions that the member may use. */
    Set<AssignedPartition> assigned = Set.of();

    /** The partitions that the member was asked to release, and may still use. */
    Set<AssignedPartition> revoking = Set.of();

    /**
     * Whether the member's latest report since the revocation began has none of {@link #revoking}. This is not stored.
     */
    boolean reportedRelease;

    /**
     * Whether this coordinator has received a heartbeat of the member. If not, the member may have stopped long ago.
     */
    boolean heard;

    /**
     * Whether the member's latest request was refused for lack of heap, so that it cannot release or join. This is not
     * stored.
     */
    boolean waitsForHeap;

    /** The write for which the response to the member's latest request waits. */
    Future<Void> awaited = Future.succeededFuture();

    final MemberDeadline session = new MemberDeadline();

    /** The deadline for releasing partitions. It applies only while {@link #revoking} is not empty. */
    final MemberDeadline revocation = new MemberDeadline();

    /** The deadline for a classic member's next JoinGroup or SyncGroup. It runs only while one is due. */
    final MemberDeadline step = new MemberDeadline();

    /** Whether a classic member has joined, and has not sent its SyncGroup yet. This is not stored. */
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

    /**
     * Returns whether a classic member has joined with partitions from before its expulsion, and has not released them
     * yet.
     */
    boolean hasStaleClaims() {
        return commitEpoch > epoch;
    }

    /** Makes {@link #hasStaleClaims} true. The member owns no partition, so all its commits are refused. */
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

    /** Returns the heap of the member without its partitions and its subscription. */
    long heapBytes() {
        String instanceId = identity.instanceId();
        return HEAP_BYTES
                + (classic == null ? 0 : classic.heapBytes())
                + details.heapBytes()
                + 2L * TextHeap.bytes(id())
                + TextHeap.bytes(instanceId);
    }
}
