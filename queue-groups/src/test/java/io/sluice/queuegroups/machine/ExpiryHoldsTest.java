package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.ExpectLockoutCommand;
import io.sluice.queuegroups.api.command.HoldExpiryCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The queue's TTL is 1,000 ms. */
class ExpiryHoldsTest {
    private static final long QUEUE = 10;
    private static final long HOUR_MS = 3_600_000;

    private final RoutedGroup group = new RoutedGroup().raised();

    private void define(GroupForm form) {
        QueueOptions options = QueueOptions.DEFAULT
                .with(QueueOption.FORM, form)
                .with(form == GroupForm.STREAM ? QueueOption.MAX_AGE_MS : QueueOption.TTL_MS, 1_000L);
        group.shards.queue(GROUP, QUEUE, options);
        if (form != GroupForm.WORK) {
            group.shards.apply(group.home().subscribe(50, QUEUE, 1, new SubscriptionSpec("s", "", true)));
            group.shards.apply(RoutedGroup.command(new UnsubscribeCommand()).withSender(50));
        }
    }

    private void publish(long id, long ttlMs, long delayMs) {
        assertThat(group.publish("", List.of(new Messages.Spec(id, "q10", ttlMs, delayMs, 16))))
                .containsExactly("OK");
    }

    private void suspend(boolean on) {
        group.home().machine.groups().suspensions(tenant -> on).forEach(group.shards::apply);
    }

    private long expiredAfter(long ms) {
        group.pass(ms);
        return group.home().stats(QUEUE).counters().dropped(DropReason.EXPIRED);
    }

    private List<ExpiryPage.Row> report() {
        return group.home()
                .machine
                .groups()
                .expiry(new ExpiryPage.Query(GROUP, 0), group.home().nowMs)
                .rows();
    }

    private void assertReports(long overdue, long expiring, boolean held) {
        assertThat(report()).containsExactly(new ExpiryPage.Row(QUEUE, "q10", overdue, expiring, held, true));
    }

    @ParameterizedTest
    @EnumSource(names = {"WORK", "TOPIC", "STREAM"})
    void suspensionsDoNotCountTowardsTheTtlOfAQueue(GroupForm form) {
        define(form);
        publish(1, 0, 0);
        for (int i = 0; i < 2; i++) {
            group.pass(200);
            suspend(true);
            group.home().restart();
            assertThat(expiredAfter(HOUR_MS)).isZero();
            assertReports(1, 0, false);
            suspend(false);
        }
        publish(2, 0, 0);
        group.home().restart();
        assertThat(List.of(expiredAfter(599), expiredAfter(1), expiredAfter(399), expiredAfter(1)))
                .containsExactly(0L, 1L, 1L, 2L);
    }

    @ParameterizedTest
    @EnumSource(names = {"WORK", "TOPIC", "STREAM"})
    void aHoldOutlastsMovesAndChangesOfFormUntilItIsReleased(GroupForm form) {
        define(GroupForm.WORK);
        publish(1, 0, 0);
        group.drain(QUEUE, SettleCommand.Outcome.RELEASE);
        publish(2, 500, 0);
        group.apply(new HoldExpiryCommand(0, true));
        group.pass(HOUR_MS);
        assertReports(2, 0, true);
        define(form);
        group.shards.move(GROUP, () -> {});
        group.home().restart();
        assertThat(expiredAfter(30 * 24 * HOUR_MS)).isZero();
        assertThat(group.home().machine.nextDueMs()).isGreaterThan(group.home().nowMs);
        group.apply(new HoldExpiryCommand(QUEUE, false));
        assertThat(expiredAfter(1)).isEqualTo(2);
        assertThat(report()).isEmpty();
    }

    @Test
    void aReleaseLetsTheOriginalEndOfAnOwnTtlCount() {
        group.queue(QUEUE, Map.of());
        publish(1, 500, 0);
        suspend(true);
        assertThat(expiredAfter(HOUR_MS)).isZero();
        assertReports(1, 0, false);
        group.apply(new HoldExpiryCommand(0, true));
        suspend(false);
        assertThat(group.drain(QUEUE, SettleCommand.Outcome.RELEASE)).containsExactly(1L);
        suspend(true);
        group.apply(new HoldExpiryCommand(0, false));
        assertThat(expiredAfter(1)).isZero();
        suspend(false);
        assertThat(expiredAfter(1)).isOne();
    }

    @Test
    void aHoldSparesEmptyQueuesAndDeliversNothingBeforeItsDelay() {
        define(GroupForm.WORK);
        group.apply(new HoldExpiryCommand(0, true));
        assertThat(report()).isEmpty();
        group.apply(new HoldExpiryCommand(QUEUE, true));
        publish(1, 500, HOUR_MS);
        publish(2, 5_000, 2_000);
        assertThat(expiredAfter(10_000)).isOne();
        assertThat(group.drain(QUEUE, SettleCommand.Outcome.ACK)).containsExactly(2L);
    }

    @Test
    void aHeldMessageThatIsCappedByItsQueueStillExpiresAfterTheRelease() {
        group.queue(QUEUE, Map.of("x-message-ttl", 1_000));
        group.apply(new HoldExpiryCommand(QUEUE, true));
        publish(1, HOUR_MS, 0);
        group.apply(new HoldExpiryCommand(0, false));
        assertThat(expiredAfter(1_000)).isOne();
    }

    @Test
    void anAutoDeleteQueueOutlastsTheLockoutOfItsConsumer() {
        long queueId = LocalQueueIds.of(GROUP, "auto");
        group.apply(new DeclareCommand(
                DeclareAction.MAKE,
                "auto",
                0,
                true,
                0,
                9,
                new LocalQueueSpec(false, true, 0, QueueOptions.DEFAULT, "")));
        group.publish("", List.of(new Messages.Spec(3).withKey("auto")));
        group.shards.apply(group.home().subscribe(50, queueId, 1));
        group.apply(new ExpectLockoutCommand(1_000));
        group.shards.apply(RoutedGroup.command(new DetachConsumerCommand(0, 0)).withSender(50));
        suspend(true);
        group.pass(HOUR_MS);
        suspend(false);
        group.pass(60_000);
        assertThat(group.drain(queueId, SettleCommand.Outcome.ACK)).containsExactly(3L);
        assertThat(group.home().machine.queues().stats(GROUP, queueId)).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"WORK", "TOPIC"})
    void anOwnTtlThatWouldEndInASuspensionKeepsWhatItHadLeft(GroupForm form) {
        define(form);
        publish(1, 500, 0);
        publish(2, 700, 0);
        group.pass(100);
        suspend(true);
        group.pass(HOUR_MS);
        assertReports(2, 0, false);
        suspend(false);
        group.home().restart();

        assertThat(expiredAfter(399)).isZero();
        assertThat(group.home().machine.nextDueMs()).isGreaterThan(group.home().nowMs);
        assertThat(expiredAfter(2_000)).isEqualTo(2);
        publish(3, 100, 0);
        assertThat(expiredAfter(2_000)).isEqualTo(3);
    }

    @Test
    void aLaterDeadlineHoldsBehindAPostponedOne() {
        group.queue(QUEUE, Map.of());
        publish(1, 60_000, 0);
        suspend(true);
        group.pass(HOUR_MS);
        suspend(false);
        publish(2, 100, 0);
        group.pass(5_000);

        assertThat(group.home().machine.nextDueMs()).isGreaterThan(group.home().nowMs);
        assertThat(group.drain(QUEUE, SettleCommand.Outcome.ACK)).containsExactly(1L);
    }

    @Test
    void aTtlThatIsSetDuringASuspensionWaitsForItsEnd() {
        group.queue(QUEUE, Map.of());
        publish(1, 0, 0);
        suspend(true);
        define(GroupForm.WORK);

        assertThat(expiredAfter(HOUR_MS)).isZero();
        suspend(false);
        assertThat(List.of(expiredAfter(999), expiredAfter(1))).containsExactly(0L, 1L);
    }
}
