package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.AdminServer.Answer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.tenantmanager.fakes.RecordingShards.Call;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The fake shards have the subscriptions {@code audit} and {@code billing}. */
@VertxTest
class SubscriptionRoutesIT {
    private static final String TOPIC = "/tenants/acme/groups/orders/queues/events";
    private static final String SUBSCRIPTIONS = TOPIC + "/subscriptions";

    private AdminServer server;
    private String reader;

    @BeforeEach
    void onboard(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, new MemoryLogNode());
        Answer acme = server.put(
                "/tenants/acme",
                "{'groups':[{'name':'orders','queues':[{'name':'events','form':'topic'}]}],"
                        + "'keys':[{'name':'reader','permissions':['consume:orders/*']}]}");
        String key = acme.json().getJsonArray("keys").getJsonObject(0).getString("key");
        reader = "Basic " + Base64.getEncoder().encodeToString(("acme:" + key).getBytes(StandardCharsets.UTF_8));
    }

    @AfterEach
    void close() throws Exception {
        server.close();
    }

    @Test
    void subscriptionsAreListedInPagesWithWhatTheyHaveToDo() throws Exception {
        JsonObject first = server.get(SUBSCRIPTIONS + "?limit=1").json();
        assertThat(first.getString("next")).isEqualTo("audit");
        assertThat(first.getJsonArray("subscriptions").getJsonObject(0).getMap())
                .containsEntry("lag", 9)
                .containsEntry("missed", 4)
                .containsEntry("filter", "#");
        JsonObject rest = server.get(SUBSCRIPTIONS + "?after=audit").json();
        assertThat(rest.getJsonArray("subscriptions").getJsonObject(0).getString("name"))
                .isEqualTo("billing");
        assertThat(rest.getValue("next")).isNull();
    }

    @Test
    void droppingOneIsOnRecordAndTellsWhetherThereIsSuchAOne() throws Exception {
        assertThat(server.post(SUBSCRIPTIONS + "/billing/purge", null).status()).isEqualTo(200);
        assertThat(server.delete(SUBSCRIPTIONS + "/billing").status()).isEqualTo(200);
        assertThat(server.delete(SUBSCRIPTIONS + "/nobody").status()).isEqualTo(404);
        assertThat(server.shards.calls("deleteSubscription"))
                .extracting(Call::name)
                .containsExactly("billing", "nobody");
        assertThat(server.get("/audit").json().encode()).contains("billing");
    }

    @Test
    void underAnOlderFormatADeletionIsFinalAndSaysSo() throws Exception {
        Answer refused = server.delete(SUBSCRIPTIONS + "/billing?keepMs=1000");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(server.shards.calls("deleteSubscription")).isEmpty();
        assertThat(server.delete(SUBSCRIPTIONS + "/billing").json().encode())
                .contains("cannot be undeleted, since that needs format version 5")
                .doesNotContain("wayBack");
    }

    @Test
    void onlyWhoMayManageTheQueueDropsMessages() throws Exception {
        assertThat(server.send("GET", SUBSCRIPTIONS, null, reader).status()).isEqualTo(200);
        assertThat(server.send("POST", SUBSCRIPTIONS + "/billing/purge", null, reader)
                        .status())
                .isEqualTo(403);
        assertThat(server.send("DELETE", SUBSCRIPTIONS + "/billing", null, reader)
                        .status())
                .isEqualTo(403);
        assertThat(server.shards.calls("purgeSubscription")).isEmpty();
    }

    @Test
    void oneThatAConsumerMadeIsDeclaredWithItsOwnFilterOnly() throws Exception {
        String declared = "{'subscriptions':{'audit':'#','billing':'#'}}";
        assertThat(server.put(TOPIC + "?dryRun=true", declared).status()).isEqualTo(409);
        Answer refused = server.put(TOPIC, declared);
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.json().getString("detail")).contains("'billing'", "'orders.#'");
        assertThat(server.put(TOPIC, "{'subscriptions':{'bill':'#','billing':'orders.#'}}")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void pausingNeedsThePermissionToManageAndASubscription() throws Exception {
        String pause = "{'paused':true}";
        assertThat(server.send("PATCH", SUBSCRIPTIONS + "/billing", pause, reader)
                        .status())
                .isEqualTo(403);
        assertThat(server.send("PATCH", SUBSCRIPTIONS + "/nobody", pause, "Bearer " + AdminServer.TOKEN)
                        .status())
                .isEqualTo(404);
    }
}
