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
 * Times the waits of one client. A wait ends when its whole timeout has passed without progress, and without the server
 * holding this client back (docs/adr/0247). Safe for any thread.
 */
final class WaitTimer {
    /** Without progress, a wait ends after this time even if it is held back. */
    static final long MAX_HOLD_MS = 3_600_000;

    /** Nothing tells a hung handler from one that awaits a held publish, so its wait ends after so many timeouts. */
    private static final int MAX_HANDLER_TIMEOUTS = 10;

    private static final long STEP_MS = 250;
    private static final Pattern RATE = Pattern.compile("limit '([a-z]+\\.[a-zA-Z]*erSecond)'");

    /** What a wait is for. A rate of deliveries holds no confirm back. */
    enum Awaited {
        RESPONSE,
        DELIVERY,
        /** The program's work on a message. A hold concerns it only while a publish has no outcome. */
        HANDLER,
        /** No hold prolongs it. */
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

    /** The server holds this client back, for so long or a moment more. Call it on the event loop. */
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

    private static Hold later(Hold known, Hold heard) {
        return known.untilMs > heard.untilMs ? known : heard;
    }

    /** A refusal is a hold if it names a rate. Others, as for a full disk, may never pass. */
    void refused(String message, long retryAfterMs) {
        Matcher rate = RATE.matcher(message);
        if (retryAfterMs > 0 && rate.find()) {
            held(rate.group(1), "", retryAfterMs);
        }
    }

    /** Nobody holds a client back that has no connection. */
    void disconnected() {
        responses = new Hold("", Math.min(responses.untilMs, nowMs()));
        deliveries = new Hold("", Math.min(deliveries.untilMs, nowMs()));
    }

    /** The number of an outbox's messages without an outcome has changed. */
    void pendingChanged(int beforeCount, int afterCount) {
        if ((beforeCount == 0) != (afterCount == 0)) {
            busyOutboxCount.addAndGet(afterCount == 0 ? -1 : 1);
        }
    }

    boolean isHeld() {
        return responses.untilMs > nowMs();
    }

    boolean areDeliveriesHeld() {
        return deliveries.untilMs > nowMs();
    }

    /** For the end of an error's text: what has held this client back within so many ms, or an empty text. */
    String explain(long withinMs) {
        Hold hold = responses;
        return hold.reason.isEmpty() || hold.untilMs <= nowMs() - withinMs
                ? ""
                : "; this client was held back by " + hold.reason;
    }

    /** A wait that begins now. @param progressMs when its work last got on, by {@link #nowMs} */
    Wait begin(long timeoutMs, Awaited awaited, LongSupplier progressMs) {
        return new Wait(Math.min(timeoutMs, Long.MAX_VALUE / 4), awaited, progressMs);
    }

    /** The same for work without steps. */
    Wait begin(long timeoutMs, Awaited awaited) {
        return begin(timeoutMs, awaited, () -> Long.MIN_VALUE);
    }

    /** As {@link Wait#limit}, for a response. */
    <T> CompletableFuture<T> limit(CompletableFuture<T> future, long timeoutMs) {
        return begin(timeoutMs, Awaited.RESPONSE).limit(future);
    }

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

        /** How long to wait before asking again; 0 when the time is over. */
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

        /** Completes as the future does, or fails with a {@link TimeoutException}. The future stays as it is. */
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
