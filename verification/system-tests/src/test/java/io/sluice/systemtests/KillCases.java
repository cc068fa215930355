package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What clients see when nodes of a cluster are killed under load. The restart of a node costs more than its clients do,
 * so all kinds of client share one kill. Each kind has its own queue in one group.
 */
@Timeout(300)
abstract class KillCases {
    private static final int KEPT = 50;

    private static final TestCluster cluster = ProcessFaultsIT.CLUSTER;

    @Test
    void losesAndRedeliversNothingWhenTheLeaderIsKilled() throws Exception {
        try (Load load = Load.of(cluster, "leader")) {
            int leader = load.leader(0);
            int second = TestCluster.after(leader, 1);
            int third = TestCluster.after(leader, 2);
            MovingConsumer moving = new MovingConsumer(load, "leader", leader);
            Inbox keeping = Inbox.of(load.connect(third), "orders/kept");
            List<Delivery> kept = keep(load, second, "kept", keeping);
            load.consumeOn(third).consumeOn(second).produceOn(second).passes(1_000);
            load.takeLongestGapMs();

            DeadPoll poll = new DeadPoll(load, "leader", leader);
            moving.acksBeforeTheKill();
            cluster.local().kill(leader);
            moving.keepsItsUnackedMessagesOnAnotherNode();
            poll.leasesNoLaterMessage();
            load.passes(2_000);
            Load.tell("leader killed: no confirm for " + load.takeLongestGapMs() + " ms");
            cluster.startNode(leader);
            load.passes(2_000).finish("leader killed");

            assertThat(load.history().redeliveredCount()).isZero();
            assertThat(keeping.waiting()).isZero();
            kept.forEach(Delivery::ack);
            cluster.awaitEmpty(second, "leader", "orders/kept");
            load.awaitEmpty(leader);
            cluster.awaitReplicas(leader);
        }
    }

    @Test
    void clientsOfAKilledNodeGoOnThroughAnotherOrLoseTheirUnackedMessages() throws Exception {
        try (Load load = Load.of(cluster, "follower")) {
            int leader = load.leader(0);
            int killed = TestCluster.after(leader, 1);
            MovingConsumer moving = new MovingConsumer(load, "follower", killed);
            load.consumeOn(TestCluster.after(leader, 2))
                    .consumeOn(killed)
                    .produceOn(killed)
                    .passes(1_000);

            DeadPoll poll = new DeadPoll(load, "follower", killed);
            try (RawClient leaving = Eventually.succeeds(() -> subscribe(killed, "follower", load.key()))) {
                publish(load, leader, "kept");
                receiveAll(leaving);
                load.passes(100).takeLongestGapMs();
                moving.acksBeforeTheKill();
                cluster.local().kill(killed);
            }
            moving.keepsItsUnackedMessagesOnAnotherNode();
            poll.leasesNoLaterMessage();
            load.passes(2_000);
            Load.tell("node of the clients killed: no confirm for " + load.takeLongestGapMs() + " ms");
            awaitMessagesOfTheClientThatLeft(load, "follower", leader);
            cluster.startNode(killed);
            load.passes(2_000).finish("node of the clients killed");
            load.awaitEmpty(killed);
            cluster.awaitReplicas(killed);
        }
    }

    @Test
    void nothingIsLostWhenAllNodesAreKilledAndStartedAgain() throws Exception {
        try (Load load = Load.of(cluster, "all")) {
            load.consumeOn(0).consumeOn(1).produceOn(2).passes(1_000);
            for (int node = 0; node < TestCluster.SIZE; node++) {
                cluster.local().kill(node);
            }
            cluster.startAll();
            load.passes(1_000).finish("all nodes killed");
        }
    }

    /**
     * Its node and its client stay away, so the leader learns of no newer start. The messages return when the node was
     * silent for long enough.
     */
    private static void awaitMessagesOfTheClientThatLeft(Load load, String tenant, int through) throws Exception {
        Inbox next = Inbox.of(load.connect(through), "orders/kept");
        for (int n = 0; n < KEPT; n++) {
            Delivery again = next.next();
            assertThat(Inbox.text(again)).isEqualTo("m" + n);
            assertThat(again.deliveryCount()).isEqualTo(2);
            again.ack();
        }
        cluster.awaitEmpty(through, tenant, "orders/kept");
    }

    /** Fails while the node knows no leader. */
    private static RawClient subscribe(int node, String tenant, String key) throws IOException {
        RawClient client = new RawClient(cluster.node(node).tcp());
        try {
            client.send(RawClient.connect(tenant, key), new Subscribe(1, KEPT, 0, "orders/kept"));
            boolean subscribed = false;
            while (!subscribed) {
                subscribed = read(client).stream().anyMatch(Subscribed.class::isInstance);
            }
            return client;
        } catch (IOException | AssertionError refused) {
            client.close();
            throw refused;
        }
    }

    private static List<Frame> read(RawClient client) throws IOException {
        List<Frame> frames = client.read();
        assertThat(frames).as("frames from the node").isNotEmpty().noneMatch(Failure.class::isInstance);
        return frames;
    }

    private static void receiveAll(RawClient client) throws IOException {
        int got = 0;
        while (got < KEPT) {
            for (Frame frame : read(client)) {
                got += frame instanceof Deliver deliver ? deliver.count() : 0;
            }
        }
    }

    private static void publish(Load load, int through, String queue) throws Exception {
        try (Publisher publisher = load.connect(through).publisher("orders")) {
            IntStream.range(0, KEPT)
                    .mapToObj(n -> Message.of("m" + n).withKey("key"))
                    .forEach(message -> publisher.publish(queue, message, (sequence, rejection) -> {}));
        }
    }

    private static List<Delivery> keep(Load load, int publishing, String queue, Inbox inbox) throws Exception {
        publish(load, publishing, queue);
        List<Delivery> kept = new ArrayList<>();
        while (kept.size() < KEPT) {
            kept.add(inbox.next());
        }
        return kept;
    }

    /** A pull receive with a long lease that waits on the node that will be killed. */
    private static final class DeadPoll {
        private static final String NAME = "polled";
        private static final String QUEUE = "orders/" + NAME;

        private final SluiceClient survivor;
        private final RawClient client;

        DeadPoll(Load load, String tenant, int killed) throws Exception {
            int other = TestCluster.after(killed, 1);
            cluster.define(killed, tenant, QUEUE, new JsonObject());
            TestNode.awaitInForce(cluster.node(other), tenant);
            survivor = load.connect(other);
            client = new RawClient(cluster.node(killed).tcp());
            // The response to the second request shows that the shard has the first one.
            client.send(
                    RawClient.connect(tenant, load.key()),
                    new Receive(1, 1, 0, 20_000, 600_000, QUEUE, ""),
                    new Receive(2, 1, 0, 0, 600_000, QUEUE, ""));
            boolean waits = false;
            while (!waits) {
                waits = read(client).stream().anyMatch(Received.class::isInstance);
            }
        }

        void leasesNoLaterMessage() throws Exception {
            client.close();
            try (Publisher publisher = survivor.publisher("orders")) {
                publisher.publish(NAME, Message.of("later"), (sequence, rejection) -> {});
            }
            assertThat(survivor.receiver(QUEUE).receive(1, 20_000)).hasSize(1);
        }
    }

    /** A consumer with unacked messages on the node that will be killed, and its rival on another node. */
    private static final class MovingConsumer {
        private static final String NAME = "moving";
        private static final String QUEUE = "orders/" + NAME;

        private final String tenant;
        private final int other;
        private final Inbox keeping;
        private final Inbox rival;
        private final List<Delivery> kept;
        private final Publisher publisher;

        MovingConsumer(Load load, String tenant, int killed) throws Exception {
            this.tenant = tenant;
            other = TestCluster.after(killed, 1);
            cluster.define(killed, tenant, QUEUE, new JsonObject().put("orderByKey", true));
            TestNode.awaitInForce(cluster.node(other), tenant);
            keeping = Inbox.of(load.connect(killed), QUEUE);
            kept = keep(load, other, NAME, keeping);
            rival = Inbox.of(load.connect(other), QUEUE);
            publisher = load.connect(other).publisher("orders");
        }

        /** The node may take this ack with it. */
        void acksBeforeTheKill() {
            kept.get(0).ack();
        }

        /** A redelivered message would regain its place, and so arrive before the later one. */
        void keepsItsUnackedMessagesOnAnotherNode() throws Exception {
            try (publisher) {
                kept.get(1).ack();
                publisher.publish(NAME, Message.of("later").withKey("key")).join();
                Eventually.holds(() -> keeping.waiting() + rival.waiting() > 0, () -> "no consumer gets the message");
                assertThat(rival.waiting())
                        .as("messages that went to the rival")
                        .isZero();
                Delivery later = keeping.next();
                assertThat(Inbox.text(later)).isEqualTo("later");
                assertThat(later.deliveryCount()).isEqualTo(1);
                later.ack();
            }
            kept.subList(2, KEPT).forEach(Delivery::ack);
            cluster.awaitEmpty(other, tenant, QUEUE);
            assertThat(keeping.waiting()).isZero();
            assertThat(rival.waiting()).isZero();
            assertThat(keeping.consumer().ended()).isNotDone();
        }
    }
}
