package io.sluice.gatewaykafka.groups.members;

import io.sluice.gatewaykafka.wire.KafkaError;
import java.util.List;

/**
 * The response to a JoinGroup. Only the leader gets the members. Immutable.
 *
 * @param skipsAssignment the member leads a stable group, whose assignment stays
 */
public record JoinOutcome(
        KafkaError error,
        int generation,
        GroupProtocol protocol,
        String leaderId,
        boolean skipsAssignment,
        String memberId,
        List<MemberSummary> members) {
    public static JoinOutcome refused(KafkaError error, String memberId) {
        return new JoinOutcome(
                error,
                /* generation= */ -1,
                GroupProtocol.UNNAMED,
                "",
                /* skipsAssignment= */ false,
                memberId,
                List.of());
    }
}
