package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.api.Admission;
import io.sluice.tenantmanager.api.RuleGate;
import io.sluice.tenantmanager.api.ScopedLimit;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.AdminServer.Answer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Limit rules from the admin API to admission. */
@VertxTest
@Timeout(120)
class LimitRulesIT {
    private static final String ACME = "/tenants/acme";
    private static final String ADMIN = "Bearer " + AdminServer.TOKEN;
    private static final String QUEUE = "queue:orders/created";
    private static final String PUBLISH = "publish.messagesPerSecond";
    private static final String LATER = ",'until':'2999-01-01T00:00:00Z'";

    private AdminServer server;
    private String manager;

    @BeforeEach
    void onboard(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, new MemoryLogNode());
        server.manager.enter("n1", List.of("n1"), 1, 1, false).await(60, TimeUnit.SECONDS);
        server.put(ACME, "{'plan':'free','groups':[{'name':'orders','queues':[{'name':'created'}]}]}");
        String key = server.post(ACME + "/keys", "{'name':'app','permissions':['manage:orders/created']}")
                .json()
                .getString("key");
        manager = "Basic " + Base64.getEncoder().encodeToString(("acme:" + key).getBytes(StandardCharsets.UTF_8));
    }

    @AfterEach
    void close() throws Exception {
        server.close();
    }

    private Answer set(String who, String scope, String limit, String value) throws Exception {
        String rule = "{'scope':'" + scope + "','limit':'" + limit + "','value':" + value + "}";
        return server.send("PATCH", ACME + "/limit-rules", "{'limitRules':[" + rule + "]}", who);
    }

    private TenantView acme() {
        return server.manager.directory().tenant("acme");
    }

    private static void refused(Answer answer, int status, String text) {
        assertThat(answer.raw().body()).contains(text);
        assertThat(answer.status()).isEqualTo(status);
    }

    @Test
    void aKeyLimitsWhatItManagesAndWrongRulesAreRefused() throws Exception {
        assertThat(set(manager, QUEUE, PUBLISH, "100").status()).isEqualTo(200);
        refused(set(manager, QUEUE, PUBLISH, "101"), 400, "over the tenant's 100/s");
        refused(set(manager, "group:orders", PUBLISH, "1"), 403, "manage:orders/*");
        refused(set(manager, "key:app", PUBLISH, "null"), 403, "manage:keys");
        refused(set(manager, "tenant", PUBLISH, "'unlimited'" + LATER), 403, "only the operator");
        refused(set(ADMIN, "queue:orders/typo", PUBLISH, "1"), 400, "there is no queue orders/typo");
        refused(set(ADMIN, "queue:orders", PUBLISH, "1"), 400, "scope");
        refused(set(ADMIN, QUEUE, "connections", "1"), 400, "only a tenant has");
        refused(set(ADMIN, QUEUE, PUBLISH, "0"), 400, "a rate must be 1 to");
        refused(set(ADMIN, QUEUE, PUBLISH, "-1"), 400, "value");
        refused(set(ADMIN, QUEUE, PUBLISH, "1,'until':'noon'"), 400, "is not a valid time");
        refused(set(ADMIN, QUEUE, PUBLISH, "1,'until':'1970-01-01T00:00:00Z'"), 400, "in the past");
        refused(set(ADMIN, "tenant", "queues", "{'rate':1}" + LATER), 400, "is a quota");
        refused(set(ADMIN, "tenant", PUBLISH, "1"), 400, "needs 'observe' or 'until'");
        assertThat(acme().rules()).containsExactly(new ScopedLimit(QUEUE, PUBLISH, 100, 100, false));

        server.delete(ACME + "/groups/orders/queues/created");
        assertThat(acme().rules()).isEmpty();
    }

    @Test
    void aKeyNeitherChangesNorHidesARuleOfTheOperator() throws Exception {
        assertThat(set(manager, QUEUE, PUBLISH, "90" + LATER).status()).isEqualTo(200);
        set(ADMIN, QUEUE, PUBLISH, "10");
        for (String value : List.of("20", "null", "20" + LATER, "20,'byTenant':true")) {
            refused(set(manager, QUEUE, PUBLISH, value), 403, "the operator has set");
        }
        server.put(ACME + "?exact=true", server.get(ACME + "/definition").json().encode());
        assertThat(acme().rules()).extracting(ScopedLimit::value).containsExactly(10L);
        assertThat(set(manager, QUEUE, PUBLISH, "null" + LATER).status()).isEqualTo(200);
    }

    @Test
    void rulesOfTheOperatorOutliveTheirGroupQueueAndKey() throws Exception {
        List<String> scopes = List.of("group:orders", "key:app", QUEUE);
        for (String scope : scopes) {
            set(ADMIN, scope, PUBLISH, "10");
        }
        server.send("DELETE", ACME + "/groups/orders/queues/created", null, manager);
        refused(set(manager, QUEUE, PUBLISH, "null"), 403, "the operator has set");
        refused(set(manager, QUEUE, "publish.bytesPerSecond", "5,'dormant':true"), 400, "there is no queue");
        server.delete(ACME + "/groups/orders");
        server.delete(ACME + "/keys/app");

        JsonObject definition = server.get(ACME + "/definition").json();
        assertThat(definition.getJsonArray("limitRules"))
                .hasSize(3)
                .allMatch(rule -> ((JsonObject) rule).getBoolean("dormant"));
        assertThat(server.put("/tenants/copy?exact=true", definition.encode())
                        .json()
                        .getJsonArray("limitRules"))
                .hasSize(3);

        set(ADMIN, "key:app", PUBLISH, "null");
        server.put(ACME + "/groups/orders", "{'queues':[{'name':'created'}]}");
        assertThat(acme().rules()).extracting(ScopedLimit::scope).containsExactly("group:orders", QUEUE);
        assertThat(server.get(ACME).raw().body()).doesNotContain("dormant");
    }

    @Test
    void dormantRulesAreBoundedAndNeverStopADefinition() throws Exception {
        for (int first : List.of(0, 500)) {
            String rules = IntStream.range(first, first + 500)
                    .mapToObj(i -> "{'scope':'queue:g/q" + i + "','limit':'" + PUBLISH + "','value':1,'dormant':true}")
                    .collect(Collectors.joining(","));
            assertThat(server.send("PATCH", ACME + "/limit-rules", "{'limitRules':[" + rules + "]}", ADMIN)
                            .status())
                    .isEqualTo(200);
        }
        refused(set(ADMIN, QUEUE, PUBLISH, "10"), 409, "1000 limit rules");
        server.put(ACME, "{'plan':'standard'}");

        String queues =
                IntStream.range(0, 101).mapToObj(i -> "{'name':'q" + i + "'}").collect(Collectors.joining(","));
        assertThat(server.put(ACME + "/groups/g", "{'queues':[" + queues + "]}").status())
                .isIn(201, 202);
        refused(set(ADMIN, QUEUE, PUBLISH, "10"), 409, "100 limit rules");
    }

    @Test
    void temporaryLimitsFallBack() throws Exception {
        set(ADMIN, QUEUE, PUBLISH, "10");
        set(ADMIN, QUEUE, PUBLISH, "'unlimited'" + LATER);
        set(ADMIN, "tenant", "connections", "99" + LATER);
        assertThat(acme().rules()).isEmpty();
        assertThat(acme().limits().connections()).isEqualTo(99);

        set(ADMIN, QUEUE, PUBLISH, "null" + LATER);
        assertThat(acme().rules()).extracting(ScopedLimit::value).containsExactly(10L);
        // On a busy machine, the time may have passed before the request arrives.
        int aheadMs = 500;
        while (set(
                                ADMIN,
                                "tenant",
                                "connections",
                                "99,'until':'" + Instant.now().plusMillis(aheadMs) + "'")
                        .status()
                != 200) {
            aheadMs *= 2;
        }
        Eventually.passes(() -> assertThat(acme().limits().connections()).isEqualTo(10));
        assertThat(server.get("/audit").raw().body()).contains("expire limit rules");
    }

    @Test
    void aDefinitionCarriesTheRules() throws Exception {
        JsonObject without = server.get(ACME + "/definition").json();
        set(ADMIN, QUEUE, PUBLISH, "10,'observe':true");
        set(ADMIN, "key:app", PUBLISH, "{'rate':5,'burst':7}" + LATER);
        JsonObject with = server.get(ACME + "/definition").json();

        assertThat(server.put(ACME + "?exact=true", with.encode()).json().getJsonArray("changes"))
                .isEmpty();
        server.put("/tenants/copy?exact=true", with.encode());
        assertThat(server.manager.directory().tenant("copy").rules()).hasSize(2).isEqualTo(acme().rules());
        server.put("/tenants/late?exact=true", with.encode().replace("2999", "1999"));
        assertThat(server.manager.directory().tenant("late").rules()).hasSize(1);
        server.put(ACME + "?exact=true", without.encode());
        assertThat(acme().rules()).extracting(ScopedLimit::scope).containsExactly("key:app");
    }

    @Test
    void observedLimitsOfTheTenantOnlyReport() throws Exception {
        List<String> limits = List.of(
                PUBLISH,
                "operations.perSecond",
                "connections",
                "queues",
                "groups",
                "storageBytes",
                "messageBytes",
                "unackedMessages");
        for (String limit : limits) {
            set(ADMIN, "tenant", limit, "1,'observe':true");
        }
        Admission.TenantGate gate = server.manager.admission().gate(acme().tenantId());
        RuleGate rate = gate.publishRules().of("tenant").get(0);
        assertThat(gate.connect()).isEqualTo(Verdict.ADMITTED);
        assertThat(observed("")).isZero();

        rate.take(50);
        assertThat(rate.pause()).isNull();
        assertThat(List.of(gate.connect(), gate.takeOperations(5), gate.checkPublish(1, 9, 9)))
                .containsOnly(Verdict.ADMITTED);
        assertThat(gate.takeUnacked(2, 0, 0)).isEqualTo(2);
        server.put(ACME + "/groups/more", "{'queues':[{'name':'a'}]}");

        assertThat(observed(PUBLISH)).isEqualTo(49);
        assertThat(limits).allMatch(limit -> observed(limit) > 0);
    }

    private long observed(String limit) {
        return server.meters.counters().entrySet().stream()
                .filter(each -> each.getKey().contains("limit.observed")
                        && each.getKey().contains(limit))
                .mapToLong(each -> each.getValue().get())
                .sum();
    }
}
