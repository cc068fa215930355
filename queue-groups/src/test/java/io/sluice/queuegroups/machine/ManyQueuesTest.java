package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.DeleteGroupCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.api.command.GatewaySilentCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.machine.context.Effects;
import io.sluice.queuegroups.machine.state.Snapshot;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What concerns all queues of a shard takes several steps, and entries and restarts may come between them. */
class ManyQueuesTest {
    private static final int QUEUES = 600;

    private static List<ManyQueues> shapes() {
        return List.of(new ManyQueues(QUEUES, 1), new ManyQueues(1, QUEUES));
    }

    private static int consumers(Harness h) {
        return h.machine.mutableGroups().all().stream()
                .mapToInt(group -> group.consumers().all().size())
                .sum();
    }

    /** With a restart after each tick, beside a replica without any. */
    private static void tickToTheEnd(ManyQueues shard) {
        Harness h = shard.h;
        ShardMachine replica = h.machine;
        do {
            h.restart();
            h.tick(0);
            replica.apply(h.index, h.log.get(h.index), Effects.DROP);
            assertThat(replica.stateHash()).isEqualTo(h.machine.stateHash());
        } while (h.machine.nextDueMs() <= h.nowMs);
    }

    @Test
    void snapshotShowsTheStateAtItsBeginningWhateverChangesBetweenItsSteps() {
        Harness h = new ManyQueues(30, 30).h;
        ByteBuffer expected = Harness.join(h.machine.capture());
        Snapshot snapshot = h.machine.capture();
        Random random = new Random(1);
        int steps = 0;
        for (; snapshot.step(); steps++) {
            for (long group = 1; group <= 30; group++) {
                long queue = group * 30 - random.nextInt(30);
                h.applyUnverified(
                        switch (random.nextInt(8)) {
                            case 0 -> new DeleteGroupCommand(2).forGroup(group, group);
                            case 1, 2 -> new DeleteQueueCommand(2, queue).forGroup(group, group);
                            case 3 ->
                                new DefineQueueCommand(2, 1 + random.nextInt(2_000), 0, "new", QueueOptions.DEFAULT)
                                        .forGroup(group, group);
                            case 4 -> new TickCommand().forShard();
                            default -> new UnsubscribeCommand().from(group, group, Harness.ORIGIN, queue);
                        });
            }
        }
        assertThat(steps).isGreaterThan(3);
        assertThat(Harness.join(snapshot)).isEqualTo(expected);
    }

    @Test
    void searchesReachTheLastQueueInSeveralSteps() {
        for (ManyQueues shard : shapes()) {
            Harness h = shard.h;
            long last = h.machine.mutableGroups().all().size();
            long other = new Origin(2, 1, 0).pack();
            h.applyUnverified(new SubscribeCommand(QUEUES, 1, 1).from(last, last, other, 1));

            assertThat(h.machine.consumers().origins().step()).isTrue();
            assertThat(Harness.found(h.machine.consumers().origins())).containsExactly(Harness.ORIGIN, other);
            assertThat(h.machine.groups().liveRuns(1, h.index, Long.MAX_VALUE).step())
                    .isTrue();
            assertThat(Harness.found(h.machine.groups().liveRuns(1, h.index, Long.MAX_VALUE)))
                    .hasSize(QUEUES);
        }
    }

    @Test
    void pausesAndResumesTheWaitsOfASilentGatewayOverSeveralTicks() {
        ManyQueues shard = new ManyQueues(1, QUEUES);
        Harness h = shard.h;
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        for (long queue = 1; queue <= QUEUES; queue++) {
            ReceiveCommand.Request request = new ReceiveCommand.Request(QUEUES + queue, queue, "", 1, 1, 50_000, 1);
            h.applyUnverified(new ReceiveCommand(List.of(request)).from(1, 1, Harness.ORIGIN, request.number()));
        }
        h.apply(new GatewaySilentCommand(1, 1, true).forShard());
        assertThat(pausedPulls(h)).isBetween(1L, QUEUES - 1L);
        tickToTheEnd(shard);
        assertThat(pausedPulls(h)).isEqualTo(QUEUES);

        h.apply(new GatewaySilentCommand(1, 1, false).forShard());
        tickToTheEnd(shard);
        // A resume that ran beside the unfinished pause would overtake it.
        h.apply(new GatewaySilentCommand(1, 1, true).forShard());
        h.apply(new GatewaySilentCommand(1, 1, false).forShard());
        tickToTheEnd(shard);
        assertThat(pausedPulls(h)).isZero();
        assertThat(consumers(h)).isEqualTo(QUEUES);
    }

    private static long pausedPulls(Harness h) {
        return h.machine.mutableGroups().all().stream()
                .flatMap(group -> group.queues().all().stream())
                .flatMap(queue -> queue.subscriptions().stream())
                .filter(subscription -> subscription.pulls().isAffectedBy(new GatewaySilentCommand(1, 1, false)))
                .count();
    }

    @Test
    void losesAGatewayAndEndsTheGraceOfItsConsumersOverSeveralTicks() {
        for (ManyQueues shard : shapes()) {
            Harness h = shard.h;
            h.apply(new GatewayLostCommand(1, 1, 100).forShard());
            assertThat(h.machine.nextDueMs()).isEqualTo(h.nowMs);
            tickToTheEnd(shard);
            assertThat(consumers(h)).isEqualTo(QUEUES);

            h.tick(100);
            assertThat(consumers(h)).isBetween(1, QUEUES - 1);
            tickToTheEnd(shard);
            assertThat(Harness.found(h.machine.consumers().origins())).isEmpty();
        }
    }

    @Test
    void aBusyGroupWithOverdueWorkLeavesTicksToOtherTenants() {
        Harness h = new ManyQueues(2, QUEUES).h;
        for (int queue = 1; queue <= QUEUES; queue++) {
            h.applyUnverified(new DetachConsumerCommand(10, 0).from(1, 1, Harness.ORIGIN, queue));
        }
        h.applyUnverified(new DetachConsumerCommand(20, 0).from(2, 2, Harness.ORIGIN, QUEUES + 1));

        h.tick(100);
        h.applyUnverified(ManyQueues.publish(1, 1, QUEUES + 1));
        h.tick(5);

        assertThat(h.machine.ledgers().usage(2).unacked()).isEqualTo(QUEUES - 1);
    }

    @Test
    void deletesAGroupOverSeveralTicks() {
        ManyQueues shard = new ManyQueues(1, QUEUES);
        shard.h.apply(new DeleteGroupCommand(2).forGroup(1, 1));
        assertThat(consumers(shard.h)).isBetween(1, QUEUES - 1);

        tickToTheEnd(shard);
        assertThat(shard.h.machine.mutableGroups().all()).isEmpty();
        assertThat(shard.h.machine.ledgers().liveBytes(0, shard.h.index)).isZero();
    }

    @Test
    void servesQueuesThatAreDueTogetherOverSeveralTicks() {
        ManyQueues shard = new ManyQueues(1, QUEUES);
        for (int queue = 1; queue <= QUEUES; queue++) {
            shard.h.applyUnverified(new SettleCommand(queue + 1, 1, 1, List.of(Harness.requeue(1, 1, queue)))
                    .from(1, 1, Harness.ORIGIN, queue));
        }
        assertThat(shard.h.tick(QUEUES)).hasSizeBetween(1, QUEUES - 1);

        tickToTheEnd(shard);
        assertThat(shard.h.machine.ledgers().usage(1).unacked()).isEqualTo(QUEUES);
    }
}
