package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.machine.subscription.OldestUnacked;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The backlog of one queue, or of one named subscription. Immutable.
 *
 * @param subscription the statistics of the subscription; null for a queue
 * @param ready the number of messages that can be delivered now
 * @param consumed the number of messages that clients have finished processing
 * @param parked whether the backlog is expected, for example because the queue is paused or collects dead letters
 * @param paused whether the queue or subscription is paused. For a queue with named subscriptions, it is false
 * @param ackTimeoutMs the queue's ack timeout, or 0
 * @param oldestUnacked one for each consumer with unacked messages. A queue has those of its unnamed subscriptions
 */
public record ConsumerBacklog(
        @Nullable SubscriptionStats subscription,
        long ready,
        int consumers,
        long unacked,
        long consumed,
        boolean parked,
        boolean paused,
        long ackTimeoutMs,
        List<OldestUnacked> oldestUnacked) {
    /** Returns the name of the subscription, or an empty string for a queue. */
    public String name() {
        return subscription == null ? "" : subscription.name();
    }
}
