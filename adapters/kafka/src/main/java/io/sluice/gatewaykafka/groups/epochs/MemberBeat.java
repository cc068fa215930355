package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One ConsumerGroupHeartbeat. A part that is null or negative has not changed since the last one. Immutable.
 *
 * @param topics sorted and distinct
 * @param pattern empty for none
 * @param owned the partitions that the client uses
 */
public record MemberBeat(
        MemberIdentity who,
        int epoch,
        MemberDetails details,
        @Nullable List<String> topics,
        @Nullable String pattern,
        @Nullable Set<AssignedPartition> owned) {
    public static final int JOINS = 0;
    public static final int LEAVES = -1;

    /** A static member stops, and its instance keeps its partitions. */
    public static final int PAUSES = -2;
}
