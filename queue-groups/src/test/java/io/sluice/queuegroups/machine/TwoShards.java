package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.TENANT;
import static io.sluice.queuegroups.machine.Harness.only;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.ScheduleSection;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.AdoptGroupCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.ForwardedCommand;
import io.sluice.queuegroups.api.command.HoldGroupCommand;
import io.sluice.queuegroups.api.command.ImportMessagesCommand;
import io.sluice.queuegroups.api.command.ImportStateCommand;
import io.sluice.queuegroups.api.command.LeaveGroupCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.api.command.SoftDeleteCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.machine.move.CopyPlan;
import io.sluice.queuegroups.machine.move.GroupImage;
import io.sluice.queuegroups.machine.queue.OutboxHead;
import io.sluice.queuegroups.machine.store.LiveRun;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Two machines at format version 3, and the steps that their leaders take for outboxes, relocation and moves. */
final class TwoShards {

    final List<Harness> shards = List.of(Harness.empty(), Harness.empty());
    private final Map<Long, Harness> homes = new HashMap<>();
    private final BiConsumer<Harness, List<Harness.Sent>> listener;
    private long lastNumber;

    TwoShards(BiConsumer<Harness, List<Harness.Sent>> listener) {
        this.listener = listener;
        raise(3);
    }

    Harness of(long groupId) {
        return homes.get(groupId);
    }

    void group(long groupId, int shard) {
        group(groupId, shard, "g" + groupId);
    }

    void group(long groupId, int shard, String name) {
        homes.put(groupId, shards.get(shard));
        apply(new DefineGroupCommand(++lastNumber, GroupForm.WORK, "acme", name).forGroup(TENANT, groupId));
    }

    void queue(long groupId, long queueId, QueueOptions options) {
        apply(new DefineQueueCommand(++lastNumber, queueId, 0, "q" + queueId, options).forGroup(TENANT, groupId));
    }

    void raise(int version) {
        shards.forEach(shard -> shard.apply(new RaiseVersionCommand(version).forShard()));
    }

    /** Deletes a queue with a grace period, or for 0 its group. */
    void keep(long groupId, long queueId) {
        apply(new SoftDeleteCommand(++lastNumber, queueId).forGroup(TENANT, groupId));
    }

    void undelete(long groupId, long queueId, QueueOptions options) {
        group(groupId, shards.indexOf(of(groupId)));
        queue(groupId, queueId, options);
    }

    List<Harness.Sent> apply(ShardCommand command) {
        return apply(of(command.groupId()), command);
    }

    List<Harness.Sent> apply(Harness shard, ShardCommand command) {
        assertThat(CommandCheck.problem(command)).isNull();
        List<Harness.Sent> sent = shard.apply(command.losslessIn(shard.machine.machineVersion()));
        assertThat(shard.machine.groups().quarantineCause(command.groupId())).isNull();
        listener.accept(shard, sent);
        return sent;
    }

    List<OutboxId> outboxes() {
        return shards.stream()
                .flatMap(shard -> shard.machine.outboxes().toForward().stream())
                .toList();
    }

    ForwardCommand read(OutboxId id, int maxCount) {
        Harness from = of(id.groupId());
        OutboxHead head = from.machine.outboxes().head(id, maxCount);
        return new ForwardCommand(
                id.toQueueId(),
                id.groupId(),
                head.firstPosition(),
                (int) MessageRange.messages(head.ranges()),
                head.refusableCount(),
                head.subscription(),
                released(from, head));
    }

    private static ByteBuffer released(Harness from, OutboxHead head) {
        ByteArrayOutputStream copies = new ByteArrayOutputStream();
        for (int i = 0; i < head.ranges().size(); i++) {
            ByteBuffer stored = Messages.read(from.log, head.ranges().subList(i, i + 1));
            for (int at = 0; at < stored.limit(); at += MessageFormat.sizeBytes(stored, at)) {
                ByteBuffer copy = ScheduleSection.released(
                        stored.slice(at, MessageFormat.sizeBytes(stored, at)),
                        head.dueTimes().getLong(i));
                copies.write(copy.array(), copy.arrayOffset(), copy.limit());
            }
        }
        return ByteBuffer.wrap(copies.toByteArray());
    }

    /** Returns what the sender logs then. A refusal releases nothing. */
    ForwardedCommand send(Harness shard, OutboxId id, ForwardCommand forward) {
        long count = only(apply(shard, forward.forGroup(TENANT, id.toGroupId())), Effect.Redriven.class).stream()
                .mapToLong(Effect.Redriven::messages)
                .sum();
        return ForwardedCommand.of(id.toQueueId(), forward.firstPosition(), count);
    }

    /** One round for each outbox. */
    void forward(int maxCount) {
        outboxes()
                .forEach(id ->
                        apply(send(of(id.toGroupId()), id, read(id, maxCount)).forGroup(TENANT, id.groupId())));
    }

    /** Consolidates where the version allows it, logs all live messages again, and forgets the earlier entries. */
    void relocate(Harness shard) {
        new TestConsolidator(shard.machine, shard.log, command -> apply(shard, command)).run(2);
        long lastIndex = shard.index;
        for (LiveRun run : Harness.found(shard.machine.groups().liveRuns(0, lastIndex, Long.MAX_VALUE))) {
            List<MessageRange> ranges = List.of(new MessageRange(run.index(), run.firstOrdinal(), run.count()));
            apply(
                    shard,
                    new RelocateCommand(run.queueId(), ranges, Messages.read(shard.log, ranges))
                            .forGroup(TENANT, run.groupId()));
        }
        // Messages that await their release are not relocated. They stay pinned until a tick has read their index page.
        boolean releases = shard.machine.nextDueMs() <= shard.nowMs;
        shard.log
                .headMap(lastIndex, true)
                .keySet()
                .removeIf(index -> !releases || shard.machine.ledgers().liveBytes(index, index) == 0);
    }

    /** Moves the group to the other shard. */
    void move(long groupId, Runnable whileHeld) {
        Harness from = of(groupId);
        Harness to = shards.get(1 - shards.indexOf(from));
        long moveId = ++lastNumber;
        apply(new HoldGroupCommand(moveId, HoldGroupCommand.Step.HOLD).forGroup(TENANT, groupId));
        long place = 0;
        for (CopyPlan.Piece piece :
                from.machine.moves().copyPlan(groupId, 0, 100_000).pieces()) {
            apply(
                    to,
                    new ImportMessagesCommand(moveId, place, piece.ranges(), Messages.read(from.log, piece.ranges()))
                            .forGroup(TENANT, groupId));
            place = piece.endLocation();
        }
        GroupImage image = from.machine.moves().image(groupId);
        whileHeld.run();
        apply(to, new ImportStateCommand(moveId, image.state(), 0, image.slice(0, 500_000)).forGroup(TENANT, groupId));
        apply(new HoldGroupCommand(moveId, HoldGroupCommand.Step.SEAL).forGroup(TENANT, groupId));
        assertThat(only(
                        apply(to, new AdoptGroupCommand(moveId, image.state()).forGroup(TENANT, groupId)),
                        ShardEvent.Failed.class))
                .isEmpty();
        apply(new LeaveGroupCommand(moveId).forGroup(TENANT, groupId));
        homes.put(groupId, to);
        tick();
    }

    void tick() {
        for (Harness shard : shards) {
            while (shard.machine.nextDueMs() <= shard.nowMs) {
                apply(shard, new TickCommand().forShard());
            }
        }
    }

    long liveBytes() {
        return shards.stream()
                .mapToLong(shard -> shard.machine.ledgers().liveBytes(0, Long.MAX_VALUE))
                .sum();
    }
}
