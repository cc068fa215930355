package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CanStopTest {
    @TempDir
    Path dir;

    /** Each word describes one of the nodes n1, n2 and so on, and its replica of the only shard. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            voter voter voter                | n1 can stop
            voter                            | n1 can stop
            voter voter none                 | n1 can stop
            voter voter voter voter lagging  | n1 can stop
            down voter voter                 | n1 can stop
            starting voter down              | n1 can stop
            learner voter voter              | n1 can stop
            ailing ailing voter              | n1 can stop
            voter voter ailing               | n3 is unhealthy: the disk hangs
            voter voter down                 | n3 is down or starting
            voter starting voter voter voter | n2 is down or starting
            voter voter learner              | shard-0 has too few other replicas that are up to date
            voter voter voter learner        | shard-0 has too few other replicas that are up to date
            voter lagging voter              | shard-0 has too few other replicas that are up to date
            """)
    void aNodeCanStopIfTheOthersDoItsWork(String nodes, String expected) throws IOException {
        assertThat(run(cluster(nodes), "n1"))
                .startsWith(expected.endsWith("can stop") ? "0 " : "1 ")
                .contains(expected);
    }

    @Test
    void aNodeKeepsRunningDuringAChangeOrAnElection() throws IOException {
        ObjectNode changing = cluster("voter voter voter");
        changing.putArray("changing").add("shard-0");
        assertThat(run(changing, "n1")).startsWith("1 ").contains("replicas are moving");

        ObjectNode electing = cluster("voter voter voter");
        electing.withObject("/shards/0").put("leader", "");
        assertThat(run(electing, "n1")).startsWith("1 ").contains("shard-0 has no leader");
    }

    @Test
    void followersOfABusyLeaderAreUpToDateAlthoughTheirReportsAreOlder() throws IOException {
        AtomicLong index = new AtomicLong();
        Supplier<ObjectNode> busy = () -> {
            ObjectNode cluster = cluster("voter voter voter");
            long now = index.addAndGet(50_000);
            cluster.withObject("/shards/0/replicas/0").put("appliedIndex", now);
            cluster.withObject("/shards/0/replicas/1").put("appliedIndex", now - 40_000);
            cluster.withObject("/shards/0/replicas/2").put("appliedIndex", now - 20_000);
            return cluster;
        };

        assertThat(run(busy, "n1")).startsWith("0 ");
    }

    @Test
    void aMistypedNodeIsNotCleared() throws IOException {
        assertThat(run(cluster("voter voter voter"), "m1")).startsWith("1 ").contains("no node m1");
    }

    private static ObjectNode cluster(String description) {
        ObjectNode cluster = JsonNodeFactory.instance.objectNode();
        cluster.putArray("changing");
        ArrayNode nodes = cluster.putArray("nodes");
        ObjectNode shard = cluster.putArray("shards").addObject();
        ArrayNode replicas = shard.put("name", "shard-0").put("leader", "n2").putArray("replicas");
        for (String state : description.split(" ", -1)) {
            String id = "n" + (nodes.size() + 1);
            nodes.addObject()
                    .put("id", id)
                    .put("alive", !state.equals("down"))
                    .put("tcp", state.equals("starting") ? "" : "127.0.0.1:7610")
                    .putArray("ailments");
            if (state.equals("ailing")) {
                nodes.get(nodes.size() - 1).withArrayProperty("ailments").add("the disk hangs at " + id);
            }
            if (!state.equals("none")) {
                replicas.addObject()
                        .put("node", id)
                        .put("role", state.equals("learner") ? "learner" : "voter")
                        .put("appliedIndex", state.equals("lagging") ? 99 : 100);
            }
        }
        return cluster;
    }

    private String run(ObjectNode cluster, String node) throws IOException {
        return run(() -> cluster, node);
    }

    private String run(Supplier<ObjectNode> cluster, String node) throws IOException {
        try (ScriptedAdminServer server =
                new ScriptedAdminServer(request -> cluster.get().toString())) {
            Map<String, String> environment = Map.of(
                    "SLUICE_SERVER",
                    server.url(),
                    "SLUICE_ADMIN_TOKEN",
                    "token",
                    "SLUICE_CONTEXTS",
                    dir.resolve("contexts").toString());
            StringWriter said = new StringWriter();
            PrintWriter out = new PrintWriter(said, true);
            return Main.execute(environment, out, out, "node", "can-stop", node) + " " + said;
        }
    }
}
