package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.AdminServer.Answer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.tenantmanager.fakes.RequestSignature;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@VertxTest
class SigningKeyIT {
    private static final String TENANT =
            "{'groups':[{'name':'orders'}],'keys':[{'name':'boss','permissions':['manage:keys','publish:orders/*']}]}";
    private static final String KEY = "{'name':'sdk','permissions':['publish:orders/*'],'signing':{'group':'orders'}}";

    private final MemoryLogNode log = new MemoryLogNode();
    private AdminServer server;
    private String boss = "";

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, log);
        boss = onboard("acme");
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    private String onboard(String tenant) throws Exception {
        Answer made = server.put("/tenants/" + tenant, TENANT);
        String secret = made.json().getJsonArray("keys").getJsonObject(0).getString("key");
        String pair = tenant + ":" + secret;
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    private static String accessKeyId(JsonObject key) {
        return key.getJsonObject("signing").getString("accessKeyId");
    }

    private boolean accepts(String accessKeyId, String secret) {
        return server.manager.directory().authenticate(RequestSignature.of(accessKeyId, secret))
                instanceof AuthResult.Granted;
    }

    @Test
    void theSecretIsShownOnceAndSignsFromThenOn() throws Exception {
        Answer made = server.post("/tenants/acme/keys", KEY);
        assertThat(made.status()).as(made.raw().body()).isEqualTo(201);
        String id = accessKeyId(made.json());
        String secret = made.json().getString("key");

        assertThat(id).matches("SLQ[A-Z2-7]{17}");
        assertThat(accepts(id, secret)).isTrue();
        for (String path : new String[] {"/tenants/acme", "/tenants/acme/keys", "/audit"}) {
            assertThat(server.get(path).raw().body()).doesNotContain(secret);
        }
        assertThat(accessKeyId(server.get("/tenants/acme/keys")
                        .json()
                        .getJsonArray("keys")
                        .getJsonObject(1)))
                .isEqualTo(id);
        assertThat(log.text()).contains(id).doesNotContain(secret);
    }

    @Test
    void itStillSignsAfterARestart(Vertx vertx) throws Exception {
        JsonObject made = server.post("/tenants/acme/keys", KEY).json();
        String account = server.get("/tenants/acme").json().getString("account");
        server.close();
        server = new AdminServer(vertx, log);

        assertThat(accepts(accessKeyId(made), made.getString("key"))).isTrue();
        assertThat(server.get("/tenants/acme").json().getString("account"))
                .isEqualTo(account)
                .matches("[1-9]\\d{11}");
    }

    @Test
    @Timeout(60)
    void itOutlivesTheKeyOfTheClusterThatEncryptedIt(Vertx vertx) throws Exception {
        JsonObject made = server.post("/tenants/acme/keys", KEY).json();
        String other = "b".repeat(43);
        server.close();
        server = new AdminServer(vertx, log, 0, other + "\n" + AdminServer.KEY);
        Eventually.holds("the new seal", () -> log.text().contains("SEAL_SECRET"));
        server.close();
        server = new AdminServer(vertx, log, 0, other);

        assertThat(accepts(accessKeyId(made), made.getString("key"))).isTrue();
    }

    @Test
    void isRotatedUnderItsIdAndRevokedAsAnyKey() throws Exception {
        JsonObject made = server.post("/tenants/acme/keys", KEY).json();
        JsonObject rotated = server.post("/tenants/acme/keys/sdk/rotate", null).json();

        assertThat(accessKeyId(rotated)).isEqualTo(accessKeyId(made));
        assertThat(accepts(accessKeyId(made), made.getString("key"))).isTrue();
        assertThat(accepts(accessKeyId(made), rotated.getString("key"))).isTrue();

        server.delete("/tenants/acme/keys/sdk");
        assertThat(accepts(accessKeyId(made), rotated.getString("key"))).isFalse();
    }

    @Test
    void aTenantMakesItsOwnAndSeesNoneOfOthers() throws Exception {
        String other = onboard("other");
        Answer made = server.send("POST", "/tenants/acme/keys", KEY, boss);
        assertThat(made.status()).isEqualTo(201);

        assertThat(server.send("POST", "/tenants/acme/keys", KEY, other).status())
                .isEqualTo(404);
        assertThat(server.send("GET", "/tenants/acme/keys", null, other).raw().body())
                .doesNotContain(accessKeyId(made.json()));
        assertThat(server.send("POST", "/tenants/acme/keys", KEY.replace("publish", "consume"), boss)
                        .status())
                .as("more than it has itself")
                .isEqualTo(403);
    }

    @Test
    void revokingAKeyNamesThoseThatItMade() throws Exception {
        server.send("POST", "/tenants/acme/keys", KEY, boss);

        JsonObject made =
                server.get("/tenants/acme/keys").json().getJsonArray("keys").getJsonObject(1);
        assertThat(made.getString("madeBy")).isEqualTo("boss");
        assertThat(server.delete("/tenants/acme/keys/boss").json().getJsonArray("made"))
                .containsExactly("sdk");
    }

    @Test
    void theHomeGroupMustExist() throws Exception {
        Answer refused = server.post("/tenants/acme/keys", KEY.replace("'group':'orders'", "'group':'none'"));

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.json().getString("field")).isEqualTo("signing.group");
        assertThat(server.get("/tenants/acme/keys").json().getJsonArray("keys")).hasSize(1);
    }
}
