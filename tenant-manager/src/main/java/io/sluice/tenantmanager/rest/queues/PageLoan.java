package io.sluice.tenantmanager.rest.queues;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * Runs the peeks and searches that do not fit their tenant's memory, one at a time and in order (docs/adr/0230).
 *
 * <p><em>Invariants:</em> a waiting peek holds no messages. The caller submits at most one peek for each tenant. Safe
 * for any thread.
 */
final class PageLoan {
    private final Vertx vertx;
    private final long maxSendMs;

    /** The first one has the loan. */
    private final Queue<Promise<Void>> borrowers = new ArrayDeque<>();

    /** @param maxSendMs how long a client may take to read its response while another peek waits */
    PageLoan(Vertx vertx, long maxSendMs) {
        this.vertx = vertx;
        this.maxSendMs = maxSendMs;
    }

    /** Starts the peek in its turn. It has the loan until its future completes. */
    <T> Future<T> run(Supplier<Future<T>> peek) {
        Promise<Void> turn = Promise.promise();
        synchronized (this) {
            borrowers.add(turn);
            if (borrowers.size() == 1) {
                turn.complete();
            }
        }
        return turn.future().compose(granted -> peek.get()).andThen(ended -> passOn());
    }

    private synchronized void passOn() {
        borrowers.remove();
        Promise<Void> next = borrowers.peek();
        if (next != null) {
            vertx.runOnContext(now -> next.complete());
        }
    }

    /** Disconnects the borrower's client if its unread response delays another peek for too long. */
    void watch(Future<?> sent, Runnable disconnect) {
        long timer = vertx.setPeriodic(maxSendMs, fired -> {
            if (isAwaited()) {
                disconnect.run();
            }
        });
        sent.onComplete(ended -> vertx.cancelTimer(timer));
    }

    private synchronized boolean isAwaited() {
        return borrowers.size() > 1;
    }
}
