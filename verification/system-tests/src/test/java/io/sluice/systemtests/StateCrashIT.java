package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Updates and deletions of a state queue, while the leader of its shard is killed. */
@Tag("long")
@Timeout(240)
class StateCrashIT {
    private static final String QUEUE = "shop/prices";
    private static final int KEYS = 300;
    private static final int UPDATES = 30_000;

    private final Map<String, Integer> expected = new HashMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();

    @Test
    void consumersSeeRisingValuesAndEndWithTheLastOnes(@TempDir Path data) throws Exception {
        try (TestCluster cluster = TestCluster.start(data, TestNode.smallLog())) {
            String key = cluster.onboard(0, "acme", "shop/jobs");
            cluster.define(0, "acme", QUEUE, JsonObject.of("form", "state"));
            int leader = cluster.leaderOf(0, "acme", "shop");
            try (SluiceClient client = cluster.connect(leader, "acme", key);
                    Publisher publisher =
                            client.publisher("shop", PublisherOptions.DEFAULT.withWindow(1_000, 1 << 20))) {
                Map<String, Integer> early = mirror(client, "early");
                for (int number = 0; number < UPDATES; number++) {
                    publish(publisher, number);
                    if (number == UPDATES / 2) {
                        cluster.local().kill(leader);
                    }
                }
                assertThat(publisher.awaitOutcomes(120_000)).isTrue();
                Map<String, Integer> late = mirror(client, "late");
                Eventually.holds(() -> early.equals(expected) && late.equals(expected), () -> early + " and " + late);
                assertThat(faults).isEmpty();
            }
        }
    }

    private void publish(Publisher publisher, int number) {
        // Half of the keys get their last update before the kill.
        String key = "k" + number % (number < UPDATES / 2 ? KEYS : KEYS / 2);
        boolean deletes = number % 7 == 0;
        expected.compute(key, (same, before) -> deletes ? null : number);
        byte[] body =
                deletes ? new byte[0] : ByteBuffer.allocate(200).putInt(number).array();
        publisher.publish("prices", Message.of(body).withKey(key), (sequence, rejection) -> {
            if (rejection != null) {
                faults.add(rejection.toString());
            }
        });
    }

    /** The table as a new subscription sees it. */
    private Map<String, Integer> mirror(SluiceClient client, String subscription) {
        Map<String, Integer> table = new ConcurrentHashMap<>();
        client.consumer(
                QUEUE, ConsumerOptions.DEFAULT.withSubscription(subscription).withDurable(true), delivery -> {
                    if (delivery.body().length == 0) {
                        table.remove(delivery.key());
                    } else {
                        int number = delivery.bodyView().getInt();
                        Integer before = table.put(delivery.key(), number);
                        if (before != null && before > number) {
                            faults.add(subscription + " got " + number + " after " + before);
                        }
                    }
                    delivery.ack();
                });
        return table;
    }
}
