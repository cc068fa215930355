package io.sluice.tenantmanager.rest.queues;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Keeps a peek or search from waiting forever when its page does not fit into its tenant's memory limit
 * (docs/adr/0230). Such requests of all tenants queue here in the order of their arrival. The first one has the
 * <em>loan</em>: the permission to exceed the limit. So the node has at most one page beyond the limits.
 *
 * <p><em>Invariants:</em> a waiting request buffers no messages. {@link MessageHandlers} submits at most one request
 * for each tenant's clients; requests of operators are not limited. Safe for any thread.
 */
final class PageLoan {
    private static final long POLL_MS = 100;

    private final Vertx vertx;
    private final long maxSendMs;

    /** The peeks in the order of their arrival. The first one has the loan. */
    private final Queue<Promise<Boolean>> borrowers = new ArrayDeque<>();

    /** @param maxSendMs how long a client may take to read its response while another peek waits */
    PageLoan(Vertx vertx, long maxSendMs) {
        this.vertx = vertx;
        this.maxSendMs = maxSendMs;
    }

    /**
     * Starts the peek when it gets the loan, or as soon as its own tenant has the memory.
     *
     * @param takeOwnMemory tries to reserve the tenant's memory; it is polled while the peek waits
     * @param peek receives whether it has the loan, which it then keeps until its future completes
     */
    <T> Future<T> run(BooleanSupplier takeOwnMemory, Function<Boolean, Future<T>> peek) {
        Promise<Boolean> start = Promise.promise();
        synchronized (this) {
            borrowers.add(start);
            if (borrowers.size() == 1) {
                start.complete(true);
            }
        }
        long timer = vertx.setPeriodic(POLL_MS, fired -> {
            if (leaves(start, takeOwnMemory)) {
                start.complete(false);
            }
        });
        return start.future()
                .andThen(started -> vertx.cancelTimer(timer))
                .compose(peek)
                .andThen(ended -> {
                    if (start.future().result()) {
                        passOn();
                    }
                });
    }

    private synchronized boolean leaves(Promise<Boolean> start, BooleanSupplier takeOwnMemory) {
        boolean waits = !start.future().isComplete() && !start.equals(borrowers.peek());
        return waits && takeOwnMemory.getAsBoolean() && borrowers.remove(start);
    }

    private synchronized void passOn() {
        borrowers.remove();
        Promise<Boolean> next = borrowers.peek();
        if (next != null) {
            vertx.runOnContext(now -> next.complete(true));
        }
    }

    /**
     * Disconnects the client of the request that has the loan, if it has not read its response after {@code maxSendMs}
     * and another request waits.
     */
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
