package io.sluice.queuegroups.shard.leader;

import static io.sluice.queuegroups.shard.leader.LeaderHarness.GROUP;
import static io.sluice.queuegroups.shard.leader.LeaderHarness.ORIGIN;
import static io.sluice.queuegroups.shard.leader.LeaderHarness.QUEUE;
import static io.sluice.queuegroups.shard.leader.LeaderHarness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.CloseProducerCommand;
import io.sluice.queuegroups.api.command.GatewaySilentCommand;
import io.sluice.queuegroups.api.command.GrantUnackedCommand;
import io.sluice.queuegroups.api.command.HoldGroupCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.SkipSequencesCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.bus.EventBatch;
import io.sluice.queuegroups.machine.MachineProbe;
import io.sluice.queuegroups.machine.store.TenantLedger;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a leader does about gateways and consumers that it hears nothing of. */
@VertxTest
class RecoveryTest {
    private static final Origin ELSEWHERE = new Origin(5, 1, 0);

    private LeaderHarness shard;
    private int producer;
    private int epoch;

    @BeforeEach
    void checkOutOneMessage(Vertx vertx) throws Exception {
        shard = new LeaderHarness(vertx, new Intake.Bounds(100_000, 1 << 20, 0));
        producer = shard.prepare();
        shard.send(shard.publish(producer, 1, 100));
        shard.next(ShardEvent.Confirmed.class);
        shard.send(subscribe(ORIGIN, 2));
        epoch = shard.next(ShardEvent.Subscribed.class).epoch();
        shard.next(Effect.Deliver.class);
        shard.leadAgain();
        shard.event();
        shard.awaitIdle();
        shard.batches.clear();
        shard.failures.clear();
    }

    @AfterEach
    void stop() {
        shard.close();
    }

    private static ShardCommand subscribe(Origin origin, long sender) {
        return new SubscribeCommand(QUEUE, 10, 10_000).from(TENANT, GROUP, origin.pack(), sender);
    }

    private long gatewaysLost() {
        return shard.logged().stream()
                .flatMap(List::stream)
                .filter("GATEWAY_LOST"::equals)
                .count();
    }

    @Test
    void aKeepAliveIsAnsweredAlsoIfThereIsNothingToSay() throws Exception {
        shard.report();
        EventBatch response = shard.batches.poll(10, TimeUnit.SECONDS);
        assertThat(response.events()).isEmpty();
        assertThat(response.term()).isEqualTo(1);
    }

    @Test
    void aSilentGatewayIsGivenUpInTheLogAndWhatItHadReturns() throws Exception {
        long before = gatewaysLost();
        shard.pass(9_500);
        assertThat(gatewaysLost()).isEqualTo(before);
        shard.pass(1_000);
        shard.send(subscribe(ORIGIN, 3));
        assertThat(shard.next(ShardEvent.Subscribed.class).sender()).isEqualTo(3);
        assertThat(gatewaysLost()).isEqualTo(before + 1);
        Effect.Deliver again = shard.next(Effect.Deliver.class);
        assertThat(again.sender()).isEqualTo(3);
        assertThat(again.deliveryCount()).isEqualTo(2);
    }

    /** Lets a receive of the other node wait, in the given format version. */
    private void receiveElsewhere(int version) throws Exception {
        shard.send(new RaiseVersionCommand(version).forShard());
        shard.awaitIdle();
        ReceiveCommand.Request request = new ReceiveCommand.Request(1, QUEUE, "", 1, 1_000, 60_000, 1_000);
        shard.sendFrom(ELSEWHERE, new ReceiveCommand(List.of(request)).from(TENANT, GROUP, ELSEWHERE.pack(), 1));
        assertThat(isPaused()).isFalse();
    }

    private boolean isPaused() throws Exception {
        shard.awaitIdle();
        return shard.machine.read(now -> MachineProbe.pulls(now, GROUP, QUEUE)
                .isAffectedBy(new GatewaySilentCommand(ELSEWHERE.node(), 1, false)));
    }

    @Test
    void theReceivesOfAnotherNodePauseDuringEachSilence() throws Exception {
        receiveElsewhere(FormatVersion.NEWEST);
        for (int silence = 1; silence <= 2; silence++) {
            shard.pass(2_500);
            assertThat(isPaused()).isFalse();
            shard.pass(500);
            assertThat(isPaused()).isTrue();
            shard.log.refuse(1);
            shard.sendFrom(ELSEWHERE);
            assertThat(isPaused()).isTrue();
            shard.sendFrom(ELSEWHERE);
            assertThat(isPaused()).isFalse();
        }
    }

    @Test
    void aDisconnectPausesReceivesWithTheNextBatchButFlappingDoesNot() throws Exception {
        receiveElsewhere(FormatVersion.NEWEST);
        shard.disconnects.record(ELSEWHERE.node());
        shard.sendFrom(ELSEWHERE);
        assertThat(isPaused()).as("after a late message of the dead process").isTrue();
        shard.pass(1_000);
        shard.disconnects.record(ELSEWHERE.node());
        shard.sendFrom(ELSEWHERE);
        assertThat(isPaused()).isFalse();
    }

    @Test
    void aNewLeaderPausesADisconnectedNodeAndResumesWhatItHasNotPaused() throws Exception {
        receiveElsewhere(FormatVersion.NEWEST);
        shard.send(new GatewaySilentCommand(ELSEWHERE.node(), 1, true).forShard());
        assertThat(isPaused()).isTrue();
        shard.leadAgain();
        shard.sendFrom(ELSEWHERE);
        assertThat(isPaused()).isFalse();

        shard.disconnects.record(ELSEWHERE.node());
        shard.leadAgain();
        assertThat(isPaused()).isTrue();
    }

    @Test
    void aRestartedNodeDoesNotResumeTheReceivesOfItsDeadProcess() throws Exception {
        receiveElsewhere(FormatVersion.NEWEST);
        shard.pass(3_000);
        assertThat(isPaused()).isTrue();
        // GATEWAY_LOST would remove them first.
        shard.log.refuse(1);
        shard.sendFrom(new Origin(ELSEWHERE.node(), ELSEWHERE.boot() + 1, 0));
        assertThat(isPaused()).isTrue();
    }

    @Test
    void theReceivesOfAHeldGroupResumeAfterTheHold() throws Exception {
        receiveElsewhere(FormatVersion.NEWEST);
        shard.pass(3_000);
        assertThat(isPaused()).isTrue();
        shard.send(new HoldGroupCommand(9, HoldGroupCommand.Step.HOLD).forGroup(TENANT, GROUP));
        shard.awaitIdle();
        shard.sendFrom(ELSEWHERE);
        shard.awaitIdle();
        shard.send(new HoldGroupCommand(9, HoldGroupCommand.Step.LIFT).forGroup(TENANT, GROUP));
        assertThat(isPaused()).isTrue();
        shard.groupsCame();
        shard.sendFrom(ELSEWHERE);
        assertThat(isPaused()).isFalse();
    }

    @Test
    void noReceivePausesInFormat6() throws Exception {
        receiveElsewhere(6);
        shard.disconnects.record(ELSEWHERE.node());
        shard.pass(5_000);
        shard.awaitIdle();
        assertThat(shard.logged().stream().flatMap(List::stream)).doesNotContain("GATEWAY_SILENT");
    }

    private long[] origins() {
        return shard.machine.search(now -> now.consumers().origins());
    }

    private void subscribeElsewhere() throws Exception {
        shard.sendFrom(ELSEWHERE, subscribe(ELSEWHERE, 7));
        shard.awaitIdle();
    }

    @Test
    void anEarlierBootIsGivenUpThoughTheFirstProposalsFail() throws Exception {
        subscribeElsewhere();
        long before = gatewaysLost();
        shard.log.refuse(2);
        shard.sendFrom(new Origin(5, 2, 0));
        shard.passAlive(3_000);

        assertThat(origins()).containsExactly(ORIGIN.pack());
        assertThat(gatewaysLost()).isEqualTo(before + 1);
    }

    @Test
    void aHeldGroupCausesNoEntriesAndLosesItsDeadGatewayAfterTheHold() throws Exception {
        shard.send(new RaiseVersionCommand(3).forShard());
        subscribeElsewhere();
        shard.send(new HoldGroupCommand(9, HoldGroupCommand.Step.HOLD).forGroup(TENANT, GROUP));
        shard.passAlive(11_000);
        long before = gatewaysLost();
        shard.passAlive(3 * Reconciliation.PERIOD_MS);
        assertThat(gatewaysLost()).isEqualTo(before);

        // No event tells the leader of this.
        shard.send(new HoldGroupCommand(9, HoldGroupCommand.Step.LIFT).forGroup(TENANT, GROUP));
        shard.passAlive(3 * Reconciliation.PERIOD_MS);
        assertThat(origins()).containsExactly(ORIGIN.pack());
        assertThat(gatewaysLost()).isEqualTo(before + 1);
    }

    @Test
    void aGrantIsCorrectedThoughTheFirstProposalFails() throws Exception {
        shard.send(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        shard.awaitIdle();
        shard.send(new GrantUnackedCommand(TENANT, 1_000).forShard());
        shard.awaitIdle();
        assertThat(grantedRuns()).isEqualTo(1_000);

        shard.log.refuse(1);
        shard.passAlive(2_000);
        assertThat(grantedRuns()).isZero();
    }

    @Test
    void aCrowdedLeaderEvictsAnIdleProducerAndThenLogsNothing() throws Exception {
        shard.send(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        shard.send(new OpenProducerCommand("once", "key").from(TENANT, GROUP, ORIGIN.pack(), 77));
        int epoch = shard.next(ShardEvent.ProducerOpened.class).epoch();
        shard.send(
                new SkipSequencesCommand(epoch, 1, 1, ErrorCode.THROTTLED, "").from(TENANT, GROUP, ORIGIN.pack(), 77),
                new CloseProducerCommand(false).from(TENANT, GROUP, ORIGIN.pack(), 77));
        shard.awaitIdle();
        shard.aheadMs.set(ProducerEvictions.MIN_IDLE_MS);
        shard.account.charge(TENANT, HeapUse.BACKLOG, shard.account.capacityBytes());
        shard.log.refuse(1);
        shard.passAlive(2 * Reconciliation.PERIOD_MS);
        assertThat(shard.logged().stream().flatMap(List::stream)).containsOnlyOnce("EVICT_PRODUCERS");
        assertThat(shard.account.heldBytes(HeapAccount.EVICTED)).isPositive();
    }

    private long grantedRuns() {
        return shard.machine.read(now -> now.ledgers().all().stream()
                .mapToLong(TenantLedger::grantedRuns)
                .sum());
    }

    @Test
    void aLeaderTakesNoCommandBeforeItsMachineKnowsTheTerm() throws Exception {
        shard.machine.onFollowing("");
        shard.send(subscribe(ORIGIN, 3));
        assertThat(shard.failure().code()).isEqualTo(ErrorCode.UNAVAILABLE);
    }

    @Test
    void keepAlivesKeepAGateway() throws Exception {
        long before = gatewaysLost();
        for (int i = 0; i < 5; i++) {
            shard.pass(8_000);
            shard.report();
        }
        assertThat(gatewaysLost()).isEqualTo(before);
    }

    @Test
    void aNewLeaderGivesUpAGatewayOfItsStateThatNeverSpeaksToIt() throws Exception {
        shard.sendFrom(ELSEWHERE, subscribe(ELSEWHERE, 7));
        shard.awaitIdle();
        shard.leadAgain();
        assertThat(shard.event()).isInstanceOf(ShardEvent.ConsumerState.class);
        shard.awaitIdle();
        long before = gatewaysLost();
        // This node's own, which does not speak in this test either, and the other one; the state is read by another
        // thread.
        for (int i = 0; i < 10_000 && gatewaysLost() < before + 2; i++) {
            shard.pass(500);
            // An idle leader does this once a second, so that its questions are answered.
            shard.freeDisk(Long.MAX_VALUE);
        }
        // What is logged comes after what was logged before.
        shard.send(subscribe(ORIGIN, 3));
        shard.next(ShardEvent.Subscribed.class);
        assertThat(gatewaysLost()).isEqualTo(before + 2);
    }

    @Test
    void aNewLeaderTellsEachConsumersGatewayWhereTheLogStands() throws Exception {
        shard.leadAgain();
        assertThat(shard.event()).isEqualTo(new ShardEvent.ConsumerState(2, epoch, 1, 0, 10, 10_000, true));
    }

    @Test
    void aNewLeaderDoesNotWaitForTheRequestsOfTenants() throws Exception {
        shard.occupyWorkers();
        shard.leadAgain();
        assertThat(shard.event()).isInstanceOf(ShardEvent.ConsumerState.class);
        shard.report(new ConsumerAsk(GROUP, 2, epoch, 0, ConsumerAsk.NO_TAG));
        assertThat(shard.next(Effect.Deliver.class).firstTag()).isEqualTo(1);
    }

    @Test
    void aNewLeaderTellsWhatTheSnapshotSaysThatItInstalledLast(@TempDir Path folder) throws Exception {
        shard.snapshot(folder);
        shard.send(shard.publish(producer, 2, 100));
        assertThat(shard.next(ShardEvent.Confirmed.class).firstSequence()).isEqualTo(2);
        shard.awaitIdle();
        shard.leadAgain();
        assertThat(shard.event()).isEqualTo(new ShardEvent.ConsumerState(2, epoch, 2, 0, 10, 10_000, true));
        shard.install(folder);
        shard.leadAgain();
        assertThat(shard.event()).isEqualTo(new ShardEvent.ConsumerState(2, epoch, 1, 0, 10, 10_000, true));
    }

    @Test
    void aConsumerThatDoesNotMoveIsToldOf() throws Exception {
        // Another thread looks.
        for (int i = 0; i < 10_000 && shard.failures.isEmpty(); i++) {
            shard.pass(500);
            shard.report(new ConsumerAsk(GROUP, 2, epoch, ConsumerAsk.NO_TAG, ConsumerAsk.NO_TAG));
        }
        assertThat(shard.event()).isEqualTo(new ShardEvent.ConsumerState(2, epoch, 1, 0, 10, 10_000, true));
    }

    @Test
    void anIdleShardLogsNothingForConsumersThatDoNotMove() throws Exception {
        // Another thread looks.
        for (int i = 0; i < 10_000 && shard.failures.isEmpty(); i++) {
            shard.pass(500);
            shard.report();
            shard.awaitIdle();
        }
        shard.event();
        shard.awaitIdle();
        int entries = shard.logged().size();
        for (int i = 0; i < 10; i++) {
            shard.pass(5_000);
            shard.report();
        }
        assertThat(shard.logged()).hasSize(entries);
    }

    @Test
    void aQuestionAboutDeliveriesIsAnsweredFromTheStateAndLogsNothing() throws Exception {
        int entries = shard.logged().size();
        shard.report(new ConsumerAsk(GROUP, 2, epoch, 0, ConsumerAsk.NO_TAG));
        Effect.Deliver again = shard.next(Effect.Deliver.class);
        assertThat(again.firstTag()).isEqualTo(1);
        assertThat(again.deliveryCount()).isEqualTo(1);
        assertThat(shard.next(ShardEvent.ConsumerState.class).lastTag()).isEqualTo(1);
        assertThat(shard.logged()).hasSize(entries);
    }

    @Test
    void aLateCommandOfAnOlderBootIsNotTaken() throws Exception {
        shard.sendFrom(new Origin(9, 4, 0));
        shard.sendFrom(new Origin(9, 3, 0), subscribe(new Origin(9, 3, 0), 8));
        shard.sendFrom(new Origin(9, 4, 0), subscribe(ORIGIN, 3));
        assertThat(shard.next(ShardEvent.Subscribed.class).sender()).isEqualTo(3);
        assertThat(shard.logged().stream().flatMap(List::stream).filter("SUBSCRIBE"::equals))
                .hasSize(2);
    }
}
