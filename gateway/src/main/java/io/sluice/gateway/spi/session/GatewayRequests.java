package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.Timers;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs an adapter's requests to the gateway for one connection, and retries those that are throttled or fail during a
 * leader election. The client cannot do that, because protocols such as AMQP and MQTT have no response that means "try
 * again". A request is retried for up to {@link Hold#MAX_MS} because of a rate limit, and for 20 s for other causes.
 */
public final class GatewayRequests {
    private static final long RETRY_PERIOD_NS = TimeUnit.SECONDS.toNanos(20);
    private static final int MIN_RETRY_MS = 100;

    private final ClientConnection core;
    private final Timers timers;

    private boolean ended;

    GatewayRequests(ClientConnection core, Timers timers) {
        this.core = core;
        this.timers = timers;
    }

    /**
     * Runs a request with retries. The future completes during the gateway's response, before any event that results
     * from the request.
     */
    public <T> Future<T> ask(Function<Operations, Future<T>> request) {
        return withRetries(() -> askOnce(request), timers.nowNs(), 0);
    }

    /** Runs an administrative change with retries. A refused verdict fails the future with a {@link Refusal}. */
    public Future<Void> administer(Supplier<Future<Verdict>> change) {
        return withRetries(() -> change.get().compose(GatewayRequests::admitted), timers.nowNs(), 0);
    }

    private static Future<Void> admitted(Verdict verdict) {
        return verdict instanceof Verdict.Refused refused
                ? Future.failedFuture(Refusal.of(refused))
                : Future.succeededFuture();
    }

    /** Runs a request without retries. Use it if later requests must not overtake this one. */
    public <T> Future<T> askOnce(Function<Operations, Future<T>> request) {
        if (ended) {
            return closed();
        }
        Promise<T> response = Promise.promise();
        core.ask(request).onComplete(result -> {
            if (!ended) {
                response.handle(result);
            }
        });
        return response.future();
    }

    /**
     * Sends a reply straight to the connection that has this address, as with RabbitMQ's direct reply-to. Completes
     * when that connection has received it, or has ended.
     */
    public Future<Void> reply(String address, ByteBuffer message) {
        return askOnce(session -> session.reply(address, message, true));
    }

    /**
     * Runs an attempt, and retries it after a retryable refusal.
     *
     * @param sinceNs the time of the first attempt
     * @param heldMs how long the request has waited for rate limits since then
     */
    private <T> Future<T> withRetries(Supplier<Future<T>> attempt, long sinceNs, long heldMs) {
        if (ended) {
            return closed();
        }
        return attempt.get().recover(cause -> {
            if (cause instanceof Refusal refusal
                    && refusal.code.retryable()
                    && heldMs < Hold.MAX_MS
                    && (refusal.ofRate || timers.nowNs() - sinceNs < RETRY_PERIOD_NS + heldMs * 1_000_000)) {
                long pauseMs = Math.max(MIN_RETRY_MS, refusal.retryAfterMs);
                Promise<Void> waited = Promise.promise();
                timers.after(pauseMs, waited::complete);
                return waited.future()
                        .compose(due -> withRetries(attempt, sinceNs, heldMs + (refusal.ofRate ? pauseMs : 0)));
            }
            return Future.failedFuture(cause);
        });
    }

    /** Ends the requests. Responses that arrive later are ignored. */
    void end() {
        ended = true;
    }

    private static <T> Future<T> closed() {
        return Future.failedFuture(new Refusal(ErrorCode.UNAVAILABLE, "the connection is closed", 0));
    }
}
