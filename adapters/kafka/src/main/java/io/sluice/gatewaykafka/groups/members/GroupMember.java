package io.sluice.gatewaykafka.groups.members;

import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.TextHeap;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One member, with the requests that it has open. */
final class GroupMember {
    /** The heap of a member with its id, whose length is limited. */
    static final int HEAP_BYTES = 750;

    final MemberIdentity identity;
    MemberProfile profile;
    ByteBuffer assignment = ByteBuffer.allocate(0);
    final MemberDeadline session = new MemberDeadline();

    /** Whether the member has yet to request the assignment of this generation. */
    boolean owesSync;

    /** Its latest JoinGroup or SyncGroup was refused for lack of heap. */
    boolean waitsForHeap;

    /** Whether the member was stored without its metadata, so that no leader can assign to it until it rejoins. */
    boolean lacksMetadata;

    /**
     * Whether the member was only loaded from the store. The former coordinator may have given its instance a newer id.
     */
    boolean inherited;

    private @Nullable Promise<JoinOutcome> joining;
    private @Nullable Promise<SyncOutcome> syncing;

    GroupMember(MemberIdentity identity, MemberProfile profile) {
        this.identity = identity;
        this.profile = profile;
        renewSession();
    }

    String id() {
        return identity.memberId();
    }

    void hear() {
        renewSession();
        inherited = false;
    }

    private void renewSession() {
        session.start(profile.sessionTimeoutMs());
    }

    boolean isJoining() {
        return joining != null;
    }

    /** A client sends no heartbeats while it waits for a response. */
    boolean hasTimedOut() {
        return joining == null && syncing == null && session.hasExpired();
    }

    Future<JoinOutcome> awaitJoin() {
        answer(JoinOutcome.refused(KafkaError.REBALANCE_IN_PROGRESS, id()));
        waitsForHeap = false;
        joining = Promise.promise();
        return joining.future();
    }

    Future<SyncOutcome> awaitSync() {
        answer(SyncOutcome.refused(KafkaError.REBALANCE_IN_PROGRESS));
        syncing = Promise.promise();
        return syncing.future();
    }

    void answer(JoinOutcome outcome) {
        Promise<JoinOutcome> open = joining;
        if (open != null) {
            joining = null;
            renewSession();
            open.complete(outcome);
        }
    }

    void answer(SyncOutcome outcome) {
        Promise<SyncOutcome> open = syncing;
        if (open != null) {
            syncing = null;
            renewSession();
            open.complete(outcome);
        }
    }

    /** Leaves an open JoinGroup to the group that takes this member over. */
    void forwardJoin(Supplier<Future<JoinOutcome>> join) {
        Promise<JoinOutcome> open = joining;
        if (open != null) {
            joining = null;
            join.get().onComplete(open);
        }
    }

    void dismiss(KafkaError error) {
        answer(JoinOutcome.refused(error, id()));
        answer(SyncOutcome.refused(error));
    }

    /** @param protocol null to leave out the metadata */
    MemberSummary summary(@Nullable String protocol, boolean withAssignment) {
        ByteBuffer none = ByteBuffer.allocate(0);
        return new MemberSummary(
                identity,
                profile.clientId(),
                profile.clientHost(),
                protocol == null ? none : profile.protocols().getOrDefault(protocol, none),
                withAssignment ? assignment : none);
    }

    long heapBytes() {
        String instanceId = identity.instanceId();
        return HEAP_BYTES + profile.heapBytes() + assignment.remaining() + TextHeap.bytes(instanceId);
    }
}
