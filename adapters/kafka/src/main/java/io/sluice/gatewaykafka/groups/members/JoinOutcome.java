package io.sluice.gatewaykafka.groups.members;

import io.sluice.gatewaykafka.wire.KafkaError;
import java.util.List;

/** The answer to a JoinGroup. Only the leader gets the members. Immutable. */
public record JoinOutcome(
        KafkaError error,
        int generation,
        String protocol,
        String leaderId,
        String memberId,
        List<MemberSummary> members) {
    public static JoinOutcome refused(KafkaError error, String memberId) {
        return new JoinOutcome(error, -1, "", "", memberId, List.of());
    }
}
