package io.sluice.gateway.session.scope;

import io.sluice.gateway.shards.MessageCopies;
import io.sluice.gateway.spi.Refusal;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one session that a rate limit may refuse, while they wait for a response from the cluster's token
 * buckets (ADR 0252). These are the requests to subscribe, browse, open a producer, or reply. Publishes wait in
 * {@code ThrottledPublishes} instead.
 *
 * <p><em>Invariants:</em> requests run in their order, and are charged to the connection's memory until then. Any other
 * request that could depend on them calls {@link #runAllNow} first. <em>Confined to:</em> the connection's event loop.
 */
public final class RequestsAwaitingTokens {
    /** When this many requests wait, the next request makes all of them run at once. */
    static final int MAX_COUNT = 1024;

    private static final int OVERHEAD_BYTES = 256;

    private final SessionScope scope;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(0);
    private @Nullable TokenBucketWait bucketWait;
    private long chargedBytes;
    private boolean ended;

    /** A waiting request. Its {@code query} asks the token buckets, and returns null if no response is needed. */
    private record Waiting(Supplier<@Nullable CompletionStage<Void>> query, long sinceNs, long bytes, Runnable run) {}

    RequestsAwaitingTokens(SessionScope scope) {
        this.scope = scope;
    }

    /**
     * Runs a request that is charged as operations, now or after the token buckets have responded.
     *
     * @param bytes the heap that the request occupies while it waits
     * @param request takes the tokens itself. Its refusal is thrown if it runs now, and fails the future if it has
     *     waited
     */
    public <T> Future<T> operation(long bytes, Supplier<Future<T>> request) {
        int each = SessionScope.OPERATIONS_EACH;
        Supplier<@Nullable CompletionStage<Void>> query =
                () -> scope.flow.gate.inquireOperations(each, each * countBehindFirst());
        return startWaitIfNeeded(query) ? enqueue(query, bytes, request) : request.get();
    }

    /**
     * Sends a reply. The reply waits only if the tenant's publishes are refused, rather than throttled, over a rate.
     * Otherwise all waiting requests run now, and the reply follows them.
     *
     * @param send receives the message, or a copy of it after a wait
     */
    public Future<Void> reply(ByteBuffer message, long addressBytes, Function<ByteBuffer, Future<Void>> send) {
        if (!scope.flow.gate.rejectsOverRate()) {
            runAllNow();
            return send.apply(message);
        }
        int bytes = message.remaining();
        Supplier<@Nullable CompletionStage<Void>> query =
                () -> scope.flow.gate.inquirePublish(1, bytes, countBehindFirst(), Math.max(0, chargedBytes - bytes));
        if (!startWaitIfNeeded(query)) {
            return send.apply(message);
        }
        // A view would keep the whole read buffer on the heap.
        ByteBuffer copy = MessageCopies.copy(message);
        return enqueue(query, bytes + addressBytes, () -> send.apply(copy));
    }

    private long countBehindFirst() {
        return Math.max(0, waiting.size() - 1);
    }

    /**
     * Returns whether a new request must be enqueued. If no request waits, queries the buckets and may start a wait. If
     * the queue is full, first runs all waiting requests.
     */
    private boolean startWaitIfNeeded(Supplier<@Nullable CompletionStage<Void>> query) {
        if (waiting.size() >= MAX_COUNT) {
            runAllNow();
        }
        return !waiting.isEmpty()
                || bucketWait().startWaitIfNeeded(scope.loop.timers().nowNs(), query);
    }

    private <T> Future<T> enqueue(
            Supplier<@Nullable CompletionStage<Void>> query, long bytes, Supplier<Future<T>> request) {
        long nowNs = scope.loop.timers().nowNs();
        Promise<T> response = Promise.promise();
        waiting.add(new Waiting(query, nowNs, OVERHEAD_BYTES + bytes, () -> run(request, response)));
        charge(OVERHEAD_BYTES + bytes);
        return response.future();
    }

    private TokenBucketWait bucketWait() {
        bucketWait = bucketWait == null
                ? new TokenBucketWait(scope.loop, () -> scope.connection.run(open -> drain()))
                : bucketWait;
        return bucketWait;
    }

    private <T> void run(Supplier<Future<T>> request, Promise<T> response) {
        try {
            request.get().onComplete(response);
        } catch (Refusal refusal) {
            // Fail later: the protocol may react with a new request, while another request may be in progress now.
            scope.loop.turn().atEnd(() -> {
                if (!ended) {
                    response.fail(refusal);
                }
            });
        }
    }

    private void drain() {
        while (!waiting.isEmpty()
                && !bucketWait().startWaitIfNeeded(waiting.element().sinceNs, waiting.element().query)) {
            runFirst();
        }
    }

    /**
     * Runs all waiting requests now. They are admitted or refused by this node's last known state of the token buckets.
     */
    public void runAllNow() {
        while (!waiting.isEmpty()) {
            bucketWait().cancel();
            runFirst();
        }
    }

    private void runFirst() {
        Waiting first = waiting.remove();
        charge(-first.bytes);
        first.run.run();
    }

    private void charge(long bytes) {
        chargedBytes += bytes;
        scope.peer.inflow().charge(bytes);
    }

    /**
     * Runs the waiting requests, since the session ends; their refusals are not reported. On a single node, replies
     * never wait here, so a cluster must not lose them by the wait.
     */
    public void end() {
        ended = true;
        runAllNow();
    }
}
