package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Durability;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Groups in memory and replies across three nodes, when the leader is killed during a change of storage. */
@Timeout(240)
class TransientClusterIT {
    private static final String GROUPS = "/v1/tenants/acme/groups/";

    /** A transfer of the leadership would empty the groups in memory. */
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(
            3, "--log-shards", "1", "--groups-move-bytes-per-second", "256KB", TestCluster.LEADERS_STAY);

    private final TestCluster cluster = new TestCluster(sluice);

    @Test
    void clientsContinueWithANewLeader() throws Exception {
        String key = cluster.onboard(0, "acme", "kept/q");
        cluster.admin(0, "PUT", GROUPS + "live", "{\"form\":\"transient\",\"queues\":[{\"name\":\"ping\"}]}");
        cluster.admin(0, "PUT", GROUPS + "jobs", "{\"storage\":\"memory\",\"queues\":[{\"name\":\"q\"}]}");
        int leader = cluster.leaderOf(0, "acme", "live");
        int second = TestCluster.after(leader, 1);
        int third = TestCluster.after(leader, 2);
        for (int node : List.of(second, third)) {
            Eventually.holds(
                    () -> cluster.node(node)
                                    .admin("GET", "/v1/tenants/acme/groups", "")
                                    .contains("jobs")
                            && isSettled(node),
                    () -> "a node lags");
        }
        try (SluiceClient asking = cluster.connect(second, "acme", key);
                SluiceClient answering = cluster.connect(third, "acme", key)) {
            answering.consumer(
                    "live/ping",
                    ConsumerOptions.DEFAULT.withAutoAck(true),
                    request -> request.reply(Message.of("pong")));
            Publisher live = asking.publisher("live");
            awaitPong(live);
            fill(asking.publisher("kept"), 4);
            Publisher jobs = asking.publisher("jobs");
            Eventually.succeeds(() -> assertThat(fillJobs(jobs, second, 40)).isEqualTo(40));
            assertThat(asking.durability("kept")).isEqualTo(Durability.MAJORITY);
            assertThat(asking.durability("jobs")).isEqualTo(Durability.MEMORY);

            FutureTask<String> change = new FutureTask<>(() -> toDisk(second));
            new Thread(change).start();
            Eventually.holds(() -> change.isDone() || isArriving(second), () -> "the change does not begin");
            cluster.local().kill(leader);

            awaitPong(live);
            Eventually.holds(() -> isSettled(second), () -> "the interrupted change does not end");
            assertThat(TestNode.held(cluster.queue(second, "acme", "kept/q"))).isEqualTo(4);
            assertThat(BillIT.records(cluster.node(third))).contains("\"kept/q\",\"published\":4,");
            assertThat(TestNode.held(cluster.queue(second, "acme", "jobs/q")))
                    .as("all or nothing")
                    .isIn(0L, 40L);
            Eventually.succeeds(() -> toDisk(second));
            Eventually.holds(() -> asking.durability("jobs") == Durability.MAJORITY, () -> "the repeated change fails");
            fill(asking.publisher("jobs"), 1);
        }
    }

    private String toDisk(int node) throws IOException {
        return cluster.node(node).admin("PATCH", GROUPS + "jobs", "{\"storage\":\"disk\"}");
    }

    private boolean isArriving(int node) throws IOException {
        return cluster.node(node)
                .admin("GET", "/metrics", "")
                .lines()
                .anyMatch(line -> line.matches("sluice_shard_moves_groups.* 1(\\.0)?"));
    }

    private boolean isSettled(int node) throws IOException {
        return new JsonObject(cluster.node(node).admin("GET", "/v1/pending", "")).getInteger("count") == 0;
    }

    /** Adds what is missing, since an election empties a group in memory. Returns how many it then holds. */
    private long fillJobs(Publisher jobs, int node, int count) throws IOException {
        fill(jobs, count - (int) TestNode.held(cluster.queue(node, "acme", "jobs/q")));
        return TestNode.held(cluster.queue(node, "acme", "jobs/q"));
    }

    private static void fill(Publisher publisher, int count) {
        for (int i = 0; i < count; i++) {
            publisher.publish("q", Message.of(new byte[64 << 10])).join();
        }
    }

    /** A request is lost while the consumer has not subscribed again. */
    private static void awaitPong(Publisher publisher) {
        Eventually.holds(
                () -> publisher
                        .request("ping", Message.of("ping"), 1_000)
                        .handle((reply, failure) ->
                                failure == null && reply.text().equals("pong"))
                        .join(),
                () -> "no reply comes");
    }
}
