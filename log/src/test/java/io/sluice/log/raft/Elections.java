package io.sluice.log.raft;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.sluice.log.api.LogUnavailableException;
import io.sluice.log.api.MembershipException;
import io.sluice.log.api.MembershipException.Reason;
import io.sluice.log.api.NotLeaderException;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.testsupport.Eventually;
import java.util.Collection;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/** On a busy machine a log may elect a leader at any time. */
final class Elections {

    private Elections() {}

    /** Repeats a request that a change of leader or members made fail. It must look for the leader each time. */
    static <T> T outlast(Callable<T> request) {
        return Eventually.despite(
                failure -> isTemporary(failure instanceof ExecutionException ? failure.getCause() : failure), request);
    }

    /** Returns a replica that has just led. A second look after a wait could find that it has stepped down. */
    static <T> T awaitLeader(Collection<T> replicas, Function<T, ReplicatedLog> log) {
        return Eventually.gets(() -> replicas.stream()
                .filter(replica -> log.apply(replica).isLeader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no replica leads")));
    }

    /** Makes the target lead. A leader gives a transfer up after an election timeout, so it may take several. */
    static void handOver(Callable<ReplicatedLog> leader, ReplicatedLog target) {
        String id = target.membership().self().node();
        Eventually.holds(id + " leads", () -> {
            outlast(() -> leader.call()
                    .membership()
                    .transferLeadership(id)
                    .toCompletableFuture()
                    .get(60, SECONDS));
            return target.equals(leader.call());
        });
    }

    private static boolean isTemporary(Throwable failure) {
        return failure instanceof MembershipException refused
                ? refused.reason() == Reason.NOT_LEADER || refused.reason() == Reason.BUSY
                : failure instanceof NotLeaderException || failure instanceof LogUnavailableException;
    }
}
