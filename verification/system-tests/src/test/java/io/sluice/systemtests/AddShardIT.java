package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Shards are added to nodes that run, and a group moves there while its clients use it. */
@Timeout(300)
class AddShardIT {
    @TempDir
    Path dir;

    @Test
    void aNodeAloneTakesShardsWhileTheyFitItsHeapAndKeepsThem() throws Exception {
        try (TestNode node = TestNode.fork(dir.resolve("data"))) {
            String key = node.onboard("acme", new JsonObject(), "orders/created");
            Cli cli = new Cli(dir, node, "acme", key);
            assertThat(cli.call("node add-shard 2").exitCode()).isZero();
            try (SluiceClient client = node.connect("acme", key);
                    Publisher publisher = client.publisher("orders")) {
                publisher.publish("created", Message.of("before")).join();
                TestNode.move(node.local(), "acme", "orders", 2);
                publisher.publish("created", Message.of("after")).join();
            }
            assertThatThrownBy(() -> requestShard(node.local(), 3)).hasMessageContaining("SLUICE_HEAP");
            node.killAndRestart();
            try (SluiceClient client = node.connect("acme", key);
                    Inbox inbox = Inbox.of(client, "orders/created")) {
                assertThat(inbox.take(2)).containsExactly("before", "after");
            }
        }
    }

    @Test
    void aShardFormsWithoutANodeThatComesBackAndWithoutOneThatIsLost() throws Exception {
        try (TestCluster cluster = TestCluster.start(dir, "--log-shards", "1");
                Load load = Load.of(cluster, "acme")) {
            LocalNode through = cluster.node(0);
            load.produceOn(0).consumeOn(0).passes(200);
            cluster.local().kill(2);
            awaitLeaders(cluster, 2);
            addShard(through, 1);
            TestNode.move(through, "acme", "orders", 1);
            load.passes(200);

            // The node that was away needs no --replace, and its vote makes the majority from here on.
            cluster.startNode(2);
            cluster.awaitReplicas(2);
            load.passes(200);
            cluster.local().kill(1);
            load.passes(200);
            awaitLeaders(cluster, 1);
            addShard(through, 2);
            TestNode.move(through, "acme", "orders", 2);

            int added = cluster.local().add();
            JsonObject node = new JsonObject()
                    .put("id", "n4")
                    .put("host", "127.0.0.1")
                    .put("raftPort", cluster.local().raftPort(added));
            cluster.admin(0, "POST", "/v1/cluster/nodes", node.encode());
            cluster.startNode(added);
            awaitSettled(through);
            cluster.remove(0, "n2");
            awaitSettled(through);
            load.passes(200);
            load.finish("two shards added");
        }
    }

    private static void awaitLeaders(TestCluster cluster, int dead) {
        Eventually.holds(() -> cluster.leader(0, "control") != dead, () -> "the control shard has no new leader");
        cluster.awaitServing(0);
    }

    /** With one node dead, it is refused whenever the report of the other one is late. */
    private static void addShard(LocalNode through, int shard) {
        Eventually.succeeds(() -> requestShard(through, shard));
        awaitSettled(through);
    }

    private static String requestShard(LocalNode through, int shard) throws IOException {
        return through.admin(
                "POST",
                "/v1/cluster/shards",
                new JsonObject().put("shard", shard).encode());
    }

    private static void awaitSettled(LocalNode through) {
        Eventually.holds(
                () -> get(through, "/v1/cluster").getJsonArray("changing").isEmpty(), () -> "does not settle");
    }

    private static JsonObject get(LocalNode through, String path) throws IOException {
        return new JsonObject(through.admin("GET", path, ""));
    }
}
