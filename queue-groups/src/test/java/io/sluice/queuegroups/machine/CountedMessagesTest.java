package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each message that came has left, waits or is unacked. */
class CountedMessagesTest {
    private static final long QUEUE = 10;
    private final Harness h = new Harness();
    private final Clients clients = new Clients(h);

    private void define(String form) {
        h.apply(new RaiseVersionCommand(3).forShard());
        h.queue(
                QUEUE,
                QueueOptions.DEFAULT.with(
                        Map.of("form", form, "defaultSubscription", "a", "maxMessages", 5, "overflow", "drop-oldest")));
    }

    private Clients.Taker subscribe(String name) {
        return clients.subscribe(QUEUE, 2, new SubscriptionSpec(name, "#", true));
    }

    @ParameterizedTest
    @CsvSource({"topic", "stream", "state"})
    void eachSubscriptionAccountsForAllThatWasPublished(String form) {
        define(form);
        subscribe("idle").unsubscribe();
        List<Clients.Taker> takers = List.of(subscribe("a"), subscribe("b"));
        Random random = new Random(1);
        long published = 0;
        for (int step = 0; step < 200; step++) {
            switch (random.nextInt(14)) {
                case 0, 1 -> takers.get(random.nextInt(2)).ackAll();
                case 2 -> takers.get(random.nextInt(2)).failAll();
                case 3 -> h.restart();
                case 4 -> clients.pass(300);
                case 5 ->
                    clients.apply(new PurgeQueueCommand(h.nextControlIndex(), QUEUE, false)
                            .forGroup(Harness.TENANT, Harness.GROUP));
                default ->
                    clients.send(
                            QUEUE,
                            List.of(new Messages.Spec(
                                    published++, "k" + random.nextInt(4), 200L * random.nextInt(2), 0, 8)));
            }
            assertThat(h.machine.queues().subscriptions(Harness.GROUP, QUEUE, "", 3))
                    .extracting(SubscriptionStats::in)
                    .containsExactly(published, published, published);
        }
    }

    @Test
    void aWorkQueueThatWasATopicCountsEachMessageOnce() {
        define("topic");
        List<Clients.Taker> takers = List.of(subscribe("a"), subscribe("b"));
        clients.send(QUEUE, Harness.plain(1, 2));
        takers.forEach(Clients.Taker::ackAll);
        clients.send(QUEUE, Harness.plain(3, 3));
        define("work");
        QueueStats stats = h.stats(QUEUE);
        assertThat(List.of(stats.accepted(), stats.left(), stats.ready(), stats.unacked()))
                .containsExactly(5L, 2L, 1L, 2L);
    }
}
