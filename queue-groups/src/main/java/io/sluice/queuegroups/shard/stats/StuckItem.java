package io.sluice.queuegroups.shard.stats;

import io.sluice.queuegroups.api.ExcessRetention;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.SubscriptionStats;
import org.jspecify.annotations.Nullable;

/**
 * A queue or named subscription that an alert may have to name, because its messages do not flow. Immutable.
 *
 * @param queue the queue's statistics, without the messages that a stream only retains
 * @param subscription null for a queue
 * @param deferred empty for a subscription
 */
record StuckItem(
        Key key,
        long tenantId,
        QueueTraffic.Place place,
        QueueStats queue,
        @Nullable SubscriptionStats subscription,
        Signs signs,
        DeferredBacklog deferred) {
    /** The alarm for an old backlog fires at 15 minutes. */
    private static final long URGENT_AGE_MS = 10 * 60_000;

    /** @param subscription empty for a queue */
    record Key(long queueId, String subscription) {}

    /**
     * @param stuck whether it has a hung consumer, or messages wait and it is unattended or its oldest message is a
     *     minute old
     * @param unattended whether messages wait, and no client consumes or receives them
     * @param hungMs the longest time that a hung consumer has been without progress; 0 if no consumer is hung
     * @param paused whether messages wait while it is paused
     * @param excess what a subscription keeps beyond the retention of its stream
     */
    record Signs(
            boolean stuck, boolean unattended, long hungMs, boolean paused, Incidents recent, ExcessRetention excess) {
        static final Signs NONE = new Signs(
                /* stuck= */ false, /* unattended= */ false, /* hungMs= */ 0, /* paused= */ false, Incidents.NONE);

        Signs(boolean stuck, boolean unattended, long hungMs, boolean paused, Incidents recent) {
            this(stuck, unattended, hungMs, paused, recent, ExcessRetention.NONE);
        }

        /** Returns the signs of a reader that only keeps messages beyond the retention. */
        static Signs of(ExcessRetention excess) {
            return new Signs(NONE.stuck, NONE.unattended, NONE.hungMs, NONE.paused, NONE.recent, excess);
        }
    }

    /**
     * What happened to messages since five minutes passed without any of it.
     *
     * @param drops messages that expired or overflowed
     * @param rejections publishes that found the queue full
     */
    record Incidents(long deadLetters, long drops, long rejections) {
        static final Incidents NONE = new Incidents(0, 0, 0);

        Incidents plus(Incidents more) {
            return new Incidents(deadLetters + more.deadLetters, drops + more.drops, rejections + more.rejections);
        }
    }

    /** Whether an alert that names the item needs its series now or soon. */
    boolean isUrgent() {
        return isNeglected()
                || deferred.isLate()
                || signs.paused
                || signs.recent.drops > 0
                || signs.recent.rejections > 0;
    }

    /** Whether the item is urgent because of its consumers. A pause or a limit may be what its owner intends. */
    boolean isNeglected() {
        return signs.unattended
                || signs.excess.messages() > 0
                || signs.recent.deadLetters > 0
                || (signs.stuck && Math.max(oldestAgeMs(), signs.hungMs) >= URGENT_AGE_MS);
    }

    long oldestAgeMs() {
        return subscription == null ? queue.oldestAgeMs() : subscription.oldestAgeMs();
    }
}
