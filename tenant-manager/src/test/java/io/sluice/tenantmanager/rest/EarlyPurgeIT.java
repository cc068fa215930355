package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.AdminServer.Answer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two tenants of 2 GB are deleted on a node with 1 GB of free disk space. */
@VertxTest
@Timeout(120)
class EarlyPurgeIT {
    private AdminServer server;

    @AfterEach
    void close() throws Exception {
        server.close();
    }

    @Test
    void aDeletionNamesThePurgeThatItCauses(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, new MemoryLogNode());
        server.manager.enter("n1", List.of("n1"), 1, 1, false).await(60, TimeUnit.SECONDS);
        server.shards.queueBytes = 2L << 30;
        for (String name : List.of("first", "second")) {
            server.put("/tenants/" + name, "{'groups':[{'name':'g','queues':[{'name':'q'}]}]}");
        }
        assertThat(server.delete("/tenants/first?keepMs=600000").json().fieldNames())
                .contains("kept")
                .doesNotContain("warning");

        Answer refused = server.delete("/tenants/second?keepMs=600000");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.raw().body()).contains("first (disk space needed)");

        assertThat(server.delete("/tenants/second").json().getString("warning")).contains("first (disk space needed)");
        Eventually.passes(
                () -> assertThat(server.get("/deleted-tenants").raw().body()).doesNotContain("first"));
        assertThat(server.get("/deleted-tenants").raw().body()).contains("second");
    }
}
