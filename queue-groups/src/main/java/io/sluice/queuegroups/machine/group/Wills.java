package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.messages.MessageScanner;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import io.sluice.queuegroups.machine.store.Run;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads wills from claims, and publishes them to their queues when {@link SessionStates} calls for it.
 *
 * <p>From {@link FormatFeature#TAKEOVER_BARRIER} on, an MQTT topic receives a due will immediately, so that no message
 * from a later connection of the same client can precede it. Other queues receive a will through an outbox.
 */
record Wills(GroupContext context, Queues queues) {
    /** A neutral definition for scanning a will. The target queue reads the will's fields when it arrives. */
    private static final QueueDefinition NEUTRAL = new QueueDefinition(
            /* controlIndex= */ 0, /* queueId= */ 0, /* deadLetterQueueId= */ 0, "", QueueOptions.DEFAULT);

    /** Returns the will that a claim carries, or null if it has none. The will is not pinned yet. */
    @Nullable
    StoredWill of(ClaimCommand claim, ByteBuffer entry, MessageArea area, int ordinal) {
        if (claim.willCount() == 0) {
            return null;
        }
        Run run = new MessageScanner(entry, area, ordinal, context)
                .read(1, 0, NEUTRAL)
                .get(0)
                .run();
        Queue queue = queues.find(claim.willQueueId());
        boolean direct = context.shard().has(FormatFeature.TAKEOVER_BARRIER)
                && queue != null
                && queue.definition().isMqttTopic();
        byte[] bytesBeforeBody =
                new byte[direct ? MessageFormat.bodyPosition(entry, area.position()) - area.position() : 0];
        entry.get(area.position(), bytesBeforeBody);
        return new StoredWill(claim.willQueueId(), claim.willDelayMs(), run, bytesBeforeBody);
    }

    /**
     * Publishes the will. Returns false if it goes directly to a topic, and that topic is full or closed for now, or
     * the routing budget is used up. If its queue is missing or soft-deleted, the will is lost and the result is true.
     * The caller must still release its pin.
     */
    boolean publish(StoredWill will) {
        Queue queue = queues.find(will.queueId());
        if (queue != null && will.isDirect()) {
            return offer(queue, will);
        }
        if (queue != null) {
            queues.outboxes()
                    .add(
                            context.groupId(),
                            will.queueId() | OutboxId.WILLS,
                            will.run().publishedAt(context.nowMs()));
        }
        return true;
    }

    private boolean offer(Queue topic, StoredWill will) {
        ByteBuffer message = will.withBlankBody();
        NewRun read = new MessageScanner(message, new MessageArea(0, 1), 0, context)
                .read(1, MessageFormat.flags(message, 0), topic.definition())
                .get(0);
        Run run = read.run().storedAt(will.run().index(), will.run().ordinal());
        RoutingBudget budget = new RoutingBudget(context, false);
        List<NewRun> allowed =
                queues.intake().admit(budget, topic, List.of(new NewRun(0, run, read.delayMs())), message);
        budget.charge();
        queues.scheduler().touch(topic);
        return !allowed.isEmpty() && queues.intake().offer(topic, allowed, message) > 0;
    }

    /** Counts a will as dropped by overflow in its queue's statistics, after its last {@link #publish} has failed. */
    void countDropped(StoredWill will) {
        Queue queue = queues.find(will.queueId());
        if (queue != null) {
            queue.totals().dropOnArrival(DropReason.OVERFLOW);
        }
    }
}
