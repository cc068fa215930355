package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.frame.Nack;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.api.command.TimeoutState;

/**
 * Applies the ack timeouts that gateways report to the consumers of one subscription (ADR 0296). A consumer that has
 * <em>timed out</em> has no credit and no sticky keys, and a working standby replaces it as the active consumer. It
 * <em>recovers</em> when its gateway reports that, or when another connection resumes it.
 *
 * <p>The state is {@link Subscriber#timedOut()}, so an instance is only a view of the subscription.
 */
public final class TimedOutConsumers {
    /**
     * Before {@link FormatFeature#TIMED_OUT_CONSUMERS}, a timeout always counts as a failure after this many
     * deliveries.
     */
    private static final int MAX_EXCUSED_DELIVERIES = 10;

    private final SubscriptionParts parts;
    private final SubscriptionConsumers consumers;

    TimedOutConsumers(SubscriptionParts parts, SubscriptionConsumers consumers) {
        this.parts = parts;
        this.consumers = consumers;
    }

    private boolean isEnabled() {
        return parts.context().shard().has(FormatFeature.TIMED_OUT_CONSUMERS);
    }

    /**
     * Requeues a message whose ack timeout has passed, and moves its consumer behind the other ready consumers.
     *
     * @param again whether the client has settled nothing since its previous timeout. It has then probably never
     *     started this message or a later one, so all its messages are requeued without a failure
     * @return the number of requeued messages, which includes later messages with the same message key; 0 if the tag is
     *     no longer checked out
     */
    public long requeueLate(Subscriber subscriber, long tag, boolean again) {
        int deliveryCount = subscriber.deliveriesOf(tag);
        if (deliveryCount == 0) {
            return 0;
        }
        consumers.unmarkReady(subscriber);
        long count;
        if (again && isEnabled()) {
            count = releaseAll(subscriber);
        } else {
            boolean excused = again && consumers.count() > 1 && deliveryCount <= MAX_EXCUSED_DELIVERIES;
            Outcome outcome = excused ? Outcome.RELEASE : Outcome.REQUEUE;
            count = consumers.settle(subscriber, new Settlement(outcome, Nack.QUEUE_BACKOFF, tag, tag));
        }
        consumers.update(subscriber);
        return count;
    }

    /**
     * Applies the state that the consumer's gateway reports. If a silent consumer has messages that its successor in
     * the active role or for its keys would have to wait for, requeues them without a failure.
     *
     * @return the number of requeued messages
     */
    public long setState(Subscriber subscriber, TimeoutState state) {
        boolean timedOut = state != TimeoutState.NONE;
        if (timedOut != subscriber.timedOut && isEnabled()) {
            subscriber.timedOut = timedOut;
            consumers.timedOutChanged(subscriber);
        }
        return state == TimeoutState.SILENT && subscriber.timedOut && blocksSuccessor(subscriber)
                ? releaseAll(subscriber)
                : 0;
    }

    private boolean blocksSuccessor(Subscriber subscriber) {
        return subscriber.unackedMessages() > 0
                && (subscriber.hasStickyKeys || parts.totals().order().consumerMode() != ConsumerMode.SHARED)
                && consumers.all().stream().anyMatch(each -> each.attached() && !each.stopped && !each.timedOut);
    }

    private long releaseAll(Subscriber subscriber) {
        return consumers.settle(
                subscriber, new Settlement(Outcome.RELEASE, /* delayMs= */ 0, /* firstTag= */ 1, subscriber.lastTag()));
    }

    /** Lets all consumers recover, because their queue no longer has an ack timeout. */
    void recoverAll() {
        consumers.all().stream().filter(Subscriber::timedOut).forEach(each -> setState(each, TimeoutState.NONE));
    }
}
