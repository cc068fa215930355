package io.sluice.log.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import io.sluice.log.api.LogMembers;
import io.sluice.testsupport.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Elections with a replica that has not applied its log since its start. */
@Execution(ExecutionMode.CONCURRENT)
final class StartingReplicaTest {
    private static final RequestVoteResponse GRANTED =
            RequestVoteResponse.newBuilder().setTerm(1).setGranted(true).build();

    @TempDir
    Path folder;

    private LoopbackNodes nodes;

    @AfterEach
    void stop() {
        if (nodes != null) {
            nodes.close();
        }
    }

    private void form() throws Exception {
        nodes = new LoopbackNodes(folder, 3, new LogMembers(List.of("n1", "n2", "n3"), List.of()));
        nodes.startAll("n1", "n2", "n3");
        nodes.append("first");
        for (String id : List.of("n1", "n2", "n3")) {
            Eventually.holds(id + " has it", () -> nodes.applied(id).contains("first"));
        }
    }

    private void startReplaying(String id) throws Exception {
        nodes.replaying.put(id, new CompletableFuture<>());
        nodes.startAll(id);
    }

    private boolean isElected(String id) {
        return !nodes.log(id).membership().answering().isEmpty();
    }

    @Test
    void yieldsToAReplicaThatHasAppliedTheSameLog() throws Exception {
        form();
        nodes.handOver("n1");
        nodes.machine("n2").mayLead = false;
        nodes.stop("n3");
        startReplaying("n3");
        Eventually.holds("the logs are equal", () -> lastIndex("n3") == lastIndex("n2"));
        // So n3 is the first candidate, whichever timer is due first.
        nodes.machine("n3").whenAskedToLead = () -> {
            if (isPreVote()) {
                nodes.machine("n2").mayLead = true;
            }
        };

        nodes.health("n1").mute(Set.of(LoopbackNodes.LOG));

        Eventually.holds("one is elected", () -> isElected("n2") || isElected("n3"));
        assertThat(isElected("n3")).isFalse();
    }

    private static boolean isPreVote() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("preVote")));
    }

    private long lastIndex(String id) {
        return nodes.log(id).status().lastIndex();
    }

    @Test
    void refusesAHandOverUntilItHasAppliedItsLog() throws Exception {
        form();
        nodes.handOver("n1");
        nodes.stop("n3");
        startReplaying("n3");
        nodes.append("second");
        Eventually.holds("the logs are equal", () -> lastIndex("n3") == lastIndex("n1"));
        AtomicInteger leaderStartCount = new AtomicInteger();
        nodes.machine("n1").whenLeading = leaderStartCount::incrementAndGet;
        nodes.machine("n2").whenLeading = leaderStartCount::incrementAndGet;

        Elections.outlast(() -> nodes.log(nodes.leader())
                .membership()
                .transferLeadership("n3")
                .toCompletableFuture()
                .get(60, SECONDS));

        Eventually.holds("the transfer is over", () -> leaderStartCount.get() > 0 || isElected("n3"));
        assertThat(isElected("n3")).isFalse();
        nodes.replaying.get("n3").complete(null);
        nodes.handOver("n3");
    }

    @Test
    void leadsIfItAloneHasTheNewestEntries() throws Exception {
        form();
        nodes.stop("n2");
        nodes.append("second");
        Eventually.holds("n3 has it", () -> nodes.applied("n3").contains("second"));
        nodes.stop("n1");
        nodes.stop("n3");
        nodes.startAll("n2");
        startReplaying("n3");

        Eventually.holds("n3 is elected", () -> isElected("n3"));
        nodes.replaying.get("n3").complete(null);
        Eventually.holds("n2 gets it", () -> nodes.applied("n2").contains("second"));
    }

    @Test
    void yieldsOnlyToAnAlternativeAndNotForEver() throws Exception {
        Candidacy candidacy = new Candidacy(10);
        candidacy.responded(GRANTED, 0);
        assertThat(candidacy.yields(0)).isFalse();

        RequestVoteResponse alternative =
                RequestVoteResponse.parseFrom(Candidacy.asAlternative(GRANTED).toByteArray());
        candidacy.responded(alternative, 1);
        candidacy.responded(alternative, Candidacy.MAX_YIELD_NS);
        assertThat(candidacy.yields(Candidacy.MAX_YIELD_NS)).isTrue();
        assertThat(candidacy.yields(Candidacy.MAX_YIELD_NS + 1)).isFalse();

        candidacy.follows(10);
        candidacy.responded(alternative, 2 * Candidacy.MAX_YIELD_NS);
        assertThat(candidacy.yields(2 * Candidacy.MAX_YIELD_NS)).isTrue();
    }

    @Test
    void replaysItsOwnEntriesAndThoseThatItMissedButNoLaterOnes() {
        Candidacy candidacy = new Candidacy(10);
        assertThat(candidacy.replays(9, 10)).isTrue();
        assertThat(candidacy.replays(10, 10)).isFalse();

        candidacy.follows(50);
        candidacy.follows(90);
        assertThat(candidacy.replays(49, 90)).isTrue();
        assertThat(candidacy.replays(50, 90)).isFalse();
    }
}
