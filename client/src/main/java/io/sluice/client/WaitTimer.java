package io.sluice.client;

import io.sluice.protocol.frame.Held;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Implements the timeouts of one client, so that they do not expire while the server deliberately delays the client.
 * The server announces each such delay, for example for a rate limit, as a <em>hold</em>, and renews it while it lasts
 * (docs/adr/0247).
 *
 * <p>A wait times out when its whole timeout has passed without progress and without a hold that applies to it. Holds
 * prolong a wait by at most {@link #MAX_HOLD_MS}. Safe for any thread.
 */
final class WaitTimer {
    /** The longest time by which holds can prolong a wait that makes no progress. */
    static final long MAX_HOLD_MS = 3_600_000;

    /**
     * A wait for a handler ends after this many timeouts, because a hung handler looks the same as one that waits for a
     * delayed publish.
     */
    private static final int MAX_HANDLER_TIMEOUTS = 10;

    private static final long STEP_MS = 250;
    private static final Pattern RATE = Pattern.compile("limit '([a-z]+\\.[a-zA-Z]*erSecond)'");

    /** What a wait is for, which determines the holds that prolong it. A limit on deliveries delays no confirm. */
    enum Awaited {
        RESPONSE,
        DELIVERY,
        /** The application's work on a message. A hold prolongs it only while a publish has no outcome. */
        HANDLER,
        /** Anything that no hold prolongs. */
        OTHER
    }

    private record Hold(String reason, long untilMs) {}

    private final LongSupplier clockNs;
    private final AtomicInteger busyOutboxCount = new AtomicInteger();
    private volatile Hold responses;
    private volatile Hold deliveries;

    WaitTimer(LongSupplier clockNs) {
        this.clockNs = clockNs;
        this.responses = new Hold("", Long.MIN_VALUE);
        this.deliveries = responses;
    }

    long nowMs() {
        return Math.floorDiv(clockNs.getAsLong(), 1_000_000);
    }

    /** Records a hold that lasts for {@code waitMs}, plus a margin. Must be called on the event loop. */
    void held(String limit, String scope, long waitMs) {
        String reason = !limit.contains(".")
                ? "the server's " + limit
                : "the limit " + limit + (scope.isEmpty() ? "" : " of the " + scope.replace(':', ' '));
        Hold hold = new Hold(reason, nowMs() + waitMs + Held.VALID_MS);
        if (limit.startsWith("deliver")) {
            deliveries = later(deliveries, hold);
        } else {
            responses = later(responses, hold);
        }
    }

    private static Hold later(Hold known, Hold received) {
        return known.untilMs > received.untilMs ? known : received;
    }

    /** Records a refusal as a hold if it names a rate limit. Other causes, such as a full disk, may never pass. */
    void refused(String message, long retryAfterMs) {
        Matcher rate = RATE.matcher(message);
        if (retryAfterMs > 0 && rate.find()) {
            held(rate.group(1), "", retryAfterMs);
        }
    }

    /** Ends all holds, because no server delays a client that has no connection. */
    void disconnected() {
        responses = new Hold("", Math.min(responses.untilMs, nowMs()));
        deliveries = new Hold("", Math.min(deliveries.untilMs, nowMs()));
    }

    /** Records a change in the number of a producer's messages that are neither confirmed nor rejected. */
    void pendingChanged(int beforeCount, int afterCount) {
        if ((beforeCount == 0) != (afterCount == 0)) {
            busyOutboxCount.addAndGet(afterCount == 0 ? -1 : 1);
        }
    }

    /** Returns whether the server is delaying this client's publishes or other requests now. */
    boolean isHeld() {
        return responses.untilMs > nowMs();
    }

    boolean areDeliveriesHeld() {
        return deliveries.untilMs > nowMs();
    }

    /** Returns a suffix for an error message that names the latest hold within this time, or an empty string. */
    String explain(long withinMs) {
        Hold hold = responses;
        return hold.reason.isEmpty() || hold.untilMs <= nowMs() - withinMs
                ? ""
                : "; this client was held back by " + hold.reason;
    }

    /**
     * Starts a wait.
     *
     * @param progressMs returns when the awaited work last made progress, by {@link #nowMs}
     */
    Wait begin(long timeoutMs, Awaited awaited, LongSupplier progressMs) {
        return new Wait(Math.min(timeoutMs, Long.MAX_VALUE / 4), awaited, progressMs);
    }

    /** Starts a wait for work that reports no progress. */
    Wait begin(long timeoutMs, Awaited awaited) {
        return begin(timeoutMs, awaited, () -> Long.MIN_VALUE);
    }

    /** As {@link Wait#limit}, for a response. */
    <T> CompletableFuture<T> limit(CompletableFuture<T> future, long timeoutMs) {
        return begin(timeoutMs, Awaited.RESPONSE).limit(future);
    }

    /** One running timeout. */
    final class Wait {
        private final long timeoutMs;
        private final Awaited awaited;
        private final LongSupplier progressMs;
        private final long beganMs = nowMs();
        private volatile long excusedUntilMs = beganMs;

        private Wait(long timeoutMs, Awaited awaited, LongSupplier progressMs) {
            this.timeoutMs = timeoutMs;
            this.awaited = awaited;
            this.progressMs = progressMs;
        }

        /**
         * Returns how long the caller should wait before it calls this method again, or 0 if the wait has timed out.
         */
        long stepMs() {
            long sinceMs = Math.max(beganMs, progressMs.getAsLong());
            long endMs = Math.max(sinceMs, Math.min(heldUntilMs(), sinceMs + MAX_HOLD_MS)) + timeoutMs;
            return Math.max(0, Math.min(STEP_MS, endMs - nowMs()));
        }

        private long heldUntilMs() {
            return switch (awaited) {
                case RESPONSE -> responses.untilMs;
                case DELIVERY -> Math.max(responses.untilMs, deliveries.untilMs);
                case HANDLER -> {
                    if (busyOutboxCount.get() > 0) {
                        excusedUntilMs = Math.max(excusedUntilMs, Math.min(nowMs(), responses.untilMs));
                    }
                    yield Math.min(excusedUntilMs, beganMs + (MAX_HANDLER_TIMEOUTS - 1) * timeoutMs);
                }
                case OTHER -> beganMs;
            };
        }

        /**
         * Returns a future that completes as the given one does, or fails with a {@link TimeoutException}. The given
         * future is not changed.
         */
        <T> CompletableFuture<T> limit(CompletableFuture<T> future) {
            CompletableFuture<T> limited = future.copy();
            watch(limited);
            return limited;
        }

        private void watch(CompletableFuture<?> limited) {
            if (limited.isDone()) {
                return;
            }
            long stepMs = stepMs();
            if (stepMs == 0) {
                limited.completeExceptionally(new TimeoutException("within " + timeoutMs + " ms" + explain(timeoutMs)));
            } else {
                CompletableFuture.delayedExecutor(stepMs, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> watch(limited));
            }
        }
    }
}
