package io.sluice.gateway.testkit;

import io.sluice.protocol.Deferral;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.DeferredCounts;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.machine.queue.OutboxHead;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/** The real machine of a shard in the caller's thread. Each command is one entry of a log in memory. Time stands still,
 * unless it is told to {@link #pass}. */
final class InlineMachine {
    private final ShardMachine machine = new ShardMachine(MachineLimits.DEFAULT);
    private final List<ByteBuffer> log = new ArrayList<>();
    private long nowMs = AdapterRig.NOW_MS;

    InlineMachine(int version) {
        define(new RaiseVersionCommand(version).forShard());
    }

    ShardMachine state() {
        return machine;
    }

    ByteBuffer entry(long index) {
        return log.get((int) index - 1).duplicate();
    }

    /** Returns whether something is due then. */
    boolean pass(long ms) {
        nowMs += ms;
        return machine.nextDueMs() <= nowMs;
    }

    /** Returns the commands that a leader logs to move the due messages of queues without partitions. */
    List<ShardCommand> forwardsOfDue() {
        List<ShardCommand> commands = new ArrayList<>();
        for (OutboxId id : machine.outboxes().toForward()) {
            OutboxHead head = Objects.requireNonNull(machine.outboxes().head(id, Integer.MAX_VALUE));
            long position = head.firstPosition();
            for (MessageRange range : head.ranges()) {
                for (int i = 0; i < range.count(); i++) {
                    ByteBuffer stored = EntryMessages.of(entry(range.index())).slice(range.firstOrdinal() + i, 1);
                    commands.add(
                            new ForwardCommand(id.toQueueId(), id.groupId(), position++, 1, Deferral.removeFrom(stored))
                                    .forGroup(id.tenantId(), id.toGroupId()));
                }
            }
        }
        return commands;
    }

    void define(ShardCommand command) {
        apply(command, (origin, event) -> {});
    }

    void apply(ShardCommand command, BiConsumer<Long, ShardEvent> emit) {
        ShardEntryWriter writer = new ShardEntryWriter(ByteBuffer.allocate(1024 + command.sizeBytes()));
        writer.tryAdd(command);
        ByteBuffer entry = writer.finish(nowMs);
        log.add(entry);
        machine.apply(log.size(), entry, (group, origin, effect) -> tell(origin, effect, emit));
        machine.verify();
        machine.fanOuts().forEach(more -> apply(more, emit));
    }

    void answer(long asker, ConsumerAsk ask, BiConsumer<Long, ShardEvent> emit) {
        machine.consumers().respond(asker, ask, (group, origin, effect) -> tell(origin, effect, emit));
    }

    List<SubscriptionStats> subscriptions(long groupId, long queueId, String after, int max) {
        return machine.queues().subscriptions(groupId, queueId, after, max);
    }

    QueueStats stats(long groupId, long queueId) {
        return Objects.requireNonNull(machine.queues().stats(groupId, queueId));
    }

    private void tell(long origin, Effect effect, BiConsumer<Long, ShardEvent> emit) {
        if (effect instanceof ShardEvent event) {
            emit.accept(origin, event);
        } else if (effect instanceof Effect.Settled settled) {
            emit.accept(origin, new ShardEvent.Settled(settled.sender(), settled.epoch(), settled.settledFrames()));
        } else if (effect instanceof Effect.Deliver run) {
            emit.accept(origin, withBodies(run));
        }
    }

    private ShardEvent withBodies(Effect.Deliver run) {
        return new ShardEvent.Delivered(
                run.sender(),
                run.epoch(),
                run.previousTag(),
                run.firstTag(),
                run.count(),
                run.deliveryCount(),
                run.queueId(),
                run.timestampMs(),
                run.settledFrames(),
                run.deadLetter(),
                EntryMessages.of(log.get((int) run.index() - 1)).slice(run.firstOrdinal(), run.count()),
                run.firstOffset(),
                run.failureCount());
    }

    DeferredCounts deferred(long groupId, long queueId) {
        return machine.deferred().counts(groupId, queueId);
    }
}
