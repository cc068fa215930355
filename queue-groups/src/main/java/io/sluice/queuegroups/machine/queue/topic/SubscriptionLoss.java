package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.messages.MessageLoad;
import io.sluice.queuegroups.machine.subscription.WaitingRun;
import org.jspecify.annotations.Nullable;

/**
 * Predicts how many messages a soft-deleted subscription would lose to the TTL or the limits when it is undeleted, for
 * {@link SoftDeletedSubscriptions#survey}. It changes no state. Each instance serves one prediction.
 */
final class SubscriptionLoss {
    /**
     * The maximum sum of the decode costs of the chunks to decode. In each further chunk with an expired message, all
     * messages count as expired.
     */
    private static final int MAX_DECODE_COST = 64;

    private final SoftDeletedSubscription softDeleted;
    private final QueueDefinition topic;
    private int decodeCostLeft = MAX_DECODE_COST;
    private long expiredCount;
    private long missingCount;

    SubscriptionLoss(SoftDeletedSubscription softDeleted, QueueDefinition topic) {
        this.softDeleted = softDeleted;
        this.topic = topic;
    }

    /**
     * Returns the greater of two estimates: the expired messages, and those over the limits. They are not added, since
     * both are usually the oldest messages. For a stream, it returns the number of offsets from the saved cursor to the
     * first message that is retained and within the TTL, including gaps, and the unacked messages beyond the TTL.
     *
     * @param list the list that the subscription would read, or null if it would get a new one
     */
    long count(@Nullable TopicMessageList list, long nowMs) {
        if (topic.isStream()) {
            return list == null ? 0 : skipped(list, nowMs);
        }
        return Math.max(expired(nowMs), overflowing(list));
    }

    private long skipped(TopicMessageList list, long nowMs) {
        long ttlMs = QueueSurvey.subscriptionTtlMs(topic.options());
        long firstAlive = ttlMs == 0 ? 0 : list.ready.positionAt(nowMs - ttlMs + 1);
        long unread = Math.max(list.ready.headPosition(), firstAlive) - softDeleted.cursor.position();
        long unacked = softDeleted.requeued.stream()
                .map(WaitingRun::run)
                .mapToLong(run -> Math.clamp(firstAlive - run.position(), 0, run.count()))
                .sum();
        return Math.max(0, unread) + unacked;
    }

    private long expired(long nowMs) {
        softDeleted.forEachRun(
                chunk -> {
                    boolean hasExpired = chunk.firstExpiryMs(topic.ttl()) <= nowMs;
                    decodeCostLeft -= hasExpired ? chunk.decodeCost() : 0;
                    expiredCount += hasExpired && decodeCostLeft < 0 ? chunk.messages() : 0;
                    return hasExpired && decodeCostLeft >= 0;
                },
                run -> expiredCount += topic.ttl().expired(run, nowMs) ? run.count() : 0);
        return expiredCount;
    }

    /** Counts the messages that the limits would drop. Only saved messages before the list's head would be added. */
    private long overflowing(@Nullable TopicMessageList list) {
        long head = list == null || list.ready.messages() == 0 ? Long.MAX_VALUE : list.ready.headPosition();
        softDeleted.unread.forEach(
                chunk -> {
                    missingCount += chunk.endPosition() <= head ? chunk.messages() : 0;
                    return chunk.startPosition() < head && head < chunk.endPosition();
                },
                run -> missingCount += Math.max(0, Math.min(run.endPosition(), head) - run.position()));
        long messages = missingCount
                + Math.max(0, softDeleted.delayed.messages() - (list == null ? 0 : list.delayedMessages()));
        long averageBytes = (softDeleted.unread.bytes() + softDeleted.delayed.bytes())
                / Math.max(1, softDeleted.unread.messages() + softDeleted.delayed.messages());
        return list == null
                ? QueueSurvey.overflowing(topic.options(), messages, messages * averageBytes)
                : ListLimits.predictOverflow(list, topic, new MessageLoad(messages, messages * averageBytes));
    }
}
