package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gatewaykafka.groups.members.MemberProfile;
import io.sluice.protocol.TextHeap;
import org.jspecify.annotations.Nullable;

/** The properties that a member reports about itself, other than its subscription. */
public record MemberDetails(
        String clientId,
        String clientHost,
        @Nullable String rackId,
        int rebalanceTimeoutMs,
        @Nullable ServerAssignor assignor) {
    static MemberDetails of(MemberProfile classic) {
        return new MemberDetails(classic.clientId(), classic.clientHost(), null, classic.rebalanceTimeoutMs(), null);
    }

    /** Takes the parts that a heartbeat has left out from the former ones. */
    MemberDetails orElse(MemberDetails former) {
        return new MemberDetails(
                clientId,
                clientHost,
                rackId == null ? former.rackId : rackId,
                rebalanceTimeoutMs < 0 ? former.rebalanceTimeoutMs : rebalanceTimeoutMs,
                assignor == null ? former.assignor : assignor);
    }

    long heapBytes() {
        return (long) TextHeap.bytes(clientId) + TextHeap.bytes(rackId);
    }
}
