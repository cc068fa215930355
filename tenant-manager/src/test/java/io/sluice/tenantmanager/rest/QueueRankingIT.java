package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The order and the filter of {@code GET /v1/queues}. */
@VertxTest
class QueueRankingIT {
    private AdminServer server;

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, new MemoryLogNode());
        server.post("/version/raise", null);
        server.manager.enter("n1", List.of("n1"), 4, 1, false).await(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    @Test
    void findsTheStuckAndBusyQueuesBehindMoreThanTenThousandIdleOnes() throws Exception {
        String queues = IntStream.range(1_000, 1_900)
                .mapToObj(i -> "{'name':'q" + i + "'}")
                .collect(Collectors.joining(","));
        for (int i = 10; i < 22; i++) {
            server.put("/tenants/t" + i, "{'groups':[{'name':'g','queues':[" + queues + "]}]}");
            GroupView group = group("t" + i, "g");
            group.queues().keySet().forEach(queue -> report(group, queue, 0, 0, false));
        }
        report(group("t21", "g"), "q1899", 1, 0, true);
        report(group("t21", "g"), "q1898", 500, 0, false);
        report(group("t15", "g"), "q1500", 0, 20, false);
        report(group("t10", "g"), "q1001", 3, 0, false);

        JsonObject first = server.get("/queues?sort=activity&limit=5").json();
        assertThat(rows(first))
                .containsExactly(
                        "t21/g/q1899 stuck",
                        "t15/g/q1500 busy",
                        "t21/g/q1898 busy",
                        "t10/g/q1001 busy",
                        "t10/g/q1000 idle");
        assertThat(first.getMap()).containsEntry("count", 10_800).containsEntry("complete", true);

        JsonObject busy = server.get("/queues?activity=busy&limit=2").json();
        assertThat(rows(busy)).containsExactly("t10/g/q1001 busy", "t15/g/q1500 busy");
        assertThat(busy.getMap()).containsEntry("count", 3).containsEntry("compared", 10_800);
        assertThat(rows(server.get("/queues?activity=busy&find=T21/").json())).containsExactly("t21/g/q1898 busy");
        assertThat(rows(server.get("/queues?sort=waiting&limit=1").json())).containsExactly("t21/g/q1898 busy");
        assertThat(rows(server.get("/queues?limit=1").json())).containsExactly("t10/g/q1000 idle");
    }

    @Test
    void aQueueWithASilentShardIsUnknownUnlessAnotherPartitionIsStuck() throws Exception {
        server.put(
                "/tenants/acme",
                "{'groups':[{'name':'g','queues':[{'name':'a'},{'name':'b','partitions':2},"
                        + "{'name':'c','partitions':2}]}]}");
        report(group("acme", "g"), "c", 1, 0, true);
        server.shards.failing(group("acme", "g~1").shard());

        JsonObject found = server.get("/queues?sort=activity&local=false").json();
        assertThat(rows(found)).containsExactly("acme/g/c stuck", "acme/g/b unknown", "acme/g/a busy");
        assertThat(found.getBoolean("complete")).isFalse();
    }

    private GroupView group(String tenant, String name) {
        return server.manager.directory().tenant(tenant).group(name);
    }

    private void report(GroupView group, String queue, long ready, double perSecond, boolean stuck) {
        QueueStats stats = new QueueStats(0, 0, ready, 0, 0, 0, 0, 0, 0, 0, new QueueCounters(0, 0, 0, 0, 0, 0, 0));
        QueueDetails details = new QueueDetails(stats, List.of(), null);
        server.shards.reports.put(
                group.queues().get(queue).queueId(),
                new Report(stuck ? details.with(QueueDetails.STUCK, 1) : details, perSecond, perSecond, false));
    }

    private static List<String> rows(JsonObject found) {
        return found.getJsonArray("queues").stream()
                .map(JsonObject.class::cast)
                .map(row -> row.getString("tenant") + "/" + row.getString("queue") + " " + row.getString("activity"))
                .toList();
    }
}
