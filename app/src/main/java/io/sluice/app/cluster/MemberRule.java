package io.sluice.app.cluster;

import io.sluice.log.api.LogConfiguration;
import io.sluice.log.api.LogMember;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides the next step by which a log's members become those that it shall have: first all that come have their votes,
 * then those that go are taken out, one at a time, so that no step leaves fewer copies than there were. Pure.
 */
final class MemberRule {
    private MemberRule() {}

    enum Kind {
        /** Nothing is left to do. */
        SETTLED,
        /** A replica is still on its way in, which it asks for itself, or none can take the leadership. */
        WAIT,
        /** A learner gets its vote. The log refuses this until the learner has caught up. */
        PROMOTE,
        /** This node goes and leads: another one must first. */
        HAND_OVER,
        /** A voter goes on without its vote. */
        DEMOTE,
        REMOVE
    }

    /** @param node id of the node that it is about, empty for none */
    record Step(Kind kind, String node) {
        private static final Step SETTLED = new Step(Kind.SETTLED, "");
    }

    /**
     * What the leader does next. A node that may follow keeps a vote that it has.
     *
     * @param self the leader
     * @param answering nodes that answer it
     */
    static Step next(
            LogConfiguration now, List<String> voters, List<String> learners, String self, List<String> answering) {
        for (String voter : voters) {
            if (!now.hasVoter(voter)) {
                return new Step(follows(now, voter) ? Kind.PROMOTE : Kind.WAIT, voter);
            }
        }
        for (String learner : learners) {
            if (now.newestIncarnation(learner) == 0) {
                return new Step(Kind.WAIT, learner);
            }
        }
        return Stream.concat(now.voters().stream(), now.learners().stream())
                .map(LogMember::node)
                .filter(node -> !voters.contains(node) && !learners.contains(node))
                .findFirst()
                .map(gone -> gone.equals(self) ? handOver(voters, answering) : new Step(Kind.REMOVE, gone))
                .orElse(Step.SETTLED);
    }

    /** As {@link #next}, but in the end it takes the votes of learners, which could give one zone a majority. */
    static Step nextExactly(
            LogConfiguration now, List<String> voters, List<String> learners, String self, List<String> answering) {
        Step step = next(now, voters, learners, self, answering);
        return step.kind() != Kind.SETTLED
                ? step
                : learners.stream()
                        .filter(now::hasVoter)
                        .findFirst()
                        .map(node -> node.equals(self) ? handOver(voters, answering) : new Step(Kind.DEMOTE, node))
                        .orElse(step);
    }

    /** Never to a node that is down: the log takes no entries during each attempt. */
    private static Step handOver(List<String> voters, List<String> answering) {
        return voters.stream()
                .filter(answering::contains)
                .findFirst()
                .map(next -> new Step(Kind.HAND_OVER, next))
                .orElse(new Step(Kind.WAIT, ""));
    }

    private static boolean follows(LogConfiguration now, String node) {
        return now.learners().stream().anyMatch(learner -> learner.node().equals(node));
    }
}
