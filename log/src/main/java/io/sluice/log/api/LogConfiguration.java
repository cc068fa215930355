package io.sluice.log.api;

import java.util.List;
import java.util.stream.Stream;

/**
 * The current replicas of a log, as its leader reports them. Immutable.
 *
 * @param voters the replicas of which a majority commits an entry
 * @param learners the replicas that follow without a vote
 */
public record LogConfiguration(List<LogMember> voters, List<LogMember> learners) {
    public LogConfiguration {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
    }

    /** Returns the newest incarnation under which the node is a member, or 0 if it is not a member. */
    public int newestIncarnation(String node) {
        return Stream.concat(voters.stream(), learners.stream())
                .filter(member -> member.node().equals(node))
                .mapToInt(LogMember::incarnation)
                .max()
                .orElse(0);
    }

    public boolean hasVoter(String node) {
        return voters.stream().anyMatch(member -> member.node().equals(node));
    }
}
