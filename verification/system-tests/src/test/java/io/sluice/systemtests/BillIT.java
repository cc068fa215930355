package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The usage records of a node equal what its clients did. */
@Timeout(240)
class BillIT {
    private static final String TENANT = "/v1/tenants/007";
    private static final int BODY_BYTES = 90;

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--log-shards", "2");

    private final TestNode node = new TestNode(sluice);

    @Test
    void survivesMovesDeletesAndARestart(@TempDir Path folder) throws Exception {
        String key = node.onboard("007", new JsonObject(), "kept/q");
        admin("PUT", TENANT + "/groups/live", "{'storage':'memory','queues':[{'name':'q'}]}");
        try (SluiceClient client = node.connect("007", key)) {
            publish(client, "live", 7);
            publish(client, "kept", 30);
            int shard = admin("GET", TENANT + "/groups/kept", "").getInteger("shard");
            admin("POST", TENANT + "/groups/kept/move", "{'shard':" + (1 - shard) + "}");
            Eventually.holds(() -> admin("GET", "/v1/pending", "").getInteger("count") == 0, () -> "it still moves");
            publish(client, "kept", 3);
            assertThat(bill().getLong("storedBytes")).isEqualTo(4_000);
            client.consumer("kept/q", ConsumerOptions.DEFAULT.withAutoAck(true), message -> {});
            Eventually.holds(() -> bill().getLong("acked") == 33 && bill().getLong("connections") > 0, () -> "no acks");
        }
        admin("DELETE", TENANT + "/groups/kept", "");
        node.restart();

        assertThat(records(node.local())).contains("\"connections\":1");
        Cli.Ended csv = new Cli(folder, node, "007", key).call("usage 007 --from 2020-01 --by queue --csv");
        assertThat(csv.out())
                .as(csv.err())
                .startsWith("time,tenant,tenantId,queue,published,")
                .contains("2020-01-01T00:00:00Z,'007,", ",kept/q,33,3300,33,3300,33,", ",live/q,7,700,0,0,0,");

        admin("DELETE", TENANT, "");
        node.onboard("007", new JsonObject(), "kept/q");
        assertThat(admin("GET", TENANT + "/usage-records?from=2020-01", "").getJsonArray("records"))
                .isEmpty();
        assertThat(bill().getLong("published")).isEqualTo(40);
        assertThatThrownBy(() -> admin("GET", "/v1/usage-records?from=2030-02-30", ""))
                .hasMessageContaining("such as");
    }

    /** All records by queue, once each shard has a leader. */
    static String records(LocalNode node) {
        StringBuilder answer = new StringBuilder();
        Eventually.holds(
                () -> {
                    try {
                        answer.append(node.admin("GET", "/v1/usage-records?from=2020-01&by=queue", ""));
                        return true;
                    } catch (IOException unavailable) {
                        return false;
                    }
                },
                () -> "the usage records stay unavailable");
        return answer.toString();
    }

    private static void publish(SluiceClient client, String group, int count) {
        Publisher publisher = client.publisher(group);
        for (int i = 0; i < count; i++) {
            publisher.publish("q", Message.of(new byte[BODY_BYTES])).join();
        }
    }

    private JsonObject bill() throws IOException {
        return admin("GET", "/v1/usage-records?from=2020-01&tenant=007", "")
                .getJsonArray("records")
                .getJsonObject(0);
    }

    private JsonObject admin(String method, String path, String body) throws IOException {
        return new JsonObject(node.local().admin(method, path, body.replace('\'', '"')));
    }
}
