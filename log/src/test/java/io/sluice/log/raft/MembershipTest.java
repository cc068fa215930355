package io.sluice.log.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.sluice.log.api.LogConfiguration;
import io.sluice.log.api.LogMember;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogMembership;
import io.sluice.log.api.MembershipException;
import io.sluice.log.api.MembershipException.Reason;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A log formed by n1, n2 and n3; n4 is there and holds nothing of it yet. */
@Execution(ExecutionMode.CONCURRENT)
final class MembershipTest {
    @TempDir
    Path folder;

    private LoopbackNodes nodes;

    @BeforeEach
    void form() throws Exception {
        nodes = new LoopbackNodes(folder, 4, new LogMembers(List.of("n1", "n2", "n3"), List.of()));
        nodes.startAll("n1", "n2", "n3");
        nodes.append("first");
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private LogMembership membership() throws InterruptedException {
        return nodes.log(nodes.leader()).membership();
    }

    private LogConfiguration configuration() throws Exception {
        return Elections.outlast(
                () -> membership().configuration().toCompletableFuture().get(60, SECONDS));
    }

    private void remove(String id) throws Exception {
        Elections.outlast(() -> membership().remove(id).toCompletableFuture().get(35, SECONDS));
    }

    private static Reason refusal(CompletionStage<Void> change) throws Exception {
        try {
            change.toCompletableFuture().get(35, SECONDS);
            throw new AssertionError("was not refused");
        } catch (ExecutionException e) {
            assertThat(e.getCause()).isInstanceOf(MembershipException.class);
            return ((MembershipException) e.getCause()).reason();
        }
    }

    /** Returns the reason that is left after elections. */
    private Reason refusalToRemove(String id) {
        Throwable failure = catchThrowable(() -> remove(id));
        return ((MembershipException) assertThat(failure)
                        .rootCause()
                        .isInstanceOf(MembershipException.class)
                        .actual())
                .reason();
    }

    private void promote(LogMember learner) throws Exception {
        Eventually.holds(() -> membership()
                .promote(learner)
                .handle((done, notYet) -> notYet == null)
                .toCompletableFuture()
                .get(60, SECONDS));
    }

    private boolean hasVote(String id) {
        try {
            return configuration().hasVoter(id);
        } catch (Exception changing) {
            return false;
        }
    }

    @Test
    void replicasThatAreStillStartingVoteButAreNotElected() throws Exception {
        Eventually.holds("n3 has the entry", () -> nodes.applied("n3").contains("first"));
        List.of("n1", "n2", "n3").forEach(nodes::stop);
        nodes.stillStarting.addAll(List.of("n1", "n2"));
        nodes.startAll("n1", "n2", "n3");
        assertThat(nodes.leader()).isEqualTo("n3");
    }

    @Test
    void givesAnExpectedNewcomerAVoteAndTakesAnotherNodeOut() throws Exception {
        nodes.start("n4", false).get(30, SECONDS);
        for (String id : List.of("n1", "n2", "n3")) {
            nodes.log(id).membership().expect(new LogMembers(List.of("n4"), List.of()));
        }
        Eventually.holds("a vote for n4", () -> hasVote("n4"));
        String gone = nodes.leader().equals("n1") ? "n2" : "n1";
        remove(gone);
        nodes.stop(gone);
        assertThat(configuration().voters().stream().map(LogMember::node))
                .hasSize(3)
                .contains("n4")
                .doesNotContain(gone);
        nodes.append("with n4");
        Eventually.holds("n4 has all", () -> nodes.applied("n4").contains("with n4"));
        assertThat(nodes.applied("n4")).containsExactly("first", "with n4");
        assertThat(nodes.fatal).isEmpty();
    }

    @Test
    void aNewcomerStaysALearnerUntilItHasStoredTheLog() throws Exception {
        nodes.start("n4", false).get(30, SECONDS);
        LogMember newcomer = nodes.log("n4").membership().self();
        nodes.stalled.put("n4", new CompletableFuture<>());
        Elections.outlast(
                () -> membership().addLearner(newcomer).toCompletableFuture().get(60, SECONDS));

        Eventually.holds(() -> refusal(membership().promote(newcomer)) == Reason.NOT_CAUGHT_UP);
        assertThat(configuration().learners()).containsExactly(newcomer);

        nodes.stalled.get("n4").complete(null);
        promote(newcomer);
        assertThat(configuration().voters()).contains(newcomer);
    }

    @Test
    void aRemovedReplicaIsToldSoByALeaderThatWasAddedWhileItWasAway() throws Exception {
        nodes.stop("n3");
        nodes.start("n4", false).get(30, SECONDS);
        for (String id : List.of("n1", "n2")) {
            nodes.log(id).membership().expect(new LogMembers(List.of("n4"), List.of()));
        }
        Eventually.holds("a vote for n4", () -> hasVote("n4"));
        remove("n3");
        List.of("n1", "n2").forEach(id -> nodes.machine(id).mayLead = false);
        nodes.handOver("n4");

        nodes.start("n3", false, 3).get(30, SECONDS);

        Eventually.holds("n3 is told", () -> nodes.removed.contains("n3"));
        assertThat(nodes.removed).containsExactly("n3");
    }

    @Test
    void letsNobodyInWhoIsNotExpected() throws Exception {
        nodes.start("n4", false).get(30, SECONDS);
        Sleep.ms(3_000, "the node must not join meanwhile");
        assertThat(configuration().newestIncarnation("n4")).isZero();
        assertThat(nodes.applied("n4")).isEmpty();
    }

    @Test
    void refusesARemovalThatWouldLoseTheMajority() throws Exception {
        String dead = nodes.follower();
        nodes.stop(dead);
        String other = nodes.follower();
        // Until the leader has missed it for longer than an election takes, it counts as there.
        Eventually.holds(dead + " is missed", () -> {
            List<String> answering = membership().answering();
            return answering.contains(other) && !answering.contains(dead);
        });
        assertThat(refusalToRemove(other)).isEqualTo(Reason.WOULD_LOSE_MAJORITY);
        remove(dead);
        nodes.append("two are left");
        assertThat(configuration().voters()).hasSize(2);
    }

    /** Consensus counts every replica as alive when a leadership begins. */
    @Test
    void aNewLeaderRefusesARemovalThatWouldLoseTheMajority() throws Exception {
        nodes.stop("n3");
        String old = nodes.leader();
        nodes.handOver(old.equals("n1") ? "n2" : "n1");

        assertThat(refusalToRemove(old)).isEqualTo(Reason.WOULD_LOSE_MAJORITY);
        nodes.append("the log goes on");
    }

    @Test
    void handsTheLeadershipOverWithoutLosingAnEntry() throws Exception {
        String target = nodes.follower();
        for (int i = 0; i < 50; i++) {
            nodes.append("before " + i);
        }
        nodes.handOver(target);
        nodes.append("after");
        Eventually.holds("the target has all", () -> nodes.applied(target).contains("after"));
        assertThat(nodes.applied(target)).contains("first", "before 0", "before 49", "after");
    }

    @Test
    void changesNothingOnAFollower() throws Exception {
        nodes.stop("n3");
        nodes.stillStarting.add("n3");
        nodes.startAll("n3");
        LogMembership follower = nodes.log("n3").membership();
        assertThat(refusal(follower.remove("n1"))).isEqualTo(Reason.NOT_LEADER);
        assertThat(refusal(follower.addLearner(new LogMember("n4", 7)))).isEqualTo(Reason.NOT_LEADER);
        assertThat(refusal(follower.transferLeadership("n1"))).isEqualTo(Reason.NOT_LEADER);
    }

    @Test
    void aReplicaThatStartedAsALearnerStandsForElectionOnceItVotes() throws Exception {
        List<String> first = List.of("n1", "n2", "n3");
        first.forEach(id -> nodes.log(id).membership().expect(new LogMembers(first, List.of("n4"))));
        nodes.start("n4", false).get(30, SECONDS);
        Eventually.holds("n4 follows", () -> nodes.applied("n4").contains("first"));
        nodes.append("as learner");
        Eventually.holds("n4 knows its role", () -> nodes.applied("n4").contains("as learner"));
        nodes.stop("n4");
        nodes.start("n4", false).get(30, SECONDS);
        nodes.append("restarted");
        Eventually.holds("n4 follows again", () -> nodes.applied("n4").contains("restarted"));
        promote(nodes.log("n4").membership().self());
        nodes.append("as voter");
        Eventually.holds("n4 has all", () -> nodes.applied("n4").contains("as voter"));

        String leader = nodes.leader();
        first.forEach(id -> nodes.machine(id).mayLead = false);
        // A leader that is stopped would name a successor. One that loses its majority does not.
        String[] followers = first.stream().filter(id -> !id.equals(leader)).toArray(String[]::new);
        List.of(followers).forEach(nodes::stop);
        Eventually.holds("the leader steps down", () -> !nodes.log(leader).isLeader());
        nodes.stillStarting.addAll(first);
        nodes.startAll(followers);

        assertThat(nodes.leader()).isEqualTo("n4");
    }
}
