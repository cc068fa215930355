package io.sluice.protocols.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Receiver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Causes the faults in which consumers do not finish messages, and runs the healthy consumers that resemble them. */
final class ConsumerFaults {
    private static final String QUEUE = FaultyTeam.QUEUE;

    private ConsumerFaults() {}

    static void exhausted(FaultyTeam team) throws Exception {
        team.queue("q", "{'maxDeliveries':1,'redeliveryDelayMs':5000}");
        team.publish("q", 1);
        team.consume(QUEUE, Delivery::nack);
    }

    static void deadLetters(FaultyTeam team) throws Exception {
        team.queue("dead", "{}");
        team.feed("{'maxDeliveries':1,'deadLetterQueue':'dead'}", 1);
        team.consume(QUEUE, Delivery::nack);
    }

    static void redeliveryLoop(FaultyTeam team) throws Exception {
        team.queue("q", "{}");
        team.publish("q", 1);
        BlockingQueue<Delivery> unacked = hold(team, QUEUE);
        team.repeat(() -> unacked.remove().release());
    }

    static void noConsumer(FaultyTeam team) throws Exception {
        team.feed("{}", 1);
    }

    static void hung(FaultyTeam team) throws Exception {
        team.queue("q", "{}");
        hold(team, QUEUE);
        team.publish("q", 5);
    }

    static void hungAmongOthers(FaultyTeam team) throws Exception {
        team.feed("{}", 2);
        team.client().consumer(QUEUE, ConsumerOptions.DEFAULT.withPrefetch(1, 1 << 20), delivery -> {});
        team.consume(QUEUE, Delivery::ack);
    }

    static void hungInStream(FaultyTeam team) throws Exception {
        team.queue("q", "{'form':'stream','subscriptions':{'billing':'#'}}");
        team.client().consumer(QUEUE, ConsumerOptions.DEFAULT.withSubscription("billing"), delivery -> {});
        team.publish("q", 5);
    }

    static void leasesExpire(FaultyTeam team) throws Exception {
        team.feed("{}", 1);
        Receiver receiver = team.client().receiver(QUEUE).withLeaseMs(30_000);
        team.repeat(() -> receiver.receive(1, 0));
    }

    static void behind(FaultyTeam team) throws Exception {
        team.queue("q", "{}");
        team.publish("q", 2_000);
        ackSlowly(team, QUEUE);
    }

    static void backlogGrows(FaultyTeam team) throws Exception {
        team.feed("{}", 2_000);
        ackSlowly(team, QUEUE);
    }

    static void paused(FaultyTeam team) throws Exception {
        team.feed("{'paused':true}", 1);
    }

    /** A quick consumer, a slow one with a full prefetch, and two long jobs whose time their owner has allowed. */
    static void healthy(FaultyTeam team) throws Exception {
        team.feed("{}", 5);
        team.consume(QUEUE, Delivery::ack);
        team.queue("slow", "{}");
        team.publish("slow", 30);
        team.repeat(() -> team.publish("slow", 1));
        ackSlowly(team, "g/slow");
        team.queue("timed", "{'ackTimeoutMs':7200000}");
        team.publish("timed", 1);
        hold(team, "g/timed");
        team.queue("leased", "{}");
        team.publish("leased", 1);
        assertThat(team.client().receiver("g/leased").withLeaseMs(7_200_000).receive(1, 20_000))
                .hasSize(1);
    }

    private static void ackSlowly(FaultyTeam team, String queue) {
        BlockingQueue<Delivery> unacked = hold(team, queue);
        team.repeat(() -> unacked.remove().ack());
    }

    private static BlockingQueue<Delivery> hold(FaultyTeam team, String queue) {
        BlockingQueue<Delivery> unacked = new LinkedBlockingQueue<>();
        team.consume(queue, unacked::add);
        return unacked;
    }
}
