package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapUse;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.AdminServer.Answer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tenants of 2 GB are deleted on a node with 1 GB of free disk space. */
@VertxTest
@Timeout(120)
class EarlyPurgeIT {
    private AdminServer server;

    @AfterEach
    void close() throws Exception {
        server.close();
    }

    private void start(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, new MemoryLogNode());
        server.manager.enter("n1", List.of("n1"), 1, 1, false).await(60, TimeUnit.SECONDS);
        server.shards.queueBytes = 2L << 30;
        for (String name : List.of("first", "second")) {
            server.put("/tenants/" + name, "{'groups':[{'name':'g','queues':[{'name':'q'}]}]}");
        }
    }

    @Test
    void aDeletionNamesThePurgeThatItCauses(Vertx vertx) throws Exception {
        start(vertx);
        assertThat(server.delete("/tenants/first").json().fieldNames())
                .contains("kept")
                .doesNotContain("warning");

        assertThat(server.delete("/tenants/second?dryRun=true").raw().body()).contains("first (disk space needed)");
        assertThat(server.delete("/tenants/second").json().getString("warning")).contains("first (disk space needed)");
        Eventually.passes(
                () -> assertThat(server.get("/deleted-tenants").raw().body()).doesNotContain("first"));
        assertThat(server.get("/deleted-tenants").raw().body()).contains("second");
    }

    @Test
    void aDeletionThatWouldCutAChosenGracePeriodShortIsRefused(Vertx vertx) throws Exception {
        start(vertx);
        // Only its terms tell this grace period from the default one.
        Answer first = server.delete("/tenants/first?keepMs=" + Offboarding.DEFAULT_KEEP_MS);
        assertThat(first.json().getJsonObject("kept").getBoolean("guaranteed")).isTrue();

        for (String query : List.of("", "?keepMs=600000")) {
            Answer refused = server.delete("/tenants/second" + query);
            assertThat(refused.status()).isEqualTo(409);
            assertThat(refused.raw().body()).contains("disk space needed", "sluice tenant purge", "--purge", "retry");
        }
        assertThat(server.delete("/tenants/second?purge=true").status()).isEqualTo(200);
        assertThat(server.post("/deleted-tenants/first/undelete", null).status())
                .isEqualTo(200);
    }

    @Test
    void aTenantWithoutMessagesIsPurgedAtOnceIfChosenGracePeriodsFillTheHeap(Vertx vertx) throws Exception {
        start(vertx);
        server.put("/tenants/test", "{}");
        long firstId = server.manager.directory().tenant("first").tenantId();
        server.delete("/tenants/first?keepMs=600000");
        server.heap.charge(firstId, HeapUse.BACKLOG, server.heap.capacityBytes() / 2);

        assertThat(server.delete("/tenants/test?keepMs=600000").status()).isEqualTo(409);
        JsonObject answer = server.delete("/tenants/test").json();
        assertThat(answer.getString("warning")).contains("purged at once");
        assertThat(answer.getJsonObject("receipt").getString("reason")).isEqualTo("memory needed for queues");
        assertThat(server.get("/deleted-tenants").raw().body())
                .contains("first")
                .doesNotContain("test");
    }
}
