package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three nodes as clients see them. */
@Timeout(240)
class ClusterIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(3);

    private static final TestCluster cluster = new TestCluster(sluice);

    @Test
    void servesProducersAndConsumersOnAnyNodeWhileAnotherLeads() throws Exception {
        for (int through = 0; through < TestCluster.SIZE; through++) {
            String tenant = "any" + through;
            String key = cluster.onboard(through, tenant, "orders/created");
            int leader = cluster.leaderOf(through, tenant, "orders");
            for (int offset = 0; offset < TestCluster.SIZE; offset++) {
                int producing = TestCluster.after(leader, 1 + offset);
                int consuming = TestCluster.after(leader, 2 + offset);
                passes(tenant, key, producing, consuming);
            }
            cluster.awaitEmpty(TestCluster.after(through, 1), tenant, "orders/created");
        }
    }

    private static void passes(String tenant, String key, int producing, int consuming) throws Exception {
        List<String> sent = IntStream.range(0, 100)
                .mapToObj(n -> producing + ">" + consuming + " " + n)
                .toList();
        try (SluiceClient from = cluster.connect(producing, tenant, key);
                SluiceClient to = cluster.connect(consuming, tenant, key);
                Publisher publisher = from.publisher("orders");
                Inbox inbox = Inbox.of(to, "orders/created")) {
            for (String text : sent) {
                var unused = publisher.publish("created", Message.of(text.getBytes(StandardCharsets.UTF_8)));
            }
            assertThat(publisher.awaitOutcomes(60_000)).isTrue();
            assertThat(inbox.take(sent.size())).isEqualTo(sent);
        }
    }

    @Test
    void losesNoConfirmedMessageWhenTheLeaderIsKilledUnderLoad() throws Exception {
        try (Load load = Load.of(cluster, "killed")) {
            int leader = load.leader(0);
            load.consumeOn(TestCluster.after(leader, 1)).produceOn(leader).passes(1_000);

            cluster.local().kill(leader);

            load.passes(1_000).finish("leader killed");
            cluster.startNode(leader);
        }
    }

    @Test
    void receiptsSettleThroughAnotherNodeAfterTheLeaderWasKilled() throws Exception {
        String key = cluster.onboard(0, "pull", "orders/created");
        int leader = cluster.leaderOf(0, "pull", "orders");
        String receipt;
        try (SluiceClient client = cluster.connect(leader, "pull", key);
                Publisher publisher = client.publisher("orders")) {
            publisher.publish("created", Message.of("a")).get(60, TimeUnit.SECONDS);
            Receiver receiver = client.receiver("orders/created").withLeaseMs(600_000);
            receipt = receiver.receive(1, 60_000).get(0).receipt().toString();
        }
        cluster.local().kill(leader);
        int other = TestCluster.after(leader, 1);
        try (SluiceClient client = cluster.connect(other, "pull", key)) {
            Receiver receiver = client.receiver("orders/created");
            assertThat(Eventually.answered(() -> receiver.receive(1, 0))).isEmpty();
            assertThat(client.receipt(receipt).ack().get(60, TimeUnit.SECONDS)).isTrue();
        }
        cluster.awaitEmpty(other, "pull", "orders/created");
        cluster.startNode(leader);
    }

    @Test
    void movesClientsToOtherNodesWhenOneIsStoppedInOrder() throws Exception {
        try (Load load = Load.of(cluster, "drain")) {
            int leader = load.leader(0);
            load.consumeOn(TestCluster.after(leader, 1)).produceOn(leader).passes(2_000);

            assertThat(cluster.local().stop(leader)).isZero();

            load.passes(2_000);
            cluster.startNode(leader);
            load.finish("leader stopped");
        }
    }
}
