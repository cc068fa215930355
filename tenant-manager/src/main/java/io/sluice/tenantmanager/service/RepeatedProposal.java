package io.sluice.tenantmanager.service;

import io.sluice.log.api.LogStatus;
import io.sluice.log.api.NotLeaderException;
import io.sluice.log.api.ReplicatedLog;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Appends a command to the control log repeatedly, until this replica has applied any one of the copies. A starting
 * node registers itself in this way. Safe for any thread.
 *
 * <p>A replica that lags applies each copy late, so the result of the first copy must still count after later ones were
 * sent. Further copies are needed because an entry may be lost. The replica may also receive a snapshot instead of the
 * entry, and then gets no result for it.
 *
 * @param send appends one copy; all copies have the same request id
 * @param outcome completes when this replica applies a copy, or when the service closes
 * @param patienceMs how long to wait for the result before the next copy, unless sending fails earlier
 * @param waiting receives the reason for the delay before each further copy
 */
record RepeatedProposal(
        Vertx vertx,
        ReplicatedLog log,
        Supplier<Future<Void>> send,
        CompletableFuture<?> outcome,
        long patienceMs,
        Consumer<String> waiting) {
    private static final long PAUSE_MS = 100;

    void attempt() {
        if (outcome.isDone()) {
            return;
        }
        Future<Void> sent = send.get();
        long timer = vertx.setTimer(patienceMs, due -> repeat(sent));
        sent.onFailure(failure -> {
            if (vertx.cancelTimer(timer)) {
                repeat(sent);
            }
        });
    }

    private void repeat(Future<Void> sent) {
        if (!outcome.isDone()) {
            waiting.accept(reason(sent));
            vertx.setTimer(PAUSE_MS, due -> attempt());
        }
    }

    private String reason(Future<Void> sent) {
        LogStatus own = log.status();
        String progress = "this node has applied entry " + own.appliedIndex() + " of the " + own.lastIndex()
                + " that it has of the control log";
        if (sent.succeeded()) {
            return "the leader has logged the request, and " + progress;
        }
        if (log.leader().isEmpty()) {
            return "no leader is known, which needs a majority of the voters; " + progress;
        }
        boolean explains = sent.failed() && !(sent.cause() instanceof NotLeaderException);
        return "leader " + log.leader() + " has not confirmed the request"
                + (explains ? " (" + sent.cause().getMessage() + "); " : "; ") + progress;
    }
}
