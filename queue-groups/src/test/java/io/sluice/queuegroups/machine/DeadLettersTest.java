package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static io.sluice.queuegroups.machine.Harness.only;
import static io.sluice.queuegroups.machine.Harness.options;
import static io.sluice.queuegroups.machine.Harness.plain;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.machine.Clients.Taker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Dead letters that their queue cannot take, and what is counted of messages that a queue drops. */
class DeadLettersTest {
    private final Harness h = new Harness();
    private final Clients clients = new Clients(h);

    @Test
    void keepsADeadLetterWhileItsQueueIsFullAndMovesItWhenThereIsRoom() {
        h.queue(11, options(2, OverflowPolicy.REJECT, 20));
        h.queue(10, options(0, OverflowPolicy.REJECT, 1), 11);
        clients.send(10, plain(1, 4));
        Taker taker = clients.subscribe(10, 10);
        List.of(1L, 2L, 3L, 4L).forEach(taker::fail);
        assertThat(h.stats(11).ready()).isEqualTo(2);
        assertThat(h.stats(10).delayed()).isEqualTo(2);
        assertThat(h.stats(10).failing()).isEqualTo(2);
        assertThat(h.stats(10).counters()).isEqualTo(new QueueCounters(0, 0, 0, 0, 0, 2, 2));
        clients.pass(7_000);
        assertThat(taker.ids()).isEmpty();
        assertThat(h.stats(10).counters().deadLettersRefused()).isEqualTo(2 + 2 * 3);

        Taker reader = clients.subscribe(11, 10);
        reader.ackAll();
        clients.pass(8_000);
        assertThat(reader.ids()).containsExactly(3L, 4L);
        assertThat(h.stats(10).failing()).isZero();
        assertThat(h.stats(10).delayed()).isZero();
    }

    @Test
    void aSurveyCountsTheDeadLettersThatWaitForRoom() {
        h.queue(11, options(2, OverflowPolicy.REJECT, 20));
        h.queue(10, options(0, OverflowPolicy.REJECT, 1), 11);
        clients.send(10, plain(1, 5));
        List.of(1L, 2L, 3L, 4L, 5L).forEach(clients.subscribe(10, 10)::fail);
        QueueOptions dropping = options(2, OverflowPolicy.DROP_OLDEST, 20);
        var query = new QueueSurvey.Query(
                Harness.GROUP, 0, List.of(QueueSurvey.Proposed.of(11, dropping)), ByteBuffer.allocate(0), 0);

        assertThat(h.machine
                        .groups()
                        .survey(query, h.nowMs)
                        .queues()
                        .get(0)
                        .excess()
                        .overflowing())
                .isEqualTo(3);
        h.queue(11, dropping);
        clients.pass(8_000);
        assertThat(h.stats(11).counters().overflowed()).isEqualTo(3);
    }

    @Test
    void keepsADiscardedMessageToo() {
        h.queue(11, options(1, OverflowPolicy.REJECT, 20));
        h.queue(10, QueueOptions.DEFAULT, 11);
        clients.send(10, plain(1, 2));
        Taker taker = clients.subscribe(10, 10);
        taker.settle(Outcome.DISCARD, 1, 0);
        taker.settle(Outcome.DISCARD, 2, 0);
        assertThat(h.stats(10).delayed()).isEqualTo(1);
        assertThat(h.stats(10).counters().discarded()).isZero();
    }

    @Test
    void letsTheKeyOfADeadLetterGoOnWhileItWaitsForRoom() {
        h.queue(11, options(1, OverflowPolicy.REJECT, 20));
        h.queue(10, QueueOptions.DEFAULT.with(QueueOption.MAX_DELIVERIES, 1L).with(QueueOption.ORDER_BY_KEY, true), 11);
        clients.send(10, List.of(keyed(1), keyed(2), keyed(3)));
        Taker taker = clients.subscribe(10, 1);
        taker.fail(1);
        taker.fail(2);
        assertThat(taker.ids()).containsExactly(3L);
        assertThat(h.stats(10).blockedKeys()).isZero();
    }

    private static Messages.Spec keyed(long id) {
        return new Messages.Spec(id, "k", 0, 0, 8);
    }

    @Test
    void displacesOtherDeadLettersOnlyWhereTheirQueueSaysSo() {
        for (OverflowPolicy policy : OverflowPolicy.values()) {
            long dead = 20L + policy.ordinal();
            long source = 10L + policy.ordinal();
            h.queue(30, QueueOptions.DEFAULT);
            h.queue(dead, options(1, policy, 20), 30);
            h.queue(source, options(0, OverflowPolicy.REJECT, 1), dead);
            clients.send(source, plain(1, 2));
            Taker taker = clients.subscribe(source, 10);
            taker.fail(1);
            taker.fail(2);
            boolean drops = policy == OverflowPolicy.DROP_OLDEST;
            assertThat(clients.subscribe(dead, 10).ids()).containsExactly(drops ? 2L : 1L);
            assertThat(h.stats(dead).counters().overflowed()).isEqualTo(drops ? 1 : 0);
            assertThat(h.stats(source).delayed()).isEqualTo(drops ? 0 : 1);
        }
    }

    @Test
    void keepsDeadLettersWhoseQueueWasDeletedUntilAnotherIsSetOrNone() {
        h.queue(11, QueueOptions.DEFAULT);
        h.queue(10, options(0, OverflowPolicy.REJECT, 1), 11);
        clients.apply(new DeleteQueueCommand(h.nextControlIndex(), 11).forGroup(TENANT, GROUP));
        clients.send(10, plain(1, 2));
        Taker taker = clients.subscribe(10, 10);
        taker.fail(1);
        clients.pass(100_000);
        assertThat(taker.ids()).containsExactly(2L);

        h.queue(10, options(0, OverflowPolicy.REJECT, 1), 0);
        clients.pass(60_000);
        assertThat(taker.ids()).containsExactly(2L, 1L);

        taker.fail(1);
        h.queue(12, QueueOptions.DEFAULT);
        h.queue(10, options(0, OverflowPolicy.REJECT, 1), 12);
        assertThat(clients.subscribe(12, 10).ids()).containsExactly(1L);
    }

    /** As many as a queue without a dead-letter queue has gathered over weeks. */
    @Test
    void movesManyFailedMessagesInSeveralStepsSoThatOneCommandHoldsNobodyUp() {
        QueueOptions byKey =
                QueueOptions.DEFAULT.with(QueueOption.MAX_DELIVERIES, 1L).with(QueueOption.ORDER_BY_KEY, true);
        h.queue(11, QueueOptions.DEFAULT);
        h.queue(10, byKey);
        clients.send(
                10,
                LongStream.rangeClosed(1, 2_500)
                        .mapToObj(id -> new Messages.Spec(id, "key " + id, 0, 0, 8))
                        .toList());
        Taker taker = clients.subscribe(10, 10_000);
        clients.pass(50);
        taker.failAll();
        taker.unsubscribe();
        assertThat(h.stats(10).failing()).isEqualTo(2_500);

        h.queue(10, byKey, 11);
        assertThat(h.stats(11).ready()).isEqualTo(1_000);
        h.restart();
        assertThat(h.machine.nextDueMs()).isLessThanOrEqualTo(h.nowMs);
        clients.pass(50);
        assertThat(h.stats(11).ready()).isEqualTo(2_500);
        assertThat(h.stats(10).failing()).isZero();
        assertThat(h.machine.nextDueMs()).isGreaterThan(h.nowMs);
    }

    @Test
    void givesManyDeadLettersToConsumersAgainOnceThereIsNoDeadLetterQueueAnyMore() {
        QueueOptions byKey =
                QueueOptions.DEFAULT.with(QueueOption.MAX_DELIVERIES, 1L).with(QueueOption.ORDER_BY_KEY, true);
        h.queue(11, options(1, OverflowPolicy.REJECT, 20));
        h.queue(10, byKey, 11);
        clients.send(
                10,
                LongStream.rangeClosed(1, 1_501)
                        .mapToObj(id -> new Messages.Spec(id, "key " + id, 0, 0, 8))
                        .toList());
        Taker taker = clients.subscribe(10, 10_000);
        clients.pass(50);
        taker.failAll();
        assertThat(h.stats(10).failing()).isEqualTo(1_500);

        h.queue(10, byKey, 0);
        clients.pass(60_000);
        assertThat(taker.ids()).hasSize(1_500);
    }

    @Test
    void movesAMessageThatItsConsumerReleasesAfterADeadLetterQueueWasSet() {
        h.queue(11, QueueOptions.DEFAULT);
        h.queue(10, options(0, OverflowPolicy.REJECT, 1));
        clients.send(10, plain(1, 1));
        Taker taker = clients.subscribe(10, 10);
        taker.fail(1);
        clients.pass(2_000);
        assertThat(taker.ids()).containsExactly(1L);
        h.queue(10, options(0, OverflowPolicy.REJECT, 1), 11);
        assertThat(taker.ids()).containsExactly(1L);
        taker.unsubscribe();
        assertThat(h.stats(11).ready()).isEqualTo(1);
    }

    @Test
    void takesAnAtomicPublishOnlyIfTheDeadLetterQueueTakesWhatMustGoForIt() {
        h.queue(11, options(3, OverflowPolicy.REJECT, 20));
        h.queue(10, options(4, OverflowPolicy.DEAD_LETTER, 20), 11);
        clients.send(10, plain(1, 4));
        assertThat(only(clients.sendAtomically(10, plain(5, 3)), ShardEvent.Confirmed.class))
                .hasSize(1);
        assertThat(h.stats(11).ready()).isEqualTo(3);
        assertThat(only(clients.sendAtomically(10, plain(8, 2)), ShardEvent.Rejected.class))
                .hasSize(1);
        assertThat(clients.subscribe(10, 10).ids()).containsExactly(4L, 5L, 6L, 7L);
    }

    @Test
    void countsWhatItDropsByReason() {
        h.queue(10, options(3, OverflowPolicy.DROP_OLDEST, 20));
        clients.send(10, plain(1, 5));
        clients.send(10, List.of(new Messages.Spec(6, "", 100, 0, 8)));
        clients.pass(100);
        Taker taker = clients.subscribe(10, 1);
        taker.settle(Outcome.DISCARD, taker.ids().get(0), 0);
        clients.send(10, plain(7, 2));
        clients.apply(new PurgeQueueCommand(h.nextControlIndex(), 10, false).forGroup(TENANT, GROUP));
        assertThat(h.stats(10).counters()).isEqualTo(new QueueCounters(1, 3, 2, 1, 0, 0, 0));
        h.restart();
        assertThat(h.stats(10).counters()).isEqualTo(new QueueCounters(1, 3, 2, 1, 0, 0, 0));
        assertThat(only(
                        clients.apply(new DeleteQueueCommand(h.nextControlIndex(), 10).forGroup(TENANT, GROUP)),
                        Effect.QueueDeleted.class))
                .containsExactly(new Effect.QueueDeleted(TENANT, "q10", 1));
    }
}
