package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.StartPosition;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A work queue becomes a stream, moves and loses its leader, while a producer publishes. */
@Tag("long")
@Timeout(240)
class StreamFailoverIT {
    private static final int COUNT = 8_000;
    private static final String GROUP = "/v1/tenants/acme/groups/orders";

    @Test
    void everyMessageHasItsOffsetOnEveryNode(@TempDir Path data) throws Exception {
        try (TestCluster cluster = TestCluster.start(data, "--log-shards", "2")) {
            String key = cluster.onboard(0, "acme", "orders/history");
            int killed;
            try (SluiceClient client = cluster.connect(0, "acme", key);
                    Publisher publisher =
                            client.publisher("orders", PublisherOptions.DEFAULT.withOutcomeTimeoutMs(90_000))) {
                publishQuarter(publisher, 0);
                cluster.define(0, "acme", "orders/history", JsonObject.of("form", "stream"));
                publishQuarter(publisher, 1);
                int shard = new JsonObject(cluster.node(0).admin("GET", GROUP, "")).getInteger("shard");
                TestNode.move(cluster.node(0), "acme", "orders", 1 - shard);
                killed = cluster.leaderOf(0, "acme", "orders");
                publishQuarter(publisher, 2);
                cluster.local().kill(killed);
                publishQuarter(publisher, 3);
                assertThat(publisher.awaitOutcomes(90_000)).isTrue();
            }
            for (int steps = 1; steps <= 2; steps++) {
                try (SluiceClient client = cluster.connect(TestCluster.after(killed, steps), "acme", key)) {
                    StreamsIT.reads(client, ConsumerOptions.DEFAULT.withStart(StartPosition.EARLIEST), 1, COUNT);
                }
            }
        }
    }

    private static void publishQuarter(Publisher publisher, long quarter) {
        for (int i = 1; i <= COUNT / 4; i++) {
            var unused = publisher.publish("history", StreamsIT.message(quarter * COUNT / 4 + i));
        }
    }
}
