package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.AuthResult.Granted;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.api.TenantChange.SecretEnded;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.AdminServer.Answer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@VertxTest
class KeyRotationIT {
    private static final String ACME = "{'keys':[{'name':'app','permissions':['publish:*/*']}]}";

    private final BlockingQueue<TenantChange> changes = new LinkedBlockingQueue<>();
    private MemoryLogNode log;
    private AdminServer server;
    private String first = "";

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        log = new MemoryLogNode();
        server = new AdminServer(vertx, log);
        first = server.put("/tenants/acme", ACME)
                .json()
                .getJsonArray("keys")
                .getJsonObject(0)
                .getString("key");
        server.manager.directory().onChange(changes::add);
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    private Answer rotate(String body) throws Exception {
        return server.post("/tenants/acme/keys/app/rotate", body);
    }

    private AuthResult login(String secret) {
        return server.manager.directory().authenticate(new Credential.Key("acme", secret));
    }

    private SecretEnded awaitEnd() throws InterruptedException {
        while (true) {
            TenantChange change = changes.poll(30, TimeUnit.SECONDS);
            assertThat(change).as("the end of a secret").isNotNull();
            assertThat(change).isNotInstanceOf(TenantChange.KeyRevoked.class);
            if (change instanceof SecretEnded ended) {
                return ended;
            }
        }
    }

    @Test
    void bothSecretsAreTheSameKeyUntilTheOldOneIsEnded() throws Exception {
        Answer rotated = rotate(null);
        assertThat(rotated.status()).as(rotated.raw().body()).isEqualTo(200);
        Instant ends = Instant.parse(rotated.json().getString("oldSecretEnds"));
        assertThat(Duration.between(Instant.now(), ends)).isBetween(Duration.ofMinutes(55), Duration.ofMinutes(65));
        Granted before = (Granted) login(first);
        Granted after = (Granted) login(rotated.json().getString("key"));
        assertThat(after.principal()).isEqualTo(before.principal());
        assertThat(after.keySeed()).isEqualTo(before.keySeed());
        assertThat(after.secretId()).isNotEqualTo(before.secretId());

        Answer third = rotate("{}");
        assertThat(third.status()).isEqualTo(409);
        assertThat(third.raw().body()).contains(ends.toString()).doesNotContain("slk_");
        JsonObject listed =
                server.get("/tenants/acme/keys").json().getJsonArray("keys").getJsonObject(0);
        assertThat(listed.getString("oldSecretEnds")).isEqualTo(ends.toString());

        assertThat(server.delete("/tenants/acme/keys/app/secrets/old").status()).isEqualTo(200);
        assertThat(awaitEnd().secretId()).isEqualTo(before.secretId());
        assertThat(login(first)).isInstanceOf(AuthResult.Refused.class);
        assertThat(((Granted) login(rotated.json().getString("key"))).secretId())
                .isEqualTo(after.secretId());
        assertThat(server.delete("/tenants/acme/keys/app/secrets/old").status()).isEqualTo(404);
    }

    @Test
    void theOldSecretEndsByItselfWhenItsTimeHasCome() throws Exception {
        Granted before = (Granted) login(first);
        Answer rotated = rotate("{'oldValidMs':1}");
        assertThat(awaitEnd().secretId()).isEqualTo(before.secretId());
        assertThat(login(first)).isInstanceOf(AuthResult.Refused.class);
        assertThat(login(rotated.json().getString("key"))).isInstanceOf(Granted.class);
        assertThat(server.get("/tenants/acme/keys").raw().body()).doesNotContain("oldSecretEnds");
    }

    @Test
    void theOldSecretEndsInTimeAlsoIfTheClockWasADayAheadBeforeTheNodeWasRestarted(Vertx vertx) throws Exception {
        server.close();
        server = new AdminServer(vertx, log, Duration.ofDays(1).toMillis(), AdminServer.KEY);
        assertThat(server.put("/tenants/other", "{}").status()).isEqualTo(201);
        server.close();
        server = new AdminServer(vertx, log);
        server.manager.directory().onChange(changes::add);

        Granted before = (Granted) login(first);
        assertThat(rotate("{'oldValidMs':1}").status()).isEqualTo(200);

        assertThat(awaitEnd().secretId()).isEqualTo(before.secretId());
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'oldValidMs':-1}", "{'oldValidMs':2592000001}", "{'oldValidMs':'1h'}", "{'old':1}"})
    void refusesTimesThatMakeNoSense(String body) throws Exception {
        assertThat(rotate(body).status()).isEqualTo(400);
        assertThat(login(first)).isInstanceOf(Granted.class);
    }

    @Test
    void namesWhatDoesNotExist() throws Exception {
        Answer key = server.post("/tenants/acme/keys/nosuch/rotate", null);
        assertThat(key.status()).isEqualTo(404);
        assertThat(key.raw().body()).contains("no key 'nosuch'");
        assertThat(server.post("/tenants/nobody/keys/app/rotate", null).status())
                .isEqualTo(404);
        assertThat(server.delete("/tenants/acme/keys/app/secrets/both").status())
                .isEqualTo(400);
    }

    private Answer expiring(String name, String permission, String expiry) throws Exception {
        return server.post(
                "/tenants/acme/keys",
                "{'name':'%s','permissions':['%s'],'expiry':%s}".formatted(name, permission, expiry));
    }

    @Test
    @Timeout(60)
    void aKeyIsRevokedWhenItExpires() throws Exception {
        expiring("look", "consume:*/*", "{'afterMs':1,'reason':'ticket 17'}");
        TenantChange change;
        do {
            change = changes.take();
        } while (!(change instanceof TenantChange.KeyRevoked));
        assertThat(server.get("/tenants/acme/keys").raw().body())
                .contains("app")
                .doesNotContain("look");
        assertThat(server.get("/audit").raw().body()).contains("expire key", "ticket 17");
    }

    @Test
    void aKeyThatExpiresCannotOutliveItsTime(Vertx vertx) throws Exception {
        String expires =
                expiring("look", "consume:*/*", "{'afterMs':600000}").json().getString("expires");
        server.close();
        server = new AdminServer(vertx, log);

        assertThat(server.post("/tenants/acme/keys/look/rotate", "{}").raw().body())
                .contains(expires);
        assertThat(expiring("boss", "manage:keys", "{'afterMs':600000}").raw().body())
                .contains("cannot have manage:keys");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{'afterMs':0}", "{'afterMs':9223372036854775807}", "{'afterMs':1,'reason':'a\\nb'}"})
    void refusesAnExpiryThatMakesNoSense(String expiry) throws Exception {
        assertThat(expiring("look", "consume:*/*", expiry).status()).isEqualTo(400);
    }
}
