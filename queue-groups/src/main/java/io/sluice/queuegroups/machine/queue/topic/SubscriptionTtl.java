package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.MessageList;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunFinder;
import io.sluice.queuegroups.machine.store.Ttl;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@code ttlMs} of a stream with {@code keepUnacked}: its durable subscriptions skip the expired messages,
 * which stay for the retention. The subscription with the lowest {@linkplain RetentionFloors floor} is always due
 * first. Finding its message can read an index page, so only a tick does that, and stores the time of the next check in
 * {@link StreamExtras#ttlCheckMs}.
 */
final class SubscriptionTtl {
    private static final long MIN_PAUSE_MS = 1_000;

    /** A seek or a new subscription can go back to expired messages, and only the next check notices that. */
    private static final long MAX_PAUSE_MS = 60_000;

    private SubscriptionTtl() {}

    private static long ttlMs(TopicMessageList list) {
        return list.definition().options().get(QueueOption.TTL_MS);
    }

    private static boolean hasBacklog(TopicMessageList list) {
        return list.extras.lowestSubscriptionFloor() < list.ready.end()
                && list.retains()
                && ttlMs(list) > 0
                && list.context.shard().has(FormatFeature.HELD_STREAM_OPTIONS);
    }

    static long nextDueMs(TopicMessageList list) {
        return hasBacklog(list) ? Math.max(list.context.nowMs(), list.extras.ttlCheckMs) : Run.NEVER;
    }

    /** Moves subscriptions past the expired messages, as far as the budget allows. */
    static void tick(TopicMessageList list, TopicSubscriptions subscriptions, WorkBudget budget) {
        long nowMs = list.context.nowMs();
        if (nextDueMs(list) > nowMs) {
            return;
        }
        Ttl ttl = new Ttl(ttlMs(list), Ttl.UNCHANGED, list.definition().ttl().pause());
        long pauseMs = ttl.ms();
        for (Run oldest = oldestHeld(list); oldest != null; oldest = oldestHeld(list)) {
            long enteredMs = MessageList.enteredMs(oldest);
            long expiryMs = ttl.queueExpiryMs(enteredMs);
            // The run's lifetime includes the time that lockouts have given back.
            long firstAlive = expiryMs > nowMs
                    ? 0
                    : Math.max(oldest.endPosition(), list.ready.positionAt(nowMs - (expiryMs - enteredMs) + 1));
            long end = Math.min(firstAlive, list.ready.stable().end());
            if (end <= list.extras.lowestSubscriptionFloor()) {
                pauseMs = expiryMs - nowMs;
                break;
            } else if (loadsLastValues(list, subscriptions)) {
                break;
            } else if (!budget.take(1)) {
                return;
            }
            skipBefore(end, list, subscriptions);
        }
        list.extras.ttlCheckMs = nowMs + Math.clamp(pauseMs, MIN_PAUSE_MS, MAX_PAUSE_MS);
    }

    /** A consumer that reads a compacted stream from its start needs each key, however old its last value is. */
    private static boolean loadsLastValues(TopicMessageList list, TopicSubscriptions subscriptions) {
        return list.definition().compacts()
                && !subscriptions.get(list.extras.slowestSubscriptionId()).isUnused();
    }

    /** Returns the oldest run that a durable subscription needs, or null. */
    private static @Nullable Run oldestHeld(TopicMessageList list) {
        long position = Math.max(list.extras.lowestSubscriptionFloor(), list.ready.headPosition());
        return position < list.ready.end() ? new RunFinder(list.ready).at(position) : null;
    }

    private static void skipBefore(long end, TopicMessageList list, TopicSubscriptions subscriptions) {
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
