package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ClientListener;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What clients see when nodes of a cluster are frozen (SIGSTOP): these keep their connections and are silent. */
@Timeout(360)
abstract class FreezeCases {
    /** Longer than the grid waits before it gives a silent member up. */
    private static final int FROZEN_S = Integer.getInteger("sluice.test.frozenSeconds", 15);

    private static final TestCluster cluster = ProcessFaultsIT.CLUSTER;

    @Test
    void goesOnWithoutALeaderThatStandsStillAndTakesItBack() throws Exception {
        try (Load load = Load.of(cluster, "frozen")) {
            int leader = load.leader(0);
            int second = TestCluster.after(leader, 1);
            load.consumeOn(TestCluster.after(leader, 2))
                    .consumeOn(second)
                    .produceOn(second)
                    .passes(1_000);
            load.takeLongestGapMs();

            cluster.local().freeze(leader);
            try {
                load.passes(2_000);
                Load.tell("leader frozen: no confirm for " + load.takeLongestGapMs() + " ms");
                Sleep.ms(FROZEN_S * 1_000L, "the leader stays frozen");
            } finally {
                cluster.local().thaw(leader);
            }
            load.passes(2_000);
            comesBack(load, leader);
            load.finish("leader frozen for " + FROZEN_S + " s");
            assertThat(load.history().redeliveredCount()).isZero();
        }
    }

    /** Its producer and a consumer with unacked messages, which continue on another node while theirs is frozen. */
    @Test
    void clientsOfANodeThatStandsStillGoOnThroughAnother() throws Exception {
        try (Load load = Load.of(cluster, "stuck")) {
            int frozen = TestCluster.after(load.leader(0), 1);
            load.consumeOn(frozen)
                    .consumeOn(TestCluster.after(frozen, 1))
                    .produceOn(frozen)
                    .passes(1_000);
            load.takeLongestGapMs();

            cluster.local().freeze(frozen);
            try {
                load.passes(2_000);
                Load.tell("the clients' node frozen: no confirm for " + load.takeLongestGapMs() + " ms");
            } finally {
                cluster.local().thaw(frozen);
            }
            cluster.awaitServing(frozen);
            load.finish("the clients' node frozen");
            assertThat(load.history().redeliveredCount()).isZero();
        }
    }

    /** Clients through it, REST through it, and its replicas up to date. */
    private static void comesBack(Load load, int thawed) throws Exception {
        cluster.awaitServing(thawed);
        load.awaitAnswers(thawed);
        load.consumeOn(thawed).passes(1_000);
        cluster.awaitReplicas(thawed);
    }

    @Test
    void refusesClientsWithoutAMajorityAndServesThemAgainByItself() throws Exception {
        String key = cluster.onboard(0, "alone", "orders/created");
        cluster.local().freeze(1);
        cluster.local().freeze(2);
        try {
            Eventually.holds(
                    () -> refusal("alone", key) == ErrorCode.UNAVAILABLE, () -> "a node alone still takes clients");
        } finally {
            cluster.local().thaw(1);
            cluster.local().thaw(2);
        }
        Eventually.holds(() -> refusal("alone", key) == null, () -> "the node takes no clients again");
        try (Load load = Load.of(cluster, "again")) {
            load.consumeOn(1).produceOn(0).passes(500).finish("two nodes frozen");
        }
    }

    private static ErrorCode refusal(String tenant, String key) {
        try (SluiceClient unused = cluster.connectOnce(0, tenant, key, ClientListener.NONE)) {
            return null;
        } catch (SluiceException refused) {
            return refused.code();
        }
    }
}
