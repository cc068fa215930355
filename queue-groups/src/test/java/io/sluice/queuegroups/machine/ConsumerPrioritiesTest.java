package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.machine.Clients.Taker;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which consumer gets a message, or the active role, if consumers have priorities. */
class ConsumerPrioritiesTest {
    private static final long QUEUE = 10;

    private final Harness h = new Harness();
    private final Clients clients = new Clients(h);

    ConsumerPrioritiesTest() {
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
    }

    private void define(Map<String, ?> options) {
        h.queue(QUEUE, QueueOptions.DEFAULT.with(options));
    }

    private Taker subscribe(int priority, int prefetch) {
        return subscribe(priority, prefetch, "");
    }

    private Taker subscribe(int priority, int prefetch, String where) {
        return clients.subscribe(
                QUEUE, prefetch, SubscriptionSpec.NONE.withWhere(where).withPriority(priority));
    }

    /** Sends messages that have their number in the header {@code id}. */
    private void send(long firstId, long lastId) {
        clients.send(
                QUEUE,
                LongStream.rangeClosed(firstId, lastId)
                        .mapToObj(id -> new Messages.Spec(id).withHeader("" + id))
                        .toList());
        TestSelectorScanner.settle(clients);
    }

    @ParameterizedTest
    @ValueSource(strings = {"work", "topic", "stream"})
    void aLowerPriorityGetsOnlyWhatTheHigherOnesCannotTake(String form) {
        define(Map.of("form", form, "defaultSubscription", "s"));
        Taker last = subscribe(Integer.MIN_VALUE, 10);
        Taker backup = subscribe(0, 2);
        Taker one = subscribe(5, 2);
        Taker other = subscribe(5, 2);
        send(1, 1);
        send(2, 2);
        assertThat(List.of(one.ids(), other.ids())).containsExactly(List.of(1L), List.of(2L));
        h.restart();
        send(3, 7);
        assertThat(backup.ids()).containsExactly(5L, 6L);
        assertThat(last.ids()).containsExactly(7L);

        clients.move(1, FormatVersion.NEWEST);
        backup.ackAll();
        other.ackAll();
        send(8, 9);
        assertThat(other.ids()).containsExactly(8L, 9L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "id > 0"})
    void aLowerPriorityWaitsForTheSelectorOfAHigherOne(String whereOfBackup) {
        define(Map.of());
        Taker backup = subscribe(0, 10, whereOfBackup);
        Taker choosy = subscribe(1, 2, "id IN (2, 4, 5)");
        send(1, 6);
        assertThat(choosy.ids()).containsExactly(2L, 4L);
        assertThat(backup.ids()).containsExactly(1L, 3L, 5L, 6L);

        choosy.ackAll();
        backup.failAll();
        TestSelectorScanner.settle(clients);
        assertThat(choosy.ids()).containsExactly(5L);
        assertThat(backup.ids()).containsExactlyInAnyOrder(1L, 3L, 6L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "id > 0", "id < 9"})
    void aSelectorGivesNoPrecedenceOverAHigherPriority(String whereOfPrimary) {
        define(Map.of());
        Taker backup = subscribe(-1, 10, "id > 0");
        Taker primary = subscribe(0, 3, whereOfPrimary);
        send(1, 5);
        assertThat(primary.ids()).containsExactly(1L, 2L, 3L);
        assertThat(backup.ids()).containsExactly(4L, 5L);
    }

    @Test
    void aHigherPriorityTakesTheActiveRoleAfterThePresentMessagesAreSettled() {
        define(Map.of("consumerMode", "single"));
        Taker first = subscribe(0, 2);
        send(1, 5);
        Taker middle = subscribe(1, 10);
        Taker highest = subscribe(2, 1);
        first.ack(1);
        h.restart();
        send(6, 6);
        assertThat(first.ids()).containsExactly(2L);
        assertThat(highest.ids()).isEmpty();

        first.fail(2);
        assertThat(highest.ids()).containsExactly(2L);
        assertThat(subscribe(2, 10).ids()).isEmpty();
        assertThat(middle.ids()).isEmpty();
    }

    @Test
    void aDemotedConsumerThatAwaitsAFullBatchWorksOnUntilItHasSettledAll() {
        define(Map.of("consumerMode", "single"));
        Taker batching = subscribe(0, 4);
        send(1, 2);
        Taker preferred = subscribe(1, 10);
        send(3, 6);
        clients.pass(50_000);
        batching.ack(1);
        clients.pass(50_000);
        h.restart();
        assertThat(batching.ids()).containsExactly(2L);

        clients.pass(10_000);
        assertThat(batching.ids()).containsExactly(2L, 3L, 4L, 5L);
        h.restart();
        subscribe(-1, 10);
        assertThat(preferred.ids()).isEmpty();

        batching.ack(2);
        assertThat(batching.ids()).containsExactly(3L, 4L, 5L, 6L);
        batching.ackAll();
        send(7, 7);
        assertThat(preferred.ids()).containsExactly(7L);
    }

    @Test
    void theActiveRoleReturnsIfTheSuccessorLeavesFirst() {
        define(Map.of("consumerMode", "single"));
        Taker first = subscribe(0, 10);
        Taker lowest = subscribe(-1, 10);
        Taker second = subscribe(0, 10);
        send(1, 1);
        subscribe(1, 10).unsubscribe();
        send(2, 2);
        assertThat(first.ids()).containsExactly(1L, 2L);

        first.unsubscribe();
        assertThat(second.ids()).containsExactly(1L, 2L);
        assertThat(lowest.ids()).isEmpty();
    }
}
