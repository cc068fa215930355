package io.sluice.gateway.api;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Timers;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import it.unimi.dsi.fastutil.ints.Int2ObjectOpenHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns the requests of one connection into futures. AMQP and MQTT have no answer "try again", so requests that are
 * throttled or meet an election are repeated for a while.
 */
public final class GatewayRequests {
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(20);
    private static final int LEAST_RETRY_MS = 100;

    private final ClientConnection core;
    private final Timers timers;
    private final Int2ObjectOpenHashMap<Promise<Frame>> open = new Int2ObjectOpenHashMap<>(2);
    private int lastId;
    private boolean ended;

    public GatewayRequests(ClientConnection core, Timers timers) {
        this.core = core;
        this.timers = timers;
    }

    public int nextId() {
        lastId = lastId % Integer.MAX_VALUE + 1;
        return lastId;
    }

    /** The future completes during the gateway's answer, before any frame that follows it. */
    public <T> Future<T> ask(Class<T> answer, IntFunction<Frame> request) {
        return patiently(() -> send(nextId(), request), timers.nowNs()).map(answer::cast);
    }

    /** For a request that must not fall behind later ones, as a repeated one would. */
    public Future<Frame> askOnce(IntFunction<Frame> request) {
        return ended ? closed() : send(nextId(), request);
    }

    /** For a request that is either refused at once, or never answered. */
    public @Nullable GatewayRefusal tell(IntFunction<Frame> request) {
        int id = nextId();
        Future<Frame> outcome = send(id, request);
        open.remove(id);
        return outcome.cause() instanceof GatewayRefusal refusal ? refusal : null;
    }

    public Future<Void> administer(Supplier<Future<Verdict>> change) {
        return patiently(() -> change.get().compose(GatewayRequests::admitted), timers.nowNs());
    }

    private static Future<Void> admitted(Verdict verdict) {
        return verdict instanceof Verdict.Refused refused
                ? Future.failedFuture(new GatewayRefusal(refused.code(), refused.message(), refused.retryAfterMs()))
                : Future.succeededFuture();
    }

    private Future<Frame> send(int id, IntFunction<Frame> request) {
        Promise<Frame> promise = Promise.promise();
        open.put(id, promise);
        core.accept(request.apply(id));
        return promise.future();
    }

    private <T> Future<T> patiently(Supplier<Future<T>> attempt, long sinceNs) {
        if (ended) {
            return closed();
        }
        return attempt.get().recover(cause -> {
            if (cause instanceof GatewayRefusal refusal
                    && refusal.code.retryable()
                    && timers.nowNs() - sinceNs < PATIENCE_NS) {
                Promise<Void> waited = Promise.promise();
                timers.after(Math.max(LEAST_RETRY_MS, refusal.retryAfterMs), waited::complete);
                return waited.future().compose(due -> patiently(attempt, sinceNs));
            }
            return Future.failedFuture(cause);
        });
    }

    public void answered(int id, Frame answer) {
        Promise<Frame> promise = open.remove(id);
        if (promise != null && answer instanceof Failure failure) {
            promise.fail(new GatewayRefusal(failure.code(), failure.message(), failure.retryAfterMs()));
        } else if (promise != null) {
            promise.complete(answer);
        }
    }

    public void end() {
        ended = true;
    }

    /** As {@link #end}, and answers that are still on their way are ignored. */
    public void abandon() {
        end();
        open.clear();
    }

    private static <T> Future<T> closed() {
        return Future.failedFuture(new GatewayRefusal(ErrorCode.UNAVAILABLE, "the connection is closed", 0));
    }
}
