package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.DelayHeader;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.exchange.Exchanges;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.store.PendingReleases;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores the messages of each delayed exchange in a hidden work queue, its <em>delay queue</em>. A message expires
 * there when its delay ends, and so returns to its exchange as a dead letter would. Snapshots, moves and quotas treat a
 * delay queue like any other queue.
 *
 * <p>An explicit deletion of the exchange removes its delay queue at once and drops the waiting messages;
 * {@code RoutingCommands} does that. If the exchange is auto-deleted instead, its delay queue stays until it is empty.
 *
 * <p><em>Invariants:</em> a delay queue has no ready messages. An empty one has an exchange.
 */
public final class DelayQueues implements Exchanges.DelayStore {
    private final GroupContext context;
    private final Queues queues;

    DelayQueues(GroupContext context, Queues queues) {
        this.context = context;
        this.queues = queues;
    }

    static boolean isDelayQueue(Queue queue) {
        return queue.definition().isDelayQueue();
    }

    @Override
    public long queueId(String exchange) {
        return queues.idOfExact(DelayHeader.queueOf(exchange));
    }

    /** Returns all delay queues of the group, including those whose exchange was auto-deleted. */
    public List<Queue> all() {
        return queues.withPrefix(DelayHeader.queueOf(""));
    }

    /** Creates the delay queue of an exchange that was just declared, if it is a delayed exchange and has none yet. */
    public void onExchangeDeclared(String exchange, PendingReleases releases) {
        if (queues.exchanges().isDelayed(exchange) && queueId(exchange) == 0) {
            String name = DelayHeader.queueOf(exchange);
            QueueOptions options = QueueOptions.DEFAULT.with(QueueOption.DEAD_LETTER_EXCHANGE, exchange);
            queues.define(
                    new QueueDefinition(
                            /* controlIndex= */ 0,
                            LocalQueueIds.of(context.groupId(), name),
                            /* deadLetterQueueId= */ 0,
                            name,
                            options),
                    none -> {},
                    releases);
        }
    }

    /**
     * Removes the delay queue of a removed exchange if it is empty. A queue with messages is not changed here; the
     * class comment says what happens to it.
     */
    @Override
    public void onExchangeRemoved(String exchange) {
        Queue queue = queues.find(queueId(exchange));
        if (queue != null) {
            removeIfObsolete(queue);
        }
    }

    /** Removes the queue if it is an empty delay queue whose exchange no longer exists. Called after each dispatch. */
    void removeIfObsolete(Queue queue) {
        if (isObsolete(queue) && queues.find(queue.definition().queueId()) != null) {
            queues.removeTemporary(queue.definition().queueId());
        }
    }

    private boolean isObsolete(Queue queue) {
        return isDelayQueue(queue)
                && queue.storedMessages() == 0
                && !queues.exchanges().isDelayed(queue.definition().options().get(QueueOption.DEAD_LETTER_EXCHANGE));
    }

    /**
     * Stores the messages in a delay queue, each until the end of the delay in its header. Stops at the first message
     * that the queue refuses, and returns the number of stored ones. A message's own TTL begins only in the queues that
     * it reaches afterwards.
     */
    int store(Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        long nowMs = context.nowMs();
        List<NewRun> timed = new ArrayList<>();
        for (NewRun message : NewRun.singles(newRuns, entry)) {
            long delayMs = DelayHeader.delayMs(MessageReader.headers(entry, message.offset()));
            timed.add(new NewRun(message.offset(), message.run().withTimes(nowMs, nowMs + delayMs), delayMs));
        }
        return queue.offer(timed, entry);
    }

    void verify(Queue queue) {
        Check.that(!isObsolete(queue), "an empty delay queue outlives its exchange");
        Check.that(!isDelayQueue(queue) || queue.stats().ready() == 0, "a delay queue has ready messages");
    }
}
