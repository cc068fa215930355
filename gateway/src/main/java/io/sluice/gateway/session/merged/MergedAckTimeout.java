package io.sluice.gateway.session.merged;

import io.sluice.gateway.session.consumer.AckTimeout;
import io.sluice.gateway.session.consumer.ClientConsumer;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Ranges;
import io.sluice.queuegroups.api.ShardEvent.AckOverdue;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.TimeOutCommand;
import io.sluice.queuegroups.api.command.TimeoutState;

/**
 * Connects a {@link MergedConsumer} to its {@link AckTimeout}: selects the client's oldest unacked message, and
 * requeues it when it expires. The partitions cannot select the message. Each has an oldest message of its own, which
 * the client may not have started.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MergedAckTimeout implements AckTimeout.Owner {
    final AckTimeout timeout;

    private final MergedTags tags;
    private final MergedSettlements settlements;
    private final MergedParts parts;
    private final MergedConsumer consumer;

    MergedAckTimeout(
            SessionScope scope,
            QueueRef home,
            MergedTags tags,
            MergedSettlements settlements,
            MergedParts parts,
            MergedConsumer consumer) {
        this.tags = tags;
        this.settlements = settlements;
        this.parts = parts;
        this.consumer = consumer;
        this.timeout = new AckTimeout(scope, home, this);
    }

    /** Lets the timer watch the oldest unacked message. Call it whenever the unacked messages have changed. */
    void watchOldest() {
        MergedTags.TagRange oldest = tags.oldest();
        timeout.timer.watch(oldest == null ? 0 : oldest.first());
    }

    /** Records that the client has settled these tags. Call it before {@link #watchOldest}. */
    void onSettled(Ranges ranges) {
        for (int i = 0; i < ranges.count(); i++) {
            timeout.timer.settled(ranges.first(i), ranges.last(i));
        }
    }

    /**
     * Applies a shard's notice that the oldest message of a part is overdue: enforces the timeout for the client's
     * oldest message, whichever partition it is from. That message expires only when it has been the oldest for the
     * whole timeout. If the notice names an uncounted tag (see {@link MergedTags}) of an adopted consumer, requeues
     * that message at once instead.
     *
     * @param adopted whether the consumer began before the queue had partitions
     */
    void onOverdue(ConsumerPart part, AckOverdue overdue, boolean adopted) {
        // For some messages from before the queue had partitions, only their shard can tell whether they are unacked.
        long uncounted = adopted ? tags.uncountedTag(part, overdue.tag()) : 0;
        if (uncounted > 0) {
            requeueExpired(uncounted, ReturnReason.NONE, false);
        } else if (isActive()) {
            timeout.timer.enforce(overdue.timeoutMs());
        }
    }

    @Override
    public int handle() {
        return consumer.handle();
    }

    @Override
    public SubscriptionSpec spec() {
        return consumer.spec();
    }

    @Override
    public boolean ordersByKey() {
        return settlements.ordersByKey;
    }

    @Override
    public void requeueExpired(long tag, ReturnReason reason, boolean mayClose) {
        if (!isActive()) {
            return;
        }
        boolean lostOthers = reason == ReturnReason.TIMED_OUT_AGAIN && timeout.recovery.isTimedOut()
                ? settlements.releaseAll() > 1
                : settlements.requeueAsFailed(tag, reason);
        if (lostOthers && mayClose) {
            consumer.endAndNotify(ErrorCode.UNAVAILABLE, TimeOutCommand.CLOSED);
        } else {
            consumer.tagsChanged();
        }
    }

    /** Sends every partition a frame with the state. That frame recalls the deliveries that wait in the gateway. */
    @Override
    public void report(TimeoutState state) {
        for (ConsumerPart part : parts.all()) {
            if (part.session.isActive()) {
                part.session.batcher().setTimeoutState(state);
                part.session.settlements().recall();
                part.session.settlements().endFrame();
            }
        }
    }

    private boolean isActive() {
        return consumer.state() == ClientConsumer.State.ACTIVE;
    }

    void close() {
        timeout.close();
    }
}
