package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.AuthResult.Granted;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.TopicRules;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.AdminServer.Answer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@VertxTest
class DeviceKeysIT {
    private static final String PATH = "/tenants/acme/device-keys";
    private static final List<String> OWN_TOPICS = List.of("publish:mqtt/topics:up/{key}/#");

    private AdminServer server;

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, new MemoryLogNode());
        server.put("/tenants/acme", "{}");
        assertThat(make(0, 1).status()).as("before all nodes know device keys").isEqualTo(503);
        server.manager.enter("n1", List.of("n1"), 1, 1, false).await(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    private Answer make(int first, int count) throws Exception {
        List<String> names =
                IntStream.range(first, first + count).mapToObj(i -> "d" + i).toList();
        return server.post(
                PATH, JsonObject.of("names", names, "permissions", OWN_TOPICS).encode());
    }

    private AuthResult login(String secret) {
        return server.manager.directory().authenticate(new Credential.Key("acme", secret));
    }

    private TopicRules compiledRules(String secret) {
        return ((Granted) login(secret)).principal().permissions().publishTopics();
    }

    @Test
    void eachOfTenThousandDevicesHasAShortSecretThatEndsAlone() throws Exception {
        List<String> secrets = new ArrayList<>();
        for (int first = 0; first < 10_000; first += 500) {
            make(first, 500)
                    .json()
                    .getJsonArray("keys")
                    .forEach(key -> secrets.add(((JsonObject) key).getString("key")));
        }
        TopicRules untouched = compiledRules(secrets.get(9));

        server.delete("/tenants/acme/keys/d7");
        String rotated = server.post("/tenants/acme/keys/d8/rotate", "{'oldValidMs':0}")
                .json()
                .getString("key");

        assertThat(login(secrets.set(8, rotated))).isInstanceOf(AuthResult.Refused.class);
        assertThat(secrets).allMatch(secret -> secret.length() == 28);
        assertThat(IntStream.range(0, 10_000)
                        .filter(i -> !(login(secrets.get(i)) instanceof Granted granted
                                && granted.principal().keyName().equals("d" + i))))
                .containsExactly(7);
        assertThat(compiledRules(secrets.get(9)))
                .as("a change does no work for other keys")
                .isSameAs(untouched)
                .isNotSameAs(compiledRules(secrets.get(10)));
        assertThat(server.get("/tenants/acme/definition").json().getJsonArray("keys"))
                .isEmpty();
        assertThat(server.get(PATH + "?after=d6999&limit=2").json().getString("next"))
                .isEqualTo("d700");
    }

    @Test
    void aBatchWithATakenOrRepeatedNameMakesNothing() throws Exception {
        make(5, 1);
        assertThat(make(0, 10).status()).isEqualTo(409);
        assertThat(server.post(PATH, "{'names':['a','a'],'permissions':['publish:*/*']}")
                        .status())
                .isEqualTo(400);
        assertThat(server.get(PATH).json().getJsonArray("keys")).hasSize(1);
    }

    @Test
    void aTenantHasMoreThan64OtherKeys() throws Exception {
        for (int i = 0; i < 70; i++) {
            assertThat(server.post(
                                    "/tenants/acme/keys",
                                    JsonObject.of("name", "k" + i, "permissions", OWN_TOPICS)
                                            .encode())
                            .status())
                    .isEqualTo(201);
        }
        String definition = server.get("/tenants/acme/definition").json().encode();
        assertThat(server.put("/tenants/acme?exact=true", definition).status()).isEqualTo(200);
    }
}
