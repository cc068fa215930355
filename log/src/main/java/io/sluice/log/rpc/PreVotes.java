package io.sluice.log.rpc;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Breaks the tie between two replicas that ask for pre-votes at the same time. If each granted the other's, both would
 * vote for themselves, and the election would take a second timeout.
 *
 * <p>So a replica that knows no leader, and may be asking itself, answers those with greater names late. Raft is safe
 * under any delay, and a replica that cannot win holds the other one up only once.
 */
final class PreVotes {
    /** A round trip between busy nodes. */
    private static final long HEAD_START_MS = 200;

    private PreVotes() {}

    /** Serves a request now or later. Call it on the executor: it waits for the replica's lock. */
    static void serve(RequestVoteRequest request, Executor executor, Runnable serve) {
        if (request.getPreVote() && hasHeadStart(request)) {
            CompletableFuture.delayedExecutor(HEAD_START_MS, TimeUnit.MILLISECONDS, executor)
                    .execute(serve);
        } else {
            serve.run();
        }
    }

    private static boolean hasHeadStart(RequestVoteRequest request) {
        Node replica = PeerOrder.replica(request.getGroupId(), request.getPeerId());
        return replica != null
                && request.getPeerId().compareTo(request.getServerId()) < 0
                && replica.getLeaderId() == null;
    }
}
