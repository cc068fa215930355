package io.sluice.gatewaykafka.groups.members;

import io.sluice.gatewaykafka.wire.KafkaError;
import java.util.HashMap;
import java.util.Map;

/** The ids that clients were told to join with, each for a session timeout. <em>Confined to:</em> one thread. */
public final class OfferedIds {
    /** For each offer. */
    public static final int HEAP_BYTES = GroupMember.HEAP_BYTES;

    private final Map<String, Long> expiryMsById = new HashMap<>();
    private long nowMs;

    /** Whether a group with so many members may take or invite a further one. */
    public boolean hasRoom(int memberCount) {
        return memberCount + expiryMsById.size() < GroupMembership.MAX_MEMBERS;
    }

    /** Returns the answer that carries the offer. */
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
