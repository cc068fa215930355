package io.sluice.gatewaykafka.groups.members;

import io.sluice.gatewaykafka.wire.KafkaError;
import java.util.HashMap;
import java.util.Map;

/**
 * The member ids that were offered to clients for their next JoinGroup, each valid for a session timeout. <em>Confined
 * to:</em> one thread.
 */
public final class OfferedIds {
    /** The heap of each offer. */
    public static final int HEAP_BYTES = GroupMember.HEAP_BYTES;

    private final Map<String, Long> expiryMsById = new HashMap<>();
    private long nowMs;

    /** Returns whether a group with that many members may admit another one, or offer it an id. */
    public boolean hasRoom(int memberCount) {
        return memberCount + expiryMsById.size() < GroupMembership.MAX_MEMBERS;
    }

    /** Returns the response that carries the offer. */
    public JoinOutcome offer(String id, MemberProfile profile) {
        expiryMsById.put(id, nowMs + profile.sessionTimeoutMs());
        return JoinOutcome.refused(KafkaError.MEMBER_ID_REQUIRED, id);
    }

    public boolean contains(MemberIdentity who) {
        return who.instanceId() == null && expiryMsById.containsKey(who.memberId());
    }

    /** Returns whether the id was offered. */
    public boolean remove(String id) {
        return expiryMsById.remove(id) != null;
    }

    boolean isEmpty() {
        return expiryMsById.isEmpty();
    }

    public void pass(long elapsedMs) {
        nowMs += elapsedMs;
        expiryMsById.values().removeIf(untilMs -> nowMs > untilMs);
    }

    public long heapBytes() {
        return (long) HEAP_BYTES * expiryMsById.size();
    }
}
