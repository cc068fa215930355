package io.sluice.log.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PreVotesTest {
    private static final String GROUP = "pre-votes";
    private static final PeerId SELF = new PeerId("pre-votes-2", 1);
    private static final PeerId LESS = new PeerId("pre-votes-1", 1);
    private static final PeerId GREATER = new PeerId("pre-votes-3", 1);

    private final FakeReplica replica = new FakeReplica(GROUP, SELF);

    @AfterEach
    void close() {
        replica.close();
    }

    @Test
    void ofTwoReplicasWithoutALeaderOneAnswersLate() throws Exception {
        assertThat(isServedAtOnce(LESS, true)).isTrue();
        assertThat(isServedAtOnce(GREATER, true)).isFalse();
    }

    @Test
    void votesDoNotWait() throws Exception {
        assertThat(isServedAtOnce(GREATER, false)).isTrue();
    }

    @Test
    void aReplicaThatHasNotGivenItsLeaderUpAnswersAtOnce() throws Exception {
        replica.leader = LESS;
        assertThat(isServedAtOnce(GREATER, true)).isTrue();
    }

    private static boolean isServedAtOnce(PeerId candidate, boolean preVote) throws Exception {
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setGroupId(GROUP)
                .setServerId(candidate.toString())
                .setPeerId(SELF.toString())
                .setPreVote(preVote)
                .buildPartial();
        CompletableFuture<Thread> served = new CompletableFuture<>();
        PreVotes.serve(request, Runnable::run, () -> served.complete(Thread.currentThread()));
        return served.get(10, TimeUnit.SECONDS).equals(Thread.currentThread());
    }
}
