package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every role against every route. */
@VertxTest
class RoleTableIT {
    private static final List<String> ROLES = List.of("metrics", "viewer", "operator", "admin");
    private static final String ADMIN = "Bearer " + AdminServer.TOKEN;

    /** The table of the manual, written without a look at the description. */
    private static String minRole(String method, String path) {
        if (path.equals("/session") || path.endsWith("/metrics")) {
            return "metrics";
        } else if (path.endsWith("/route")) {
            return "viewer";
        } else if (path.equals("/encryption") || path.equals("/cluster/rebalance")) {
            return method.equals("GET") ? "viewer" : "admin";
        } else if (path.matches("/(operators|imports|tenants/acme/archive|identity|backups/|cluster/|version/).*")) {
            return "admin";
        }
        return method.equals("GET") || path.contains("dryRun=true") ? "viewer" : "operator";
    }

    @ParameterizedTest
    @ValueSource(strings = {"metrics", "viewer", "operator", "admin"})
    void aRoleMayCallItsRoutesAndNoOthers(String role, Vertx vertx) throws Exception {
        try (AdminServer server = new AdminServer(vertx, new MemoryLogNode())) {
            assertThat(server.post("/version/raise", null).status()).isEqualTo(200);
            List<String> nodes = List.of("n1", "n2", "n3", "n4");
            for (String node : nodes) {
                server.manager.enter(node, nodes, 4, 3, false).await(60, TimeUnit.SECONDS);
            }
            String own = "Bearer "
                    + server.post("/operators", "{'name':'me','role':'" + role + "'}")
                            .json()
                            .getString("token");
            assertThat(server.manager.admitsOperator(own)).as("/metrics").isTrue();
            // The other nodes do not answer, so an admin gets a conflict.
            assertThat(server.send("POST", "/version/raise", null, own).status() == 403)
                    .isEqualTo(!role.equals("admin"));

            DescriptionIT.prepare(server);
            for (String request : DescriptionIT.REQUESTS) {
                String[] words = request.split(" ", 3);
                String body = words.length == 3 ? words[2] : null;
                if (words[1].startsWith("/connections")) {
                    server.clients.connect(
                            "acme", server.manager.directory().tenant("acme").tenantId());
                }
                int status = server.send(words[0], words[1], body, own).status();
                if (ROLES.indexOf(role) < ROLES.indexOf(minRole(words[0], words[1]))) {
                    assertThat(status).as(request).isEqualTo(403);
                    status = server.send(words[0], words[1], body, ADMIN).status();
                }
                assertThat(status).as(request).isBetween(200, 201);
                // A move is answered before its old shard has released the group, which the next change needs.
                if (words[1].endsWith("/move")) {
                    server.awaitPending("/pending?tenant=acme", 0);
                }
            }
            assertThat(server.described.answered()).containsExactlyElementsOf(server.described.operations());
        }
    }
}
