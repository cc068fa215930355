package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.AdminServer.Answer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.tenantmanager.spi.OwnVersion;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A request that generates a secret is repeated, since its outcome is unknown. */
@VertxTest
class RepeatedSecretsIT {
    private static final String RETRY_TOKEN = "9f3a61c07be24d58a1e6b0c47d92f385";
    private static final String ADMIN = "Bearer " + AdminServer.TOKEN;
    private static final String ACME =
            "{'groups':[{'name':'g'}],'keys':[{'name':'app','permissions':['publish:*/*','manage:keys']}]}";
    private static final Pattern SECRET = Pattern.compile("sl[ko]_[\\w-]+");

    private final MemoryLogNode log = new MemoryLogNode();
    private AdminServer server;

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, log);
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    private void enterAllowedFormat() throws Exception {
        server.manager.enter("n1", List.of("n1"), 4, 1, false).await(60, TimeUnit.SECONDS);
    }

    private static List<String> secrets(Answer answer) {
        assertThat(answer.status()).as(answer.raw().body()).isLessThan(300);
        return SECRET.matcher(answer.raw().body())
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private static String authorization(String secret) {
        byte[] login = ("acme:" + secret).getBytes(StandardCharsets.UTF_8);
        return secret.startsWith("slo_")
                ? "Bearer " + secret
                : "Basic " + Base64.getEncoder().encodeToString(login);
    }

    private boolean works(String secret) throws Exception {
        return server.send("GET", "/session", null, authorization(secret)).status() == 200;
    }

    private String operator(String name) throws Exception {
        return secrets(server.post("/operators", "{'name':'" + name + "','role':'admin'}"))
                .get(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        PUT  | /tenants/acme                 | {'keys':[{'name':'b','permissions':['publish:*/*']}]}
        PUT  | /tenants/acme/definition      | {'keys':[{'name':'b','permissions':['publish:*/*']}]}
        POST | /tenants/acme/keys            | {'name':'b','permissions':['publish:*/*'],'signing':{'group':'g'}}
        POST | /tenants/acme/device-keys     | {'names':['d1','d2'],'permissions':['publish:*/*']}
        POST | /tenants/acme/keys/app/rotate |
        POST | /operators                    | {'name':'bob','role':'viewer'}
        POST | /operators/ann/rotate         |
        """)
    void theRepetitionThatTheErrorAsksForShowsTheSameSecrets(String method, String path, String body, Vertx vertx)
            throws Exception {
        enterAllowedFormat();
        List<String> inUse = List.of(secrets(server.put("/tenants/acme", ACME)).get(0), operator("ann"));
        log.unavailable(true);
        Answer unknown = server.send(method, path, body, ADMIN);
        log.unavailable(false);
        String token = unknown.raw().headers().firstValue("Sluice-Retry-Token").orElseThrow();
        assertThat(unknown.status()).isEqualTo(503);
        assertThat(unknown.json().getString("detail"))
                .contains("secret", "'Sluice-Retry-Token: " + token + "'")
                .doesNotContain("safe");

        server.retryToken(token);
        List<String> lost = secrets(server.send(method, path, body, ADMIN));
        // Another node has only the log and the cluster secret.
        server.close();
        server = new AdminServer(vertx, log);
        assertThat(works(inUse.get(0))).isTrue();
        server.retryToken(token);
        List<String> shown = secrets(server.send(method, path, body, ADMIN));

        assertThat(shown).isNotEmpty().isEqualTo(lost).doesNotHaveDuplicates();
        for (List<String> secrets : List.of(shown, inUse)) {
            for (String secret : secrets) {
                assertThat(works(secret)).isTrue();
                assertThat(log.text()).doesNotContain(secret, token);
            }
        }
    }

    @Test
    void noOtherCallerAndNoOtherRequestLearnsOrReplacesTheSecret() throws Exception {
        enterAllowedFormat();
        String other = authorization(operator("ann"));
        String key = "{'name':'b','permissions':['publish:*/*']}";
        server.retryToken(RETRY_TOKEN);
        String secret = secrets(server.put("/tenants/acme", ACME)).get(0);
        secrets(server.post("/tenants/acme/keys", key));

        assertThat(secrets(server.send("PUT", "/tenants/acme", ACME, other))).isEmpty();
        assertThat(server.send("POST", "/tenants/acme/keys", key, other).status())
                .isEqualTo(409);
        assertThat(secrets(server.put("/tenants/beta", ACME))).hasSize(1).doesNotContain(secret);
        assertThat(secrets(server.put("/tenants/acme", ACME.replace("'g'", "'h'"))))
                .isEmpty();
        server.retryToken(RETRY_TOKEN + "0");
        assertThat(secrets(server.put("/tenants/acme", ACME))).isEmpty();
        server.retryToken(null);
        assertThat(secrets(server.put("/tenants/acme", ACME))).isEmpty();
        assertThat(works(secret)).isTrue();
    }

    @Test
    void aTenantIsToldHowToRepeatAndThatItMayHaveLockedItselfOut() throws Exception {
        String own = authorization(secrets(server.put("/tenants/acme", ACME)).get(0));
        log.unavailable(true);
        String path = "/tenants/acme/keys/app/rotate";
        assertThat(server.send("POST", path, null, own).json().getString("detail"))
                .contains("Sluice-Retry-Token")
                .doesNotContain("401");
        assertThat(server.send("POST", path, "{'oldValidMs':0}", own).json().getString("detail"))
                .contains("If that gets 401");
    }

    @Test
    void aRepeatedRotationKeepsAnOperatorsOldTokenInAnOlderFormat() throws Exception {
        server.manager.allowVersion("n1", new OwnVersion() {
            @Override
            public int allowed() {
                return 6;
            }

            @Override
            public void allow(int version) {}
        });
        enterAllowedFormat();
        String old = operator("ann");
        server.retryToken(RETRY_TOKEN);
        List<String> lost = secrets(server.post("/operators/ann/rotate", null));
        assertThat(secrets(server.post("/operators/ann/rotate", null))).isEqualTo(lost);
        assertThat(works(old)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"})
    void aRetryTokenThatCouldBeGuessedIsRejected(String token) throws Exception {
        server.retryToken(token);
        Answer answer = server.put("/tenants/acme", ACME);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().getString("field")).isEqualTo("Sluice-Retry-Token");
    }
}
