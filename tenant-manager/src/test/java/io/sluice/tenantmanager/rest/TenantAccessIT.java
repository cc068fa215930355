package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sluice.protocol.Message;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.AdminServer.Answer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.tenantmanager.fakes.SomeClients;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a tenant may do with its own key. */
@VertxTest
class TenantAccessIT {
    private static final String GROUPS = "'groups':[{'name':'orders','queues':[{'name':'created'}]}]";

    private AdminServer server;
    private String reader;
    private String manager;

    @BeforeEach
    void onboard(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, new MemoryLogNode());
        Answer acme = server.put(
                "/tenants/acme",
                "{" + GROUPS + ",'keys':[{'name':'reader','permissions':['consume:orders/*']},"
                        + "{'name':'manager','permissions':['manage:orders/*','manage:keys']}]}");
        reader = basic("acme", key(acme, "reader"));
        manager = basic("acme", key(acme, "manager"));
        assertThat(server.put("/tenants/umbra", "{" + GROUPS + "}").status()).isEqualTo(201);
    }

    @AfterEach
    void close() throws Exception {
        server.close();
    }

    private static String key(Answer answer, String name) {
        return answer.json().getJsonArray("keys").stream()
                .map(JsonObject.class::cast)
                .filter(key -> key.getString("name").equals(name))
                .findFirst()
                .orElseThrow()
                .getString("key");
    }

    private static String basic(String tenant, String key) {
        return "Basic " + Base64.getEncoder().encodeToString((tenant + ":" + key).getBytes(StandardCharsets.UTF_8));
    }

    private Answer get(String path, String authorization) throws Exception {
        return server.send("GET", path, null, authorization);
    }

    @Test
    void aKeyReadsItsOwnTenantWithoutPlacement() throws Exception {
        Answer session = get("/session", reader);
        assertThat(session.json().getString("role")).isEqualTo("tenant");
        assertThat(session.json().getString("tenant")).isEqualTo("acme");
        assertThat(get("/tenants/acme", reader).json().encode())
                .contains("created")
                .doesNotContain("shard");
        assertThat(get("/tenants/acme/now", reader)
                        .json()
                        .getJsonObject("finding")
                        .getString("kind"))
                .isEqualTo("fine");
        assertThat(get("/tenants/acme/now", reader).json().encode()).doesNotContain("logShare");
        assertThat(get("/tenants/acme/queues", reader).status()).isEqualTo(200);
    }

    @Test
    void otherTenantsDoNotExistForAKey() throws Exception {
        Answer other = get("/tenants/umbra", reader);
        Answer nobody = get("/tenants/nobody", reader);
        assertThat(other.status()).isEqualTo(404);
        assertThat(other.raw().body().replace("umbra", "X"))
                .isEqualTo(nobody.raw().body().replace("nobody", "X"));
    }

    @Test
    void theOffersAndLinksOfOtherTenantsDoNotExistForAKey() throws Exception {
        for (String request : List.of(
                "GET /offers",
                "PUT /offers/orders/created/acme {}",
                "DELETE /offers/orders/created/acme",
                "GET /links",
                "PUT /links/acme/orders/created?wait=true {'into':'orders/created'}",
                "DELETE /links/acme/orders/created",
                "POST /links/acme/orders/created/skip {'offset':1}")) {
            String[] words = request.split(" ", 3);
            String body = words.length == 3 ? words[2] : null;
            Answer other = server.send(words[0], "/tenants/umbra" + words[1], body, manager);
            Answer nobody = server.send(words[0], "/tenants/nobody" + words[1], body, manager);

            assertThat(other.status()).as(request).isEqualTo(404);
            assertThat(other.raw().body().replace("umbra", "X"))
                    .isEqualTo(nobody.raw().body().replace("nobody", "X"));
        }
    }

    @Test
    void whatOnlyTheOperatorMaySeeOrDoIsRefused() throws Exception {
        for (String path :
                new String[] {"/tenants", "/now", "/connections", "/events", "/cluster", "/audit", "/plans", "/pending"
                }) {
            assertThat(get(path, manager).status()).as(path).isEqualTo(403);
        }
        assertThat(server.send("PATCH", "/tenants/acme", "{'plan':'unlimited'}", manager)
                        .status())
                .isEqualTo(403);
        assertThat(server.send("DELETE", "/tenants/acme", null, manager).status())
                .isEqualTo(403);
    }

    @Test
    void changesNeedAPermissionThatTheRefusalNames() throws Exception {
        Answer refused = server.send("PUT", "/tenants/acme/groups/orders/queues/paid", "{}", reader);
        assertThat(refused.status()).isEqualTo(403);
        assertThat(refused.json().getString("detail")).contains("manage:orders/paid");
        assertThat(server.send("PUT", "/tenants/acme/groups/orders/queues/paid", "{}", manager)
                        .status())
                .isEqualTo(201);
        assertThat(server.send("PUT", "/tenants/acme/groups/bills", "{}", manager)
                        .status())
                .isEqualTo(403);
        assertThat(server.get("/audit")
                        .json()
                        .getJsonArray("audit")
                        .getJsonObject(0)
                        .getString("who"))
                .isEqualTo("key manager");
    }

    @Test
    void aKeyCantMakeOneThatMayDoMore() throws Exception {
        Answer refused =
                server.send("POST", "/tenants/acme/keys", "{'name':'x','permissions':['publish:orders/*']}", manager);
        assertThat(refused.status()).isEqualTo(403);
        assertThat(refused.json().getString("detail")).contains("publish:orders/*");
        assertThat(server.send("POST", "/tenants/acme/keys", "{'name':'x','permissions':['manage:orders/*']}", manager)
                        .status())
                .isEqualTo(201);
        assertThat(server.send("POST", "/tenants/acme/keys/reader/rotate", null, manager)
                        .status())
                .isEqualTo(403);
        assertThat(server.post("/tenants/acme/keys/reader/rotate", null).status())
                .isEqualTo(200);
        assertThat(server.send("DELETE", "/tenants/acme/keys/reader/secrets/new", null, manager)
                        .status())
                .as("this would prolong the old secret")
                .isEqualTo(403);
    }

    @Test
    void aKeyCantRevokeOneThatMayDoMore() throws Exception {
        String keys = "/tenants/acme/keys";
        Answer refused = server.send("DELETE", keys + "/reader", null, manager);
        assertThat(refused.status()).isEqualTo(403);
        assertThat(refused.json().getString("detail")).contains("consume:orders/*");
        server.post(keys + "/reader/rotate", null);
        assertThat(server.send("DELETE", keys + "/reader/secrets/old", null, manager)
                        .status())
                .as("its clients may use the old one still")
                .isEqualTo(403);

        server.send("POST", keys, "{'name':'made','permissions':['manage:orders/*']}", manager);
        server.put("/tenants/acme", "{'keys':[{'name':'made','permissions':['consume:*/*']}]}");
        assertThat(server.send("DELETE", keys + "/manager?made=true", null, manager)
                        .status())
                .as("the operator gave more to one that it made")
                .isEqualTo(403);
        assertThat(server.send("DELETE", keys + "/manager", null, manager).status())
                .as("itself")
                .isEqualTo(200);
        assertThat(server.delete(keys + "/reader").status())
                .as("by the operator")
                .isEqualTo(200);
    }

    @Test
    void aKeySendsDeadLettersOnlyWhereItMayChangeQueues() throws Exception {
        String keys = "/tenants/acme/keys";
        Answer made = server.post(keys, "{'name':'own','permissions':['manage:orders/own*']}");
        String own = basic("acme", made.json().getString("key"));
        String queue = "/tenants/acme/groups/orders/queues/own";
        assertThat(server.send("PUT", queue, "{}", own).status()).isEqualTo(201);
        Answer refused = server.send("PATCH", queue, "{'deadLetterQueue':'created'}", own);
        assertThat(refused.status()).isEqualTo(403);
        assertThat(refused.json().getString("detail")).contains("manage:orders/created");
    }

    @Test
    void contentOfMessagesIsForKeysThatMayConsume() throws Exception {
        String path = "/tenants/acme/groups/orders/queues/created/messages";
        JsonObject seen = get(path, reader).json().getJsonArray("messages").getJsonObject(0);
        assertThat(seen.getString("body")).isEqualTo("four");
        assertThat(seen.getString("key")).isEqualTo("k");
        assertThat(seen.getJsonObject("headers").getString("colour")).isEqualTo("blue");

        assertThat(get(path, manager).status()).isEqualTo(403);
        assertThat(server.get(path).json().encode()).contains("deliveries").doesNotContain("four", "blue");
    }

    @Test
    void aTenantLooksAtMessagesAgainOnceItHasReadTheLastAnswer() throws Exception {
        server.shards.store(Message.of("x".repeat(32 << 20)));
        String path = "/tenants/acme/groups/orders/queues/created/messages";
        try (Socket reads =
                server.raw("GET /v1" + path + " HTTP/1.1\r\nHost: sluice\r\nAuthorization: " + reader + "\r\n\r\n")) {
            assertThat(reads.getInputStream().read()).isEqualTo('H');
            assertThat(get(path, reader).status()).isEqualTo(429);
        }
    }

    @Test
    void messagesAreShownWithAllHeadersAndWithoutControlCharacters() throws Exception {
        server.shards.store(Message.of("\u001b[2J").withHeader("shard", "7"));
        JsonObject seen = get("/tenants/acme/groups/orders/queues/created/messages", reader)
                .json()
                .getJsonArray("messages")
                .getJsonObject(0);
        assertThat(seen.getJsonObject("headers").getString("shard")).isEqualTo("7");
        assertThat(seen.getString("bodyBase64")).isEqualTo("G1sySg==");
        assertThat(seen.containsKey("body")).isFalse();
    }

    @Test
    void errorsAndOpenChangesSayNothingOfShards() throws Exception {
        server.shards.failing(true);
        Answer figures = get("/tenants/acme/groups/orders/queues/created", reader);
        assertThat(figures.status()).isEqualTo(503);
        assertThat(figures.raw().body()).doesNotContain("shard");

        server.asynchronous();
        String path = "/tenants/acme/groups/orders/queues/paid";
        Answer open = server.send("PUT", path, "{}", manager);
        assertThat(open.status()).isEqualTo(202);
        assertThat(open.json().getString("see")).as("may be asked").isEqualTo("/v1" + path);
    }

    @Test
    void aKeySeesTheConnectionsOfItsTenantAndMayCloseThemWithAPermission() throws Exception {
        server.clients.connect("acme", server.manager.directory().tenant("acme").tenantId());
        server.clients.connect(
                "umbra", server.manager.directory().tenant("umbra").tenantId());
        Answer seen = get("/tenants/acme/connections", reader);
        assertThat(seen.json().getJsonArray("connections")).hasSize(1);
        assertThat(seen.raw().body()).contains("acme").doesNotContain("umbra");

        String own = seen.json().getJsonArray("connections").getJsonObject(0).getString("id");
        assertThat(server.send("DELETE", "/tenants/acme/connections/" + own, null, reader)
                        .status())
                .isEqualTo(403);
        assertThat(server.send("DELETE", "/tenants/acme/connections/" + server.clients.last(), null, manager)
                        .status())
                .as("it is another tenant's")
                .isEqualTo(404);
        assertThat(server.send("DELETE", "/tenants/acme/connections/" + own, null, manager)
                        .status())
                .isEqualTo(200);
    }

    @Test
    void theAuditLogTellsWhoSentDeadLettersBackAndClosedAConnection() throws Exception {
        server.clients.connect("acme", server.manager.directory().tenant("acme").tenantId());
        server.put("/tenants/acme/groups/orders/queues/dead", "{}");
        server.post("/tenants/acme/groups/orders/queues/dead/redrive", "{'to':'created'}");
        server.send("DELETE", "/tenants/acme/connections/" + SomeClients.FIRST, null, manager);
        // It is logged behind both.
        server.patch("/tenants/acme", "{'weight':2}");
        assertThat(server.get("/audit?limit=3").json().getJsonArray("audit").stream()
                        .map(JsonObject.class::cast)
                        .skip(1)
                        .map(record -> record.getString("who") + ": " + record.getString("action") + " "
                                + record.getString("target") + " " + record.getString("what")))
                .containsExactly(
                        "key manager: close connection acme:" + SomeClients.FIRST + " ",
                        "admin: redrive acme:orders/dead to created");
    }

    @Test
    void theHistorySaysSinceWhenThereAreFigures() throws Exception {
        String since = get("/tenants/acme/history", reader).json().getString("since");
        assertThat(Instant.parse(since)).isCloseTo(Instant.now(), within(1, ChronoUnit.DAYS));
    }

    @Test
    void whatIsReadCountsAsDelivered() throws Exception {
        // One message takes more than this rate saves up in a minute.
        server.patch("/tenants/acme", "{'limits':{'deliver.bytesPerSecond':{'rate':1,'burst':1}}}");
        server.shards.store(Message.of("x".repeat(100)));
        String path = "/tenants/acme/groups/orders/queues/created/messages";
        assertThat(get(path, reader).status()).isEqualTo(200);
        Answer second = get(path, reader);
        assertThat(second.status()).isEqualTo(429);
        assertThat(second.json().getString("detail")).contains("deliver.bytesPerSecond");
        assertThat(server.get(path).status())
                .as("the operator reads no content and pays nothing")
                .isEqualTo(200);
    }

    @Test
    void requestsWithAKeyCountAsOperations() throws Exception {
        server.patch("/tenants/acme", "{'limits':{'operations.perSecond':{'rate':1,'burst':2}}}");
        Answer last = get("/session", reader);
        for (int i = 0; i < 1_000 && last.status() == 200; i++) {
            last = get("/session", reader);
        }
        assertThat(last.status()).isEqualTo(429);
        assertThat(last.raw().headers().firstValue("Retry-After")).isPresent();
        assertThat(server.get("/session").status()).isEqualTo(200);
    }

    @Test
    void aListOfQueuesCountsAsAnOperationForEach() throws Exception {
        for (int i = 0; i < 100; i++) {
            server.put("/tenants/acme/groups/orders/queues/q" + i, "{}");
        }
        server.patch("/tenants/acme", "{'limits':{'operations.perSecond':{'rate':1,'burst':2}}}");
        assertThat(get("/tenants/acme/queues", reader).status()).isEqualTo(200);
        assertThat(get("/session", reader).status())
                .as("the rate takes more than a minute to save up for the next one")
                .isEqualTo(429);
    }

    @Test
    void aTenantHasFewRequestsServedAtOnce() throws Exception {
        server.shards.confirmTogether(1_000);
        refusesOneBeside("Content-Length: 2\r\n\r\n{}");
    }

    @Test
    void aTenantHasFewRequestsWhoseBodiesAreNotWhole() throws Exception {
        refusesOneBeside("Content-Length: 1000\r\n\r\n{");
    }

    /** Sends requests that are not answered until a further one is refused. */
    private void refusesOneBeside(String rest) throws Exception {
        List<Socket> open = new ArrayList<>();
        int status = 200;
        while (status == 200 && open.size() < 500) {
            open.add(server.raw("PUT /v1/tenants/acme/groups/orders/queues/q" + open.size() + " HTTP/1.1\r\n"
                    + "Host: sluice\r\nContent-Type: application/json\r\nAuthorization: " + manager + "\r\n" + rest));
            status = get("/session", reader).status();
        }
        assertThat(status).isEqualTo(429);
        assertThat(server.get("/session").status()).isEqualTo(200);
        for (Socket socket : open) {
            socket.close();
        }
        Eventually.passes(() -> assertThat(get("/session", reader).status()).isEqualTo(200));
    }

    @Test
    void bodiesAreChargedUntilTheRequestIsAnswered() throws Exception {
        CompletableFuture<Void> free = new CompletableFuture<>();
        server.manager.chargeBodies((tenantId, weight, bytes) -> bytes == 2 ? () -> free.complete(null) : null);
        String path = "/tenants/acme/groups/orders/queues/paid";
        assertThat(server.send("PUT", path, "{'ttlMs':1000}", manager).status()).isEqualTo(503);
        assertThat(get(path, reader).status()).as("it was not made").isEqualTo(404);
        assertThat(server.send("PUT", path, "{}", manager).status()).isEqualTo(201);
        free.get(20, TimeUnit.SECONDS);
        assertThat(server.put(path, "{'ttlMs':1000}").status())
                .as("the operator's are not")
                .isEqualTo(200);
    }

    @Test
    void aStrangerIsRefusedBeforeItsBodyIsRead() throws Exception {
        try (Socket stranger = server.raw("PUT /v1/tenants/acme HTTP/1.1\r\nHost: sluice\r\n"
                + "Content-Type: application/json\r\nContent-Length: 1000\r\n\r\n{")) {
            stranger.setSoTimeout(20_000);
            byte[] status = stranger.getInputStream().readNBytes(12);
            assertThat(new String(status, StandardCharsets.US_ASCII)).isEqualTo("HTTP/1.1 401");
        }
    }

    @Test
    void aWrongKeyOfAnyTenantIsAnsweredTheSame() throws Exception {
        Answer known = get("/session", basic("acme", "slk_wrong"));
        Answer unknown = get("/session", basic("nobody", "slk_wrong"));
        assertThat(known.status()).isEqualTo(401);
        assertThat(known.raw().body()).isEqualTo(unknown.raw().body());
        assertThat(get("/session", "Basic %%%").status()).isEqualTo(401);
    }

    @Test
    void aKeyReadsWhatWasDoneToItsOwnTenantOnly() throws Exception {
        server.put("/plans/acme", "{'limits':{'queues':7}}");
        server.put("/tenants/acme2", "{}");
        server.delete("/tenants/acme/keys/nosuch");
        server.post("/tenants/acme/groups/orders/move", "{'shard':1}");
        assertThat(get("/tenants/acme/audit", reader).raw().body())
                .contains("create tenant acme", "key reader")
                .doesNotContain("put plan", "acme2", "umbra", "nosuch", "move", "sequence", "127.0.0.1");
        assertThat(server.get("/tenants/acme/audit").raw().body()).contains("nosuch", "shard of group", "127.0.0.1");
        assertThat(get("/tenants/umbra/audit", reader).status()).isEqualTo(404);
        server.delete("/tenants/acme");
        server.put("/tenants/acme", "{}");
        assertThat(server.get("/tenants/acme/audit").raw().body()).doesNotContain("key reader");
    }

    @Test
    void peeksAndSearchesAreServedAtWhicheverStepMemoryIsRefused() throws Exception {
        String path = "/tenants/acme/groups/orders/queues/created/messages";
        for (String query : List.of("", "?text=four")) {
            for (int grantCount = 0; grantCount < 3; grantCount++) {
                AtomicInteger left = new AtomicInteger(grantCount);
                server.manager.chargePages((tenantId, weight, bytes) -> left.getAndDecrement() > 0 ? () -> {} : null);
                // The previous peek ends just after its response.
                Answer page = Eventually.gets(() -> {
                    Answer answer = get(path + query, reader);
                    return answer.status() == 429 ? null : answer;
                });
                assertThat(page.status()).isEqualTo(200);
                assertThat(page.json().getJsonArray("messages").encode()).contains("four");
                assertThat(page.json().getInteger("examined", 1)).isOne();
            }
        }
    }
}
