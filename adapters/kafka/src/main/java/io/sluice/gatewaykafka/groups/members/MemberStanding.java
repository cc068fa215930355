package io.sluice.gatewaykafka.groups.members;

import io.sluice.gatewaykafka.wire.KafkaError;
import org.jspecify.annotations.Nullable;

/**
 * A group's record of the member that a classic request names by its id or its instance. Immutable.
 *
 * @param heard false if the member was only loaded from the store, so that its instance may have been given a newer id
 */
public record MemberStanding(String id, int generation, boolean heard) {
    /** @param known null if the group has no such member */
    public static KafkaError check(MemberIdentity who, @Nullable MemberStanding known) {
        if (known != null && known.id.equals(who.memberId())) {
            return KafkaError.NONE;
        }
        // A client that is fenced stops permanently.
        return known != null && known.heard ? KafkaError.FENCED_INSTANCE_ID : KafkaError.UNKNOWN_MEMBER_ID;
    }

    /** The same for a request that names a generation. */
    public static KafkaError check(MemberIdentity who, int generation, @Nullable MemberStanding known) {
        KafkaError error = check(who, known);
        return error == KafkaError.NONE && known != null && known.generation != generation
                ? KafkaError.ILLEGAL_GENERATION
                : error;
    }
}
