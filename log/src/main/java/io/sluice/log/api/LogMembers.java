package io.sluice.log.api;

import java.util.List;

/**
 * The ids of the nodes that have a replica of a log when it is formed. Immutable.
 *
 * @param voters the nodes of which a majority commits an entry
 * @param learners the nodes that follow without a vote
 */
public record LogMembers(List<String> voters, List<String> learners) {
    public LogMembers {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
    }
}
