package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.MessageList;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunFinder;
import io.sluice.queuegroups.machine.store.Ttl;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@code ttlMs} of a stream with {@code keepUnacked}: its durable subscriptions skip the expired messages,
 * which stay for the retention. The subscription with the lowest {@linkplain RetentionFloors floor} is always due
 * first. This class has no state of its own.
 */
final class SubscriptionTtl {
    /** Expiry is due only at multiples of this time, so a stalled subscription causes few ticks. */
    private static final long STEP_MS = 1_000;

    private SubscriptionTtl() {}

    /** Returns the oldest run that a durable subscription needs; null if there is none, or no TTL applies. */
    private static @Nullable Run oldestHeld(TopicMessageList list) {
        long floor = list.extras.lowestSubscriptionFloor();
        return floor < list.ready.end()
                        && list.retains()
                        && list.definition().options().get(QueueOption.TTL_MS) > 0
                        && list.context.shard().has(FormatFeature.HELD_STREAM_OPTIONS)
                ? new RunFinder(list.ready).at(Math.max(floor, list.ready.headPosition()))
                : null;
    }

    private static long expiryMs(TopicMessageList list, Run run) {
        QueueDefinition stream = list.definition();
        return new Ttl(
                        stream.options().get(QueueOption.TTL_MS),
                        Ttl.UNCHANGED,
                        stream.ttl().pause())
                .queueExpiryMs(MessageList.enteredMs(run));
    }

    static long nextDueMs(TopicMessageList list) {
        Run oldest = oldestHeld(list);
        long expiryMs = oldest == null ? Run.NEVER : expiryMs(list, oldest);
        return expiryMs > Run.NEVER - STEP_MS ? Run.NEVER : Math.ceilDiv(expiryMs, STEP_MS) * STEP_MS;
    }

    /** Moves subscriptions past the expired messages, as far as the budget allows. */
    static void tick(TopicMessageList list, TopicSubscriptions subscriptions, WorkBudget budget) {
        long nowMs = list.context.nowMs();
        for (Run oldest = oldestHeld(list); oldest != null; oldest = oldestHeld(list)) {
            long expiryMs = expiryMs(list, oldest);
            if (expiryMs > nowMs) {
                return;
            }
            // The run's lifetime includes the time that lockouts have given back.
            long firstAlive = list.ready.positionAt(nowMs - (expiryMs - MessageList.enteredMs(oldest)) + 1);
            long end = Math.min(
                    Math.max(firstAlive, oldest.endPosition()),
                    list.ready.stable().end());
            if (end <= list.extras.lowestSubscriptionFloor() || !budget.take(1)) {
                return;
            }
            TopicSubscription slowest = subscriptions.get(list.extras.slowestSubscriptionId());
            long count = subscriptions.offsetAcks().ackBefore(slowest, end);
            slowest.countExpired(count);
            list.totals.countDropped(count, DropReason.EXPIRED);
            subscriptions.floors().update(slowest);
            if (!slowest.isDormant()) {
                subscriptions.scheduleDispatch(slowest);
            }
        }
    }
}
