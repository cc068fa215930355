package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Consumer;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Eventually;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Floods a cluster of child JVMs while one node is frozen (SIGSTOP).
 *
 * <p>It runs alone, because the flood fills two cores. Beside other tests, it takes several times as long.
 */
@Tag("alone")
@Timeout(360)
class FrozenNodeFloodIT {
    private static final int HEAP_MB = 256;
    private static final int FLOOD_BYTES = ((HEAP_MB + ProcessFaultsIT.DIRECT_MB) * 3 / 2) << 20;
    private static final int BODY_BYTES = 16 << 10;
    /** Just below the 8 MiB that a publisher leaves unconfirmed before it blocks. */
    private static final int WINDOW_COUNT = 500;

    @RegisterExtension
    static final SluiceExtension sluice = ProcessFaultsIT.nodes();

    private static final TestCluster cluster = new TestCluster(sluice);

    /** The flood exceeds a node's heap and direct memory together, so no node can buffer it for the silent one. */
    @Test
    void memoryOfTheOthersStaysBoundedWhileANodeWithAConsumerStandsStill() throws Exception {
        cluster.heal();
        String key = cluster.onboard(0, "flood", "orders/created");
        int leader = cluster.leaderOf(0, "flood", "orders");
        int frozen = TestCluster.after(leader, 1);
        int third = TestCluster.after(leader, 2);
        History history = new History();
        try (SluiceClient silent = cluster.connect(frozen, "flood", key);
                SluiceClient client = cluster.connect(third, "flood", key);
                Consumer stuck = Traffic.consume(history, silent, "orders/created");
                Consumer consumer = Traffic.consume(history, client, "orders/created");
                Publisher publisher = client.publisher("orders")) {
            flood(history, publisher, 1_000);
            cluster.local().freeze(frozen);
            try {
                flood(history, publisher, FLOOD_BYTES / BODY_BYTES);
            } finally {
                cluster.local().thaw(frozen);
            }
            Eventually.holds(history::isSettled, () -> "not everything came: " + history);
            assertThat(stuck.ended()).isNotDone();
            assertThat(consumer.ended()).isNotDone();
        }
        Load.tell("flood beside a frozen node: " + history);
        assertThat(history.faults()).as("%s", history).isEqualTo(History.Faults.NONE);
        assertThat(history.confirmedCount()).as("%s", history).isEqualTo(history.publishedCount());
        cluster.awaitReplicas(frozen);
    }

    /** Each message with a key of its own, since the queue keeps no order between two consumers. */
    private static void flood(History history, Publisher publisher, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            // A publish would wait for ever if the confirms stopped, for example because a node has run out of memory.
            Eventually.holds(
                    () -> history.publishedCount() - history.confirmedCount() < WINDOW_COUNT,
                    () -> "no further confirm: " + history + ", running nodes: " + runningCount());
            Traffic.publish(history, publisher, BODY_BYTES, Integer.MAX_VALUE, () -> {});
        }
        assertThat(publisher.awaitOutcomes(60_000)).isTrue();
    }

    private static long runningCount() {
        return cluster.local().nodes().stream().filter(LocalNode::alive).count();
    }
}
