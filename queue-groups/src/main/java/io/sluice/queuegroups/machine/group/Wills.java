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
 * Brings wills to their queues. A topic of MQTT gets a will at once, so that nothing that its client publishes on a
 * later connection can come first. Other queues get it through an outbox.
 */
record Wills(GroupContext context, Queues queues) {
    /** Its queue reads the fields of a will when that arrives. */
    private static final QueueDefinition HELD = new QueueDefinition(0, 0, 0, "", QueueOptions.DEFAULT);

    /** The will in a claim, or null. */
    @Nullable
    StoredWill of(ClaimCommand claim, ByteBuffer entry, MessageArea area, int ordinal) {
        if (claim.willCount() == 0) {
            return null;
        }
        Run run = new MessageScanner(entry, area, ordinal, context)
                .read(1, 0, HELD)
                .get(0)
                .run();
        Queue queue = queues.find(claim.willQueueId());
        boolean direct = context.shard().has(FormatFeature.TAKEOVER_BARRIER)
                && queue != null
                && queue.definition().hasRetained();
        byte[] head = new byte[direct ? MessageFormat.bodyPosition(entry, area.position()) - area.position() : 0];
        entry.get(area.position(), head);
        return new StoredWill(claim.willQueueId(), claim.willDelayMs(), run, head);
    }

    /** Returns false if its topic cannot take it now. The caller's pin stays. */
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
        ByteBuffer message = will.outline();
        NewRun read = new MessageScanner(message, new MessageArea(0, 1), 0, context)
                .read(1, MessageFormat.flags(message, 0), topic.definition())
                .get(0);
        Run run = read.run().storedAt(will.run().index(), will.run().ordinal());
        RoutingBudget budget = new RoutingBudget(context, false);
        List<NewRun> allowed =
                queues.intake().admit(budget, topic, List.of(new NewRun(0, run, read.delayMs())), message);
        budget.charge();
        queues.turns().touch(topic);
        return !allowed.isEmpty() && queues.intake().offer(topic, allowed, message) > 0;
    }

    /** Counts a will that was due, and found no room before its client returned or its session was deleted. */
    void giveUp(StoredWill will) {
        Queue queue = queues.find(will.queueId());
        if (queue != null) {
            queue.totals().dropOnArrival(DropReason.OVERFLOW);
        }
    }
}
