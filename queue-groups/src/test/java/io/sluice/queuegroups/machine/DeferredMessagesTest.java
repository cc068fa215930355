package io.sluice.queuegroups.machine;

import static io.sluice.protocol.Decision.CANCEL;
import static io.sluice.protocol.Decision.COMMIT;
import static io.sluice.protocol.Decision.ROLL_BACK;
import static io.sluice.protocol.DeferralOutcome.CANCELLED;
import static io.sluice.protocol.DeferralOutcome.COMMITTED;
import static io.sluice.protocol.DeferralOutcome.ROLLED_BACK;
import static io.sluice.protocol.DeferralOutcome.TOO_LATE;
import static io.sluice.protocol.DeferralOutcome.UNKNOWN;
import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DeferredPage.Part;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.command.CheckPreparedCommand;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.machine.queue.deferred.RecentOutcomes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scheduled and prepared messages in the machine. */
class DeferredMessagesTest extends DeferringRig {
    @Test
    void aCancellationSaysWhetherItCameInTime() {
        assertThat(List.of(schedule(OTHER, 1, 1_000), schedule(OTHER, 2, 1_000)))
                .containsOnly("OK");
        assertThat(after(999)).isEmpty();
        assertThat(decide(OTHER, 1, CANCEL)).isEqualTo(CANCELLED);
        assertThat(after(1)).containsExactly(2L);
        assertThat(List.of(decide(OTHER, 1, CANCEL), decide(OTHER, 2, CANCEL), decide(OTHER, 3, CANCEL)))
                .containsExactly(CANCELLED, TOO_LATE, UNKNOWN);

        group.pass(RecentOutcomes.MAX_AGE_MS + 70_000);
        assertThat(List.of(decide(OTHER, 1, CANCEL), decide(OTHER, 2, CANCEL))).containsOnly(UNKNOWN);
        assertThat(shards.liveBytes()).isZero();
    }

    @Test
    void aBusyQueueKeepsOnlyItsLatestOutcomesForLong() {
        for (int id = 0; id <= RecentOutcomes.MAX_LASTING_COUNT; id++) {
            schedule(OTHER, id, 1_000);
            decide(OTHER, id, CANCEL);
        }
        group.pass(RecentOutcomes.MIN_AGE_MS - 1_000);
        assertThat(decide(OTHER, 0, CANCEL)).isEqualTo(CANCELLED);
        group.pass(70_000);
        assertThat(List.of(decide(OTHER, 0, CANCEL), decide(OTHER, 1, CANCEL))).containsExactly(UNKNOWN, CANCELLED);
    }

    @Test
    void anIdIsRefusedWhileItWaitsAndALateRepeatSparesItsNextMessage() {
        assertThat(List.of(schedule(OTHER, 1, 1_000), schedule(OTHER, 1, 5), prepare(OTHER, 1, "shop")))
                .containsExactly("OK", "ALREADY_EXISTS", "OK");
        DecideCommand cancel = deciding(OTHER, 1, CANCEL);
        response(cancel);
        assertThat(schedule(OTHER, 1, 50)).isEqualTo("OK");
        assertThat(DecideCommand.outcomeOf(response(cancel))).isEqualTo(CANCELLED);
        assertThat(after(50)).containsExactly(1L);
        assertThat(decide(OTHER, 1, CANCEL)).isEqualTo(TOO_LATE);
    }

    @Test
    void aRetransmittedPublishOfMixedMessagesStoresEachOnce() {
        PublishCommand mixed = publishing(
                OTHER, Messages.encode(keyed(1)), message(2, Deferral.afterDelay("m2", 9)), Messages.encode(keyed(3)));
        assertThat(group.publish(mixed)).containsExactly("OK", "OK", "OK");
        assertThat(group.publish(mixed)).containsExactly("OK", "OK", "OK");
        assertThat(List.of(after(0), after(9))).containsExactly(List.of(1L, 3L), List.of(2L));
    }

    @Test
    void theFirstDecisionWins() {
        prepare(OTHER, 1, "shop");
        prepare(OTHER, 2, "shop");
        assertThat(after(60_000)).isEmpty();
        assertThat(List.of(decide(OTHER, 1, CANCEL), decide(OTHER, 1, COMMIT), decide(OTHER, 1, ROLL_BACK)))
                .containsExactly(UNKNOWN, COMMITTED, COMMITTED);
        assertThat(List.of(decide(OTHER, 2, ROLL_BACK), decide(OTHER, 2, COMMIT)))
                .containsOnly(ROLLED_BACK);
        assertThat(after(0)).containsExactly(1L);
    }

    @Test
    void oneInstanceOfTheOwnerGetsEachCheckUntilTheMessageIsParked() {
        prepare(OTHER, 1, "shop");
        group.pass(Deferral.DEFAULT_CHECK_AFTER_MS - 1);
        assertThat(checking("key", "shop").messages()).isEmpty();
        group.pass(1);
        assertThat(checking("other", "shop").messages()).isEmpty();
        assertThat(checking("key", "billing").messages()).isEmpty();
        for (int check = 0; check < Deferral.MAX_CHECKS; check++) {
            CheckPreparedCommand ofTwoInstances = checking("key", "shop");
            assertThat(List.of(response(ofTwoInstances), response(ofTwoInstances)))
                    .containsExactly(1L, 0L);
            group.pass(Deferral.CHECK_INTERVAL_MS - 1);
            assertThat(checking("key", "shop").messages()).isEmpty();
            group.pass(1);
        }
        assertThat(response(checking("key", "shop"))).isZero();
        group.pass(Deferral.CHECK_INTERVAL_MS);
        assertThat(checking("key", "shop").messages()).isEmpty();
        assertThat(counts(OTHER).parked()).isOne();
        assertThat(decide(OTHER, 1, COMMIT)).isEqualTo(COMMITTED);
        assertThat(after(0)).containsExactly(1L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"work", "topic", "stream", "state"})
    void everyQueueTypeGetsTheMessageWhenItIsDue(String type) {
        shards.queue(GROUP, 30, QueueOptions.DEFAULT.with(Map.of("form", type)));
        SubscriptionSpec spec = type.equals("work") ? SubscriptionSpec.NONE : new SubscriptionSpec("all", "", true);
        List<Long> delivered = subscribe(30, spec);
        schedule(30, 1, 100);
        prepare(30, 2, "shop");
        after(99);
        assertThat(delivered).isEmpty();
        after(1);
        decide(30, 2, COMMIT);
        after(0);
        assertThat(delivered).containsExactly(1L, 2L);
    }

    /** Returns a list that receives the numbers of the delivered messages. */
    private List<Long> subscribe(long queueId, SubscriptionSpec spec) {
        shards.apply(group.home().subscribe(9, queueId, 10, spec));
        List<Long> delivered = new ArrayList<>();
        group.home().listener = effect -> {
            if (effect instanceof Effect.Deliver deliver) {
                delivered.addAll(group.home().ids(deliver));
            }
        };
        return delivered;
    }

    @Test
    void theKeyChoosesThePartitionUnlessTheDeferralNamesOne() {
        for (long number = 0; number < 3; number++) {
            schedule(QUEUE, number, 10);
        }
        defer(QUEUE, 4, Deferral.afterDelay("m4", 20).inPartition(0));
        defer(QUEUE, 6, Deferral.afterDelay("m6", 20).inPartition(2));
        assertThat(defer(QUEUE, 7, Deferral.afterDelay("m7", 20).inPartition(3)))
                .isEqualTo("NOT_FOUND");
        assertThat(stored()).isEqualTo("[[], [], []]");
        after(10);
        after(10);
        assertThat(stored()).isEqualTo("[[0, 4], [1], [2, 6]]");
    }

    @Test
    void aFullQueueGetsTheMessageLaterAndOneThatCanNeverFitIsRefused() {
        shards.queue(GROUP, OTHER, QueueOptions.DEFAULT.with(Map.of("maxMessages", 1, "maxBytes", 200)));
        schedule(OTHER, 1, 5);
        schedule(OTHER, 2, 5);
        ByteBuffer large = Messages.encode(List.of(new Messages.Spec(3).withBody(200)));
        assertThat(group.publish(publishing(OTHER, Deferral.afterDelay("m3", 5).attachTo(large))))
                .containsExactly("TOO_LARGE");
        assertThat(List.of(after(5), after(0))).containsExactly(List.of(1L), List.of(2L));
    }

    private void scheduleLarge(long queueId, long number) {
        ByteBuffer large = Messages.encode(List.of(keyed(number).get(0).withBody(500)));
        assertThat(group.publish(
                        publishing(queueId, Deferral.afterDelay("m" + number, 5).attachTo(large))))
                .containsExactly("OK");
    }

    @ParameterizedTest
    @ValueSource(strings = {"reject", "dead-letter"})
    void aMessageAboveALoweredMaxBytesEntersWhenTheQueueIsNotFull(String overflow) {
        shards.queue(GROUP, 30, QueueOptions.DEFAULT);
        scheduleLarge(OTHER, 1);
        scheduleLarge(OTHER, 2);
        schedule(OTHER, 3, 5);
        QueueOptions lowered = QueueOptions.DEFAULT.with(Map.of("maxBytes", 200, "overflow", overflow));
        group.apply(new DefineQueueCommand(1_000, OTHER, 30, "q20", lowered));
        group.pass(5);
        forward();
        forward();
        assertThat(after(0)).containsExactly(1L);
        // Message 3 displaces message 2 if the queue dead-letters its oldest messages.
        forward();
        assertThat(group.drain(overflow.equals("reject") ? OTHER : 30, SettleCommand.Outcome.ACK))
                .containsExactly(2L);
        assertThat(after(0)).containsExactly(3L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "state"})
    void aMessageAboveALoweredMaxBytesReachesSubscriptions(String type) {
        QueueOptions options = QueueOptions.DEFAULT.with(Map.of("form", type));
        shards.queue(GROUP, 30, options);
        List<Long> delivered = subscribe(30, new SubscriptionSpec("all", "", true));
        scheduleLarge(30, 1);
        group.apply(new DefineQueueCommand(1_000, 30, 0, "q30", options.with(Map.of("maxBytes", 200))));
        after(5);
        assertThat(delivered).containsExactly(1L);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aMessageAboveALoweredMaxBytesReachesItsPartition(int partitionsAtFirst) {
        define(Map.of("partitions", partitionsAtFirst));
        for (long number = 0; number < 3; number++) {
            scheduleLarge(QUEUE, number);
        }
        define(Map.of("maxBytes", 200));
        for (int round = 0; round < 4; round++) {
            after(5);
        }
        assertThat(stored()).isEqualTo("[[0], [1], [2]]");
    }

    @Test
    void whatCouldNotArriveIsRefusedAtOnce() {
        shards.queue(GROUP, 30, QueueOptions.DEFAULT.with(Map.of("form", "state")));
        ByteBuffer keyless = Deferral.afterDelay("m1", 5).attachTo(Messages.encode(Harness.plain(1, 1)));
        assertThat(group.publish(publishing(30, keyless))).containsExactly("FORBIDDEN");
        group.apply(new DeclareCommand(DeclareAction.MAKE, "temporary", 0, true, 1, 10_000, LocalQueueSpec.NONE));
        assertThat(schedule(LocalQueueIds.of(GROUP, "temporary"), 2, 5)).isEqualTo("FORBIDDEN");
        assertThat(defer(OTHER, 3, Deferral.atTime("m3", 1_800_000_000_000_000L)))
                .isEqualTo("BAD_FRAME");
        assertThat(shards.liveBytes()).isZero();
    }

    @Test
    void aPurgeDropsScheduledMessagesAndADeletionDropsAll() {
        schedule(OTHER, 1, 5);
        prepare(OTHER, 2, "shop");
        group.apply(new PurgeQueueCommand(1_000, OTHER, false));
        assertThat(after(5)).isEmpty();
        assertThat(List.of(list(OTHER, Part.SCHEDULED), list(OTHER, Part.PREPARED)))
                .containsExactly(List.of(), List.of(2L));
        schedule(OTHER, 3, 5);
        assertThat(Harness.only(group.apply(new DeleteQueueCommand(2_000, OTHER)), Effect.QueueDeleted.class))
                .extracting(Effect.QueueDeleted::messages)
                .containsExactly(2L);
        shards.tick();
        assertThat(shards.liveBytes()).isZero();
    }

    @Test
    void aSoftDeletedQueueKeepsThemOutsideItsQuota() {
        schedule(OTHER, 1, 5);
        prepare(OTHER, 2, "shop");
        assertThat(group.home().machine.ledgers().usage(TENANT).storageBytes())
                .isEqualTo(shards.liveBytes())
                .isPositive();
        shards.keep(GROUP, OTHER);
        group.pass(60_000);
        assertThat(shards.outboxes()).isEmpty();
        assertThat(checking("key", "shop").messages()).isEmpty();
        assertThat(group.home().machine.ledgers().usage(TENANT).storageBytes()).isZero();
        shards.undelete(GROUP, OTHER, QueueOptions.DEFAULT);
        decide(OTHER, 2, COMMIT);
        assertThat(after(0)).containsExactlyInAnyOrder(1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMergePassesThemToTheSuccessorUnlessItHasTheirId(boolean conflict) {
        schedule(OTHER, 1, 500);
        schedule(OTHER, 2, 500);
        prepare(OTHER, 3, "shop");
        shards.keep(GROUP, OTHER);
        group.apply(new DefineQueueCommand(1_000, 30, 0, "q20", QueueOptions.DEFAULT));
        if (conflict) {
            schedule(30, 1, 500);
        }
        group.apply(new DefineQueueCommand(
                1_001, OTHER, 0, QueueSurvey.mergeName("q20"), QueueOptions.DEFAULT, null, "q20"));
        assertThat(List.of(decide(30, 2, CANCEL), decide(30, 3, COMMIT))).containsExactly(CANCELLED, COMMITTED);
        group.pass(500);
        forward();
        group.pass(2_000);
        assertThat(group.drain(30, SettleCommand.Outcome.ACK))
                .containsExactlyElementsOf(conflict ? List.of(3L, 1L, 1L) : List.of(3L, 1L));
    }

    @Test
    void aFullPartitionHoldsUpNoOtherAndItsPurgeDropsOnlyItsOwnMessages() {
        define(Map.of("maxMessages", 1));
        for (long number : new long[] {0, 3, 1}) {
            schedule(QUEUE, number, 10);
        }
        schedule(QUEUE, 2, 20);
        after(10);
        assertThat(stored()).isEqualTo("[[0], [1], []]");
        group.pass(10);
        shards.apply(new PurgeQueueCommand(1_000, QUEUE, false)
                .forGroup(TENANT, GROUP)
                .forPartitionZero());
        after(0);
        assertThat(stored()).isEqualTo("[[], [1], [2]]");
    }

    @Test
    void aMessageFollowsAddedPartitions() {
        define(Map.of("partitions", 2));
        for (long number = 0; number < 3; number++) {
            schedule(QUEUE, number, 10);
        }
        define(Map.of());
        group.pass(10);
        shards.apply(new PurgeQueueCommand(1_000, QUEUE, false)
                .forGroup(TENANT, GROUP)
                .forPartitionZero());
        forward();
        forward();
        assertThat(stored()).isEqualTo("[[0], [1], [2]]");
    }

    @Test
    void aLateCheckSparesANewerMessageAndNoQueueTakesAllChecks() {
        prepare(OTHER, 1, "shop");
        group.pass(Deferral.DEFAULT_CHECK_AFTER_MS);
        CheckPreparedCommand late = checking("key", "shop");
        assertThat(response(deciding(OTHER, 1, ROLL_BACK)) & DecideCommand.UNCHANGED)
                .isZero();
        assertThat(response(deciding(OTHER, 1, ROLL_BACK)) & DecideCommand.UNCHANGED)
                .isPositive();
        prepare(OTHER, 1, "shop");
        assertThat(response(late)).isZero();

        group.pass(1);
        for (long number = 10; number < 25; number++) {
            prepare(QUEUE, number, "shop");
        }
        group.pass(Deferral.DEFAULT_CHECK_AFTER_MS);
        assertThat(checking("key", "shop").messages())
                .hasSize(10)
                .first()
                .extracting("id")
                .isEqualTo("m1");
    }
}
