package io.sluice.gateway.session.consumer;

import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.session.AckTimer;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Ranges;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.TimeoutState;
import java.util.function.Consumer;

/**
 * Decides whether one consumer of a client has timed out, and when it has recovered (ADR 0296). It recovers when its
 * application settles a message. Settlements that a client library or an adapter makes by itself do not count.
 *
 * <p>A client with {@link Features#OVERDUE_ACKS} sets its prefetch to 0 while no handler is free. It also recovers when
 * it raises the prefetch again, since it may have nothing left to settle. If it has a free handler, it gets a
 * <em>retry</em>: it recovers after a pause, so that one hung job does not stop its other handlers for ever.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class TimeoutRecovery {
    /** Each retry without a settlement in between waits this many times as long as the one before. */
    private static final int PAUSE_FACTOR = 4;

    private static final int MAX_PAUSE_TIMEOUTS = AckTimer.GRACE_TIMEOUTS * PAUSE_FACTOR * PAUSE_FACTOR;

    /** A scheduled task cannot be cancelled, so a longer delay would keep a closed connection in memory. */
    private static final int STEP_MS = 1_000;

    private static final long NO_RETRY = Long.MAX_VALUE;

    private final SessionScope scope;
    private final QueueRef queue;
    private final Consumer<TimeoutState> report;
    private TimeoutState state = TimeoutState.NONE;
    /** The tag of the last overdue message that the client was notified of. */
    private long notifiedTag;
    /** The timeout of that message while the client has not responded; otherwise 0. */
    private long unansweredTimeoutMs;

    private boolean prefetchIsZero;
    private int pauseTimeouts = AckTimer.GRACE_TIMEOUTS;
    private long retryMs = NO_RETRY;
    private boolean armed;

    /** @param report passes a state on to the consumer's shards */
    TimeoutRecovery(SessionScope scope, QueueRef queue, Consumer<TimeoutState> report) {
        this.scope = scope;
        this.queue = queue;
        this.report = report;
    }

    public boolean isTimedOut() {
        return state != TimeoutState.NONE;
    }

    long notifiedTag() {
        return notifiedTag;
    }

    /** Records that the client is being asked to requeue an overdue message. */
    void onNotified(long tag, long timeoutMs) {
        notifiedTag = tag;
        unansweredTimeoutMs = timeoutMs;
    }

    /** Marks the consumer as timed out, and tells its tenant. Call it before the late message is requeued. */
    void timeOut(TimeoutState newState) {
        if (!isTimedOut()) {
            scope.loop.node().meters().recordAckTimeout(scope.principal, queue.address());
        }
        enter(newState);
    }

    /** Changes the state without an event, because another consumer of the client has timed out or recovered. */
    void setBlocked(boolean blocked) {
        if (blocked) {
            enter(isTimedOut() ? state : TimeoutState.RESPONSIVE);
        } else {
            recover();
        }
    }

    private void enter(TimeoutState newState) {
        if (scope.clusterAllows(FormatFeature.TIMED_OUT_CONSUMERS)) {
            state = newState;
            retryMs = NO_RETRY;
            report.accept(newState);
        }
    }

    /**
     * Interprets an ACK or NACK. Call it before the settlement is passed on.
     *
     * @param writtenTag the highest tag that the client was sent
     */
    void onSettling(Outcome outcome, ReturnReason reason, Ranges tags, long writtenTag) {
        if (reason.isTimeout()) {
            timeOut(TimeoutState.SILENT);
            return;
        }
        boolean namesNotified = (unansweredTimeoutMs > 0 || isTimedOut()) && contains(tags, notifiedTag);
        long timeoutMs = namesNotified ? unansweredTimeoutMs : 0;
        unansweredTimeoutMs = namesNotified ? 0 : unansweredTimeoutMs;
        if (reason == ReturnReason.POSTPONED || tags.count() == 0) {
            return;
        }
        // A client that was frozen and now has a free handler has finished the job, whoever sends this NACK.
        if (timeoutMs > 0 && outcome.requeues() && (state != TimeoutState.SILENT || prefetchIsZero)) {
            timeOut(TimeoutState.RESPONSIVE);
            scheduleRetry(timeoutMs);
        } else if (outcome != Outcome.RELEASE
                || (scope.clientHas(Features.OVERDUE_ACKS) ? namesNotified : tags.first(0) <= writtenTag)) {
            onProgress();
        }
    }

    private static boolean contains(Ranges tags, long tag) {
        for (int i = 0; i < tags.count(); i++) {
            if (tags.first(i) <= tag && tag <= tags.last(i)) {
                return true;
            }
        }
        return false;
    }

    /** Records that the application settles a message, whether or not the consumer still has that message. */
    public void onProgress() {
        pauseTimeouts = AckTimer.GRACE_TIMEOUTS;
        recover();
    }

    /** Records the prefetch count that the client requests. */
    public void onPrefetch(int count) {
        if (prefetchIsZero && count > 0) {
            recover();
        }
        prefetchIsZero = count == 0 && scope.clientHas(Features.OVERDUE_ACKS);
    }

    private void recover() {
        if (isTimedOut()) {
            state = TimeoutState.NONE;
            retryMs = NO_RETRY;
            report.accept(state);
        }
    }

    /** Lets a consumer that has timed out recover after a pause, unless its client has no free handler then. */
    void scheduleRetry(long timeoutMs) {
        if (isTimedOut()) {
            retryMs = nowMs() + pauseTimeouts * timeoutMs;
            awaitRetry();
        }
    }

    private void awaitRetry() {
        if (!armed && retryMs != NO_RETRY) {
            armed = true;
            scope.loop.timers().after(Math.max(1, Math.min(STEP_MS, retryMs - nowMs())), this::retryIfDue);
        }
    }

    private void retryIfDue() {
        armed = false;
        if (prefetchIsZero) {
            retryMs = NO_RETRY;
        } else if (retryMs <= nowMs()) {
            pauseTimeouts = Math.min(MAX_PAUSE_TIMEOUTS, PAUSE_FACTOR * pauseTimeouts);
            recover();
        }
        awaitRetry();
    }

    private long nowMs() {
        return Math.floorDiv(scope.loop.timers().nowNs(), 1_000_000);
    }

    /** Forgets the state without a report, because the consumer has ended or another instance takes over. */
    void close() {
        state = TimeoutState.NONE;
        retryMs = NO_RETRY;
    }
}
