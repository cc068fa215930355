package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static io.sluice.queuegroups.machine.Harness.ack;
import static io.sluice.queuegroups.machine.Harness.only;
import static io.sluice.queuegroups.machine.Harness.plain;
import static io.sluice.queuegroups.machine.Harness.publish;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.AttachConsumerCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.DeleteGroupCommand;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.api.command.GrantUnackedCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.StateHashCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.machine.Harness.Sent;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.state.Snapshot;
import io.sluice.queuegroups.machine.store.TenantUsage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ShardMachineTest {
    private static final long OTHER = new Origin(2, 1, 0).pack();

    private final Harness h = new Harness();

    private int subscribe(long sender) {
        return only(h.apply(h.subscribe(sender, 10, 10)), ShardEvent.Subscribed.class)
                .get(0)
                .epoch();
    }

    private int fill(int count) {
        h.queue(10, QueueOptions.DEFAULT);
        int epoch = h.openProducer(100);
        h.apply(publish(100, epoch, 1, false, 10, plain(1, count)));
        return epoch;
    }

    @Test
    void hidesAGroupFromAnotherTenant() {
        List<Sent> sent = h.apply(new SubscribeCommand(10, 10, 10).from(TENANT + 1, GROUP, ORIGIN, 1));
        assertThat(only(sent, ShardEvent.Failed.class).get(0).code()).isEqualTo(ErrorCode.NOT_FOUND);
    }

    @Test
    void releasesADeletedGroupAndNeverTakesItsIdAgain() {
        fill(20);
        subscribe(1);
        List<Sent> sent = h.apply(new DeleteGroupCommand(h.nextControlIndex()).forGroup(TENANT, GROUP));
        assertThat(only(sent, ShardEvent.ConsumerClosed.class)).hasSize(1);
        h.tick(0);
        assertThat(h.machine.ledgers().liveBytes(0, 1000)).isZero();
        assertThat(h.machine.nextDueMs()).isEqualTo(Long.MAX_VALUE);
        h.apply(new DefineGroupCommand(h.nextControlIndex(), GroupForm.WORK, "acme", "orders").forGroup(TENANT, GROUP));
        h.queue(10, QueueOptions.DEFAULT);
        assertThat(h.stats(10)).isNull();
        h.restart();
        h.apply(new DefineGroupCommand(h.nextControlIndex(), GroupForm.WORK, "acme", "orders").forGroup(TENANT, GROUP));
        assertThat(h.machine.mutableGroups().find(GROUP)).isNull();
    }

    @Test
    void removesTheLedgerWithTheLastGroupAndGrantOfItsTenant() {
        fill(20);
        h.apply(new DefineGroupCommand(h.nextControlIndex(), GroupForm.WORK, "acme", "more")
                .forGroup(TENANT, GROUP + 1));
        h.apply(new DeleteGroupCommand(h.nextControlIndex()).forGroup(TENANT, GROUP + 1));
        assertThat(h.machine.ledgers().usage(TENANT).storageBytes()).isPositive();

        h.apply(new GrantUnackedCommand(TENANT, 5).forShard());
        h.apply(new DeleteGroupCommand(h.nextControlIndex()).forGroup(TENANT, GROUP));
        h.tick(0);
        assertThat(h.machine.ledgers().all()).hasSize(1);
        h.apply(new GrantUnackedCommand(TENANT, 0).forShard());
        assertThat(h.machine.ledgers().all()).isEmpty();
    }

    @Test
    void remembersOnlyTheLatestDeletedGroups() {
        h.apply(new RaiseVersionCommand(FormatFeature.KEPT_GRACE.since()).forShard());
        long firstId = GROUP + 1;
        for (long id = firstId; id <= firstId + 10_000; id++) {
            h.applyUnverified(
                    new DefineGroupCommand(h.nextControlIndex(), GroupForm.WORK, "test", "g").forGroup(id, id),
                    new DeleteGroupCommand(h.nextControlIndex()).forGroup(id, id));
        }
        assertThat(h.machine.ledgers().all()).hasSize(1);
        h.restart();
        assertThat(h.machine.mutableGroups().wasDeleted(firstId)).isFalse();
        assertThat(h.machine.mutableGroups().wasDeleted(firstId + 1)).isTrue();
    }

    @Test
    void ignoresADefinitionOlderThanTheOneItHolds() {
        h.queue(10, QueueOptions.DEFAULT);
        h.apply(new DefineQueueCommand(1, 10, 0, "old", Harness.options(1, OverflowPolicy.REJECT, 1))
                .forGroup(TENANT, GROUP));
        int epoch = h.openProducer(100);
        h.apply(publish(100, epoch, 1, false, 10, plain(1, 5)));
        assertThat(h.stats(10).ready()).isEqualTo(5);
    }

    @Test
    void quarantinesOneGroupAfterAnUnexpectedErrorAndServesTheOthers() {
        int epoch = fill(5);
        int consumer = subscribe(1);
        h.apply(new DefineGroupCommand(h.nextControlIndex(), GroupForm.WORK, "acme", "other").forGroup(TENANT, 2));
        Objects.requireNonNull(h.machine.mutableGroups().find(GROUP)).queues().removeAll();
        List<Sent> sent = h.apply(h.settle(1, consumer, 1, ack(1, 1)));
        assertThat(only(sent, ShardEvent.ConsumerClosed.class)).hasSize(1);
        assertThat(only(sent, ShardEvent.Failed.class).get(0).message()).contains("acme/orders is quarantined");
        assertThat(h.machine.groups().quarantinedIndex(GROUP)).isEqualTo(h.index);
        assertThat(h.machine.groups().quarantineCause(GROUP)).isInstanceOf(NullPointerException.class);
        sent = h.apply(publish(100, epoch, 6, false, 10, plain(6, 1)));
        assertThat(only(sent, ShardEvent.Rejected.class).get(0).code()).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(h.machine.ledgers().liveBytes(0, 1000)).isPositive();
        sent = h.apply(new OpenProducerCommand("p", "key").from(TENANT, 2, ORIGIN, 200));
        assertThat(only(sent, ShardEvent.ProducerOpened.class)).hasSize(1);
        h.restart();
        assertThat(h.machine.groups().quarantinedIndex(GROUP)).isPositive();
    }

    /** Sums of a tenant bound what it gets, and an error in the middle of a change leaves other sums than a restore. */
    @Test
    void replicaThatRestartsAfterAQuarantineDecidesByTheSameSums() {
        fill(5);
        int consumer = subscribe(1);
        h.apply(new DefineGroupCommand(h.nextControlIndex(), GroupForm.WORK, "acme", "other").forGroup(TENANT, 2));
        h.apply(new OpenProducerCommand("p", "key").from(TENANT, 2, ORIGIN, 200));
        Objects.requireNonNull(h.machine.mutableGroups().find(GROUP)).queues().removeAll();
        h.apply(h.settle(1, consumer, 1, ack(1, 1)));
        List<Long> before = boundedSums();
        h.restart();
        assertThat(boundedSums()).isEqualTo(before);
        assertThat(before.get(0)).as("producers of the other group").isPositive();
    }

    private List<Long> boundedSums() {
        TenantUsage usage = h.machine.ledgers().usage(TENANT);
        return List.of(usage.producerBytes(), usage.unsettledRuns());
    }

    @Test
    void neverLetsTimeGoBackWithANewLeader() {
        h.nowMs = 5_000_000;
        h.apply();
        h.nowMs = 4_000_000;
        h.apply();
        assertThat(h.machine.timeMs()).isEqualTo(5_000_000);
    }

    @Test
    void knowsNoNewerVersionThanItsOwn() {
        List<Sent> sent = h.apply(new RaiseVersionCommand(FormatVersion.NEWEST + 1).forShard());
        assertThat(only(sent, ShardEvent.Failed.class)).hasSize(1);
        assertThat(h.machine.machineVersion()).isEqualTo(1);
    }

    @Test
    void noticesThatItsStateDiffersFromTheLeaders() {
        h.apply(new StateHashCommand(StateHashCommand.FORM, 0, 0).forShard());
        long hash = h.machine.hashes().hash();
        h.apply(new StateHashCommand(StateHashCommand.FORM, h.machine.hashes().index(), hash).forShard());
        assertThat(h.machine.hashes().divergedIndex()).isZero();
        h.apply(new StateHashCommand(StateHashCommand.FORM, h.machine.hashes().index(), hash + 1).forShard());
        assertThat(h.machine.hashes().divergedIndex()).isEqualTo(h.index);
    }

    @Test
    void refusesADamagedSnapshot() {
        fill(2000);
        ByteBuffer whole = Harness.join(h.machine.capture());
        whole.put(100, (byte) (whole.get(100) ^ 1));
        assertThatThrownBy(() -> ShardMachine.restore(whole))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("checksum");
    }

    @Test
    void aSnapshotDoesNotChangeWhileTheMachineGoesOn() {
        int epoch = fill(1);
        for (int i = 2; i < 3000; i++) {
            h.apply(publish(100, epoch, i, false, 10, plain(i, 1)));
        }
        long hash = h.machine.stateHash();
        Snapshot snapshot = h.machine.capture();
        h.apply(new PurgeQueueCommand(h.nextControlIndex(), 10, false).forGroup(TENANT, GROUP));
        h.tick(0);
        ShardMachine restored = ShardMachine.restore(Harness.join(snapshot));
        restored.verify();
        assertThat(restored.stateHash()).isEqualTo(hash);
        assertThat(restored.queues().stats(GROUP, 10).ready()).isEqualTo(2999);
    }

    @Test
    void handsAConsumerOverWithWhatItHasCheckedOut() {
        fill(10);
        int epoch = subscribe(1);
        h.apply(new DetachConsumerCommand(1_000, 0).from(TENANT, GROUP, ORIGIN, 1));
        List<Sent> sent = h.apply(new AttachConsumerCommand(ORIGIN, 1, 6).from(TENANT, GROUP, OTHER, 9));
        int newEpoch = only(sent, ShardEvent.Subscribed.class).get(0).epoch();
        assertThat(h.ids(sent)).containsExactly(7L, 8L, 9L, 10L);
        Effect.Deliver again = only(sent, Effect.Deliver.class).get(0);
        assertThat(again.firstTag()).isEqualTo(7);
        assertThat(again.deliveryCount()).isEqualTo(1);
        assertThat(only(h.apply(h.settle(1, epoch, 1, ack(1, 10))), ShardEvent.Failed.class))
                .hasSize(1);
        sent = h.apply(new SettleCommand(newEpoch, 1, 1, List.of(ack(1, 10))).from(TENANT, GROUP, OTHER, 9));
        assertThat(only(sent, Effect.Settled.class)).hasSize(1);
        assertThat(h.stats(10).unacked()).isZero();
    }

    @Test
    void returnsWhatADetachedConsumerHasWhenItsGraceIsOver() {
        fill(4);
        subscribe(1);
        h.apply(new DetachConsumerCommand(1_000, 0).from(TENANT, GROUP, ORIGIN, 1));
        h.apply(h.subscribe(2, 10, 10));
        assertThat(h.ids(h.tick(999))).isEmpty();
        assertThat(h.ids(h.tick(1))).containsExactly(1L, 2L, 3L, 4L);
        List<Sent> sent = h.apply(new AttachConsumerCommand(ORIGIN, 1, 0).from(TENANT, GROUP, OTHER, 9));
        assertThat(only(sent, ShardEvent.Failed.class).get(0).code()).isEqualTo(ErrorCode.NOT_FOUND);
    }

    @Test
    void givesUpTheConsumersOfALostGatewayAndOfItsOlderBootsOnly() {
        fill(4);
        subscribe(1);
        long laterBoot = new Origin(1, 2, 0).pack();
        h.apply(new SubscribeCommand(10, 10, 1 << 20).from(TENANT, GROUP, laterBoot, 3));
        assertThat(Harness.found(h.machine.consumers().origins())).containsExactly(ORIGIN, laterBoot);
        List<Sent> sent = h.apply(new GatewayLostCommand(1, 1, 0).forShard());
        assertThat(only(sent, Effect.Deliver.class))
                .extracting(Effect.Deliver::sender)
                .containsOnly(3L);
        assertThat(h.ids(sent)).containsExactly(1L, 2L, 3L, 4L);
        assertThat(Harness.found(h.machine.consumers().origins())).containsExactly(laterBoot);
    }

    @Test
    void appliesASettlementOnceAndSaysWhichOneIsDueAfterAGap() {
        fill(4);
        int epoch = subscribe(1);
        List<Sent> sent = h.apply(h.settle(1, epoch, 2, ack(1, 1)));
        assertThat(only(sent, ShardEvent.Failed.class).get(0).code()).isEqualTo(ErrorCode.OUT_OF_SEQUENCE);
        assertThat(only(sent, Effect.Settled.class).get(0).settledFrames()).isZero();
        h.apply(h.settle(1, epoch, 1, ack(1, 1)));
        h.apply(h.settle(1, epoch, 1, ack(1, 4)));
        assertThat(h.stats(10).unacked()).isEqualTo(3);
    }

    @Test
    void slicesMessagesOfOneCommandWithoutACopyAndCopiesAcrossCommands() {
        h.queue(10, QueueOptions.DEFAULT);
        int epoch = h.openProducer(100);
        h.apply(publish(100, epoch, 1, false, 10, plain(1, 3)), publish(100, epoch, 4, false, 10, plain(4, 3)));
        List<Sent> sent = h.apply(h.subscribe(1, 10, 100));
        assertThat(only(sent, Effect.Deliver.class)).hasSize(1);
        assertThat(h.ids(sent)).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
        EntryMessages messages = EntryMessages.of(h.log.get(h.index - 1));
        assertThat(messages.count()).isEqualTo(6);
        assertThat(messages.slice(4, 1).remaining()).isEqualTo(new Messages.Spec(1).sizeBytes());
        assertThatThrownBy(() -> messages.slice(5, 2)).isInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void deletesAQuarantinedGroupAndFreesItsMessages() {
        h.apply(new RaiseVersionCommand(2).forShard());
        fill(5);
        subscribe(1);
        Objects.requireNonNull(h.machine.mutableGroups().find(GROUP)).quarantine(new IllegalStateException("planted"));
        h.machine.mutableGroups().recount(TENANT);
        h.restart();
        assertThat(h.apply(new DeleteGroupCommand(h.nextControlIndex()).forGroup(TENANT, GROUP)))
                .isEmpty();
        assertThat(h.machine.mutableGroups().find(GROUP)).isNull();
        assertThat(h.machine.ledgers().liveBytes(0, 1000)).isZero();
        h.restart();
    }
}
