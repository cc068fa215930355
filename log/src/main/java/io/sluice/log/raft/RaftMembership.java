package io.sluice.log.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import io.sluice.log.api.LogConfiguration;
import io.sluice.log.api.LogMember;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogMembership;
import io.sluice.log.api.MembershipException;
import io.sluice.log.api.MembershipException.Reason;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds, promotes and removes the replicas of one Raft group, and transfers its leadership. It runs on the leader, and
 * queues the changes, because JRaft runs one change at a time and refuses others.
 *
 * <p>A change goes through Raft's joint configuration, in which both the old and the new voters must form a majority,
 * so the two sets cannot decide independently. A learner, which is a replica without a vote, becomes a voter only once
 * it has caught up ({@link LearnerProgress}).
 */
final class RaftMembership implements LogMembership {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMembership.class);
    private static final int CHANGE_TIMEOUT_S = 30;
    private static final int NUDGE_MS = 300;
    /** A peer id that no node can have. */
    private static final PeerId NOBODY = new PeerId("(nobody)", 1);

    private final String log;
    private final Node node;
    private final Runnable appendNothing;
    private final Predicate<PeerId> hasResponded;
    private final LearnerProgress progress;
    private volatile LogMembers expected = new LogMembers(List.of(), List.of());
    private CompletableFuture<Void> lastChange = CompletableFuture.completedFuture(null);

    /**
     * @param appendNothing appends an empty entry, which the machine does not receive
     * @param hasResponded whether another replica has responded since this one began to lead
     */
    RaftMembership(
            String log, Node node, Runnable appendNothing, Predicate<PeerId> hasResponded, LearnerProgress progress) {
        this.hasResponded = hasResponded;
        this.progress = progress;
        this.appendNothing = appendNothing;
        this.log = log;
        this.node = node;
    }

    @Override
    public LogMember self() {
        PeerId own = node.getNodeId().getPeerId();
        return new LogMember(own.getIp(), own.getPort());
    }

    @Override
    public CompletionStage<LogConfiguration> configuration() {
        CompletableFuture<LogConfiguration> settled = new CompletableFuture<>();
        try {
            LogConfiguration before = newest();
            // During a joint configuration, the newest one is not effective alone. Removing an unknown learner detects
            // this: it changes nothing, and is refused during a change. Requesting the members that were just read
            // could instead undo a concurrent change.
            node.removeLearners(List.of(NOBODY), status -> {
                if (status.isOk()) {
                    settle(settled, before);
                } else {
                    settled.completeExceptionally(failure("the list of members", status));
                }
            });
        } catch (MembershipException notLeader) {
            settled.completeExceptionally(notLeader);
        }
        return settled;
    }

    private void settle(CompletableFuture<LogConfiguration> settled, LogConfiguration before) {
        try {
            if (newest().equals(before)) {
                settled.complete(before);
            } else {
                settled.completeExceptionally(
                        new MembershipException(Reason.BUSY, "the members of log " + log + " have just changed"));
            }
        } catch (MembershipException notLeader) {
            settled.completeExceptionally(notLeader);
        }
    }

    @Override
    public LogConfiguration newest() {
        try {
            return new LogConfiguration(members(node.listPeers()), members(node.listLearners()));
        } catch (IllegalStateException notLeader) {
            throw new MembershipException(
                    Reason.NOT_LEADER, "log " + log + " is not led by this node; its leader knows the members");
        }
    }

    @Override
    public List<String> answering() {
        try {
            return node.listAlivePeers().stream().map(PeerId::getIp).toList();
        } catch (IllegalStateException notLeader) {
            return List.of();
        }
    }

    private static List<LogMember> members(Collection<PeerId> peers) {
        return peers.stream()
                .map(peer -> new LogMember(peer.getIp(), peer.getPort()))
                .toList();
    }

    @Override
    public void expect(LogMembers nodes) {
        expected = nodes;
    }

    LogMembers expected() {
        return expected;
    }

    @Override
    public CompletionStage<Void> addLearner(LogMember learner) {
        return afterLastChange(() -> {
            LogConfiguration now = newest();
            if (now.voters().contains(learner)) {
                return CompletableFuture.completedFuture(null);
            }
            Configuration wanted = new Configuration();
            now.voters().forEach(voter -> wanted.addPeer(Peers.peer(voter)));
            now.learners().stream()
                    .filter(other -> !other.node().equals(learner.node()))
                    .forEach(other -> wanted.addLearner(Peers.peer(other)));
            wanted.addLearner(Peers.peer(learner));
            return changeTo("learner " + learner, wanted);
        });
    }

    @Override
    public CompletionStage<Void> promote(LogMember member) {
        return afterLastChange(() -> {
            LogConfiguration now = newest();
            if (now.voters().contains(member)) {
                return CompletableFuture.completedFuture(null);
            }
            if (!now.learners().contains(member) || !progress.hasCaughtUp(member)) {
                throw new MembershipException(
                        Reason.NOT_CAUGHT_UP, member + " gets a vote in log " + log + " once it has caught up");
            }
            // JRaft counts a replica towards a majority only if it began to replicate to it as a voter. So the learner
            // is removed first.
            return change("ending learner " + member, done -> node.removeLearners(List.of(Peers.peer(member)), done))
                    .thenCompose(none -> changeTo("a vote for " + member, with(newest(), member)));
        });
    }

    /** Returns the configuration with this member as a voter, and with no other incarnation of its node. */
    private static Configuration with(LogConfiguration now, LogMember member) {
        Configuration wanted = without(now, member.node());
        wanted.addPeer(Peers.peer(member));
        return wanted;
    }

    private static Configuration without(LogConfiguration now, String node) {
        Configuration wanted = new Configuration();
        now.voters().stream().filter(voter -> !voter.node().equals(node)).forEach(m -> wanted.addPeer(Peers.peer(m)));
        now.learners().stream().filter(m -> !m.node().equals(node)).forEach(m -> wanted.addLearner(Peers.peer(m)));
        return wanted;
    }

    @Override
    public CompletionStage<Void> remove(String gone) {
        return afterLastChange(() -> {
            LogConfiguration now = newest();
            if (now.newestIncarnation(gone) == 0) {
                return CompletableFuture.completedFuture(null);
            }
            Configuration wanted = without(now, gone);
            if (now.hasVoter(gone)) {
                checkMajority(wanted, gone);
            }
            return changeTo("removal of node " + gone, wanted);
        });
    }

    private void checkMajority(Configuration wanted, String gone) {
        List<PeerId> remaining = wanted.listPeers();
        List<PeerId> alive =
                node.listAlivePeers().stream().filter(remaining::contains).toList();
        int majority = remaining.size() / 2 + 1;
        if (alive.size() < majority) {
            throw new MembershipException(
                    Reason.WOULD_LOSE_MAJORITY,
                    "without node " + gone + " log " + log + " would have the voters " + members(remaining)
                            + ", of which only " + members(alive)
                            + " respond, which is not a majority. Start the others first, or add a node");
        }
        // For one election timeout, a new leader treats all replicas as alive, including a predecessor that has died.
        PeerId own = node.getNodeId().getPeerId();
        if (alive.stream().filter(hasResponded.or(own::equals)).count() < majority) {
            throw new MembershipException(
                    Reason.BUSY, "the new leader of log " + log + " does not know yet which nodes are up: try again");
        }
    }

    private CompletableFuture<Void> changeTo(String what, Configuration wanted) {
        CompletableFuture<Void> changed = change(what, done -> node.changePeers(wanted, done));
        appendUntilDone(changed);
        return changed;
    }

    /**
     * Appends empty entries until the change has finished. JRaft checks whether a replica has caught up only when the
     * replica responds to an entry. An up-to-date replica may respond before JRaft starts to check, and an idle log has
     * no further entry.
     */
    private void appendUntilDone(CompletableFuture<Void> changed) {
        CompletableFuture.delayedExecutor(NUDGE_MS, TimeUnit.MILLISECONDS).execute(() -> {
            if (!changed.isDone()) {
                appendNothing.run();
                appendUntilDone(changed);
            }
        });
    }

    @Override
    public CompletionStage<Void> transferLeadership(String target) {
        return afterLastChange(() -> {
            LogMember member = newest().voters().stream()
                    .filter(voter -> voter.node().equals(target))
                    .findFirst()
                    .orElseThrow(() -> new MembershipException(
                            Reason.UNKNOWN, "node " + target + " has no vote in log " + log + ": it cannot lead it"));
            Status status = node.transferLeadershipTo(Peers.peer(member));
            return status.isOk()
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(failure("transfer to " + target, status));
        });
    }

    private CompletableFuture<Void> change(String what, Consumer<Closure> change) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        LOG.info("log {}: {}", log, what);
        change.accept(status -> {
            if (status.isOk()) {
                done.complete(null);
            } else {
                done.completeExceptionally(failure(what, status));
            }
        });
        CompletableFuture<Void> late = new CompletableFuture<>();
        late.completeOnTimeout(null, CHANGE_TIMEOUT_S, TimeUnit.SECONDS);
        var unused = late.thenRun(() -> done.completeExceptionally(new MembershipException(
                Reason.TIMEOUT,
                what + " in log " + log + " did not finish within " + CHANGE_TIMEOUT_S + " s; it may still happen")));
        return done.whenComplete((none, failure) -> late.cancel(false));
    }

    private MembershipException failure(String what, Status status) {
        RaftError error = status.getRaftError();
        Reason reason = switch (error) {
            case EBUSY -> Reason.BUSY;
            case EPERM -> Reason.NOT_LEADER;
            case ECATCHUP -> Reason.NOT_CAUGHT_UP;
            default -> Reason.FAILED;
        };
        return new MembershipException(reason, what + " in log " + log + ": " + status.getErrorMsg());
    }

    /**
     * Runs a change after the previous one has ended. Each change specifies all members, so a concurrent change could
     * undo another.
     */
    private synchronized CompletableFuture<Void> afterLastChange(Supplier<CompletableFuture<Void>> change) {
        CompletableFuture<Void> next =
                lastChange.handle((none, failure) -> null).thenCompose(ended -> startChange(change));
        lastChange = next;
        return next;
    }

    private CompletableFuture<Void> startChange(Supplier<CompletableFuture<Void>> change) {
        try {
            return change.get();
        } catch (MembershipException refused) {
            return CompletableFuture.failedFuture(refused);
        } catch (IllegalStateException notLeader) {
            return CompletableFuture.failedFuture(
                    new MembershipException(Reason.NOT_LEADER, "log " + log + " is no longer led by this node"));
        } catch (IllegalArgumentException refused) {
            return CompletableFuture.failedFuture(new MembershipException(
                    Reason.FAILED, "log " + log + " refuses this change: " + refused.getMessage()));
        }
    }
}
