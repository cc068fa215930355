package io.sluice.systemtests;

import static io.sluice.systemtests.Billing.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each order gets one bill while the leaders of both shards are killed and both groups move. */
@Tag("long")
@Timeout(300)
class TransactionFailoverIT {

    @RegisterExtension
    static final SluiceExtension sluice = SluiceExtension.nodes(3, "--log-shards", "2");

    private final TestCluster cluster = new TestCluster(sluice);
    private final AtomicInteger committed = new AtomicInteger();
    private volatile boolean over;

    @Test
    void eachOrderIsBilledOnce() throws Exception {
        Billing billing = Billing.onboard(cluster.node(0), "billing");
        try (SluiceClient client = cluster.connect(0, billing.tenant(), billing.key())) {
            Publisher orders = client.publisher("orders");
            CompletableFuture<Integer> ordered = CompletableFuture.supplyAsync(() -> orderUntilOver(orders));
            client.consumer(ORDERS, ConsumerOptions.DEFAULT, order -> {
                Billing.bill(client, order).commit().join();
                committed.incrementAndGet();
            });
            for (String group : List.of("orders", "bills")) {
                awaitProgress();
                int leader = cluster.leaderOf(0, billing.tenant(), group);
                cluster.local().kill(leader);
                cluster.startNode(leader);
            }
            awaitProgress();
            billing.move(cluster.node(0), "orders", 1);
            billing.move(cluster.node(0), "bills", 0);
            awaitProgress();
            over = true;
            List<String> expected = Billing.expected(ordered.join());
            cluster.awaitEmpty(0, billing.tenant(), ORDERS);
            assertThat(Billing.drain(client)).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    private int orderUntilOver(Publisher orders) {
        int count = 0;
        while (!over) {
            orders.publish("created", Message.of("" + count++)).join();
            if (cluster.isStarting()) {
                LockSupport.parkNanos(100_000_000);
            }
        }
        return count;
    }

    private void awaitProgress() {
        int goal = committed.get() + 20;
        Eventually.holds(() -> committed.get() >= goal, () -> "transactions stop at " + committed);
    }
}
