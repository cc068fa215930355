package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.AuthResult.Granted;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.SecretAge;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.AdminServer.Answer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.tenantmanager.fakes.RequestSignature;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Callers choose the secrets of keys. */
@VertxTest
class SuppliedSecretsIT {
    private static final String FIRST = "9f3a61c07be24d58a1e6b0c47d92f385";
    private static final String SECOND = "Zt7-Kq2mPz9_xW4nBv8LcR1yHs6JdE3g";
    private static final String THIRD = "51b8e7d4c2a09f63e8d17b5a4c3f9026";
    private static final String KEYS = "/tenants/acme/keys";

    private final MemoryLogNode log = new MemoryLogNode();
    private AdminServer server;

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, log);
    }

    @AfterEach
    void noSecretIsInTheLogOrTheAudit() throws Exception {
        try (AdminServer ending = server) {
            assertThat(log.text() + ending.get("/audit").raw().body()).doesNotContain(FIRST, SECOND, THIRD);
        }
    }

    private void enterNewestFormat() throws Exception {
        server.manager.enter("n1", List.of("n1"), 4, 1, false).await(60, TimeUnit.SECONDS);
    }

    private static String key(String name, String secret) {
        return "{'name':'" + name + "','permissions':['publish:*/*'],'secret':'" + secret + "'}";
    }

    private Answer onboard(String tenant, String... keys) throws Exception {
        return server.put("/tenants/" + tenant, "{'groups':[{'name':'g'}],'keys':[" + String.join(",", keys) + "]}");
    }

    private Answer rotate(String key, String secret) throws Exception {
        return server.post(KEYS + "/" + key + "/rotate", "{'secret':'" + secret + "'}");
    }

    private AuthResult login(String tenant, String secret) {
        return server.manager.directory().authenticate(new Credential.Key(tenant, secret));
    }

    private String keyOf(String secret) {
        return login("acme", secret) instanceof Granted granted
                ? granted.principal().keyName()
                : "nobody";
    }

    private static void expect(Answer answer, int status, String text) {
        assertThat(answer.status()).as(answer.raw().body()).isEqualTo(status);
        assertThat(answer.raw().body()).contains(text).doesNotContain(FIRST, SECOND, THIRD, "\"key\":");
    }

    private static void expectUnchanged(Answer answer) {
        expect(answer, 200, "\"changes\":[]");
    }

    @Test
    void anOnboardingCanBeRepeatedButNotWithAnotherSecret() throws Exception {
        enterNewestFormat();
        expect(onboard("acme", key("app", FIRST)), 201, "key app");
        expectUnchanged(onboard("acme", key("app", FIRST)));
        expect(onboard("acme", key("app", SECOND)), 409, "has another secret");
        expect(server.put("/tenants/acme/definition", "{'keys':[" + key("app", SECOND) + "]}"), 409, "rotate");
        assertThat(keyOf(FIRST)).isEqualTo("app");
        assertThat(keyOf(SECOND)).isEqualTo("nobody");
    }

    @Test
    void aKeyCanBeMadeAgainOnlyAsItIs() throws Exception {
        enterNewestFormat();
        onboard("acme");
        String signing = key("sqs", FIRST).replace("}", ",'signing':{'group':'g'}}");
        Answer made = server.post(KEYS, signing);
        expect(made, 201, "accessKeyId");
        String id = made.json().getJsonObject("signing").getString("accessKeyId");
        expect(server.post(KEYS, signing), 200, id);
        assertThat(server.manager.directory().authenticate(RequestSignature.of(id, FIRST)))
                .isInstanceOf(Granted.class);
        for (String other : List.of(
                key("sqs", FIRST),
                signing.replace(FIRST, SECOND),
                signing.replace("publish", "consume"),
                signing.replace("}}", "},'expiry':{'afterMs':600000}}"))) {
            expect(server.post(KEYS, other), 409, "has a key");
        }
        expect(rotate("sqs", SECOND), 200, "oldSecretEnds");
        assertThat(server.manager.directory().authenticate(RequestSignature.of(id, SECOND)))
                .isInstanceOf(Granted.class);
    }

    @Test
    void aRotationCanBeRepeatedAndTellsItsSecretsApart() throws Exception {
        enterNewestFormat();
        onboard("acme", key("app", FIRST));
        Granted early = (Granted) login("acme", FIRST);
        assertThat(server.manager.directory().secretAge(early)).isEqualTo(SecretAge.ONLY);
        expect(rotate("app", SECOND), 200, "secret of key app");
        expectUnchanged(rotate("app", SECOND));
        expectUnchanged(onboard("acme", key("app", FIRST)));
        expectUnchanged(onboard("acme", key("app", SECOND)));
        assertThat(server.manager.directory().secretAge(early)).isEqualTo(SecretAge.OLD);
        assertThat(server.manager.directory().secretAge((Granted) login("acme", SECOND)))
                .isEqualTo(SecretAge.NEW);
        server.delete(KEYS + "/app/secrets/old");
        expect(onboard("acme", key("app", FIRST)), 409, "has another secret");
    }

    @Test
    void aRepeatedRotationDoesNotConfirmAnEarlierEndOfTheOldSecret() throws Exception {
        enterNewestFormat();
        onboard("acme", key("app", FIRST));
        rotate("app", SECOND);
        String atOnce = "{'secret':'" + SECOND + "','oldValidMs':0}";
        expect(server.post(KEYS + "/app/rotate", atOnce), 409, "secrets/old");
        server.delete(KEYS + "/app/secrets/old");
        expectUnchanged(server.post(KEYS + "/app/rotate", atOnce));
    }

    @ParameterizedTest
    @ValueSource(strings = {"revocation", "rotation", "end of the old secret"})
    void noUndeletionBringsBackASecretThatHasEnded(String way) throws Exception {
        enterNewestFormat();
        onboard("acme", key("a", THIRD), key("b", FIRST));
        server.delete(KEYS + "/a?keep=true");
        server.delete(KEYS + "/b?keep=true");
        server.post(KEYS, key("c", FIRST));
        Answer ended = switch (way) {
            case "revocation" -> server.delete(KEYS + "/c");
            case "rotation" -> server.post(KEYS + "/c/rotate", "{'secret':'" + SECOND + "','oldValidMs':0}");
            default -> {
                rotate("c", SECOND);
                yield server.delete(KEYS + "/c/secrets/old");
            }
        };
        expect(ended, 200, "deleted key b");
        assertThat(server.post(KEYS + "/b/undelete", null).status()).isEqualTo(404);
        assertThat(keyOf(FIRST)).isEqualTo("nobody");
        server.post(KEYS + "/a/undelete", null);
        assertThat(keyOf(THIRD)).isEqualTo("a");
    }

    @Test
    void noTwoKeysOfATenantShareASecret() throws Exception {
        enterNewestFormat();
        expect(onboard("acme", key("a", FIRST), key("b", FIRST)), 409, "the same secret");
        onboard("acme", key("a", FIRST), key("b", SECOND));
        rotate("a", THIRD);
        expect(server.post(KEYS, key("c", FIRST)), 409, "the same secret");
        expect(rotate("b", THIRD), 409, "the same secret");
        String device = "{'names':['d'],'permissions':['publish:*/*'],'secrets':{'d':'" + SECOND + "'}}";
        expect(server.post("/tenants/acme/device-keys", device), 409, "the same secret");
        String seed = ((Granted) login("acme", SECOND)).keySeed();
        server.delete(KEYS + "/b?keep=true");
        expect(server.post(KEYS, key("c", SECOND)), 201, "key c");
        assertThat(((Granted) login("acme", SECOND)).keySeed()).isNotEqualTo(seed);
        expect(server.post(KEYS + "/b/undelete", null), 409, "the same secret");
        assertThat(keyOf(SECOND)).isEqualTo("c");
    }

    @Test
    void aTenantCannotTellWhetherAnotherHasItsSecret() throws Exception {
        enterNewestFormat();
        onboard("acme", key("app", FIRST));
        expect(onboard("beta", key("app", FIRST)), 201, "key app");
        assertThat(((Granted) login("beta", FIRST)).principal().tenant()).isEqualTo("beta");
        server.delete("/tenants/beta/keys/app");
        assertThat(login("beta", FIRST)).isInstanceOf(AuthResult.Refused.class);
        assertThat(keyOf(FIRST)).isEqualTo("app");
    }

    @Test
    void deviceKeysCanBeMadeAgainWithMoreNames() throws Exception {
        enterNewestFormat();
        onboard("acme");
        String path = "/tenants/acme/device-keys";
        String brief = FIRST.substring(0, 28);
        String body = "{'names':['d1'],'permissions':['publish:*/*'],'secrets':{'d1':'" + brief + "'}}";
        expect(server.post(path, body), 201, "1 device keys");
        expectUnchanged(server.post(path, body));
        expect(server.post(path, body.replace(brief, SECOND)), 409, "has a key");
        expect(server.post(path, body.replace("['d1']", "['d2']")), 400, "secrets");
        Answer more = server.post(path, body.replace("['d1']", "['d1','d2']"));
        assertThat(keyOf(more.json().getJsonArray("keys").getJsonObject(1).getString("key")))
                .isEqualTo("d2");
        assertThat(keyOf(brief)).isEqualTo("d1");
    }

    @Test
    void everyRouteRefusesAWeakSecret() throws Exception {
        enterNewestFormat();
        onboard("acme", key("app", FIRST));
        String weak = "ab".repeat(20);
        expect(onboard("acme", key("b", weak)), 400, "keys[0].secret");
        expect(server.post(KEYS, key("b", weak)), 400, "easy to guess");
        expect(rotate("app", SECOND + "/"), 400, "only the characters");
        String device = "{'names':['d'],'permissions':['publish:*/*'],'secrets':{'d':'" + weak + "'}}";
        expect(server.post("/tenants/acme/device-keys", device), 400, "secrets.d");
        Answer unquoted = server.post(KEYS, "{'secret':x" + THIRD + "}");
        expect(unquoted, 400, "not JSON");
    }

    @Test
    void itWaitsUntilAllNodesKnowTheFormat() throws Exception {
        server.put("/tenants/acme", "{'keys':[{'name':'app','permissions':['publish:*/*']}]}");
        server.manager.enter("n1", List.of("n1", "n2", "n3"), 4, 3, false).await(60, TimeUnit.SECONDS);
        expect(onboard("acme", key("b", FIRST)), 503, "format version 6");
        expect(server.post(KEYS, key("b", FIRST)), 503, "format version 6");
        expect(rotate("app", FIRST), 503, "format version 6");
        expect(server.get("/connections?oldSecret=true"), 400, "format version 6");
    }
}
