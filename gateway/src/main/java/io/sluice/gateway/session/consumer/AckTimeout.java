package io.sluice.gateway.session.consumer;

import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.session.scope.SessionScope.TimedOut;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.ConsumerControl.AckTiming;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.session.AckTimer;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Ranges;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.TimeoutState;

/**
 * Enforces {@code ackTimeoutMs} for one consumer of a client, whose {@link Owner} selects the message to time. A shard
 * only reports that its own oldest unacked message is overdue, and that report never comes later than the client's
 * timeout. The report contains the timeout, so the gateway need not look up the option, which a policy may set. No
 * message expires without such a report, unless the consumer has a timeout of its own.
 *
 * <p>A client with {@link Features#OVERDUE_ACKS} is first asked to requeue the message itself. Only the client can tell
 * whether the application has started on the message, and it then also learns which message it has lost.
 *
 * <p>The <em>grace</em> here is a limited time after a timeout in which no further message expires, since the client
 * may still be working on the late one; see {@link AckTimer}. It is not the grace period of a detached consumer.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class AckTimeout implements AckTiming {
    /** How long a client gets to requeue an overdue message before the gateway does so. */
    static final int RESPONSE_WAIT_MS = 2_000;

    /**
     * The same for a client that has settled nothing since its last timeout. Such a client is probably frozen, and
     * starts no message. Its connection usually ends sooner, for lack of heartbeats.
     */
    static final int FROZEN_WAIT_MS = 60_000;

    public final AckTimer timer;
    public final TimeoutRecovery recovery;

    private final SessionScope scope;
    private final QueueRef queue;
    private final Owner owner;
    /**
     * The highest tag that the protocol has written to the client; the maximum if the protocol does not report that.
     */
    private long writtenTag = Long.MAX_VALUE;

    /** The value of {@link #writtenTag} when the consumer last timed out. */
    private long writtenTagAtTimeout = Long.MAX_VALUE;

    private boolean everTimedOut;

    /** The consumer whose messages are timed. */
    public interface Owner {
        int handle();

        SubscriptionSpec spec();

        boolean ordersByKey();

        /**
         * Requeues the message, and lets the timer watch the next one. With {@link ReturnReason#TIMED_OUT_AGAIN}, a
         * consumer that has timed out loses all its messages.
         *
         * @param reason the return reason to log
         * @param mayClose whether to close the consumer if later messages of the same message key are requeued too
         */
        void requeueExpired(long tag, ReturnReason reason, boolean mayClose);

        /** Reports to the consumer's shards that it has timed out or recovered. */
        void report(TimeoutState state);
    }

    /**
     * Creates the timeout. If {@link SessionScope#lastTimeout} is for this queue, continues its grace and clears that
     * field.
     */
    public AckTimeout(SessionScope scope, QueueRef queue, Owner owner) {
        this.scope = scope;
        this.queue = queue;
        this.owner = owner;
        this.timer = new AckTimer(scope.loop.timers(), this::msSinceHeld, this::onExpired);
        this.recovery = new TimeoutRecovery(scope, queue, this::report);
        TimedOut lastTimeout = scope.lastTimeout;
        if (lastTimeout != null && lastTimeout.address().equals(queue.address())) {
            scope.lastTimeout = null;
            timer.inheritGrace(lastTimeout.timer());
        }
    }

    /** Continues with the settings of the consumer that this one replaces because its queue now has partitions. */
    public void inheritSettings(AckTimeout earlier) {
        writtenTag = earlier.writtenTag;
        timer.setOwnTimeout(earlier.timer.ownTimeoutMs());
    }

    private void report(TimeoutState state) {
        if (state == TimeoutState.NONE) {
            timer.spareFollowers();
        } else {
            writtenTagAtTimeout = writtenTag;
        }
        owner.report(state);
    }

    @Override
    public boolean isRetry(long tag) {
        return !recovery.isTimedOut() && tag > writtenTagAtTimeout;
    }

    @Override
    public void timedOut(long timeoutMs, long graceMs) {
        timer.shareGrace(graceMs);
        recovery.scheduleRetry(timeoutMs);
    }

    @Override
    public boolean isTimedOut() {
        return recovery.isTimedOut();
    }

    @Override
    public boolean hasEverTimedOut() {
        return everTimedOut;
    }

    @Override
    public void setBlocked(boolean blocked) {
        recovery.setBlocked(blocked);
    }

    /** Interprets an ACK or NACK as a timeout or as a recovery. Call it before the settlement is passed on. */
    public void onSettling(Outcome outcome, ReturnReason reason, Ranges tags) {
        recovery.onSettling(outcome, reason, tags, writtenTag);
    }

    /** Stops all timers. */
    public void close() {
        timer.watch(0);
        recovery.close();
    }

    @Override
    public void setTimeout(long ms) {
        timer.setOwnTimeout(ms);
    }

    @Override
    public void written(long tag) {
        if (writtenTag < timer.tag() && timer.tag() <= tag) {
            timer.restart();
        }
        writtenTag = writtenTag == Long.MAX_VALUE ? tag : Math.max(writtenTag, tag);
    }

    /** Returns how long ago the node last delayed the client; 0 while the timed message has not been written yet. */
    private long msSinceHeld() {
        return timer.tag() > writtenTag ? 0 : scope.connection.msSinceHeldBack();
    }

    /**
     * Asks the client to requeue the expired message. If the client cannot be asked, or was asked for this tag before,
     * requeues the message here and begins the grace. With order by message key, that may also close the consumer, if
     * its client subscribes again by itself and its subscription survives that.
     */
    private void onExpired(long tag) {
        if (scope.clientHas(Features.OVERDUE_ACKS) && recovery.notifiedTag() != tag) {
            recovery.onNotified(tag, timer.timeoutMs());
            timer.expireAgainIn(timer.isSilent() ? FROZEN_WAIT_MS : RESPONSE_WAIT_MS);
            // No job has ended for two timeouts, so every started one is late. A successor may be waiting for them.
            // With order by key, the client does not respond for the tags that were requeued behind another one.
            if (recovery.isTimedOut() && !owner.ordersByKey()) {
                timer.expireFollowers();
            }
            scope.link.ackOverdue(owner.handle(), tag);
            return;
        }
        // A message that the client was never sent must not count as failed.
        boolean again = recovery.isTimedOut() || tag > writtenTag || (timer.isSilent() && !isRetry(tag));
        ReturnReason reason = again ? ReturnReason.TIMED_OUT_AGAIN : ReturnReason.TIMED_OUT;
        long timeoutMs = timer.timeoutMs();
        recovery.timeOut(TimeoutState.SILENT);
        timer.beginGrace(owner.ordersByKey());
        // A client that can resume also subscribes again when its consumer is closed, and drops its prefetched
        // messages.
        boolean mayClose = owner.ordersByKey()
                && scope.protocolHas(Trait.RESUMABLE)
                && scope.clientHas(Features.SETTLED)
                && PartitionedQueue.allowsRestart(scope, queue, owner.spec());
        if (mayClose) {
            scope.lastTimeout = new TimedOut(queue.address(), timer);
        }
        everTimedOut = true;
        owner.requeueExpired(tag, reason, mayClose);
        if (recovery.isTimedOut()) {
            // A shard that has requeued the other messages for a successor sends no notice. They must leave the quota.
            timer.enforce(timeoutMs);
        }
    }
}
