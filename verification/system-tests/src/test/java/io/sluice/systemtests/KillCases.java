package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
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

/** What clients see when nodes of a cluster are killed under load. */
@Timeout(180)
abstract class KillCases {
    private static final int KEPT = 50;

    private static final TestCluster cluster = ProcessFaultsIT.CLUSTER;

    @Test
    void losesAndRedeliversNothingWhenTheLeaderIsKilled() throws Exception {
        try (Load load = Load.of(cluster, "leader")) {
            int leader = load.leader(0);
            int second = TestCluster.after(leader, 1);
            int third = TestCluster.after(leader, 2);
            load.consumeOn(third).consumeOn(second).produceOn(second).passes(1_000);
            Inbox keeping = Inbox.of(load.connect(third), "orders/kept");
            List<Delivery> kept = keep(load, second, keeping);
            load.takeLongestGapMs();

            cluster.local().kill(leader);
            load.passes(2_000);
            Load.tell("leader killed: no confirm for " + load.takeLongestGapMs() + " ms");
            cluster.startNode(leader);
            load.passes(2_000).finish("leader killed");

            assertThat(load.history().redeliveredCount()).isZero();
            assertThat(keeping.waiting()).isZero();
            kept.forEach(Delivery::ack);
            cluster.awaitEmpty(second, "leader", "orders/kept");
            load.awaitEmpty(leader);
        }
    }

    @Test
    void aConsumerKeepsWhatItHasInHandWhenItsNodeIsKilled() throws Exception {
        try (Load load = Load.of(cluster, "hand")) {
            goesOnElsewhereWithWhatItHas(load, "hand", TestCluster.after(load.leader(0), 1));
        }
    }

    @Test
    void aConsumerKeepsWhatItHasInHandWhenItsNodeIsKilledThatAlsoLeads() throws Exception {
        try (Load load = Load.of(cluster, "lead")) {
            goesOnElsewhereWithWhatItHas(load, "lead", load.leader(0));
        }
    }

    /**
     * What comes after the messages in hand comes next: were these delivered again, they would come before it, since
     * they regain their place.
     */
    private static void goesOnElsewhereWithWhatItHas(Load load, String tenant, int killed) throws Exception {
        int other = TestCluster.after(killed, 1);
        cluster.define(0, tenant, "orders/kept", new JsonObject().put("orderByKey", true));
        Inbox keeping = Inbox.of(load.connect(killed), "orders/kept");
        List<Delivery> kept = keep(load, other, keeping);
        Inbox rival = Inbox.of(load.connect(other), "orders/kept");
        kept.get(0).ack();
        try (Publisher publisher = load.connect(other).publisher("orders")) {
            cluster.local().kill(killed);
            kept.get(1).ack();
            publisher.publish("kept", Message.of("later").withKey("key"), (sequence, rejection) -> {});
            Delivery later = keeping.next();
            assertThat(Inbox.text(later)).isEqualTo("later");
            assertThat(later.deliveryCount()).isEqualTo(1);
            later.ack();
        }
        kept.subList(2, KEPT).forEach(Delivery::ack);
        cluster.awaitEmpty(other, tenant, "orders/kept");
        assertThat(keeping.waiting()).isZero();
        assertThat(rival.waiting()).isZero();
        assertThat(keeping.consumer().ended()).isNotDone();
        cluster.startNode(killed);
        cluster.awaitReplicas(killed);
    }

    /**
     * Its node and its client stay away, so the leader learns of no newer start. The messages return when the node was
     * silent for long enough.
     */
    @Test
    void messagesOfAConsumerReturnWhenItsNodeIsKilledAndItsClientStaysAway() throws Exception {
        try (Load load = Load.of(cluster, "away")) {
            int leader = load.leader(0);
            int killed = TestCluster.after(leader, 1);
            try (RawClient leaving = Eventually.succeeds(() -> subscribe(killed, "away", load.key()))) {
                publish(load, leader);
                int got = 0;
                while (got < KEPT) {
                    for (Frame frame : read(leaving)) {
                        got += frame instanceof Deliver deliver ? deliver.count() : 0;
                    }
                }
                cluster.local().kill(killed);
            }

            Inbox next = Inbox.of(load.connect(leader), "orders/kept");
            for (int n = 0; n < KEPT; n++) {
                Delivery again = next.next();
                assertThat(Inbox.text(again)).isEqualTo("m" + n);
                assertThat(again.deliveryCount()).isEqualTo(2);
                again.ack();
            }
            cluster.awaitEmpty(leader, "away", "orders/kept");
            cluster.startNode(killed);
        }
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

    private static void publish(Load load, int through) throws Exception {
        try (Publisher publisher = load.connect(through).publisher("orders")) {
            IntStream.range(0, KEPT)
                    .mapToObj(n -> Message.of("m" + n).withKey("key"))
                    .forEach(message -> publisher.publish("kept", message, (sequence, rejection) -> {}));
        }
    }

    private static List<Delivery> keep(Load load, int publishing, Inbox inbox) throws Exception {
        publish(load, publishing);
        List<Delivery> kept = new ArrayList<>();
        while (kept.size() < KEPT) {
            kept.add(inbox.next());
        }
        return kept;
    }

    @Test
    void clientsOfAKilledNodeGoOnThroughAnother() throws Exception {
        try (Load load = Load.of(cluster, "follower")) {
            int leader = load.leader(0);
            int killed = TestCluster.after(leader, 1);
            load.consumeOn(TestCluster.after(leader, 2))
                    .consumeOn(killed)
                    .produceOn(killed)
                    .passes(1_000);
            load.takeLongestGapMs();

            cluster.local().kill(killed);
            load.passes(2_000);
            Load.tell("node of the clients killed: no confirm for " + load.takeLongestGapMs() + " ms");
            cluster.startNode(killed);
            load.passes(2_000).finish("node of the clients killed");
            load.awaitEmpty(killed);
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
}
