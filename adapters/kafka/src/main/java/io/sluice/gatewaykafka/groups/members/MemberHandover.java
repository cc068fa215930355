package io.sluice.gatewaykafka.groups.members;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The classic members of a group that changes its protocol. Immutable.
 *
 * @param generation the one that all members have
 * @param greatestEpoch no later generation or epoch may repeat it
 */
public record MemberHandover(int generation, int greatestEpoch, List<Member> members) {
    /** @param heard false if the member was only loaded from the store */
    public record Member(MemberIdentity identity, MemberProfile profile, ByteBuffer assignment, boolean heard) {}

    /** The heap of a member in a classic group, without its texts. Each protocol has metadata of that size. */
    public static long heapBytes(int protocolCount, long metadataBytes, long assignmentBytes) {
        return GroupMember.HEAP_BYTES
                + protocolCount * (MemberProfile.PROTOCOL_HEAP_BYTES + metadataBytes)
                + assignmentBytes;
    }

    /** Returns the size of the subscriptions and assignments that a change of the protocol must read. */
    public long sizeBytes() {
        return members.stream()
                .mapToLong(each -> (long) each.profile.metadata().remaining() + each.assignment.remaining())
                .sum();
    }
}
