package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.only;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand.Request;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.Harness.Sent;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConsumerModeTest {
    private final Harness h = new Harness();
    private Clients clients;

    private void queue(ConsumerMode mode) {
        List<Sent> sent = h.queue(10, QueueOptions.DEFAULT.with(QueueOption.CONSUMER_MODE, mode));
        clients = clients == null ? new Clients(h) : clients;
        clients.take(sent);
    }

    private void send(long firstId, int count) {
        clients.send(10, Harness.plain(firstId, count));
    }

    private ErrorCode refusal() {
        List<Sent> sent = h.apply(h.subscribe(77, 10, 5, SubscriptionSpec.NONE));
        return only(sent, ShardEvent.Failed.class).get(0).code();
    }

    @Test
    void theNextConsumerTakesOverWhenTheOneThatIsServedGoes() {
        queue(ConsumerMode.SINGLE);
        Taker first = clients.subscribe(10, 2);
        Taker second = clients.subscribe(10, 10);
        Taker third = clients.subscribe(10, 10);
        send(1, 4);
        assertThat(first.ids()).containsExactly(1L, 2L);
        assertThat(second.ids()).isEmpty();
        h.restart();
        first.ack(1);
        assertThat(first.ids()).containsExactly(2L, 3L);
        first.unsubscribe();
        assertThat(second.ids()).containsExactly(2L, 3L, 4L);
        assertThat(third.ids()).isEmpty();
    }

    @Test
    void aLostConsumerKeepsItsPlaceUntilItsGraceIsOver() {
        queue(ConsumerMode.SINGLE);
        Taker first = clients.subscribe(10, 1);
        Taker lost = clients.subscribe(10, 10);
        Taker alive = clients.subscribe(10, 10);
        send(1, 2);
        clients.apply(
                new DetachConsumerCommand(9_000, 0).from(Harness.TENANT, Harness.GROUP, Harness.ORIGIN, lost.sender));
        clients.apply(
                new DetachConsumerCommand(500, 0).from(Harness.TENANT, Harness.GROUP, Harness.ORIGIN, first.sender));
        assertThat(alive.ids()).isEmpty();
        clients.pass(500);
        assertThat(alive.ids())
                .as("it goes before one that may never come back")
                .containsExactly(1L, 2L);
        assertThat(lost.ids()).isEmpty();
    }

    @Test
    void anExclusiveQueueRefusesASecondConsumer() {
        queue(ConsumerMode.EXCLUSIVE);
        Taker first = clients.subscribe(10, 10);
        assertThat(refusal()).isEqualTo(ErrorCode.ALREADY_EXISTS);
        first.unsubscribe();
        send(1, 1);
        assertThat(clients.subscribe(10, 10).ids()).containsExactly(1L);
    }

    @Test
    void pullReceivesAreRefusedWhereOneConsumerIsServed() {
        queue(ConsumerMode.SINGLE);
        Request request = new Request(1, 10, "", 5, 1 << 20, 0, 1_000);
        List<Sent> sent =
                h.apply(new ReceiveCommand(List.of(request)).from(Harness.TENANT, Harness.GROUP, Harness.ORIGIN, 1));
        assertThat(only(sent, ShardEvent.Failed.class).get(0).code()).isEqualTo(ErrorCode.FORBIDDEN);
    }

    @Test
    void theModeCanChange() {
        queue(ConsumerMode.SHARED);
        Taker first = clients.subscribe(10, 1);
        Taker second = clients.subscribe(10, 1);
        send(1, 4);
        queue(ConsumerMode.SINGLE);
        second.ackAll();
        assertThat(second.ids()).isEmpty();
        first.ackAll();
        assertThat(first.ids()).containsExactly(3L);
        queue(ConsumerMode.SHARED);
        assertThat(second.ids()).containsExactly(4L);
    }

    @Test
    void eachSubscriptionOfATopicHasOne() {
        h.queue(
                10,
                QueueOptions.DEFAULT
                        .with(QueueOption.FORM, GroupForm.TOPIC)
                        .with(QueueOption.CONSUMER_MODE, ConsumerMode.EXCLUSIVE));
        clients = new Clients(h);
        Taker billing = clients.subscribe(10, 10, new SubscriptionSpec("billing", "", false));
        Taker audit = clients.subscribe(10, 10, new SubscriptionSpec("audit", "", false));
        List<Sent> sent = h.apply(h.subscribe(77, 10, 5, new SubscriptionSpec("audit", "", true)));
        assertThat(only(sent, ShardEvent.Failed.class)).hasSize(1);
        send(1, 1);
        assertThat(billing.ids()).containsExactly(1L);
        assertThat(audit.ids()).containsExactly(1L);
        audit.unsubscribe();
        assertThat(h.machine.queues().subscriptions(Harness.GROUP, 10, "", 5))
                .as("who was refused did not make it durable")
                .hasSize(1);
    }
}
