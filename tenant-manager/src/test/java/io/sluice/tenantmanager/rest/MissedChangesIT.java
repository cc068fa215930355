package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A change that does not reach a node: what the answer says, and what that node does. */
@VertxTest
@Timeout(120)
class MissedChangesIT {
    private AdminServer server;
    private String key;

    @BeforeEach
    void onboard(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, new MemoryLogNode());
        server.put("/tenants/acme", "{}");
        key = server.post("/tenants/acme/keys", "{'name':'app','permissions':['manage:*/*']}")
                .json()
                .getString("key");
        for (String node : List.of("n1", "n2")) {
            server.manager.enter(node, List.of("n1", "n2"), 1, 1, false).await(60, TimeUnit.SECONDS);
        }
    }

    @AfterEach
    void close() throws Exception {
        server.close();
    }

    @Test
    void theAnswerNamesASilentNode(Vertx vertx) throws Exception {
        vertx.eventBus().consumer("control@n2", ignored -> {});
        vertx.eventBus().consumer("control-applied@n2", ignored -> {});
        assertThat(server.delete("/tenants/acme/keys/app").json().getJsonArray("nodesNotReached"))
                .contains("n2");
    }

    @Test
    void anOutdatedNodeTakesOnlyTheAdminTokenUntilItHasCaughtUp() throws Exception {
        String token = server.post("/operators", "{'name':'ann','role':'viewer'}")
                .json()
                .getString("token");
        String pair = Base64.getEncoder().encodeToString(("acme:" + key).getBytes(StandardCharsets.UTF_8));
        long missed = server.manager.controlLog().status().appliedIndex() + 2;
        server.manager.follow(() -> true, () -> missed);

        for (boolean outdated : List.of(true, false)) {
            Eventually.passes(() -> assertThat(server.manager.isStale()).isEqualTo(outdated));
            for (String who : List.of("Bearer " + token, "Basic " + pair)) {
                assertThat(server.send("GET", "/tenants/acme", null, who).status())
                        .isEqualTo(outdated ? 503 : 200);
            }
            assertThat(server.put("/tenants/acme", "{'weight':2}").status()).isEqualTo(200);
            assertThat(server.put("/tenants/acme", "{'weight':3}").status()).isEqualTo(200);
        }
    }
}
