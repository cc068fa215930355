package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gatewaykafka.groups.members.GroupPhase;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import java.util.List;
import java.util.Set;

/** A group as ConsumerGroupDescribe shows it. Immutable. */
public record EpochGroupView(GroupPhase phase, int epoch, ServerAssignor assignor, List<Shown> members) {
    /** One member. @param pattern empty for none */
    public record Shown(
            MemberIdentity identity,
            int epoch,
            boolean classic,
            MemberDetails details,
            List<String> topics,
            String pattern,
            Set<AssignedPartition> assigned,
            Set<AssignedPartition> revoking,
            Set<AssignedPartition> target) {
        static Shown of(EpochMember member) {
            return new Shown(
                    member.identity,
                    member.paused ? MemberBeat.PAUSES : member.epoch,
                    member.classic != null,
                    member.details,
                    member.interest.names,
                    member.interest.pattern,
                    member.assigned,
                    member.revoking,
                    member.target);
        }
    }
}
