package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RabbitArguments;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.subscription.Subscription;

/**
 * Provides the group's default dead-letter queue. It receives the exhausted messages of queues that have no dead-letter
 * queue or exchange for them, unless such a queue is set to keep them; {@code ReturnedMessages} decides.
 *
 * <p>If that queue has no definition, the first such message creates it as a temporary queue that never expires. No
 * quota applies to that, because a group has only one such queue.
 */
record DefaultDeadLetters(
        GroupContext context, Queues queues, TemporaryQueues temporaryQueues, PendingReleases releases) {
    private static final String NAME = QueueOption.DEFAULT_DEAD_LETTER_QUEUE;

    /** Returns the id of the default dead-letter queue, and creates the queue if it is missing. */
    long getOrCreateQueueId() {
        Queue queue = queues.findByName(NAME);
        if (queue != null) {
            return queue.definition().queueId();
        }
        QueueOptions options = QueueOptions.DEFAULT.with(QueueOption.MAX_DELIVERIES, RabbitArguments.NO_DELIVERY_LIMIT);
        QueueDefinition definition = new QueueDefinition(
                /* controlIndex= */ 0, temporaryQueueId(), /* deadLetterQueueId= */ 0, NAME, options);
        queues.define(definition, none -> {}, releases);
        temporaryQueues.add(
                definition,
                new LocalQueueSpec(/* exclusive= */ false, /* autoDelete= */ false, /* idleMs= */ 0, options, ""),
                0);
        return definition.queueId();
    }

    private long temporaryQueueId() {
        return LocalQueueIds.of(context.groupId(), NAME);
    }

    /**
     * Moves the temporary dead-letter queue's messages into a newly defined work queue of the same name. Does nothing
     * for any other definition. {@link QueueCarryOver} calls it for each DEFINE_QUEUE, before it removes the temporary
     * queue.
     */
    void onDefined(long queueId) {
        boolean replaces = context.shard().has(FormatFeature.DEFAULT_DEAD_LETTERS)
                && queues.deadLetters().name(queueId).equals(NAME)
                && queues.backlog(queueId) != null;
        Queue temporary = replaces ? queues.find(temporaryQueueId()) : null;
        if (temporary != null && temporary.backlog() != null) {
            temporary.forEachRun(chunk -> true, run -> {
                context.ledger().acquire(run);
                queues.deadLetters().accept(queueId, run);
            });
            // Otherwise the deletion of the temporary queue would report these messages as lost.
            temporary.subscriptions().forEach(Subscription::releaseAllMessages);
            temporary.purge(releases);
        }
    }
}
