package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The admin API warns of settings that have no effect or that break clients, and reports the former. */
@VertxTest
class IgnoredSettingsIT {
    private static final String QUEUES = "/tenants/acme/groups/kafka/queues/";

    private static AdminServer start(Vertx vertx) throws Exception {
        AdminServer server = new AdminServer(vertx, new MemoryLogNode());
        server.post("/version/raise", null);
        server.manager.enter("n1", List.of("n1"), 7, 1, false).await(60, TimeUnit.SECONDS);
        server.put("/tenants/acme", "{'groups':[{'name':'kafka','queues':[{'name':'orders','form':'stream'}]}]}");
        return server;
    }

    private static String warnings(AdminServer.Answer answer) {
        assertThat(answer.status()).as(answer.json().encode()).isLessThan(300);
        return answer.json().getJsonArray("warnings", new JsonArray()).encode();
    }

    private static List<String> reports(AdminServer server) throws Exception {
        return server.get("/tenants/acme/ignored-settings").json().getJsonArray("settings").stream()
                .map(JsonObject.class::cast)
                .map(row -> row.getString("setting") + " on " + row.getString("queue"))
                .toList();
    }

    @Test
    void anAcceptedRequestWarnsAndReports(Vertx vertx) throws Exception {
        try (AdminServer server = start(vertx)) {
            String idle = "{'dedupeWindowMs':5000}";
            assertThat(warnings(server.put(QUEUES + "mail?dryRun=true", idle))).contains("Set dedupeHeader");
            assertThat(server.put(QUEUES + "mail", "{'dedupeWindowMs':5000,'compact':true}")
                            .status())
                    .isEqualTo(400);
            assertThat(warnings(server.put(QUEUES + "jobs", "{'dedupeWindowMs':5000,'dedupeHeader':'id'}")))
                    .isEqualTo("[]");
            assertThat(reports(server)).isEmpty();

            assertThat(warnings(server.put(QUEUES + "mail", idle))).contains("queue kafka/mail", "Set dedupeHeader");
            assertThat(warnings(server.put(QUEUES + "mail", idle))).isEqualTo("[]");
            assertThat(warnings(
                            server.put(QUEUES + "news", "{'form':'topic','subscriptions':{'all':'a.paid,b.paid'}}")))
                    .contains("A comma matches only a comma");
            assertThat(warnings(server.put("/tenants/acme", "{'suspended':true}")))
                    .contains("Use POST …/suspend");

            assertThat(reports(server))
                    .containsExactly(
                            "suspended on ",
                            "dedupeWindowMs without dedupeHeader on kafka/mail",
                            "list with commas on kafka/news");
            assertThat(server.get("/tenants/acme/events?kind=setting-ignored")
                            .json()
                            .getJsonArray("events"))
                    .hasSize(3);
        }
    }

    @Test
    void aPolicyThatAMatchingQueueCannotTakeGetsAWarning(Vertx vertx) throws Exception {
        try (AdminServer server = start(vertx)) {
            String policies = "/tenants/acme/groups/kafka/policies";
            String policy = "{'name':'short','pattern':'%s','definition':{'message-ttl':5000}}";
            assertThat(warnings(server.post(policies, policy.formatted("^mail"))))
                    .isEqualTo("[]");
            assertThat(warnings(server.post(policies, policy.formatted("^ord"))))
                    .contains("queue kafka/orders", "Split the policy");
            assertThat(reports(server)).containsExactly("unsupported by a matching queue on kafka/orders");
        }
    }

    @Test
    void optionsThatBreakClientsGetAWarning(Vertx vertx) throws Exception {
        try (AdminServer server = start(vertx)) {
            assertThat(warnings(server.put(QUEUES + "orders", "{'form':'stream','dedupeHeader':'id'}")))
                    .contains("every publish of a Kafka, Pulsar or RocketMQ producer fails");
            assertThat(warnings(server.put(QUEUES + "orders?dryRun=true", "{'form':'topic'}")))
                    .contains("can use only a stream");
            server.put(QUEUES + "a.fifo", "{'orderByKey':true,'dedupeHeader':'AWS.DeduplicationId'}");
            assertThat(warnings(server.put(QUEUES + "a.fifo", "{'orderByKey':false}")))
                    .contains("SQS clients of a FIFO queue fail");
            assertThat(warnings(server.put(QUEUES + "a.fifo", "{'consumerMode':'exclusive'}")))
                    .contains("a second consumer is rejected");
        }
    }
}
