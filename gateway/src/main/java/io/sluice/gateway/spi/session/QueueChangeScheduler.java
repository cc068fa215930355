package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Timers;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Schedules the calls by which one event loop's clients create, change or delete queues. Clients of other brokers send
 * many such requests at once, and do not retry them. So this class runs at most {@link #MAX_AT_ONCE} calls of a tenant
 * at a time, and retries those that were throttled or that failed during a leader election.
 *
 * <p><em>Invariants:</em> a tenant begins at most one call in each iteration of the event loop. Its calls for the same
 * name never overlap, so the second sees what the first has created. <em>Confined to:</em> one event loop.
 *
 * @param <T> the outcome of an attempt
 */
public final class QueueChangeScheduler<T> {
    /** The verdict for a change that has not taken effect yet. */
    public static final Verdict NOT_READY =
            new Verdict.Refused(ErrorCode.UNAVAILABLE, "", "the topic is still being created or changed: try again", 0);

    /**
     * A tenant may have twice this many changes in progress on a node. The rest is left for its use of the admin API.
     */
    private static final int MAX_AT_ONCE = 4;

    private static final int FIRST_PAUSE_MS = 20;
    private static final int MAX_PAUSE_MS = 1_000;

    /** The heap that a call uses, including its futures. */
    private static final int CALL_BYTES = 500;

    private final Timers timers;
    private final Predicate<T> needsRetry;
    private final T tooLate;
    private final Map<Long, TenantCalls> tenants = new HashMap<>();

    private final class TenantCalls {
        final ArrayDeque<WaitingCall<T>> waiting = new ArrayDeque<>();
        final Set<String> running = new HashSet<>();
        boolean woken;
    }

    private record WaitingCall<T>(
            AdapterSession client, String name, long endNs, Supplier<Future<T>> attempt, Promise<T> outcome) {}

    /**
     * @param needsRetry returns whether an outcome requires another attempt
     * @param tooLate the outcome of a call that times out before its first attempt
     */
    public QueueChangeScheduler(Timers timers, Predicate<T> needsRetry, T tooLate) {
        this.needsRetry = needsRetry;
        this.tooLate = tooLate;
        this.timers = timers;
    }

    /** Returns a scheduler that retries each attempt whose refusal has a retryable code. */
    public static QueueChangeScheduler<Verdict> ofVerdicts(Timers timers) {
        return new QueueChangeScheduler<>(
                timers,
                verdict -> verdict instanceof Verdict.Refused refused
                        && refused.code().retryable(),
                NOT_READY);
    }

    /**
     * Schedules a call, and retries its attempt until the outcome is final. No attempt begins after {@code waitMs}; the
     * call then completes with its last outcome.
     */
    public Future<T> run(AdapterSession client, String name, int waitMs, Supplier<Future<T>> attempt) {
        long tenantId = client.caller().key().tenantId();
        WaitingCall<T> call =
                new WaitingCall<>(client, name, timers.nowNs() + waitMs * 1_000_000L, attempt, Promise.promise());
        TenantCalls calls = tenants.computeIfAbsent(tenantId, id -> new TenantCalls());
        calls.waiting.add(call);
        wake(tenantId, calls);
        HeapCharge charge = client.core.heap().part(CALL_BYTES);
        return call.outcome.future().andThen(ended -> charge.close());
    }

    /** Drops the waiting calls of a client that has ended. They get no outcome. */
    public void forget(AdapterSession client) {
        TenantCalls calls = tenants.get(client.caller().key().tenantId());
        if (calls != null) {
            calls.waiting.removeIf(call -> call.client.equals(client));
        }
    }

    private void wake(long tenantId, TenantCalls calls) {
        if (!calls.woken) {
            calls.woken = true;
            timers.after(0, () -> beginNext(tenantId, calls));
        }
    }

    private void beginNext(long tenantId, TenantCalls calls) {
        calls.woken = false;
        WaitingCall<T> call = calls.waiting.peek();
        if (call == null && calls.running.isEmpty()) {
            tenants.remove(tenantId);
        } else if (call != null && calls.running.size() < MAX_AT_ONCE && calls.running.add(call.name)) {
            calls.waiting.remove();
            call.outcome.future().onComplete(ended -> {
                calls.running.remove(call.name);
                wake(tenantId, calls);
            });
            wake(tenantId, calls);
            attempt(call, FIRST_PAUSE_MS, tooLate);
        }
    }

    private void attempt(WaitingCall<T> call, int pauseMs, T last) {
        if (timers.nowNs() - call.endNs > 0 || call.client.hasEnded()) {
            call.outcome.complete(last);
            return;
        }
        // Inside compose, an exception fails the call, which lets the tenant's next call begin.
        Future.succeededFuture().compose(begun -> call.attempt.get()).onComplete(ended -> {
            if (ended.succeeded() && needsRetry.test(ended.result())) {
                timers.after(pauseMs, () -> attempt(call, Math.min(2 * pauseMs, MAX_PAUSE_MS), ended.result()));
            } else {
                call.outcome.handle(ended);
            }
        });
    }
}
