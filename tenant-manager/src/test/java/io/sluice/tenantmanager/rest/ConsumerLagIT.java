package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.ConsumerGroupPage.Commit;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The lag that follows from what the shards answer. */
@VertxTest
class ConsumerLagIT {
    private static final String GROUPS = "/tenants/acme/groups/kafka/consumer-groups";

    @Test
    void countsOnlyStoredOffsetsOfTheSameTopicAndNeverAPartOfThem(Vertx vertx) throws Exception {
        try (AdminServer server = new AdminServer(vertx, new MemoryLogNode())) {
            server.post("/version/raise", null);
            server.manager.enter("n1", List.of("n1"), 4, 1, false).await(60, TimeUnit.SECONDS);
            server.put(
                    "/tenants/acme",
                    "{'groups':[{'name':'kafka','form':'stream','queues':[{'name':'t','partitions':4}]}]}");
            TenantView acme = server.manager.directory().tenant("acme");
            long id = acme.group("kafka").queues().get("t").lastingId();
            server.shards.figures.putAll(Map.of("firstOffset", 11L, "nextOffset", 101L));
            List<Commit> commits = List.of(
                    new Commit("t", 0, id, 95, 1),
                    new Commit("t", 1, id, 4, 2),
                    new Commit("t", 2, id, 500, 3),
                    new Commit("t", 3, id + 1, 0, 4),
                    new Commit("gone", 0, id, 0, 5));
            server.shards.consumerGroups =
                    new ConsumerGroupPage(List.of(new ConsumerGroupPage.Row("g", "consumer", 2, commits)), "");

            assertThat(group(server).getMap()).containsEntry("lag", 5 + 90).containsEntry("missed", 6);
            assertThat(group(server).getMap()).as("without a coordinator").doesNotContainKeys("memberDetails", "state");

            server.shards.failing(acme.group("kafka~1").shard());
            assertThat(group(server).getMap()).containsEntry("members", 2).doesNotContainKeys("lag", "missed");

            server.shards.failing(acme.group("kafka").shard());
            assertThat(server.get(GROUPS).status()).isEqualTo(503);
        }
    }

    private static JsonObject group(AdminServer server) throws Exception {
        return server.get(GROUPS + "?id=g")
                .json()
                .getJsonArray("consumerGroups")
                .getJsonObject(0);
    }
}
