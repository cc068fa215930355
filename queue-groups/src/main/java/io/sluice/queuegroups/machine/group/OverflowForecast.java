package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.messages.MessageLoad;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Predicts how many messages the size limits of a group's queues would drop, for {@link QueueSurveyor}. Changes no
 * state. An instance caches sums, so use it for one query only.
 */
final class OverflowForecast {
    private static final MessageLoad NOTHING = new MessageLoad(0, 0);

    private final Queues queues;
    private final boolean afterDelays;

    /**
     * The dead letters that wait in their source queues, by the id of their dead-letter queue. Computed on first use.
     */
    private @Nullable Map<Long, MessageLoad> waitingDeadLetters;

    /**
     * Creates a forecast.
     *
     * @param afterDelays whether to count as if all delayed messages were already due. It affects only work queues
     */
    OverflowForecast(Queues queues, boolean afterDelays) {
        this.queues = queues;
        this.afterDelays = afterDelays;
    }

    /**
     * Returns how many messages the queue would drop under the given limits, once further messages have arrived. It is
     * 0 for a queue that refuses new messages instead.
     *
     * <p>If the overflow goes to a dead-letter queue, counts the messages that this evicts from that queue, or 0 if it
     * does not exist. A stream always drops its own oldest messages, whatever its overflow option says.
     */
    long dropped(Queue queue, QueueDefinition limits, MessageLoad arriving) {
        if (limits.overflow() != OverflowPolicy.DEAD_LETTER || limits.isStream()) {
            return overflowing(queue, limits, arriving);
        }
        MessageLoad deadLettered = deadLettered(queue, limits, arriving);
        Queue target = queues.findByName(limits.options().get(QueueOption.DEAD_LETTER_QUEUE));
        if (target == null) {
            return 0;
        }
        return overflowing(target, target.definition(), deadLettered)
                - overflowing(target, target.definition(), NOTHING);
    }

    /**
     * Estimates the exhausted messages that wait in other queues until the target, their dead-letter queue, has
     * capacity for them. Soft-deleted queues are left out. Returns no load for a target without size limits.
     */
    MessageLoad deadLettersFor(QueueDefinition target) {
        if (target.maxMessages() == 0 && target.maxBytes() == 0) {
            return NOTHING;
        }
        if (waitingDeadLetters == null) {
            waitingDeadLetters = new TreeMap<>();
            for (Queue queue : queues.all()) {
                long targetId = queue.definition().deadLetterQueueId();
                if (targetId != 0
                        && !queues.softDeleted().has(queue.definition().queueId())) {
                    waitingDeadLetters.merge(targetId, deadLettersIn(queue), MessageLoad::plus);
                }
            }
        }
        return waitingDeadLetters.getOrDefault(target.queueId(), NOTHING);
    }

    private static MessageLoad deadLettersIn(Queue queue) {
        long failed = queue.subscriptions().stream()
                .mapToLong(subscription -> subscription.redeliveries().exhaustedMessages())
                .sum();
        return ofAverageSize(queue, failed, NOTHING);
    }

    /** Returns the messages that overflow would dead-letter. They are those that the queue would otherwise drop. */
    private MessageLoad deadLettered(Queue queue, QueueDefinition limits, MessageLoad arriving) {
        QueueDefinition dropping = new QueueDefinition(
                /* controlIndex= */ 0,
                /* queueId= */ 0,
                /* deadLetterQueueId= */ 0,
                limits.name(),
                limits.options().with(QueueOption.OVERFLOW, OverflowPolicy.DROP_OLDEST));
        return ofAverageSize(queue, overflowing(queue, dropping, arriving), arriving);
    }

    private static MessageLoad ofAverageSize(Queue queue, long count, MessageLoad arriving) {
        if (count == 0) {
            return NOTHING;
        }
        long messages = Math.max(1, queue.storedMessages() + arriving.messages());
        return new MessageLoad(count, count * ((queue.stats().bytes() + arriving.bytes()) / messages));
    }

    private long overflowing(Queue queue, QueueDefinition limits, MessageLoad arriving) {
        WorkBacklog backlog = queue.backlog();
        return backlog != null
                ? backlog.limits().overflowingUnder(limits, arriving, afterDelays)
                : Objects.requireNonNull(queue.namedSubscriptions())
                        .topicSubscriptions()
                        .predictOverflow(limits, arriving);
    }
}
