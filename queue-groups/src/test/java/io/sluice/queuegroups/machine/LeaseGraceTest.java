package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static io.sluice.queuegroups.machine.Harness.only;
import static io.sluice.queuegroups.machine.Harness.plain;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.OutageCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand.Action;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand.Settlement;
import io.sluice.queuegroups.api.command.SuspendGroupCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Leases of a second, in a queue where one failure makes a dead letter. */
class LeaseGraceTest {
    private static final long QUEUE = 10;
    private static final long DEAD = 11;

    private final Harness h = new Harness();

    private void begin(int version) {
        h.apply(new RaiseVersionCommand(version).forShard());
        h.queue(DEAD, QueueOptions.DEFAULT);
        h.queue(QUEUE, QueueOptions.DEFAULT.with(QueueOption.MAX_DELIVERIES, 1L), DEAD);
        new Clients(h).send(QUEUE, plain(1, 3));
    }

    /** Returns the tag. */
    private long receive(long number) {
        var request = new ReceiveCommand.Request(number, QUEUE, "", 1, 1 << 20, 0, 1_000);
        var sent = h.apply(new ReceiveCommand(List.of(request)).from(TENANT, GROUP, ORIGIN, number));
        return only(sent, ShardEvent.Received.class).get(0).parts().get(0).firstTag();
    }

    /** Returns whether the client still had the message. */
    private boolean settle(Action action, long delayMs, long tag) {
        var settlements = List.of(new Settlement(QUEUE, 0, tag, 0, action, delayMs));
        var sent = h.apply(new SettleReceiptsCommand(settlements).from(TENANT, GROUP, ORIGIN, 99));
        return only(sent, ShardEvent.ReceiptsSettled.class).get(0).gone().isEmpty();
    }

    private void elect() {
        h.nowMs += 2_500;
        h.apply(new OutageCommand(0).forShard(), new TickCommand().forShard());
    }

    private long dead() {
        return h.stats(DEAD).ready();
    }

    @Test
    void anAckThatWaitedForAnElectionCountsAndAHungWorkerStillFails() {
        begin(FormatVersion.NEWEST);
        long acked = receive(1);
        receive(2);
        elect();
        h.tick(1_000);
        assertThat(settle(Action.ACK, 0, acked)).isTrue();

        h.tick(3_999);
        assertThat(dead()).isZero();
        h.tick(1);
        assertThat(dead()).isOne();
    }

    @Test
    void theGraceSurvivesARestartAndIsOnlyForLeasesFromBeforeTheOutage() {
        begin(FormatVersion.NEWEST);
        long old = receive(1);
        settle(Action.EXTEND, 3_000, old);
        elect();
        receive(2);
        h.restart();

        h.tick(1_000);
        assertThat(dead()).isOne();
        assertThat(settle(Action.ACK, 0, old)).isTrue();
    }

    @Test
    void aLeaseOutlastsTheEndOfASuspension() {
        begin(FormatVersion.NEWEST);
        long tag = receive(1);
        h.apply(new SuspendGroupCommand(true, false).forGroup(TENANT, GROUP));
        h.tick(900);
        h.apply(new SuspendGroupCommand(false, false).forGroup(TENANT, GROUP));
        h.restart();

        h.tick(1_000);
        assertThat(settle(Action.ACK, 0, tag)).isTrue();
    }

    private void suspend(boolean on) {
        h.apply(new SuspendGroupCommand(on, false).forGroup(TENANT, GROUP));
    }

    @Test
    void aLeaseOutlastsALongerSuspensionWithoutFurtherTicks() {
        begin(FormatVersion.NEWEST);
        long acked = receive(1);
        receive(2);
        suspend(true);
        h.tick(60_000);
        assertThat(h.machine.nextDueMs()).isGreaterThan(h.nowMs + 60_000);
        h.restart();
        suspend(false);

        h.tick(4_999);
        assertThat(dead()).isZero();
        assertThat(settle(Action.ACK, 0, acked)).isTrue();
        h.tick(1);
        assertThat(dead()).isOne();
    }

    @Test
    void aLostConsumerOutlastsALongerSuspensionWithoutFurtherTicks() {
        begin(FormatVersion.NEWEST);
        h.apply(h.subscribe(5, QUEUE, 3));
        h.apply(new DetachConsumerCommand(1_000, 0).from(TENANT, GROUP, ORIGIN, 5));
        suspend(true);
        h.tick(60_000);
        assertThat(h.machine.nextDueMs()).isGreaterThan(h.nowMs + 60_000);
        h.restart();
        suspend(false);

        h.tick(4_999);
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(3);
        h.tick(1);
        assertThat(h.stats(QUEUE).unacked()).isZero();
    }

    @Test
    void inFormatFiveALeaseEndsDuringASuspension() {
        begin(5);
        receive(1);
        suspend(true);
        h.tick(1_000);
        assertThat(dead()).isOne();
    }

    @Test
    void formatFiveGivesNoGrace() {
        begin(5);
        receive(1);
        elect();
        assertThat(dead()).isOne();
    }

    @Test
    void aLostConsumerCanStillBeResumedAfterAnElection() {
        begin(FormatVersion.NEWEST);
        h.apply(h.subscribe(5, QUEUE, 3));
        h.apply(new DetachConsumerCommand(1_000, 0).from(TENANT, GROUP, ORIGIN, 5));
        elect();
        h.restart();

        h.tick(4_999);
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(3);
        h.tick(1);
        assertThat(h.stats(QUEUE).unacked()).isZero();
    }

    @Test
    void aRepeatedResponseComesWithItsWholeLease() {
        begin(FormatVersion.NEWEST);
        long tag = receive(1);
        h.tick(900);
        assertThat(receive(1)).isEqualTo(tag);

        h.tick(999);
        assertThat(dead()).isZero();
        h.tick(1);
        assertThat(dead()).isOne();
    }

    @Test
    void anAckTimeoutLimitsOnlyALeaseThatAGatewayRenews() {
        begin(FormatVersion.NEWEST);
        setAckTimeout(300);
        receive(1);
        assertThat(settle(Action.EXTEND, 900, receive(2))).isTrue();
        long renewed = receive(3);
        h.tick(100);
        assertThat(settle(Action.RENEW, 1_000, renewed)).isTrue();

        h.tick(199);
        assertThat(dead()).isZero();
        h.tick(1);
        assertThat(dead()).isOne();
        h.tick(599);
        assertThat(dead()).isOne();
        h.tick(100);
        assertThat(dead()).isEqualTo(2);
        h.tick(1);
        assertThat(dead()).isEqualTo(3);
    }

    private void setAckTimeout(long ms) {
        QueueOptions options = QueueOptions.DEFAULT.with(QueueOption.MAX_DELIVERIES, 1L);
        h.queue(QUEUE, options.with(QueueOption.ACK_TIMEOUT_MS, ms), DEAD);
    }

    @Test
    void keepingALeaseNeitherShortensNorRevivesIt() {
        begin(FormatVersion.NEWEST);
        long shorter = receive(1);
        long longer = receive(2);
        assertThat(settle(Action.KEEP, 10, shorter)).isTrue();
        assertThat(settle(Action.KEEP, 2_000, longer)).isTrue();

        h.tick(999);
        assertThat(dead()).isZero();
        h.tick(1_000);
        assertThat(dead()).isOne();
        assertThat(settle(Action.KEEP, 2_000, shorter)).isFalse();
        h.tick(1);
        assertThat(dead()).isEqualTo(2);
    }
}
