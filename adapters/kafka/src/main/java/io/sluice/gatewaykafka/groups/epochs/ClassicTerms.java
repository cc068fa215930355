package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gatewaykafka.groups.members.MemberProfile;
import io.sluice.protocol.TextHeap;
import java.util.List;

/**
 * The settings that a classic member has in addition to its {@link MemberDetails}. Immutable.
 *
 * @param protocols the names of its assignors, the preferred one first
 */
record ClassicTerms(int sessionTimeoutMs, List<String> protocols) {
    private static final int BASE_BYTES = 80;
    private static final int PROTOCOL_BYTES = 56;

    static ClassicTerms of(MemberProfile profile) {
        return new ClassicTerms(
                profile.sessionTimeoutMs(), List.copyOf(profile.protocols().keySet()));
    }

    /** Returns the assignor that JoinGroup names to the member in a group with member epochs. */
    String assignor() {
        return protocols.get(0);
    }

    long heapBytes() {
        return BASE_BYTES
                + protocols.stream()
                        .mapToLong(name -> PROTOCOL_BYTES + TextHeap.bytes(name))
                        .sum();
    }
}
