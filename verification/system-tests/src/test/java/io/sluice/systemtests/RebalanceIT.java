package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.nodes.EmbeddedNodes;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A cluster grows under load. Each shard has one replica, so a new holder has only the old one to copy from. */
@Timeout(400)
class RebalanceIT {
    @RegisterExtension
    final EmbeddedNodes sluice = new EmbeddedNodes(3, "--log-shards=1", "--log-replicas=1");

    private final TestCluster cluster = new TestCluster(sluice);

    @Test
    void groupsGoToAddedShardsAndAnAddedNodeLeadsOne(@TempDir Path dir) throws Exception {
        try (Load one = Load.of(cluster, "one");
                Load two = Load.of(cluster, "two")) {
            Cli cli = new Cli(dir, cluster.node(1), "one", one.key());
            cluster.onboard(1, "wide", "events/all");
            cluster.define(1, "wide", "events/all", JsonObject.of("partitions", 4));
            one.produceOn(1).consumeOn(2);
            two.produceOn(2).consumeOn(1);
            for (int shard = 1; shard < 4; shard++) {
                call(cli, "node add-shard " + shard);
            }

            Eventually.succeeds(
                    () -> assertThat(call(cli, "node rebalance --dry-run").out())
                            .contains("events~3", "partitions", "orders", "busy"));
            assertThat(List.of(shardOf("one"), shardOf("two"))).containsOnly(0);
            // Traffic is counted by the hour, which may just have begun.
            Eventually.succeeds(() -> {
                Cli.Ended run = call(cli, "node rebalance");
                Load.tell(run.out() + run.err());
                return assertThat(shardOf("one")).isNotEqualTo(shardOf("two"));
            });
            assertThat(call(cli, "node rebalance").out()).contains("Nothing to move");

            int added = cluster.local().add();
            call(
                    cli,
                    "node add n4 --host 127.0.0.1 --raft-port "
                            + cluster.local().raftPort(added));
            cluster.startNode(added);
            Eventually.holds(
                    () -> cluster.leader(1, "shard-0") == added
                            && !cluster.admin(1, "GET", "/v1/cluster/rebalance", "")
                                    .getBoolean("running"),
                    () -> "n4 does not take over");
            one.passes(200).finish("rebalanced");
            two.passes(200).finish("rebalanced");
        }
    }

    private int shardOf(String tenant) {
        return cluster.admin(1, "GET", "/v1/tenants/" + tenant + "/groups/orders", "")
                .getInteger("shard");
    }

    /** Outlasts a node that is silent for a moment. */
    private static Cli.Ended call(Cli cli, String words) {
        return Eventually.succeeds(() -> {
            Cli.Ended ended = cli.call(words);
            assertThat(ended.exitCode()).as(ended.err()).isZero();
            return ended;
        });
    }
}
