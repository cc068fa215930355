package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.tenantmanager.spi.OwnVersion;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
final class CompressionSettingIT {
    private static final String ACME = "/tenants/acme";
    private static final String ZSTD = "{'compression':'zstd'}";

    private static void enter(AdminServer server) throws Exception {
        server.manager.enter("n1", List.of("n1"), 4, 1, false).await(60, TimeUnit.SECONDS);
    }

    private static boolean compresses(AdminServer server) {
        return Objects.requireNonNull(server.manager.directory().tenant("acme")).compresses();
    }

    @Test
    void theValueOfATenantOverridesThatOfItsPlan(Vertx vertx) throws Exception {
        try (AdminServer server = new AdminServer(vertx, new MemoryLogNode())) {
            enter(server);
            assertThat(server.put(ACME, "{}").raw().body()).doesNotContainIgnoringCase("compression");
            assertThat(compresses(server)).isFalse();

            server.put("/plans/small", "{'limits':{},'compression':'zstd'}");
            JsonObject inherited = server.patch(ACME, "{'plan':'small'}").json();
            assertThat(inherited.getString("effectiveCompression")).isEqualTo("zstd");
            assertThat(inherited.containsKey("compression")).isFalse();
            assertThat(compresses(server)).isTrue();

            server.patch(ACME, "{'compression':'none'}");
            assertThat(compresses(server)).isFalse();
            assertThat(server.get(ACME + "/definition").json().getString("compression"))
                    .isEqualTo("none");

            server.patch(ACME, "{'compression':null}");
            assertThat(compresses(server)).isTrue();
            server.put("/plans/small", "{'limits':{},'compression':'none'}");
            assertThat(compresses(server)).isFalse();

            AdminServer.Answer unknown = server.patch(ACME, "{'compression':'gzip'}");
            assertThat(unknown.status()).isEqualTo(400);
            assertThat(unknown.raw().body()).contains("compression", "zstd");
        }
    }

    @Test
    void aRequestWithoutTheFieldKeepsTheValue(Vertx vertx) throws Exception {
        try (AdminServer server = new AdminServer(vertx, new MemoryLogNode())) {
            enter(server);
            server.put(ACME, ZSTD);
            server.put("/plans/small", "{'limits':{},'compression':'zstd'}");

            assertThat(server.put(ACME + "?exact=true", "{'limits':{}}").status())
                    .isEqualTo(200);
            assertThat(compresses(server)).isTrue();
            assertThat(server.put("/plans/small?replace=true", "{'limits':{}}")
                            .json()
                            .getString("compression"))
                    .isEqualTo("zstd");

            AdminServer.Answer sentBack =
                    server.put(ACME, server.get(ACME).raw().body());
            assertThat(sentBack.json().getJsonArray("changes")).isEmpty();
            AdminServer.Answer own = server.put(ACME + "/definition", "{'compression':'none'}");
            assertThat(own.status()).isEqualTo(403);
            assertThat(own.raw().body()).contains("only the operator changes 'compression'");
        }
    }

    @Test
    void aDryRunWarnsOfTopicsWhoseConsumersWouldGetZstd(Vertx vertx) throws Exception {
        try (AdminServer server = new AdminServer(vertx, new MemoryLogNode())) {
            enter(server);
            String warning = "a Kafka consumer without that codec fails";
            server.put(ACME, "{'groups':[{'name':'kafka','queues':[{'name':'orders','form':'stream'}]}]}");
            assertThat(server.put(ACME + "?dryRun=true", ZSTD).raw().body()).doesNotContain(warning);

            server.patch(ACME + "/groups/kafka/queues/orders", "{'labels':{'kafka.compression.type':'zstd'}}");
            assertThat(server.put(ACME + "?dryRun=true", ZSTD).raw().body()).contains("kafka/orders", warning);
            assertThat(server.put("/plans/standard?dryRun=true", "{'limits':{},'compression':'zstd'}")
                            .raw()
                            .body())
                    .contains("kafka/orders", warning);
        }
    }

    @Test
    void needsTheLibraryOnEveryNodeAlsoAfterItIsSwitchedOff(Vertx vertx) throws Exception {
        try (AdminServer server = new AdminServer(vertx, new MemoryLogNode())) {
            enter(server);
            server.shards.zstdProblem = "no such library; install it";
            assertThat(server.put(ACME, ZSTD).raw().body()).contains("on every node", "no such library; install it");
            assertThat(server.put("/plans/small", "{'limits':{},'compression':'zstd'}")
                            .status())
                    .isEqualTo(503);
            assertThat(server.put(ACME, "{'compression':'none'}").status()).isEqualTo(201);
            assertThat(server.manager.loadZstdIfNeeded()).isNull();

            server.shards.zstdProblem = null;
            assertThat(server.put(ACME, ZSTD).status()).isEqualTo(200);
            server.put(ACME, "{'compression':null}");
            server.shards.zstdProblem = "no such library";
            assertThat(server.manager.loadZstdIfNeeded()).contains("has used compression", "no such library");
        }
    }

    @Test
    void isRefusedWhileAnUpgradeIsHeld(Vertx vertx) throws Exception {
        try (AdminServer server = new AdminServer(vertx, new MemoryLogNode())) {
            server.manager.allowVersion("n1", new OwnVersion() {
                @Override
                public int allowed() {
                    return 5;
                }

                @Override
                public void allow(int version) {}
            });
            enter(server);
            assertThat(server.put(ACME, ZSTD).raw().body()).contains("needs format version 6");
            assertThat(server.put("/plans/small", "{'limits':{},'compression':'zstd'}")
                            .raw()
                            .body())
                    .contains("needs format version 6");
        }
    }
}
