package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.UnreadMessages;
import io.sluice.queuegroups.machine.subscription.Subscription;

/** Computes the statistics of one {@link TopicSubscription}. A dormant subscription stays dormant. */
final class TopicSubscriptionStats {
    private TopicSubscriptionStats() {}

    static SubscriptionStats of(TopicSubscription subscription, TopicParts parts) {
        Subscription consumers = subscription.isDormant() ? null : subscription.subscription();
        TopicSubscriptionState state = subscription.state();
        UnreadMessages unread = subscription.unread();
        long oldestMs = Math.min(unread.oldestMs(), consumers == null ? Run.NEVER : consumers.oldestPublishedMs());
        long ackedCount = subscription.listCursor().ackedAheadCount();
        long ackedBytes = ackedCount == 0 ? 0 : (long) ((double) unread.bytes() * ackedCount / unread.messages());
        return new SubscriptionStats(
                subscription.name,
                subscription.match().filter(),
                state.durable(),
                state.paused(),
                consumers == null ? 0 : consumers.consumerCount(),
                unread.messages()
                        - ackedCount
                        + (consumers == null ? 0 : consumers.redeliveries().messages()),
                unread.bytes()
                        - ackedBytes
                        + (consumers == null ? 0 : consumers.redeliveries().bytes()),
                oldestMs == Run.NEVER ? 0 : parts.context().nowMs() - oldestMs,
                consumers == null ? 0 : consumers.unacked(),
                unread.missed() + state.expiredCount(),
                parts.topicTotals().definition().isStream() ? lowestUnackedOffset(subscription) : 0,
                subscription.match().selector().text(),
                subscription.tracksLeftCount() ? state.leftCount() + unread.missed() : 0,
                subscription.mode);
    }

    /** Returns the lowest offset of a stream that the subscription has not read or not settled. */
    static long lowestUnackedOffset(TopicSubscription subscription) {
        long[] lowest = {Math.max(subscription.listCursor().position(), subscription.list.ready.headPosition())};
        if (!subscription.isDormant()) {
            subscription.subscription().forEachRun(run -> lowest[0] = Math.min(lowest[0], run.position()));
        }
        return lowest[0];
    }
}
