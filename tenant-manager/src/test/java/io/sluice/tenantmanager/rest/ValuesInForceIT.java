package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.directory.KeyMaterial;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.tenantmanager.rest.request.RequestReader;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What a queue's options mean is shown beside them, and is no part of its definition. */
@VertxTest
class ValuesInForceIT {
    private static final String QUEUES = "/tenants/acme/groups/jobs/queues/";

    @Test
    void equalOptionsShowWhatTheyMeanAndCanBeSentBack(Vertx vertx) throws Exception {
        try (AdminServer server = new AdminServer(vertx, new MemoryLogNode())) {
            server.post("/version/raise", null);
            server.manager.enter("n1", List.of("n1"), 4, 1, false).await(60, TimeUnit.SECONDS);
            server.put(
                    "/tenants/acme",
                    "{'groups':[{'name':'jobs','queues':[{'name':'mail','bounds':'ready'},"
                            + "{'name':'all','maxBytesOf':'bodies'},"
                            + "{'name':'spills','bounds':'ready','overflow':'dead-letter',"
                            + "'deadLetterQueue':'all','maxBytes':9000},"
                            + "{'name':'wide','partitions':2,'refusal':'copy'}]}]}");
            assertThat(server.get(QUEUES + "mail").json().getMap())
                    .as("a shard that does not tell")
                    .doesNotContainKey("inForce");

            server.shards.figures.put("madeBeforeFormat4", 0L);
            assertThat(server.get(QUEUES + "mail").json().getJsonObject("inForce"))
                    .isEqualTo(values("copy", "bodies", "timed"));
            for (String countsWhole : List.of("all", "spills")) {
                assertThat(server.get(QUEUES + countsWhole).json().getJsonObject("inForce"))
                        .isEqualTo(values("copy", "messages", "timed"));
            }

            server.shards.figures.put("madeBeforeFormat4", 1L);
            JsonObject mail = server.get(QUEUES + "mail").json();
            assertThat(mail.getJsonObject("inForce")).isEqualTo(values("message", "messages", "settled"));
            JsonObject wide = server.get(QUEUES + "wide").json();
            assertThat(wide.getJsonObject("inForce")).isEqualTo(values("copy", "messages", "settled"));
            assertThat(wide.getJsonArray("partitionFigures").encode()).doesNotContain("inForce");

            List<String> options =
                    QueueOption.ALL.stream().map(QueueOption::label).toList();
            mail.fieldNames().removeIf(field -> !options.contains(field) && !field.equals("inForce"));
            AdminServer.Answer sentBack = server.put(QUEUES + "mail", mail.encode());
            assertThat(sentBack.status()).isEqualTo(200);
            assertThat(sentBack.json().getJsonArray("changes")).isEmpty();
            assertThat(server.get("/tenants/acme/definition").raw().body()).doesNotContain("inForce", "suspectRule");
        }
    }

    @Test
    void overRateFallsBackToThePlanLikeEveryLimit(Vertx vertx) throws Exception {
        try (AdminServer server = new AdminServer(vertx, new MemoryLogNode())) {
            server.post("/version/raise", null);
            server.manager.enter("n1", List.of("n1"), 4, 1, false).await(60, TimeUnit.SECONDS);
            server.put("/plans/strict", "{'limits':{'overRate':'reject'}}");
            server.put("/tenants/acme", "{'plan':'strict','limits':{'overRate':'pace'}}");

            String reset = "{'limits':{'overRate':null}}";
            assertThat(server.patch("/tenants/acme", reset).status()).isEqualTo(200);
            JsonObject acme = server.get("/tenants/acme").json();
            assertThat(acme.getJsonObject("limits")).isEmpty();
            assertThat(acme.getJsonObject("effectiveLimits").getString("overRate"))
                    .isEqualTo("reject");

            server.put("/plans/strict", reset);
            assertThat(server.get("/tenants/acme").raw().body()).doesNotContain("overRate");
        }
    }

    @Test
    void aResetOfOverRateWaitsForFormat5() {
        LimitPatch reset =
                new RequestReader(new KeyMaterial()).limits(new JsonObject("{\"limits\":{\"overRate\":null}}"), false);
        assertThat(new ControlCommand.PutPlan("strict", reset).since()).isEqualTo(5);
        assertThat(new ControlCommand.PutTenant(
                                "acme",
                                null,
                                null,
                                reset.withRules(null),
                                null,
                                List.of(),
                                List.of(),
                                true,
                                1,
                                1,
                                null,
                                null)
                        .since())
                .isEqualTo(5);
    }

    @Test
    void theDescriptionHasEveryOptionAndItsLimitsKeepTheType(Vertx vertx) throws Exception {
        JsonObject schemas = AdminDescription.read(vertx)
                .await(60, TimeUnit.SECONDS)
                .json()
                .getJsonObject("components")
                .getJsonObject("schemas");
        JsonObject options = schemas.getJsonObject("QueueOptions").getJsonObject("properties");
        assertThat(options.fieldNames())
                .containsExactlyInAnyOrderElementsOf(
                        QueueOption.ALL.stream().map(QueueOption::label).toList());
        JsonObject limits = schemas.getJsonObject("QueueOptionLimits").getJsonObject("properties");
        for (String name : limits.fieldNames()) {
            JsonObject limit = limits.getJsonObject(name);
            JsonObject resolved =
                    schemas.getJsonObject(limit.getString("$ref", "").replaceFirst(".*/", ""), limit);
            assertThat(resolved.getString("type"))
                    .as(name)
                    .isEqualTo(options.getJsonObject(name).getString("type"));
        }
    }

    private static JsonObject values(String refusal, String maxBytesOf, String suspectRule) {
        return JsonObject.of("refusal", refusal, "maxBytesOf", maxBytesOf, "suspectRule", suspectRule);
    }
}
