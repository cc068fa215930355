package io.sluice.log.raft;

import io.sluice.log.api.LogConfiguration;
import io.sluice.log.api.LogMember;
import io.sluice.log.api.MembershipException;
import io.sluice.log.raft.MemberMessage.Answer;
import io.sluice.log.raft.MemberMessage.Question;
import io.sluice.log.raft.MemberMessage.Verdict;
import io.sluice.log.raft.ReplicaFile.Stage;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits replicas to a Raft group, on the leader. A joining replica sends a query every second ({@link JoinRequester}).
 * Each query starts the next change of the members, which is derived from the current members. So a new leader
 * continues where the previous one stopped, without stored state.
 *
 * <p>A replica is first added as a learner, which has no vote. Once it has caught up, it is promoted to a voter, unless
 * its node is meant to stay a learner. A replica that has lost its data rejoins under a higher <em>incarnation</em>
 * number, and replaces its old incarnation. A node is admitted only if it is already a member, under this or an older
 * incarnation, or is {@linkplain RaftMembership#expect expected}. Safe for any thread.
 */
final class ReplicaAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaAdmission.class);
    private static final LogConfiguration UNKNOWN = new LogConfiguration(List.of(), List.of());

    private final RaftMembership membership;
    private final Supplier<String> leader;
    private final AtomicBoolean stepUnderWay = new AtomicBoolean();
    /** The last candidate that was seen in its final role while no change was in progress. */
    private volatile @Nullable LogMember settled;

    /** @param leader returns the leader's address, for a node that was down while the leader's node was added */
    ReplicaAdmission(RaftMembership membership, Supplier<String> leader) {
        this.membership = membership;
        this.leader = leader;
    }

    Answer answer(Stage own, Question question) {
        try {
            LogConfiguration now = membership.newest();
            LogMember candidate = new LogMember(question.node(), question.incarnation());
            return question.incarnation() == 0 ? new Answer(own, Verdict.WAIT, "", now) : admit(own, now, candidate);
        } catch (MembershipException notLeader) {
            return new Answer(own, Verdict.NOT_LEADER, leader.get(), UNKNOWN);
        }
    }

    private Answer admit(Stage own, LogConfiguration now, LogMember candidate) {
        String node = candidate.node();
        int newest = now.newestIncarnation(node);
        boolean getsVote = now.hasVoter(node) || membership.expected().voters().contains(node);
        boolean known =
                newest > 0 || getsVote || membership.expected().learners().contains(node);
        if (!known || newest > candidate.incarnation()) {
            String why = known
                    ? "its incarnation " + newest + " came after " + candidate.incarnation()
                            + ": this data directory was replaced by another one"
                    : "it is not a member of the group";
            return new Answer(own, Verdict.REFUSED, why, now);
        }
        boolean follows = now.learners().contains(candidate);
        if (now.voters().contains(candidate) || (follows && !getsVote)) {
            step(candidate, this::checkSettled);
            return new Answer(own, candidate.equals(settled) ? Verdict.JOINED : Verdict.WAIT, "", now);
        }
        step(candidate, follows ? membership::promote : membership::addLearner);
        return new Answer(own, Verdict.WAIT, "", now);
    }

    private CompletionStage<Void> checkSettled(LogMember candidate) {
        return membership.configuration().thenAccept(inForce -> settled = candidate);
    }

    private void step(LogMember candidate, Function<LogMember, CompletionStage<Void>> change) {
        if (!stepUnderWay.compareAndSet(false, true)) {
            return;
        }
        change.apply(candidate).whenComplete((none, failure) -> {
            stepUnderWay.set(false);
            if (failure != null && !isCatchingUp(failure)) {
                LOG.info("{} could not join yet: {}", candidate, failure.getMessage());
            }
        });
    }

    /** Returns whether the step only waits for the replica to catch up. The replica logs that progress itself. */
    private static boolean isCatchingUp(Throwable failure) {
        return failure.getCause() instanceof MembershipException refused
                && refused.reason() == MembershipException.Reason.NOT_CAUGHT_UP;
    }
}
