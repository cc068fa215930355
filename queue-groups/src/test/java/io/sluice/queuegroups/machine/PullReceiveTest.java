package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static io.sluice.queuegroups.machine.Harness.only;
import static io.sluice.queuegroups.machine.Harness.plain;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardEvent.Received;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.api.command.GatewaySilentCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand.Request;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand.Action;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand.Settlement;
import io.sluice.queuegroups.machine.Harness.Sent;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PullReceiveTest {
    private static final long QUEUE = 10;
    private static final long DEAD = 11;

    private final Harness h = new Harness();
    private final Clients clients = new Clients(h);

    PullReceiveTest() {
        h.queue(DEAD, QueueOptions.DEFAULT);
        h.queue(QUEUE, QueueOptions.DEFAULT.with(QueueOption.MAX_DELIVERIES, 2L), DEAD);
    }

    private static ShardCommand receive(long number, int maxMessages, int waitMs) {
        Request request = new Request(number, QUEUE, "", maxMessages, 1 << 20, waitMs, 1_000);
        return new ReceiveCommand(List.of(request)).from(TENANT, GROUP, ORIGIN, number);
    }

    /** From a gateway that did not receive the messages. */
    private List<Boolean> settle(Action action, long delayMs, Long... tags) {
        List<Settlement> all = Arrays.stream(tags)
                .map(tag -> new Settlement(QUEUE, 0, tag, 0, action, delayMs))
                .toList();
        return settle(all);
    }

    private List<Boolean> settle(List<Settlement> all) {
        long origin = new Origin(5, 2, 1).pack();
        List<Sent> sent = h.apply(new SettleReceiptsCommand(all).from(TENANT, GROUP, origin, 3));
        ShardEvent.ReceiptsSettled settled =
                only(sent, ShardEvent.ReceiptsSettled.class).get(0);
        assertThat(sent.get(0).origin()).isEqualTo(origin);
        return IntStream.range(0, all.size())
                .mapToObj(i -> !settled.gone().get(i))
                .toList();
    }

    private static List<Long> tags(List<Sent> sent) {
        return only(sent, Received.class).stream()
                .flatMap(received -> received.parts().stream())
                .flatMap(part -> LongStream.range(part.firstTag(), part.firstTag() + part.count())
                        .boxed())
                .toList();
    }

    private static boolean isEmpty(List<Sent> sent) {
        List<Received> responses = only(sent, Received.class);
        return responses.size() == 1 && responses.get(0).parts().isEmpty();
    }

    @Test
    void answersAtOnceWithAsMuchAsWasAskedFor() {
        clients.send(QUEUE, plain(1, 5));
        List<Sent> sent = h.apply(receive(1, 3, 0));
        assertThat(h.ids(sent)).containsExactly(1L, 2L, 3L);
        assertThat(tags(sent)).containsExactly(1L, 2L, 3L);
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(3);
        assertThat(settle(Action.ACK, 0, 1L, 3L, 3L, 9L)).containsExactly(true, true, false, false);
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(1);
    }

    @Test
    void waitsForTheFirstMessageAndNotLonger() {
        assertThat(h.apply(receive(1, 3, 100))).isEmpty();
        assertThat(h.ids(clients.send(QUEUE, plain(1, 1)))).containsExactly(1L);

        assertThat(h.apply(receive(2, 3, 100))).isEmpty();
        assertThat(isEmpty(h.tick(100))).isTrue();
        assertThat(isEmpty(h.apply(receive(3, 3, 0)))).isTrue();

        h.apply(receive(4, 3, 100));
        h.nowMs += 101;
        assertThat(isEmpty(clients.send(QUEUE, plain(2, 1)))).isTrue();
    }

    @Test
    void repeatsAnAnswerUntilSomethingOfItIsSettled() {
        clients.send(QUEUE, plain(1, 4));
        List<Sent> first = h.apply(receive(1, 2, 0));
        h.restart();
        assertThat(h.apply(receive(1, 2, 0))).isEqualTo(first);
        settle(Action.ACK, 0, 1L);
        assertThat(isEmpty(h.apply(receive(1, 2, 0)))).isTrue();
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(1);
    }

    @Test
    void takesBackWhatNobodyWaitsForWithoutAFailure() {
        clients.send(QUEUE, plain(1, 1));
        for (int i = 1; i < 6; i++) {
            assertThat(h.ids(h.apply(receive(i, 1, 0)))).containsExactly(1L);
            assertThat(isEmpty(h.apply(receive(i, 0, 0)))).isTrue();
        }
        assertThat(h.stats(QUEUE).ready()).isEqualTo(1);
        h.apply(receive(7, 1, 0));
        assertThat(h.stats(QUEUE).ready()).isZero();
        assertThat(isEmpty(h.apply(receive(9, 0, 0)))).isTrue();
        h.tick(1_000);
        assertThat(isEmpty(h.apply(receive(9, 1, 0))))
                .as("a request that came after its end")
                .isTrue();
    }

    @Test
    void countsAFailureForEachLeaseThatEnds() {
        clients.send(QUEUE, plain(1, 1));
        List<Sent> first = h.apply(receive(1, 1, 0));
        assertThat(only(first, Effect.Deliver.class).get(0).deliveryCount()).isEqualTo(1);
        long givenMs = h.nowMs;
        assertThat(settle(Action.EXTEND, 1_500, 1L)).containsExactly(true);
        h.tick(1_499);
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(1);
        h.tick(1);
        assertThat(settle(Action.ACK, 0, 1L)).containsExactly(false);
        List<Sent> second = h.apply(receive(2, 1, 0));
        assertThat(only(second, Effect.Deliver.class).get(0).deliveryCount()).isEqualTo(2);
        assertThat(only(second, Received.class).get(0).parts()).containsExactly(new Received.Part(2, 1, givenMs, 1));
        h.tick(1_000);
        assertThat(h.stats(DEAD).ready()).isEqualTo(1);
    }

    /** Who took too long has done the work, unless somebody else began with it. */
    @Test
    void anAckThatComesLateCountsWhileNobodyElseHasTheMessage() {
        clients.send(QUEUE, plain(1, 3));
        h.apply(receive(1, 3, 0));
        h.tick(1_000);
        assertThat(late(Action.ACK, 0, 2)).isTrue();
        assertThat(late(Action.ACK, 0, 2)).isFalse();
        assertThat(late(Action.EXTEND, 500, 1)).isTrue();
        assertThat(h.ids(h.apply(receive(2, 3, 0)))).containsExactly(3L);
        assertThat(late(Action.ACK, 0, 3)).isFalse();
        assertThat(late(Action.DISCARD, 0, 1)).isFalse();
        h.restart();
        h.tick(500);
        assertThat(h.ids(h.apply(receive(3, 3, 0)))).containsExactly(1L);
    }

    /** The message at that place, which is also its first tag. */
    private boolean late(Action action, long delayMs, long position) {
        return settle(List.of(new Settlement(QUEUE, 0, position, position, action, delayMs)))
                .get(0);
    }

    @Test
    void aLeasedKeyBlocksLaterReceives() {
        h.queue(QUEUE, QueueOptions.DEFAULT.with(QueueOption.ORDER_BY_KEY, true));
        clients.send(QUEUE, List.of(keyed(1, "a"), keyed(2, "a"), keyed(3, "b"), keyed(4, "a"), keyed(5, "c")));
        assertThat(h.ids(h.apply(receive(1, 2, 0)))).containsExactly(1L, 2L);
        h.restart();
        assertThat(h.ids(h.apply(receive(2, 5, 0)))).containsExactly(3L, 5L);
        settle(Action.ACK, 0, 1L);
        assertThat(isEmpty(h.apply(receive(3, 5, 0)))).isTrue();
        settle(Action.ACK, 0, 2L);
        assertThat(h.ids(h.apply(receive(4, 5, 0)))).containsExactly(4L);
    }

    private static Messages.Spec keyed(long id, String key) {
        return new Messages.Spec(id, key, 0, 0, 8);
    }

    @Test
    void takesAMessageThatAConsumerWasLostOverAloneThoughOthersAreLeased() {
        clients.send(QUEUE, plain(1, 1));
        clients.subscribe(QUEUE, 1).crash();
        clients.send(QUEUE, plain(2, 2));
        assertThat(h.ids(h.apply(receive(1, 5, 0)))).containsExactly(1L);
        assertThat(h.ids(h.apply(receive(2, 5, 0)))).containsExactly(2L, 3L);
    }

    @Test
    void forgetsWhoWaitedAtALostGatewayAndKeepsWhatItsClientsHave() {
        clients.send(QUEUE, plain(1, 1));
        h.apply(receive(1, 1, 0));
        h.apply(receive(2, 1, 50_000));
        assertThat(Harness.found(h.machine.consumers().origins())).containsExactly(ORIGIN);
        h.apply(new GatewayLostCommand(1, 1, 0).forShard());
        assertThat(Harness.found(h.machine.consumers().origins())).isEmpty();
        assertThat(h.ids(new Clients(h).send(QUEUE, plain(2, 1)))).isEmpty();
        assertThat(settle(Action.ACK, 0, 1L)).containsExactly(true);
    }

    private void pauseAWaitingReceive() {
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        h.apply(receive(1, 1, 5_000));
        assertThat(h.apply(new GatewaySilentCommand(1, 1, true).forShard())).isEmpty();
        h.restart();
        assertThat(h.ids(clients.send(QUEUE, plain(1, 1)))).isEmpty();
    }

    @Test
    void aPausedReceiveGetsMessagesWhenItsNodeIsHeardAgain() {
        pauseAWaitingReceive();
        assertThat(h.apply(new GatewaySilentCommand(2, 1, false).forShard())).isEmpty();
        assertThat(h.ids(h.apply(new GatewaySilentCommand(1, 1, false).forShard())))
                .containsExactly(1L);
    }

    @Test
    void aPausedReceiveGetsMessagesWhenItIsRepeated() {
        pauseAWaitingReceive();
        assertThat(h.ids(h.apply(receive(1, 1, 5_000)))).containsExactly(1L);
    }

    @Test
    void aPausedReceiveEndsOnTimeAndLeavesItsMessageToOthers() {
        pauseAWaitingReceive();
        assertThat(h.machine.nextDueMs()).isLessThanOrEqualTo(h.nowMs + 5_000);
        assertThat(only(h.tick(5_000), ShardEvent.Received.class))
                .containsExactly(new ShardEvent.Received(1, 0, List.of()));
        assertThat(h.ids(h.apply(receive(2, 1, 0)))).containsExactly(1L);
    }

    @Test
    void tellsThoseWhoWaitThatTheQueueIsDeleted() {
        h.apply(receive(1, 1, 1_000));
        List<Sent> sent = h.apply(new DeleteQueueCommand(h.nextControlIndex(), QUEUE).forGroup(TENANT, GROUP));
        assertThat(only(sent, ShardEvent.Failed.class))
                .singleElement()
                .satisfies(failed -> assertThat(failed.code()).isEqualTo(ErrorCode.NOT_FOUND));
    }

    @Test
    void receiptFromBeforeARestoreSettlesNoOtherMessage() {
        h.apply(new RaiseVersionCommand(2).forShard());
        ByteBuffer backup = Harness.join(h.machine.capture());
        h.apply(Harness.publish(7, h.openProducer(7), 1, false, QUEUE, plain(1, 1)));
        long old = tags(h.apply(receive(1, 1, 0))).get(0);

        h.machine = ShardMachine.restore(backup);
        h.nowMs += 10;
        h.apply(Harness.publish(7, h.openProducer(7), 1, false, QUEUE, plain(2, 1)));
        Received.Part own =
                only(h.apply(receive(1, 1, 0)), Received.class).get(0).parts().get(0);
        Settlement stale = new Settlement(QUEUE, 0, old, own.firstPosition(), Action.ACK, 0);
        assertThat(settle(List.of(stale))).containsExactly(false);
        h.tick(1_000);
        Settlement late = new Settlement(QUEUE, 0, own.firstTag(), own.firstPosition(), Action.ACK, 0);
        assertThat(settle(List.of(stale, late))).containsExactly(false, true);
    }

    @Test
    void receiptOfFormatOneWorksAfterTheRaise() {
        clients.send(QUEUE, plain(1, 2));
        long first = tags(h.apply(receive(1, 1, 0))).get(0);
        h.apply(new RaiseVersionCommand(2).forShard());
        long second = tags(h.apply(receive(2, 1, 0))).get(0);
        assertThat(settle(Action.ACK, 0, first, second)).containsExactly(true, true);
    }
}
