package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.Publisher;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Scheduled and prepared messages in the admin API, and through the life of their queue. */
@ExtendWith(SharedNodes.class)
@Timeout(300)
class DeferredAdminIT {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String QUEUE = "/groups/g/queues/q";
    private static final String ODD_ID = "a/b 50% ü?#'";
    private static final long HOUR_MS = 3_600_000;

    private Account account;
    private SluiceClient client;
    private Publisher publisher;

    @BeforeEach
    void define(Account fresh) {
        account = fresh;
        admin("PUT", "/groups/g", "{'queues':[{'name':'q','partitions':2}]}");
        client = account.connect();
        publisher = Eventually.gets(() -> client.publisher("g"));
    }

    private JsonObject admin(String method, String path, String body) {
        return Eventually.gets(() -> account.admin(method, path, body.replace('\'', '"')));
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

    private void defer(Deferral deferral) {
        Eventually.gets(() -> publisher
                .defer("q", Message.of("body of " + deferral.id()).withHeader("h", "v"), deferral)
                .join());
    }

    /** Two scheduled messages, and a prepared one. */
    private void deferBothKinds() {
        defer(Deferral.afterDelay("s1", HOUR_MS));
        defer(Deferral.afterDelay("s2", 2 * HOUR_MS).inPartition(1));
        defer(Deferral.prepared("p", "shop", HOUR_MS).inPartition(1));
    }

    private static List<String> ids(JsonObject page) {
        return page.getJsonArray("messages").stream()
                .map(each -> ((JsonObject) each).getString("id"))
                .toList();
    }

    private List<JsonObject> lists() {
        return List.of(admin("GET", QUEUE + "/scheduled", ""), admin("GET", QUEUE + "/prepared", ""));
    }

    private void assertCommitDelivers() {
        assertThat(Eventually.gets(() -> client.commit("g/q", "p").join())).isEqualTo(DeferralOutcome.COMMITTED);
        ReceivedMessage received =
                Eventually.gets(() -> client.receiver("g/q").receive(1, 1_000).get(0));
        assertThat(received.body()).asString(StandardCharsets.UTF_8).isEqualTo("body of p");
    }

    @Test
    void listsHavePagesAndShowContentOnlyToConsumers() throws Exception {
        deferBothKinds();
        JsonObject first = admin("GET", QUEUE + "/scheduled?limit=1", "");
        assertThat(first.getJsonArray("messages").getJsonObject(0).fieldNames())
                .containsExactlyInAnyOrder("id", "stored", "bytes", "due");
        JsonObject rest = admin("GET", QUEUE + "/scheduled?after=" + first.getString("next"), "");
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

        JsonObject queue = admin("GET", QUEUE, "");
        assertThat(queue.getMap())
                .containsEntry("scheduled", 2)
                .containsEntry("prepared", 1)
                .containsEntry("depth", 0)
                .containsKey("oldestPreparedAgeMs");
        assertThat(admin("GET", "/queues", "").encode()).contains("\"activity\":\"busy\"");
        String labels = "{tenant=\"" + account.name() + "\",queue=\"g/q\"} ";
        assertThat(asKey(account.key(), "GET", "/metrics", "").body())
                .contains(
                        "sluice_queue_scheduled" + labels + 2,
                        "sluice_queue_prepared" + labels + 1,
                        "sluice_queue_parked" + labels + 0,
                        "sluice_queue_oldest_prepared_age_seconds" + labels);
    }

    @Test
    void aListCountsTowardsTheDeliveryRate() throws Exception {
        deferBothKinds();
        admin("PATCH", "", "{'limits':{'deliver.bytesPerSecond':{'rate':1,'burst':1}}}");
        Eventually.gets(
                () -> asKey(account.key(), "GET", QUEUE + "/scheduled", "").statusCode() == 429);
        assertThat(ids(account.admin("GET", QUEUE + "/scheduled", ""))).hasSize(2);
    }

    @Test
    void theFirstDecisionWinsAndIsAudited() throws Exception {
        defer(Deferral.afterDelay(ODD_ID, HOUR_MS));
        defer(Deferral.afterDelay("due", 0));
        defer(Deferral.prepared(ODD_ID, "shop", HOUR_MS));
        defer(Deferral.prepared("bad", "shop", HOUR_MS));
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
        assertThat(admin("POST", QUEUE + "/prepared/roll-back", "{'id':'bad'}").getString("outcome"))
                .isEqualTo("rolled-back");
        assertThat(decide(writer, "/prepared/commit", "bad")).startsWith("409").contains("already rolled back");
        Eventually.gets(() -> admin("GET", QUEUE, "").getLong("depth") == 2);
        assertThat(decide(writer, "/scheduled/cancel", "due")).startsWith("409").contains("already due");
        Eventually.passes(() -> assertThat(admin("GET", "/audit", "").encode())
                .contains("cancel scheduled message", "commit prepared message", "roll back prepared message", ODD_ID)
                .doesNotContain("'due'"));
    }

    @Test
    void previewsAndGuardsCountThem() {
        deferBothKinds();
        assertThat(admin("POST", QUEUE + "/purge?dryRun=true", "").encode())
                .contains("drops 2 messages", "includes 2 scheduled messages", "leaves 1 prepared message");
        for (String path : List.of(QUEUE + "?", QUEUE + "?purge=true&", "/groups/g?", "/groups/g?purge=true&")) {
            assertThat(admin("DELETE", path + "dryRun=true", "").encode())
                    .contains("with 3 messages", "includes 2 scheduled messages", "includes 1 prepared message");
        }
        assertThat(admin("DELETE", "?dryRun=true", "").encode()).contains("with 3 messages");
        assertThat(admin("POST", "/groups/g~0/queues/q/purge?dryRun=true", "").encode())
                .contains("drops 0 messages")
                .doesNotContain("scheduled");
        admin("POST", "/groups/g~0/queues/q/purge", "");
        assertThat(admin("GET", QUEUE, "").getLong("scheduled")).isEqualTo(2);

        admin("POST", QUEUE + "/purge", "");
        assertThat(lists()).extracting(DeferredAdminIT::ids).containsExactly(List.of(), List.of("p"));
        for (String guard : List.of("keepMessages", "safe")) {
            assertThatThrownBy(() -> account.admin("DELETE", QUEUE + "?" + guard + "=true", ""))
                    .hasMessageContainingAll("409", "1 message");
        }
        JsonObject deleted = admin("DELETE", "", "");
        assertThat(deleted.encode()).contains("\"messages\":1").doesNotContain("\"bytes\":0");
    }

    @Test
    void aChangeToAStateQueueCountsThemAndNeedsForce() throws Exception {
        String plain = "/groups/g/queues/plain";
        admin("PUT", plain, "{}");
        for (Deferral each : List.of(Deferral.afterDelay("s", HOUR_MS), Deferral.prepared("p", "shop", HOUR_MS))) {
            Eventually.gets(() -> publisher.defer("plain", Message.of(""), each).join());
        }
        String warning = "has 2 scheduled or prepared messages; those without a key are dropped";
        String state = JsonObject.of("form", "state").encode();
        assertThat(account.admin("PUT", plain + "?dryRun=true&force=true", state)
                        .encode())
                .contains(warning);
        assertThatThrownBy(() -> account.admin("PUT", plain, state)).hasMessageContainingAll("409", warning);
    }

    @Test
    void theySurviveAnUndeletionAndAMerge() {
        deferBothKinds();
        List<JsonObject> before = lists();
        for (String path : List.of(QUEUE, "/groups/g")) {
            admin("DELETE", path, "");
            assertThat(admin("GET", "/deleted", "").encode()).contains("\"messages\":3");
            admin("POST", path + "/undelete", "");
            assertThat(lists()).isEqualTo(before);
        }
        admin("DELETE", QUEUE, "");
        admin("PUT", QUEUE, "{'partitions':2}");
        publisher = Eventually.gets(() -> client.publisher("g"));
        defer(Deferral.afterDelay("s1", HOUR_MS));
        JsonObject merge = admin("POST", QUEUE + "/undelete?merge=true", "").getJsonObject("merge");
        assertThat(merge.getMap()).containsEntry("left", 1).containsEntry("delayed", 1);
        assertThat(lists()).extracting(DeferredAdminIT::ids).containsExactly(List.of("s1", "s2"), List.of("p"));
        assertThat(ids(admin("GET", "/groups/g/queues/amq.merging.q/scheduled", "")))
                .containsExactly("s1");
        assertCommitDelivers();
    }

    @Test
    void theyCountTowardsTheStorageQuota() {
        Message large = Message.of(new byte[10_000]);
        publisher.defer("q", large, Deferral.afterDelay("s", HOUR_MS)).join();
        publisher.defer("q", large, Deferral.prepared("p", "shop", HOUR_MS)).join();
        Eventually.gets(() -> admin("GET", "/usage", "")
                        .getJsonObject("usage")
                        .getJsonObject("storageBytes")
                        .getLong("used")
                > 20_000);
        admin("PATCH", "", "{'limits':{'storageBytes':15000}}");
        Eventually.gets(() -> publisher
                .defer("q", Message.of(""), Deferral.afterDelay("probe", HOUR_MS))
                .handle((id, failure) -> failure != null && failure.getMessage().contains("storageBytes"))
                .join());

        admin("POST", QUEUE + "/prepared/roll-back", "{'id':'p'}");
        defer(Deferral.afterDelay("fits", HOUR_MS));
    }

    @Test
    @InCluster
    void theySurviveAMoveAFailoverAndAnExport() throws Exception {
        deferBothKinds();
        List<JsonObject> before = lists();
        Archives archives = new Archives(account.node());
        int shard = 1 - admin("GET", "/groups/g", "").getInteger("shard");
        Eventually.gets(() -> admin("GET", "/groups/g", "").getInteger("shard") == shard
                || account.admin(
                                "POST",
                                "/groups/g/move",
                                JsonObject.of("shard", shard).encode())
                        .isEmpty());
        Eventually.gets(() -> archives.get("pending?tenant=" + account.name())
                .getJsonArray("pending")
                .isEmpty());
        assertThat(lists()).isEqualTo(before);

        String copy = account.name() + "-copy";
        byte[] archive = archives.export(account.name());
        Eventually.gets(() -> archives.get("tenants?limit=1000").encode().contains(copy)
                || !archives.upload(archive, copy, 201).isEmpty());
        assertThat(Stream.of("/scheduled", "/prepared")
                        .map(list -> Eventually.gets(() -> archives.get("tenants/" + copy + QUEUE + list))))
                .isEqualTo(before);

        account.killLeaderOf("g");
        assertThat(lists()).isEqualTo(before);
        assertThat(admin("POST", QUEUE + "/scheduled/cancel", "{'id':'s1'}").getString("outcome"))
                .isEqualTo("cancelled");
        assertCommitDelivers();
    }
}
