package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.nodes.EmbeddedNodes;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes with a common secret: clients of SQS sign with keys that were made on another node, and learn nothing of other
 * tenants. A node with another secret is refused.
 */
@Timeout(180)
class SigningKeysIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(3);

    private final TestCluster cluster = new TestCluster(sluice);

    private SigningKey key(String tenant) throws IOException {
        String path = "/v1/tenants/" + tenant;
        JsonObject wanted = new JsonObject()
                .put("permissions", new JsonArray().add("publish:*/*").add("consume:*/*"))
                .put("signing", new JsonObject().put("group", "orders"));
        // An attempt that got 503 may have made its key, so each has a name of its own.
        AtomicInteger attemptCount = new AtomicInteger();
        JsonObject made = new JsonObject(Eventually.answered(() -> {
            wanted.put("name", "sdk" + attemptCount.incrementAndGet());
            return cluster.node(0).admin("POST", path + "/keys", wanted.encode());
        }));
        return new SigningKey(
                new JsonObject(cluster.node(0).admin("GET", path, "")).getString("account"),
                made.getJsonObject("signing").getString("accessKeyId"),
                made.getString("key"));
    }

    private HttpResponse<String> call(int node, SigningKey key, String action, JsonObject parameters) throws Exception {
        return key.call(cluster.node(node), action, parameters);
    }

    @Test
    void everyNodeTakesTheKeyAlsoAfterARestart() throws Exception {
        cluster.onboard(0, "signs", "orders/created");
        SigningKey key = key("signs");
        for (int node = 0; node < TestCluster.SIZE; node++) {
            awaitListed(node, key, "created");
        }
        cluster.local().kill(2);
        cluster.local().start(2);

        awaitListed(2, key, "created");
    }

    /** A change waits only a second for the other nodes. */
    private void awaitListed(int node, SigningKey key, String queue) {
        Eventually.succeeds(
                () -> assertThat(call(node, key, "ListQueues", new JsonObject()).body())
                        .contains("/" + key.account() + "/" + queue));
    }

    @Test
    void aNodeWithAnotherSecretThanTheOthersIsRefused(@TempDir Path dir) throws Exception {
        Path other = ClusterSecretIT.secret(dir.resolve("other"), 'b');
        cluster.local().stop(2);

        assertThatThrownBy(() -> cluster.local().start(2, List.of("--cluster-secret-key", other.toString())))
                .hasMessageContaining("the cluster's secret of node n3 lacks the key that");

        cluster.local().start(2);
        cluster.awaitServing(2);
    }

    @Test
    void anotherTenantsQueuesAndKeysLookLikeNone() throws Exception {
        cluster.onboard(0, "victim", "orders/created");
        cluster.onboard(0, "hostile", "orders/own");
        SigningKey victim = key("victim");
        SigningKey hostile = key("hostile");
        awaitListed(1, hostile, "own");

        assertThat(call(1, hostile, "ListQueues", new JsonObject()).body())
                .contains("/own")
                .doesNotContain("created", victim.account());
        assertThat(send(hostile, victim.account())).isEqualTo(send(hostile, "123456789012"));
        assertThat(call(1, new SigningKey("", victim.id(), hostile.secret()), "ListQueues", new JsonObject())
                        .statusCode())
                .isEqualTo(403);
    }

    /** What is answered to a message for a queue of that account. */
    private String send(SigningKey key, String account) throws Exception {
        JsonObject message = new JsonObject()
                .put("QueueUrl", cluster.node(1).http() + "/" + account + "/created")
                .put("MessageBody", "mine");
        HttpResponse<String> answer = call(1, key, "SendMessage", message);
        assertThat(answer.statusCode()).isEqualTo(400);
        return answer.body();
    }
}
