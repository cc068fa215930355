package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gatewaykafka.wire.KafkaError;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link MemberBeat}. Immutable.
 *
 * @param assignment all partitions that the member may use; null if it was refused or has left
 */
public record BeatOutcome(
        KafkaError error,
        @Nullable String message,
        @Nullable String memberId,
        int epoch,
        int intervalMs,
        @Nullable Set<AssignedPartition> assignment) {
    public static BeatOutcome refused(KafkaError error, @Nullable String message) {
        return new BeatOutcome(error, message, null, /* epoch= */ 0, /* intervalMs= */ 0, null);
    }

    /** Returns the response for a member that the group does not have. Clients rejoin after the error. */
    public static BeatOutcome ofStranger(MemberBeat beat) {
        return beat.epoch() < 0
                ? left(beat)
                : refused(KafkaError.UNKNOWN_MEMBER_ID, "the consumer group has no such member: join again");
    }

    static BeatOutcome left(MemberBeat beat) {
        return new BeatOutcome(KafkaError.NONE, null, beat.who().memberId(), beat.epoch(), /* intervalMs= */ 0, null);
    }
}
