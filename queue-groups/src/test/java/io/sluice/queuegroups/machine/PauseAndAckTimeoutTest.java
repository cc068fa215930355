package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.ack;
import static io.sluice.queuegroups.machine.Harness.only;
import static io.sluice.queuegroups.machine.Harness.plain;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.TimeOutCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Queues that are paused, and consumers that hold a message for too long. */
class PauseAndAckTimeoutTest {
    private static final long QUEUE = 10;
    private static final QueueOptions TIMED = QueueOptions.DEFAULT.with(QueueOption.ACK_TIMEOUT_MS, 1_000L);

    private final Harness h = new Harness();
    private final Clients clients = new Clients(h);

    private int subscribe(long sender, int prefetch) {
        return only(h.apply(h.subscribe(sender, QUEUE, prefetch)), ShardEvent.Subscribed.class)
                .get(0)
                .epoch();
    }

    @Test
    void aPausedQueueTakesMessagesAndGivesNoneOut() {
        h.queue(QUEUE, QueueOptions.DEFAULT.with(QueueOption.PAUSED, true));
        subscribe(1, 10);
        assertThat(h.ids(clients.send(QUEUE, plain(1, 2)))).isEmpty();
        assertThat(h.stats(QUEUE).ready()).isEqualTo(2);
        h.restart();
        assertThat(h.ids(h.tick(60_000))).isEmpty();
        assertThat(h.ids(h.queue(QUEUE, QueueOptions.DEFAULT))).containsExactly(1L, 2L);
    }

    @Test
    void aPausedTopicKeepsMessagesForItsSubscriptions() {
        QueueOptions topic = QueueOptions.DEFAULT.with(QueueOption.FORM, GroupForm.TOPIC);
        h.queue(QUEUE, topic.with(QueueOption.PAUSED, true));
        Clients.Taker taker = clients.subscribe(QUEUE, 10);
        clients.send(QUEUE, plain(1, 2));
        assertThat(taker.ids()).isEmpty();
        h.restart();
        clients.take(h.queue(QUEUE, topic.with(QueueOption.ACK_TIMEOUT_MS, 1_000L)));
        assertThat(taker.ids()).containsExactly(1L, 2L);
        taker.ack(1);
        assertThat(h.ids(h.tick(1_000))).as("it hangs with the other").containsExactly(2L);
    }

    @Test
    void onlyTheOldestMessageOfAConsumerReturnsWhenItsTimeIsOver() {
        h.queue(QUEUE, TIMED);
        int epoch = subscribe(1, 3);
        clients.send(QUEUE, plain(1, 3));
        h.tick(900);
        h.apply(h.settle(1, epoch, 1, ack(1, 1)));
        assertThat(h.ids(h.tick(999))).isEmpty();
        subscribe(2, 1);
        h.restart();
        var again = h.tick(1);
        assertThat(h.ids(again)).containsExactly(2L);
        assertThat(only(again, Effect.Deliver.class).get(0).deliveryCount()).isEqualTo(2);
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(2);
    }

    @Test
    void fromFormat6OnOnlyTheGatewayTakesAMessageBack() {
        h.apply(new RaiseVersionCommand(6).forShard());
        h.queue(QUEUE, TIMED);
        int epoch = subscribe(1, 3);
        clients.send(QUEUE, plain(1, 2));
        for (int round = 0; round < 2; round++) {
            var due = h.tick(1_000);
            assertThat(h.ids(due)).isEmpty();
            assertThat(only(due, ShardEvent.AckOverdue.class))
                    .containsExactly(new ShardEvent.AckOverdue(1, epoch, 1, 1_000));
            h.restart();
        }
        assertThat(timeOut(epoch + 1)).as("another epoch").isEmpty();
        assertThat(timeOut(epoch)).containsExactly(1L);
        assertThat(timeOut(epoch)).as("a repeat").isEmpty();
    }

    @Test
    void aConsumerStaysTimedOutAfterARestartUntilItSettlesOrTheTimeoutIsRemoved() {
        h.apply(new RaiseVersionCommand(7).forShard());
        QueueOptions single = QueueOptions.DEFAULT.with(QueueOption.CONSUMER_MODE, ConsumerMode.SINGLE);
        h.queue(QUEUE, single.with(QueueOption.ACK_TIMEOUT_MS, 1_000L));
        int epoch = subscribe(1, 1);
        clients.send(QUEUE, plain(1, 1));
        assertThat(timeOut(epoch)).isEmpty();
        h.restart();
        assertThat(h.ids(h.tick(60_000))).isEmpty();
        assertThat(h.ids(h.apply(h.settle(1, epoch, 1, ack(1, 1))))).containsExactly(1L);

        h.apply(new TimeOutCommand(epoch, 2, false, false).from(Harness.TENANT, Harness.GROUP, Harness.ORIGIN, 1));
        assertThat(h.ids(h.tick(60_000))).isEmpty();
        assertThat(h.ids(h.queue(QUEUE, single))).containsExactly(1L);
    }

    private List<Long> timeOut(int epoch) {
        return h.ids(h.apply(
                new TimeOutCommand(epoch, 1, true, false).from(Harness.TENANT, Harness.GROUP, Harness.ORIGIN, 1)));
    }

    @Test
    void theTimeBeginsWhenAQueueGetsOne() {
        h.queue(QUEUE, QueueOptions.DEFAULT);
        subscribe(1, 1);
        clients.send(QUEUE, plain(1, 1));
        h.tick(5_000);
        assertThat(h.ids(h.queue(QUEUE, TIMED))).isEmpty();
        assertThat(h.ids(h.tick(999))).isEmpty();
        assertThat(h.ids(h.tick(1))).containsExactly(1L);
    }
}
