package io.sluice.protocols;

import static io.sluice.protocols.DeferringTenant.HOUR_MS;
import static io.sluice.protocols.DeferringTenant.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.Deferral;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import net.jpountz.lz4.LZ4Factory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Scheduled and prepared messages in the admin API, and through the life of their queue. */
@ExtendWith(SharedNodes.class)
@Timeout(300)
class DeferredAdminIT {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String ODD_ID = "a/b 50% ü?#'";

    private Account account;
    private DeferringTenant tenant;

    @BeforeEach
    void define(Account fresh) {
        account = fresh;
        tenant = new DeferringTenant(fresh);
    }

    private HttpResponse<String> asKey(String key, String method, String path, String body) throws Exception {
        byte[] login = (account.name() + ":" + key).getBytes(StandardCharsets.UTF_8);
        return HTTP.send(
                HttpRequest.newBuilder(URI.create(account.node().http() + "/v1/tenants/" + account.name() + path))
                        .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Returns the status and the body. */
    private String decide(String key, String route, String id) throws Exception {
        HttpResponse<String> response =
                asKey(key, "POST", QUEUE + route, JsonObject.of("id", id).encode());
        return response.statusCode() + " " + response.body();
    }

    private static List<String> ids(JsonObject page) {
        return page.getJsonArray("messages").stream()
                .map(each -> ((JsonObject) each).getString("id"))
                .toList();
    }

    @Test
    void listsHavePagesAndShowContentOnlyToConsumers() throws Exception {
        tenant.deferBothKinds();
        JsonObject first = tenant.admin("GET", QUEUE + "/scheduled?limit=1", "");
        assertThat(first.getJsonArray("messages").getJsonObject(0).fieldNames())
                .containsExactlyInAnyOrder("id", "stored", "bytes", "due");
        JsonObject rest = tenant.admin("GET", QUEUE + "/scheduled?after=" + first.getString("next"), "");
        assertThat(List.of(ids(first), ids(rest))).containsExactly(List.of("s1"), List.of("s2"));
        assertThat(rest.getString("next")).isNull();

        assertThat(asKey(account.key(), "GET", QUEUE + "/prepared", "").body())
                .contains("\"owner\":\"shop\"", "\"partition\":1", "\"body\":\"body of p\"", "{\"h\":\"v\"}");
        String writer = account.newKey("writer", "publish:g/q");
        assertThat(asKey(writer, "GET", QUEUE + "/prepared", "").statusCode()).isEqualTo(403);
        assertThat(asKey(account.key(), "GET", QUEUE + "/prepared?after=x", "").statusCode())
                .isEqualTo(400);
        assertThat(asKey(account.key(), "GET", "/groups/g~1/queues/q/prepared", "")
                        .statusCode())
                .isEqualTo(400);

        JsonObject queue = tenant.admin("GET", QUEUE, "");
        assertThat(queue.getMap())
                .containsEntry("scheduled", 2)
                .containsEntry("prepared", 1)
                .containsEntry("depth", 0)
                .containsKey("oldestPreparedAgeMs");
        assertThat(tenant.admin("GET", "/queues", "").encode()).contains("\"activity\":\"busy\"");
        String labels = "{tenant=\"" + account.name() + "\",queue=\"g/q\"} ";
        assertThat(asKey(account.key(), "GET", "/metrics", "").body())
                .contains(
                        "sluice_queue_scheduled" + labels + 2,
                        "sluice_queue_prepared" + labels + 1,
                        "sluice_queue_parked" + labels + 0,
                        "sluice_queue_oldest_prepared_age_seconds" + labels);
    }

    @Test
    void aSearchMissesNoScheduledMessageEvenIfAStepEndsEarly() throws Exception {
        // Two of these bodies are as much as one step decompresses.
        byte[] plain = ("x".repeat(3 << 20) + "needle").getBytes(StandardCharsets.UTF_8);
        Message large = Message.of("")
                .withCompressedBody(LZ4Factory.safeInstance().fastCompressor().compress(plain), plain.length);
        for (String id : List.of("a", "b", "c")) {
            tenant.publisher()
                    .defer("q", large, Deferral.afterDelay(id, HOUR_MS))
                    .join();
        }
        tenant.defer(Deferral.afterDelay("other", 2 * HOUR_MS));

        JsonObject first = search("text=NEEDLE");
        JsonObject rest = search("text=NEEDLE&after=" + first.getString("next"));
        assertThat(List.of(ids(first), ids(rest))).containsExactly(List.of("a", "b"), List.of("c"));
        assertThat(rest.getInteger("examined")).isEqualTo(2);
        assertThat(rest.getString("next")).isNull();
        assertThat(asKey(account.newKey("writer", "publish:g/q"), "GET", QUEUE + "/scheduled?text=x", "")
                        .statusCode())
                .isEqualTo(403);
        assertThatThrownBy(() -> account.admin("GET", QUEUE + "/scheduled?text=x", ""))
                .hasMessageContaining("operators cannot search");
    }

    private JsonObject search(String query) {
        return Eventually.gets(() -> {
            HttpResponse<String> page = asKey(account.key(), "GET", QUEUE + "/scheduled?" + query, "");
            return page.statusCode() == 200 ? new JsonObject(page.body()) : null;
        });
    }

    @Test
    void aListCountsTowardsTheDeliveryRate() throws Exception {
        tenant.deferBothKinds();
        tenant.admin("PATCH", "", "{'limits':{'deliver.bytesPerSecond':{'rate':1,'burst':1}}}");
        Eventually.gets(
                () -> asKey(account.key(), "GET", QUEUE + "/scheduled", "").statusCode() == 429);
        assertThat(ids(account.admin("GET", QUEUE + "/scheduled", ""))).hasSize(2);
    }

    @Test
    void theFirstDecisionWinsAndIsAudited() throws Exception {
        tenant.defer(Deferral.afterDelay(ODD_ID, HOUR_MS));
        tenant.defer(Deferral.afterDelay("due", 0));
        tenant.defer(Deferral.prepared(ODD_ID, "shop", HOUR_MS));
        tenant.defer(Deferral.prepared("bad", "shop", HOUR_MS));
        String writer = account.newKey("writer", "publish:g/q");
        String manager = account.newKey("manager", "manage:g/q");
        String stranger = account.newKey("stranger", "consume:*/*", "publish:g/other");

        assertThat(decide(stranger, "/scheduled/cancel", ODD_ID))
                .startsWith("403")
                .contains("publish:g/q");
        assertThat(decide(writer, "/scheduled/cancel", ODD_ID))
                .startsWith("200")
                .contains("cancelled", ODD_ID);
        assertThat(decide(writer, "/scheduled/cancel", "bad")).startsWith("404");
        assertThat(decide(writer, "/scheduled/cancel", "a\nb"))
                .startsWith("400")
                .contains("control character");
        assertThat(decide(manager, "/prepared/commit", ODD_ID))
                .startsWith("200")
                .contains("committed");
        assertThat(decide(manager, "/prepared/commit", ODD_ID)).startsWith("200");
        assertThat(decide(manager, "/prepared/roll-back", ODD_ID))
                .startsWith("409")
                .contains("already committed");
        assertThat(tenant.admin("POST", QUEUE + "/prepared/roll-back", "{'id':'bad'}")
                        .getString("outcome"))
                .isEqualTo("rolled-back");
        assertThat(decide(writer, "/prepared/commit", "bad")).startsWith("409").contains("already rolled back");
        Eventually.gets(() -> tenant.admin("GET", QUEUE, "").getLong("depth") == 2);
        assertThat(decide(writer, "/scheduled/cancel", "due")).startsWith("409").contains("already due");
        Eventually.passes(() -> assertThat(tenant.admin("GET", "/audit", "").encode())
                .contains("cancel scheduled message", "commit prepared message", "roll back prepared message", ODD_ID)
                .doesNotContain("'due'"));
    }

    @Test
    void previewsAndGuardsCountThem() {
        tenant.deferBothKinds();
        assertThat(tenant.admin("POST", QUEUE + "/purge?dryRun=true", "").encode())
                .contains("drops 2 messages", "includes 2 scheduled messages", "leaves 1 prepared message");
        for (String path : List.of(QUEUE + "?", QUEUE + "?purge=true&", "/groups/g?", "/groups/g?purge=true&")) {
            assertThat(tenant.admin("DELETE", path + "dryRun=true", "").encode())
                    .contains("with 3 messages", "includes 2 scheduled messages", "includes 1 prepared message");
        }
        assertThat(tenant.admin("DELETE", "?dryRun=true", "").encode()).contains("with 3 messages");
        assertThat(tenant.admin("POST", "/groups/g~0/queues/q/purge?dryRun=true", "")
                        .encode())
                .contains("drops 0 messages")
                .doesNotContain("scheduled");
        tenant.admin("POST", "/groups/g~0/queues/q/purge", "");
        assertThat(tenant.admin("GET", QUEUE, "").getLong("scheduled")).isEqualTo(2);

        tenant.admin("POST", QUEUE + "/purge", "");
        assertThat(tenant.lists()).extracting(DeferredAdminIT::ids).containsExactly(List.of(), List.of("p"));
        for (String guard : List.of("keepMessages", "safe")) {
            assertThatThrownBy(() -> account.admin("DELETE", QUEUE + "?" + guard + "=true", ""))
                    .hasMessageContainingAll("409", "1 message");
        }
        JsonObject deleted = tenant.admin("DELETE", "", "");
        assertThat(deleted.encode()).contains("\"messages\":1").doesNotContain("\"bytes\":0");
    }

    @Test
    void aChangeToAStateQueueCountsThemAndNeedsForce() throws Exception {
        String plain = "/groups/g/queues/plain";
        tenant.admin("PUT", plain, "{}");
        for (Deferral each : List.of(Deferral.afterDelay("s", HOUR_MS), Deferral.prepared("p", "shop", HOUR_MS))) {
            Eventually.gets(() ->
                    tenant.publisher().defer("plain", Message.of(""), each).join());
        }
        String warning = "has 2 scheduled or prepared messages; those without a message key are dropped";
        String state = JsonObject.of("form", "state").encode();
        assertThat(account.admin("PUT", plain + "?dryRun=true&force=true", state)
                        .encode())
                .contains(warning);
        assertThatThrownBy(() -> account.admin("PUT", plain, state)).hasMessageContainingAll("409", warning);
    }

    @Test
    void theySurviveAnUndeletionAndAMerge() {
        tenant.deferBothKinds();
        List<JsonObject> before = tenant.lists();
        for (String path : List.of(QUEUE, "/groups/g")) {
            tenant.admin("DELETE", path, "");
            assertThat(tenant.admin("GET", "/deleted", "").encode()).contains("\"messages\":3");
            tenant.admin("POST", path + "/undelete", "");
            assertThat(tenant.lists()).isEqualTo(before);
        }
        tenant.admin("DELETE", QUEUE, "");
        tenant.admin("PUT", QUEUE, "{'partitions':2}");
        tenant.reopenPublisher();
        tenant.defer(Deferral.afterDelay("s1", HOUR_MS));
        JsonObject merge =
                tenant.admin("POST", QUEUE + "/undelete?merge=true", "").getJsonObject("merge");
        assertThat(merge.getMap()).containsEntry("left", 1).containsEntry("delayed", 1);
        assertThat(tenant.lists()).extracting(DeferredAdminIT::ids).containsExactly(List.of("s1", "s2"), List.of("p"));
        assertThat(ids(tenant.admin("GET", "/groups/g/queues/amq.merging.q/scheduled", "")))
                .containsExactly("s1");
        tenant.assertCommitDelivers();
    }

    @Test
    void theyCountTowardsTheStorageQuota() {
        Message large = Message.of(new byte[10_000]);
        tenant.publisher().defer("q", large, Deferral.afterDelay("s", HOUR_MS)).join();
        tenant.publisher()
                .defer("q", large, Deferral.prepared("p", "shop", HOUR_MS))
                .join();
        Eventually.gets(() -> tenant.admin("GET", "/usage", "")
                        .getJsonObject("usage")
                        .getJsonObject("storageBytes")
                        .getLong("used")
                > 20_000);
        tenant.admin("PATCH", "", "{'limits':{'storageBytes':15000}}");
        Eventually.gets(() -> tenant.publisher()
                .defer("q", Message.of(""), Deferral.afterDelay("probe", HOUR_MS))
                .handle((id, failure) -> failure != null && failure.getMessage().contains("storageBytes"))
                .join());

        tenant.admin("POST", QUEUE + "/prepared/roll-back", "{'id':'p'}");
        tenant.defer(Deferral.afterDelay("fits", HOUR_MS));
    }
}
