package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.context.MachineLimits;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StickyKeysTest {
    private static final long QUEUE = 10;

    private final Harness h = new Harness(new MachineLimits(10, 1000, 10, 200, 200, 10, 1 << 20, 1000, 10_000, 1_000));
    private final Clients clients = new Clients(h);
    private SubscriptionSpec spec = SubscriptionSpec.NONE;
    private long nextId = 1;

    private void define(String form) {
        h.apply(new RaiseVersionCommand(4).forShard());
        h.queue(
                QUEUE,
                QueueOptions.DEFAULT.with(
                        Map.of("form", form, "orderByKey", true, "orderBy", "header:id", "stickyKeys", true)));
        spec = spec.withName(form.equals("work") ? "" : "shared");
    }

    private void defineBalanced(String form, int version) {
        h.apply(new RaiseVersionCommand(version).forShard());
        boolean work = form.equals("work");
        Map<String, Object> keys = work ? Map.of("stickyKeys", true, "balanceKeys", true) : Map.of();
        h.queue(
                QUEUE,
                QueueOptions.DEFAULT
                        .with(Map.of("form", form, "orderByKey", true, "orderBy", "header:id"))
                        .with(keys));
        spec = work ? spec : spec.withName("shared").withMode(SubscriptionMode.KEYED);
    }

    /** Sends a message for each of 12 keys, and returns the numbers of the keys that each consumer gets. */
    private List<List<Long>> round(Taker... takers) {
        long firstId = nextId;
        send(IntStream.range(0, 12).mapToObj(key -> "k" + key).toArray(String[]::new));
        TestSelectorScanner.settle(clients);
        List<List<Long>> keys = Stream.of(takers)
                .map(taker ->
                        taker.ids().stream().map(id -> id - firstId).sorted().toList())
                .toList();
        Stream.of(takers).forEach(Taker::ackAll);
        return keys;
    }

    @ParameterizedTest
    @CsvSource({"work,''", "topic,''", "work,id <> 'x'"})
    void aNewConsumerGetsItsShareOfTheKeysAndNoOtherKeyMoves(String form, String where) {
        defineBalanced(form, 7);
        Taker first = subscribe(20, where);
        round(first);
        Taker second = subscribe(20, where);
        List<List<Long>> two = round(first, second);
        assertThat(two).allMatch(keys -> keys.size() == 6);
        h.restart();
        Taker third = subscribe(20, where);
        List<List<Long>> three = round(first, second, third);
        assertThat(three).allMatch(keys -> keys.size() == 4);
        assertThat(three.get(0)).isSubsetOf(two.get(0));
        assertThat(three.get(1)).isSubsetOf(two.get(1));
        assertThat(round(first, second, third)).isEqualTo(three);
    }

    @ParameterizedTest
    @CsvSource({"work,''", "topic,''", "work,id <> 'x'"})
    void aBusyKeyMovesOnceItsEarlierMessagesAreSettled(String form, String where) {
        defineBalanced(form, 7);
        Taker first = subscribe(20, where);
        send("a", "b");
        expect(first, 1L, 2L);
        Taker second = subscribe(20, where);
        send("a", "b", "b");
        h.restart();
        expect(first, 1L, 2L, 3L);
        expect(second);
        first.fail(2);
        expect(second, 2L, 4L, 5L);
    }

    @Test
    void beforeFormat7TheModeKeyedMovesNoKey() {
        defineBalanced("topic", 6);
        Taker first = subscribe(20, "");
        round(first);
        assertThat(round(first, subscribe(20, "")).get(1)).isEmpty();
    }

    private Taker subscribe(int prefetch, String where) {
        return clients.subscribe(QUEUE, prefetch, spec.withWhere(where));
    }

    private void send(String... groups) {
        clients.send(
                QUEUE,
                Stream.of(groups)
                        .map(group ->
                                new Messages.Spec(nextId++).withHeader(group).withKey(nextId % 2 == 0 ? "odd" : "even"))
                        .toList());
    }

    private void expect(Taker taker, Long... ids) {
        TestSelectorScanner.settle(clients);
        assertThat(taker.ids()).containsExactly(ids);
    }

    @ParameterizedTest
    @CsvSource({
        "work,'',''",
        "topic,'',''",
        "work,id = 'a',id = 'a'",
        "work,id = 'a',id <> 'b'",
        "work,id = 'a',''",
        "work,'',id = 'a'"
    })
    void aKeyStaysWithItsConsumerUntilThatEnds(String form, String own, String others) {
        define(form);
        Taker keeper = subscribe(2, own);
        send("a");
        expect(keeper, 1L);
        keeper.ackAll();
        Taker other = subscribe(10, others);
        h.restart();
        send("a", "a", "a", "a");
        expect(keeper, 2L, 3L);
        keeper.fail(2);
        expect(keeper, 3L, 2L);
        keeper.ack(3);
        expect(keeper, 2L, 4L);
        expect(other);
        keeper.unsubscribe();
        expect(other, 2L, 4L, 5L);
    }

    @Test
    void aKeyMovesWhenItsKeeperDoesNotSelectItsNextMessage() {
        define("work");
        Taker odd = subscribe(10, "sluice_key = 'odd'");
        Taker even = subscribe(10, "sluice_key = 'even'");
        send("a");
        expect(odd, 1L);
        send("a");
        expect(even);
        odd.ackAll();
        expect(even, 2L);
    }

    @Test
    void theKeysOfABurstGoToTheConsumersInTurn() {
        define("work");
        Taker first = subscribe(10, "");
        Taker second = subscribe(10, "");
        send("a", "b", "a", "b", "a", "b");
        expect(first, 1L, 3L, 5L);
        expect(second, 2L, 4L, 6L);
    }

    @Test
    void returnedMessagesOfSeveralKeysKeepTheirOrder() {
        define("work");
        Taker first = subscribe(10, "");
        send("a", "b", "", "a", "", "b");
        first.unsubscribe();
        expect(subscribe(10, ""), 1L, 2L, 3L, 4L, 5L, 6L);
    }

    @Test
    void theLeastRecentlyUsedKeyMovesBeyondTheBound() {
        define("work");
        Taker keeper = subscribe(1, "");
        send(IntStream.rangeClosed(0, 100).mapToObj(i -> "k" + i).toArray(String[]::new));
        IntStream.rangeClosed(1, 100).forEach(keeper::ack);
        h.restart();
        Taker other = subscribe(10, "");
        send("k2", "k0");
        expect(other, 103L);
    }
}
