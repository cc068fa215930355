package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.subscription.DeadLetters;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves messages from the queues of one group to their dead-letter queues and exchanges, and back in a redrive. Through
 * this class a subscription reaches the other queues of its group.
 */
public final class DeadLetterPaths implements DeadLetters {
    private final GroupContext context;
    private final Queues queues;
    private LongSupplier defaultQueueId = () -> 0;

    DeadLetterPaths(GroupContext context, Queues queues) {
        this.context = context;
        this.queues = queues;
    }

    @Override
    public void addToExchangeOutbox(QueueDefinition from, Run run, DeadLetterReason reason) {
        queues.outboxes()
                .addDeadLetters(
                        from,
                        run.withOrigin(new DeadLetterOrigin(
                                from.queueId(),
                                /* subscriptionId= */ 0,
                                reason,
                                /* deliveries= */ 0,
                                /* failures= */ 0,
                                context.nowMs())));
    }

    /** Returns 0 also if the queue is soft-deleted or is no work queue. */
    @Override
    public int capacity(long queueId, Run run) {
        WorkBacklog backlog = queues.backlog(queueId);
        return backlog == null || queues.inboxes().refusesMovedMessages(queueId)
                ? 0
                : backlog.limits().acceptableCount(run);
    }

    @Override
    public boolean canTake(long queueId, long messages, long bytes) {
        Queue queue = queues.find(queueId);
        WorkBacklog backlog = queue == null ? null : queue.backlog();
        if (queue == null || backlog == null || queues.inboxes().refusesMovedMessages(queueId)) {
            return false;
        }
        return queue.definition().overflow() == OverflowPolicy.DROP_OLDEST
                || backlog.limits().canTake(messages, bytes);
    }

    @Override
    public long exchangeOutboxCount(QueueDefinition from) {
        return queues.outboxes().deadLetterCount(from);
    }

    /**
     * Touches the queue whose dead letters are in this outbox, if its work is paused. Its consumers may be waiting for
     * the outbox to drain. Call it before the outbox releases messages.
     */
    public void touchPausedSource(long toQueueId) {
        Run first = OutboxId.isForExchange(toQueueId) ? queues.outboxes().first(toQueueId) : null;
        DeadLetterOrigin origin = first == null ? null : first.origin();
        WorkBacklog source = origin == null ? null : queues.backlog(origin.queueId());
        if (origin != null && source != null && source.backgroundWork().isPaused()) {
            queues.scheduler().touch(origin.queueId());
        }
    }

    /** Sets the function that finds or creates the group's default dead-letter queue, and returns that queue's id. */
    public void setDefaultQueueFinder(LongSupplier finder) {
        defaultQueueId = finder;
    }

    /** Creates the queue if it is missing, so queries must not call this. Returns 0 until a finder is set. */
    @Override
    public long findOrCreateDefaultQueue() {
        return defaultQueueId.getAsLong();
    }

    @Override
    public String name(long queueId) {
        Queue queue = queues.findEvenIfDeleted(queueId);
        return queue == null ? "" : queue.definition().name();
    }

    @Override
    public void accept(long queueId, Run run) {
        queues.scheduler().touch(queueId);
        Objects.requireNonNull(queues.backlog(queueId)).adopt(run);
    }

    /** The subscription's name in the result is empty if a redrive could no longer return the messages to it. */
    @Override
    public @Nullable DeadLetter describe(Run run) {
        DeadLetterOrigin origin = run.origin();
        RedriveDestination from = origin == null ? null : RedriveDestination.of(queues, 0, run);
        return origin == null
                ? null
                : new DeadLetter(
                        name(origin.queueId()),
                        from == null ? "" : from.target().subscriptionName(),
                        origin.reason(),
                        origin.deliveries(),
                        origin.failures(),
                        origin.atMs());
    }

    @Override
    public int redriveCapacity(long toQueueId, Run run) {
        RedriveDestination to = RedriveDestination.of(queues, toQueueId, run);
        int count = to == null ? -1 : to.target().fitting(run);
        return to != null
                        && queues.inboxes()
                                .refusesMovedMessages(to.queue().definition().queueId())
                ? Math.min(0, count)
                : count;
    }

    @Override
    public boolean isRedriving(long toQueueId) {
        return queues.outboxes().ids().stream()
                .map(OutboxId::toQueueId)
                .anyMatch(id -> OutboxId.isForRedrive(id) && (toQueueId == 0 || OutboxId.queueIdOf(id) == toQueueId));
    }

    @Override
    public void redrive(long toQueueId, Run run) {
        RedriveDestination to = Objects.requireNonNull(RedriveDestination.of(queues, toQueueId, run));
        run.visitFailure(context.ledger()::release);
        to.target().acceptRedriven(run.withFailure(null));
        queues.scheduler().touch(to.queue(), to.target().subscription());
    }

    @Override
    public void merge(long successorId, Run run) {
        boolean becameTopic =
                queues.backlog(successorId) == null && context.shard().has(FormatFeature.REDRIVE_INTO_TOPICS);
        if (run.origin() == null || becameTopic) {
            redrive(successorId, run);
        } else {
            accept(successorId, run);
        }
    }
}
