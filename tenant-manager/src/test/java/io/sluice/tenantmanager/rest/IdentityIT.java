package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.AdminServer.Answer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Operators' tokens and JWTs at the admin interface, with a provider on loopback. */
@VertxTest
@Timeout(120)
class IdentityIT {
    private static final String LOGINS = "/tenants/acme/logins";
    private static final String RULES =
            "'rules':[{'name':'shop','by':'jwt','claim':'sub','value':'shop-*','permissions':['manage:orders/*']}]";

    private final List<String> called = new CopyOnWriteArrayList<>();
    private volatile ECKey key;
    private volatile boolean down;
    private AdminServer server;
    private HttpServer provider;
    private String issuer;

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        key = newKey("first");
        provider = vertx.createHttpServer()
                .requestHandler(this::provide)
                .listen(0, "127.0.0.1")
                .await(60, TimeUnit.SECONDS);
        issuer = "http://127.0.0.1:" + provider.actualPort();
        server = new AdminServer(vertx, new MemoryLogNode());
        server.manager.enter("n1", List.of("n1"), 1, 1, false).await(60, TimeUnit.SECONDS);
        server.put("/tenants/acme", "{}");
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
        provider.close().await(60, TimeUnit.SECONDS);
    }

    private void provide(HttpServerRequest request) {
        called.add(request.path());
        request.response().setStatusCode(down ? 502 : 200);
        switch (request.path()) {
            case "/keys" -> request.response().end(new JWKSet(key).toString());
            case "/moved" ->
                request.response()
                        .setStatusCode(302)
                        .putHeader("Location", issuer + "/keys")
                        .end();
            case "/large" -> request.response().end(" ".repeat(70_000));
            default ->
                request.response()
                        .end(JsonObject.of("issuer", issuer, "jwks_uri", issuer + "/keys")
                                .encode());
        }
    }

    @Test
    void anOperatorsTokenIsRotatedExpiresAndIsRevoked() throws Exception {
        String first = bearer(server.post("/operators", "{'name':'ann','role':'operator'}"));
        assertThat(server.post("/operators", "{'name':'ann','role':'admin'}").status())
                .isEqualTo(409);
        server.send("PUT", "/tenants/hats", "{}", first);
        assertThat(server.get("/audit").json().encode()).contains("\"who\":\"operator ann\"");

        String second = bearer(server.post("/operators/ann/rotate", null));
        assertThat(List.of(first, second)).allMatch(server.manager::admitsOperator);
        String brief = bearer(server.post("/operators/ann/rotate", "{'validMs':1}"));
        Eventually.holds("the expiry of the token", () -> !server.manager.admitsOperator(brief));
        refused(session(brief), 401, "expired");
        assertThat(session(first).status()).isEqualTo(401);
        assertThat(session(second).json().getString("operatorRole")).isEqualTo("operator");

        server.delete("/operators/ann");
        String admin = AdminServer.TOKEN;
        assertThat(Arrays.asList(second, null, "", admin, "Basic " + admin, "Bearer the", "Bearer " + admin + "x"))
                .noneMatch(server.manager::admitsOperator);
        assertThat(server.manager.admitsOperator("bearer " + admin)).isTrue();
    }

    @Test
    void callsOnlyListedOriginsAndRefusesWrongDocuments() throws Exception {
        refused(server.put(LOGINS, logins("")), 400, "an admin has to list");
        refused(server.put("/identity", "{'origins':['" + issuer + "/path']}"), 400, "is not an origin");
        assertThat(called).isEmpty();

        listProvider("");
        refused(server.put(LOGINS, logins(",'jwksUrl':'" + issuer + "/moved'")), 400, "status 302");
        assertThat(called).containsExactly("/moved");
        refused(server.put(LOGINS, logins(",'jwksUrl':'" + issuer + "/large'")), 400, "more than");
        refused(server.put(LOGINS, logins(",'jwks':'null'")), 400, "not a JWKS");
        refused(
                server.put(LOGINS, logins(",'jwks':" + Json.encode(new JWKSet(key).toString(false)))),
                400,
                "public keys only");
        refused(server.put(LOGINS, "{'ca':'hello'}"), 400, "PEM");
        refused(server.put(LOGINS, "{" + RULES + "}"), 400, "needs the field jwt");
        refused(server.put(LOGINS, logins("").replace("manage:", "own:")), 400, "not a permission");

        String weak = server.post("/tenants/acme/keys", "{'name':'ci','permissions':['manage:keys']}")
                .json()
                .getString("key");
        refused(server.send("PUT", LOGINS, logins(""), basic(weak)), 403, "manage:orders/*");
    }

    @Test
    void acceptsOnlyTokensThatAreRightInEveryPart() throws Exception {
        listProvider("");
        server.put(LOGINS, logins(""));
        String right = token(key);
        assertThat(server.send("PUT", "/tenants/acme/groups/orders", "{}", basic(right))
                        .status())
                .isEqualTo(201);
        assertThat(server.send("PUT", "/tenants/acme/groups/other", "{}", basic(right))
                        .status())
                .isEqualTo(403);
        assertThat(server.get("/audit").json().encode()).contains("key login:shop (shop-1)");

        refused(session(basic(token(key, "aud", "mail"))), 401, "audience");
        refused(session(basic(token(key, "exp", 1))), 401, "expired");
        refused(session(basic(token(key, "exp", null))), 401, "no claim exp");
        refused(session(basic(token(key, "nbf", 9_000_000_000L))), 401, "not valid before");
        refused(session(basic(token(key, "sub", "guest"))), 401, "no rule");
        String unsigned = "eyJhbGciOiJub25lIn0." + right.split("\\.")[1] + ".";
        for (String wrong : List.of(token(newKey("first")), token(key, "iss", "other"), unsigned, "e..", right + "A")) {
            refused(session(basic(wrong)), 401, "not signed by a trusted issuer");
        }
        refused(session("Bearer " + right), 401, "not signed by a trusted issuer");

        server.post(LOGINS + "/revoke", "{'claim':'sub=shop-1'}");
        assertThat(server.put(LOGINS, logins("")).json().getJsonArray("changes"))
                .isEmpty();
        assertThat(server.put(LOGINS, server.get(LOGINS).json().encode()).json().getJsonArray("changes"))
                .isEmpty();
        refused(session(basic(right)), 401, "revoked");
    }

    @Test
    void aLoginEndsWithItsKeyItsRuleOrItsOrigin() throws Exception {
        listProvider("");
        server.put(LOGINS, logins(""));
        AuthResult.External old = logIn(token(key));
        assertThat(old.ended()).isNull();

        key = newKey("second");
        String fresh = token(key);
        assertThat(sessionOnceNot(503, basic(fresh)).status()).isEqualTo(200);
        assertThat(old.ended()).contains("not signed");

        AuthResult.External wide = logIn(fresh);
        assertThat(wide.ended()).isNull();
        server.put(LOGINS, logins("").replace("manage:", "publish:"));
        assertThat(wide.ended()).contains("permissions");

        AuthResult.External last = logIn(fresh);
        server.put("/identity", "{'origins':[]}");
        sessionOnceNot(200, basic(fresh));
        assertThat(last.ended()).contains("not signed");
    }

    @Test
    void groupsGiveRolesAndTenantsUntilTheTenantIsDeleted() throws Exception {
        listProvider(",'signIn':{'issuer':'" + issuer + "','clientId':'sluice','groupsClaim':'realm.roles','grants':["
                + "{'group':'staff','role':'viewer'},{'group':'platform','role':'operator'},"
                + "{'group':'shop','tenant':'acme','permissions':['manage:*/*']}]}");
        server.put(LOGINS, logins(""));
        assertThat(server.send("PUT", "/tenants/hats", "{}", person("staff", "platform"))
                        .status())
                .isEqualTo(201);
        assertThat(server.get("/audit").json().encode()).contains("person ann@example.com");
        refused(server.send("PUT", "/tenants/hats", "{}", person("staff")), 403, "needs the role operator");
        refused(session(person("guests")), 401, "has a grant");

        String member = person("shop");
        assertThat(server.send("PUT", "/tenants/acme/groups/any", "{}", member).status())
                .isEqualTo(201);
        assertThat(server.send("GET", "/tenants/hats", null, member).status()).isEqualTo(404);
        assertThat(server.manager.admitsOperator(member)).isFalse();

        server.delete("/tenants/acme");
        server.put("/tenants/acme", "{}");
        assertThat(List.of(member, basic(token(key)))).noneMatch(server.manager::admits);
    }

    @Test
    void anUnverifiedAddressMatchesNoGrantAndNoRule() throws Exception {
        String ann = "shop-ann@example.com";
        for (String claim : List.of("email", "upn")) {
            signInWith(",'groupsClaim':'" + claim + "'", ann);
            server.put(LOGINS, logins("").replace("'sub'", "'" + claim + "'"));
            for (Object no : List.of(false, "False")) {
                String token = token(key, "email", ann, "upn", ann, "email_verified", no);
                refused(session("Bearer " + token), 401, "not verified");
                refused(session(basic(token)), 401, "not verified");
            }
            for (Object yes : Arrays.asList(true, "true", null)) {
                String token = token(key, "email", ann, "upn", ann, "email_verified", yes);
                assertThat(List.of("Bearer " + token, basic(token))).allMatch(server.manager::admits);
            }
        }
    }

    @Test
    void aTokenWithoutAudienceNeedsItsClientListed() throws Exception {
        listProvider("");
        server.put(LOGINS, logins(""));
        String cognito = basic(token(key, "aud", null, "client_id", "sluice"));
        refused(session(cognito), 401, "set the audience to client_id=sluice");
        server.put(LOGINS, logins("").replace("'sluice'", "'client_id=web,sluice'"));
        assertThat(session(cognito).status()).isEqualTo(200);
        refused(session(basic(token(key, "aud", null, "client_id", "other"))), 401, "no claim aud");
        refused(session(basic(token(key, "aud", "mail", "client_id", "web"))), 401, "audience");
    }

    @Test
    void unusableKeysAreSkippedAndNamed() throws Exception {
        JsonObject good = new JsonObject(key.toPublicJWK().toJSONString());
        List<Object> keys = List.of(good.copy().put("kid", "odd").put("crv", "BP-256"), 7, good);
        Answer saved = server.put(
                LOGINS,
                logins(",'jwks':" + Json.encode(JsonObject.of("keys", keys).encode())));
        assertThat(saved.json().getJsonArray("warnings").encode()).contains("'odd' is skipped", "'#2' is skipped");
        assertThat(session(basic(token(key))).status()).isEqualTo(200);
        refused(session(basic(token(newKey("odd")))), 401, "'odd' is skipped");
    }

    @Test
    void aNewKeyIsUnavailableWhileItsFetchFails() throws Exception {
        listProvider("");
        server.put(LOGINS, logins(""));
        down = true;
        String fresh = basic(token(newKey("second")));
        Eventually.holds("the failed fetch", () -> {
            Answer answer = session(fresh);
            assertThat(answer.status()).isEqualTo(503);
            return answer.json().encode().contains("status 502");
        });
        assertThat(session(fresh).status()).isEqualTo(503);
        assertThat(session(basic(token(key))).status()).isEqualTo(200);
    }

    @Test
    void aKeyIsRefusedForGoodOnlyAfterAFetchThatLookedForIt() throws Exception {
        signInWith("", "platform");
        String unknown = "Bearer " + token(newKey("unknown"));
        refused(sessionOnceNot(503, unknown), 401, "has no key 'unknown'");
        assertThat(session("Bearer " + token(newKey("next"))).status()).isEqualTo(503);
    }

    @Test
    void aPersonLearnsTheCauseOfARefusal() throws Exception {
        signInWith("", "platform");
        refused(session("Bearer " + token(key, "iss", "other")), 401, "its issuer is other");
        refused(session("Bearer " + token(newKey("first"))), 401, "signature is wrong");
        refused(session("Bearer eyJhbGciOiJIUzI1NiJ9.e30.AA"), 401, "algorithm is HS256");
        refused(session("Bearer " + token(key)), 401, "has no claim groups");
        refused(session("Bearer " + token(key, "_claim_names", Map.of("groups", "src1"))), 401, "too many groups");
        refused(session("Bearer extended.1.AAAA"), 401, "damaged");
        assertThat(server.manager
                        .directory()
                        .authenticate(new Credential.Key("acme", token(key, "a", "a".repeat(20_000)))))
                .asString()
                .contains("too large");
    }

    @Test
    void aLoginCountsTheHeapOfItsClaims() throws Exception {
        listProvider("");
        server.put(LOGINS, logins(""));
        assertThat(logIn(token(key, "groups", Collections.nCopies(200, "g".repeat(36))))
                        .heapBytes())
                .isBetween(16_000L, 20_000L);
    }

    @Test
    void aPutNamesThoseThatItReadmits() throws Exception {
        signInWith(",'revoked':['sub=eve','sub=joe']", "platform");
        JsonObject next = server.get("/identity").json();
        next.getJsonObject("signIn").put("revoked", List.of("sub=joe"));
        for (String path : List.of("/identity?dryRun=true", "/identity")) {
            assertThat(server.put(path, next.encode())
                            .json()
                            .getJsonArray("warnings")
                            .encode())
                    .contains("readmits sub=eve:");
        }
        assertThat(server.put("/identity", next.encode()).json().containsKey("warnings"))
                .isFalse();
    }

    private void signInWith(String more, String admins) throws Exception {
        listProvider(",'signIn':{'issuer':'" + issuer + "','clientId':'sluice'" + more + ",'grants':[{'group':'"
                + admins + "','role':'admin'}]}");
    }

    private void listProvider(String more) throws Exception {
        Answer answer = server.put("/identity", "{'origins':['" + issuer + "']" + more + "}");
        assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    }

    private String logins(String more) {
        return "{'jwt':{'issuer':'" + issuer + "','audience':'sluice'" + more + "}," + RULES + "}";
    }

    private AuthResult.External logIn(String token) {
        return ((AuthResult.Granted) server.manager.directory().authenticate(new Credential.Key("acme", token)))
                .external();
    }

    private Answer session(String authorization) throws Exception {
        return server.send("GET", "/session", null, authorization);
    }

    /** Returns the first answer that has another status. */
    private Answer sessionOnceNot(int status, String authorization) {
        return Eventually.despite(AssertionError.class::isInstance, () -> {
            Answer answer = session(authorization);
            assertThat(answer.status()).isNotEqualTo(status);
            return answer;
        });
    }

    private static void refused(Answer answer, int status, String detail) {
        assertThat(answer.json().encode()).contains(detail);
        assertThat(answer.status()).isEqualTo(status);
    }

    private static ECKey newKey(String id) throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    }

    private String person(String... groups) throws JOSEException {
        return "Bearer "
                + token(key, "sub", "17", "email", "ann@example.com", "realm", Map.of("roles", List.of(groups)));
    }

    /** @param changed names and values of claims */
    private String token(ECKey signer, Object... changed) throws JOSEException {
        JsonObject claims = JsonObject.of("iss", issuer, "aud", "sluice", "sub", "shop-1", "exp", 9_999_999_999L);
        for (int i = 0; i < changed.length; i += 2) {
            claims.put((String) changed[i], changed[i + 1]);
        }
        JWSObject token = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .keyID(signer.getKeyID())
                        .build(),
                new Payload(claims.encode()));
        token.sign(new ECDSASigner(signer));
        return token.serialize();
    }

    private static String bearer(Answer made) {
        return "Bearer " + made.json().getString("token");
    }

    private static String basic(String secret) {
        return "Basic " + Base64.getEncoder().encodeToString(("acme:" + secret).getBytes(StandardCharsets.UTF_8));
    }
}
