package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.Harness.Sent;
import io.sluice.queuegroups.machine.Messages.Spec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the simulation of state queues leaves out: large tables, bounds, purges and pull receives. */
class StateQueueTest {
    private static final SubscriptionSpec NAMED = new SubscriptionSpec("a", "", true);
    private static final long QUEUE = 10;

    private final Harness h = new Harness();
    private final Clients clients = new Clients(h);
    private long number = 500;

    @BeforeEach
    void raise() {
        h.apply(new RaiseVersionCommand(3).forShard());
    }

    private List<Sent> receive(SubscriptionSpec spec) {
        var request = new ReceiveCommand.Request(++number, QUEUE, spec, 10, 1_000, 0, 5_000, false);
        return h.apply(new ReceiveCommand(List.of(request)).from(TENANT, GROUP, ORIGIN, 99));
    }

    private String refusal(SubscriptionSpec spec) {
        return Harness.only(h.apply(h.subscribe(++number, QUEUE, 1, spec)), ShardEvent.Failed.class)
                .get(0)
                .message();
    }

    private static List<String> rejected(List<Sent> sent) {
        return Harness.only(sent, ShardEvent.Rejected.class).stream()
                .map(range -> range.firstSequence() + "-" + range.lastSequence() + " " + range.code())
                .toList();
    }

    private static Spec keyed(long id, String key) {
        return new Spec(id).withKey(key);
    }

    private void define(Map<String, Object> options) {
        h.queue(
                QUEUE,
                QueueOptions.DEFAULT.with(QueueOption.FORM, GroupForm.STATE).with(options));
    }

    private void update(int firstId, int count, int keys) {
        clients.send(
                QUEUE,
                IntStream.range(firstId, firstId + count)
                        .mapToObj(id -> keyed(id, "k" + id % keys))
                        .toList());
    }

    @Test
    void aSlowConsumerOfAMillionUpdatesHasAHundredWaitingAndEndsWithTheLastValues() {
        define(Map.of());
        Taker slow = clients.subscribe(QUEUE, 10_000, NAMED);
        for (int id = 0; id < 1_000_000; id += 20_000) {
            update(id, 20_000, 100);
            clients.fanOut();
        }
        SubscriptionStats stats =
                h.machine.queues().subscriptions(GROUP, QUEUE, "", 1).get(0);
        assertThat(List.of(stats.unacked(), stats.lag(), stats.missed())).containsExactly(100L, 100L, 999_800L);
        slow.ackAll();
        assertThat(slow.ids()).hasSize(100).allMatch(id -> id >= 999_900);
    }

    @Test
    void aBusyKeyDoesNotKeepOthersWaiting() {
        define(Map.of());
        update(0, 3, 3);
        Taker taker = clients.subscribe(QUEUE, 1);
        update(3, 1, 3);
        taker.ack(0);
        assertThat(taker.ids()).containsExactly(1L);
    }

    @Test
    void aPullReceiveIsNotToldEmptyWhileTheTableIsSearched() {
        define(Map.of());
        update(0, 20_000, 20_000);
        List<Sent> sent =
                new ArrayList<>(receive(SubscriptionSpec.NONE.withName("a").withFilter("k19999")));
        assertThat(sent).isEmpty();
        h.restart();
        h.nowMs += 5;
        while (!h.machine.fanOuts().isEmpty()) {
            sent.addAll(h.apply(h.machine.fanOuts().get(0)));
        }
        assertThat(h.ids(sent)).containsExactly(19_999L);
    }

    @Test
    void aValueWhoseLeaseEndsGivesWayToTheNewerOne() {
        define(Map.of("subscriptions", Map.of("a", "#")));
        update(1, 1, 1);
        assertThat(h.ids(receive(NAMED))).containsExactly(1L);
        update(2, 2, 1);
        assertThat(h.ids(receive(NAMED))).isEmpty();
        clients.pass(5_000);
        assertThat(h.ids(receive(NAMED))).containsExactly(3L);
    }

    @Test
    void aPurgeTakesStepsAndSparesLaterUpdates() {
        define(Map.of());
        update(0, 3_000, 3_000);
        Taker taker = clients.subscribe(QUEUE, 1);
        clients.apply(new PurgeQueueCommand(h.nextControlIndex(), QUEUE, false).forGroup(TENANT, GROUP));
        assertThat(h.stats(QUEUE).ready()).isBetween(1L, 2_999L);
        h.restart();
        update(5_999, 1, 3_000);
        clients.fanOut();
        taker.ack(0);
        taker.ack(5_999);
        assertThat(taker.ids()).isEmpty();
        assertThat(h.machine.ledgers().usage(TENANT).storageBytes())
                .isEqualTo(keyed(1, "k2999").sizeBytes());
    }

    @Test
    void onlyMessagesWithoutAKeyOrWithoutRoomAreRejected() {
        define(Map.of("maxBytes", 2 * keyed(1, "a").sizeBytes()));
        List<Spec> batch =
                List.of(keyed(1, "a"), new Spec(2), new Spec(3), keyed(4, "b"), keyed(5, "c"), keyed(6, "a"));
        assertThat(rejected(clients.send(QUEUE, batch))).containsExactly("2-3 FORBIDDEN", "5-5 QUOTA_EXCEEDED");
        assertThat(clients.subscribe(QUEUE, 10).ids()).containsExactly(6L, 4L);
    }

    @Test
    void aTransactionStoresAllOrNothing() {
        define(Map.of("maxMessages", 1));
        assertThat(rejected(clients.sendAtomically(QUEUE, List.of(keyed(1, "a"), keyed(2, "b")))))
                .containsExactly("1-2 QUOTA_EXCEEDED");
        assertThat(rejected(clients.sendAtomically(QUEUE, List.of(keyed(3, "a"), new Spec(4)))))
                .containsExactly("3-4 FORBIDDEN");
        clients.sendAtomically(QUEUE, List.of(keyed(5, "c"), Spec.deletion(6, "c"), keyed(7, "b")));
        assertThat(clients.subscribe(QUEUE, 10).ids()).containsExactly(7L);
    }

    @Test
    void keysWithTheSameHashKeepTheirOwnValues() {
        define(Map.of());
        clients.send(QUEUE, List.of(keyed(1, "Aa"), keyed(2, "BB")));
        assertThat(clients.subscribe(QUEUE, 10).ids()).containsExactly(1L, 2L);
    }

    @Test
    void selectorsOffsetsAndTooManySubscriptionsAreRefused() {
        define(Map.of());
        assertThat(refusal(NAMED.withWhere("a = 1"))).contains("choose message keys with a filter");
        assertThat(refusal(NAMED.withStart(StartPosition.offset(4)))).contains("keeps no history");
        h.apply(IntStream.range(2_000, 3_000)
                .mapToObj(sender -> h.subscribe(sender, QUEUE, 1))
                .toArray(ShardCommand[]::new));
        assertThat(refusal(NAMED)).contains("may have 1000 subscriptions");
    }

    @Test
    void aPublishThatManySubscriptionsWantIsTakenInParts() {
        define(Map.of());
        h.apply(IntStream.range(2_000, 2_500)
                .mapToObj(sender -> h.subscribe(sender, QUEUE, 1))
                .toArray(ShardCommand[]::new));
        List<Spec> batch =
                IntStream.range(0, 200).mapToObj(id -> keyed(id, "k" + id)).toList();
        assertThat(rejected(clients.send(QUEUE, batch))).containsExactly("126-200 UNAVAILABLE");
        assertThat(h.stats(QUEUE).ready()).isEqualTo(125);
    }
}
