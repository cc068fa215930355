package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.AdminServer.Answer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A PUT takes nulls and read-only fields, but never confirms what is not in force. */
@VertxTest
class SentBackBodiesIT {
    private static final String ACME = "/tenants/acme";

    private AdminServer server;

    @BeforeEach
    void onboard(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, new MemoryLogNode());
        server.manager.enter("n1", List.of("n1"), 4, 1, false).await(60, TimeUnit.SECONDS);
        server.put(ACME, "{'groups':[{'name':'g','queues':[{'name':'q'}]}]}");
    }

    @AfterEach
    void close() throws Exception {
        server.close();
    }

    private void expectRefused(String path, String body, String field) throws Exception {
        Answer answer = server.put(ACME + path, body);
        assertThat(answer.status()).as(path + body).isEqualTo(400);
        assertThat(answer.raw().body()).contains(field, "must not be null");
    }

    @Test
    void nullIsRefusedWhereLeavingOutRemoves() throws Exception {
        Map<String, String> bodies = Map.of(
                "keys", "{'keys':null}",
                "groups", "{'groups':null}",
                "limitRules", "{'limitRules':null}",
                "groups[0].queues", "{'groups':[{'name':'g','queues':null}]}",
                "groups[0].queues[0].labels", "{'groups':[{'name':'g','queues':[{'name':'q','labels':null}]}]}");
        for (Map.Entry<String, String> each : bodies.entrySet()) {
            expectRefused("?exact=true&dryRun=true", each.getValue(), each.getKey());
            expectRefused("/definition?dryRun=true", each.getValue(), each.getKey());
            assertThat(server.put(ACME, each.getValue()).json().getJsonArray("changes"))
                    .isEmpty();
        }
        expectRefused("/logins", "{'rules':null}", "rules");
        String signIn = "{'issuer':'https://id.test','clientId':'c','grants':[],'revoked':null}";
        assertThat(server.put("/identity", "{'origins':['https://id.test'],'signIn':" + signIn + "}")
                        .raw()
                        .body())
                .contains("revoked", "must not be null");
        expectRefused("/placement", "{'role':'dedicated','nodes':null}", "nodes");
    }

    private String warnings(String key, Object expires) throws Exception {
        String entry = "{'name':'" + key + "','permissions':['publish:*/*'],'expires':'" + expires + "'}";
        Answer answer = server.put(ACME, "{'keys':[" + entry + "]}");
        assertThat(answer.status()).as(answer.raw().body()).isEqualTo(200);
        return String.valueOf(answer.json().getValue("warnings"));
    }

    @Test
    void anEditOfExpiresIsWarnedOf() throws Exception {
        server.post(ACME + "/keys", "{'name':'app','permissions':['publish:*/*']}");
        String brief = "{'name':'look','permissions':['publish:*/*'],'expiry':{'afterMs':900000}}";
        Instant end = Instant.parse(server.post(ACME + "/keys", brief).json().getString("expires"));

        assertThat(warnings("look", end)).isEqualTo("null");
        assertThat(warnings("look", DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(end.atOffset(ZoneOffset.ofHours(2)))))
                .isEqualTo("null");
        assertThat(warnings("look", end.plusSeconds(60))).contains("'expires' of API key look is read-only");
        assertThat(warnings("app", end)).contains("'expires' of API key app is read-only");
    }

    @Test
    void aPlacementThatIsRepeatedDuringItsMoveIsStillPending() throws Exception {
        String path = ACME + "/placement";
        assertThat(server.put(path, "{'role':'dedicated'}").status()).isEqualTo(200);
        server.shards.answerMoves(() -> Future.failedFuture("no leader"));
        server.asynchronous();
        server.put(path, "{'role':'general'}");
        assertThat(server.get(path).json().getString("status")).isEqualTo("pending");
        Object logged = server.get("/audit").json();
        assertThat(logged.toString()).contains("general");
        assertThat(server.put(path, "{'role':'general','pinned':false}").status())
                .isEqualTo(202);
        assertThat(server.get("/audit").json()).as("no command ran").isEqualTo(logged);
    }

    @Test
    void aStaleNodeConfirmsNoPlacement() throws Exception {
        String same = "{'role':'general','pinned':false}";
        assertThat(server.put(ACME + "/placement", same).status()).isEqualTo(200);
        server.manager.follow(() -> false, () -> 0);
        Eventually.holds("a stale node", server.manager::isStale);
        assertThat(server.put(ACME + "/placement", same).status()).isEqualTo(503);
    }
}
