package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.Message;
import io.sluice.testkit.Tenant;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(300)
class LargeMessagesClusterIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(
            3,
            "--log-shards=1",
            "--gateway-max-frame-bytes=24MB",
            "--gateway-max-prefetch-bytes=24MB",
            "--groups-max-pending-bytes-per-tenant=48MB",
            "--log-max-entry-bytes=25MB",
            "--log-segment-bytes=64MB");

    @Test
    void aReplicaCatchesUpWithADeadLetterOf16MbAndEachNodeDeliversIt(Tenant tenant) throws Exception {
        byte[] body = new byte[16 << 20];
        new Random(1).nextBytes(body);
        tenant.createQueue("jobs/dead");
        tenant.createQueue(
                "jobs/large",
                JsonObject.of("deadLetterExchange", ExchangeSpec.DEFAULT_NAME, "deadLetterKey", "dead")
                        .encode());
        sluice.cluster().stop(2);
        try (SluiceClient client = tenant.connect()) {
            client.publisher("jobs").publish("large", Message.of(body)).get();
            client.consumer("jobs/large", ConsumerOptions.DEFAULT, got -> got.nack(false, 0));
            assertDeadLetter(client, body);
        }

        sluice.cluster().start(2);
        sluice.cluster().kill(0);

        for (String node : sluice.cluster().tcp().subList(1, 3)) {
            try (SluiceClient client =
                    SluiceClient.connect(tenant.options().seeds(node).build())) {
                assertDeadLetter(client, body);
            }
        }
    }

    private static void assertDeadLetter(SluiceClient client, byte[] body) throws Exception {
        CompletableFuture<Integer> mismatch = new CompletableFuture<>();
        client.consumer(
                "jobs/dead", ConsumerOptions.DEFAULT, got -> mismatch.complete(Arrays.mismatch(got.body(), body)));
        assertThat(mismatch.get()).isEqualTo(-1);
    }
}
