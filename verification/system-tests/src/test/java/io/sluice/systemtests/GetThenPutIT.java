package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.nodes.EmbeddedNodes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** What a GET returns can be edited and PUT back, at each path of {@code openapi.yaml} that has both. */
@Timeout(180)
class GetThenPutIT {
    private static final String ACME = "/v1/tenants/acme";
    private static final String QUEUES = ACME + "/groups/orders/queues/";
    private static final String TENANT = """
            {'plan': 'gold', 'displayName': 'Acme', 'owner': 'shop', 'weight': 3,
             'limits': {'storageBytes': 50000000000, 'connections': 'unlimited', 'publish.bytesPerSecond': 900000},
             'limitRules': [
               {'scope': 'key:app', 'limit': 'publish.messagesPerSecond', 'value': 7, 'byTenant': true},
               {'scope': 'queue:orders/gone', 'limit': 'publish.messagesPerSecond', 'value': 8, 'dormant': true},
               {'scope': 'tenant', 'limit': 'queues', 'value': 90, 'until': '2999-01-31T18:00:00.5+01:00'}],
             'groups': [
               {'name': 'orders', 'queues': [
                 {'name': 'work', 'deadLetterQueue': 'dead', 'fairBy': 'key', 'labels': {'keys': 'a'}},
                 {'name': 'dead'}, {'name': 'parts', 'partitions': 2}, {'name': 'state', 'form': 'state'},
                 {'name': 'stream', 'form': 'stream', 'compact': true},
                 {'name': 'topic', 'form': 'topic', 'subscriptions': {'big': '#'}, 'selectors': {'big': 'n > 1'}}]},
               {'name': 'live', 'form': 'transient', 'queues': [{'name': 'ping'}]}],
             'keys': [{'name': 'app', 'permissions': ['publish:*/*']}]}""";
    private static final List<Edit> EDITS = List.of(
            new Edit(ACME, "weight", 4),
            new Edit(ACME + "/definition", "owner", "billing"),
            new Edit(ACME + "/groups/orders", "form", "topic"),
            new Edit(ACME + "/groups/live", "form", "work"),
            new Edit(QUEUES + "work", "maxDeliveries", 9),
            new Edit(QUEUES + "parts", "maxBytes", 5_000_000_000L),
            new Edit(QUEUES + "state", "maxMessages", 77),
            new Edit(QUEUES + "stream", "maxAgeMs", 5_000_000_000L),
            new Edit(QUEUES + "topic", "paused", true),
            new Edit("/v1/plans/gold", "limits", JsonObject.of("queues", 99, "groups", 9)),
            new Edit("/v1/identity", "origins", JsonArray.of("http://127.0.0.1:2")),
            new Edit(ACME + "/logins", "revoked", JsonArray.of("sub=ann", "sub=bob")),
            new Edit("/v1/tenants/alone/placement", "pinned", true),
            new Edit("/v1/encryption", "enabled", true));
    /** These are only sent back as they are. */
    private static final List<String> OTHERS = List.of(
            ACME + "/placement",
            ACME + "/definition?full=true",
            "/v1/tenants/alone/definition?full=true",
            "/v1/plans/standard",
            "/v1/plans/unlimited");

    @RegisterExtension
    final EmbeddedNodes sluice = new EmbeddedNodes(1, "--log-shards", "3");

    private final TestNode node = new TestNode(sluice);

    private record Edit(String path, String field, Object value) {}

    private JsonObject send(String method, String path, String body) throws IOException {
        return new JsonObject(node.local().admin(method, path, body.replace('\'', '"')));
    }

    private JsonObject get(String path) throws IOException {
        return send("GET", path, "");
    }

    private JsonObject put(String path, JsonObject body) throws IOException {
        return new JsonObject(node.local().admin("PUT", path.replace("?full=true", ""), body.encode()));
    }

    private void onboard() throws IOException {
        send("PUT", "/v1/plans/gold", "{'limits': {'queues': 100, 'groups': 9}}");
        send("PUT", "/v1/tenants/alone", "{}");
        send("PUT", "/v1/tenants/alone/placement", "{'role': 'dedicated'}");
        send("PUT", ACME, TENANT);
        send("PUT", ACME + "/protection", "{'protected': true}");
        send("POST", ACME + "/keys", "{'name': 'sqs', 'permissions': ['consume:*/*'], 'signing': {'group': 'live'}}");
        send("POST", ACME + "/keys", "{'name': 'look', 'permissions': ['consume:*/*'], 'expiry': {'afterMs': 900000}}");
        send("POST", ACME + "/keys/app/rotate", "{}");
        send("POST", ACME + "/logins/revoke", "{'claim': 'sub=ann'}");
        send("PUT", "/v1/identity", "{'origins': ['http://127.0.0.1:1']}");
        TestNode.awaitInForce(node.local(), "acme");
        send("POST", ACME + "/groups/orders/policies", "{'name':'p','pattern':'^work','definition':{'message-ttl':5}}");
        // The groups are apart, and a request for the role `general` would gather them.
        int dedicated = get("/v1/tenants/alone/placement").getInteger("shard");
        int home = get(ACME + "/groups/orders").getInteger("shard");
        TestNode.move(node.local(), "acme", "live", 3 - dedicated - home);
        TestNode.awaitInForce(node.local(), "alone");
    }

    private Map<String, JsonObject> everything() throws IOException {
        List<String> paths = new ArrayList<>(OTHERS);
        EDITS.forEach(edit -> paths.add(edit.path()));
        Map<String, JsonObject> views = new TreeMap<>();
        for (String path : paths) {
            views.put(path, get(path));
        }
        return views;
    }

    @Test
    void everyPathWithGetAndPutIsTried() throws IOException {
        String yaml = node.local().admin("GET", "/v1/openapi.yaml", "");
        Map<?, ?> description = (Map<?, ?>) new Load(LoadSettings.builder().build()).loadFromString(yaml);
        List<String> templates = new ArrayList<>();
        ((Map<?, ?>) description.get("paths")).forEach((path, methods) -> {
            if (((Map<?, ?>) methods).keySet().containsAll(List.of("get", "put"))) {
                templates.add(path.toString().replaceAll("\\{\\w+}", "[^/]+"));
            }
        });
        assertThat(templates)
                .isNotEmpty()
                .allSatisfy(template -> assertThat(EDITS)
                        .as("add an edit for " + template)
                        .anyMatch(edit -> edit.path().matches(template)));
    }

    @Test
    void aRoundTripChangesNothingAndAMisspeltFieldIsRefused() throws IOException {
        onboard();
        Map<String, JsonObject> before = everything();
        for (Map.Entry<String, JsonObject> each : before.entrySet()) {
            JsonObject answer = put(each.getKey(), each.getValue());
            assertThat(answer.getJsonArray("changes")).as(each.getKey()).isEmpty();
            assertThat(answer.getValue("warnings")).as(each.getKey()).isNull();
            for (String field : each.getValue().fieldNames()) {
                JsonObject misspelt =
                        each.getValue().copy().put(field + "x", each.getValue().getValue(field));
                assertThatThrownBy(() -> put(each.getKey(), misspelt))
                        .hasMessageContaining("there is no field '" + field + "x'");
            }
        }
        assertThat(everything()).isEqualTo(before);
    }

    @Test
    void anEditChangesItsFieldAndNoOther() throws IOException {
        onboard();
        for (Edit edit : EDITS) {
            JsonObject wanted = get(edit.path()).put(edit.field(), edit.value());
            put(edit.path(), wanted);
            TestNode.awaitInForce(node.local(), edit.path().contains("alone") ? "alone" : "acme");
            JsonObject after = get(edit.path());
            for (String follows : List.of("changed", "clusterKeys", "warnings")) {
                wanted.remove(follows);
                after.remove(follows);
            }
            assertThat(after).as(edit.path()).isEqualTo(wanted);
        }
    }

    @Test
    void onlyAnEmptyListRemovesRulesOrRevocationsAndNullIsLeftOut() throws IOException {
        onboard();
        Map<String, JsonObject> before = everything();
        send("PUT", ACME, "{'limitRules': null, 'keys': null, 'groups': [{'name': 'orders', 'queues': null}]}");
        send("PUT", QUEUES + "topic", "{'subscriptions': null, 'selectors': null, 'labels': null}");
        send("PUT", ACME + "/logins", "{}");
        assertThat(everything()).isEqualTo(before);

        JsonObject emptied = send("PUT", ACME, "{'limitRules': [], 'limits': {'connections': null}}");
        assertThat(emptied.getJsonArray("limitRules")).as("the temporary rule").hasSize(1);
        assertThat(emptied.getJsonObject("limits").fieldNames()).doesNotContain("connections");
        assertThat(send("PUT", QUEUES + "work", "{'labels': {'keys': null}}").getValue("labels"))
                .isNull();
    }

    @Test
    void anEditThatCannotTakeEffectIsRefusedOrWarnedOf() throws IOException {
        onboard();
        JsonObject view = get(ACME).put("suspended", true).put("protected", false);
        send("DELETE", ACME + "/keys/look", "");
        JsonObject answer = put(ACME, view);
        assertThat(answer.getJsonArray("changes")).isEmpty();
        assertThat(answer.getJsonArray("warnings").encode())
                .contains("'suspended' has no effect", "'protected' has no effect", "key look is not created");

        view.getJsonArray("groups")
                .getJsonObject(0)
                .getJsonArray("queues")
                .getJsonObject(0)
                .put("ttlms", 1);
        assertThatThrownBy(() -> put(ACME, view)).hasMessageContaining("did you mean 'groups[0].queues[0].ttlMs'");
        assertThatThrownBy(() -> send("PUT", QUEUES + "work", "{'overflow': 'rejcet'}"))
                .hasMessageContaining("'overflow' is not allowed");
        assertThatThrownBy(() -> send("PUT", ACME + "/definition", "{'limitRules': []}"))
                .hasMessageContaining("PATCH …/limit-rules");
        String placement = "/v1/tenants/alone/placement";
        assertThatThrownBy(() -> put(placement, get(placement).put("nodes", JsonArray.of("other"))))
                .hasMessageContaining("'pinned' true");
        assertThat(put(placement, get(placement).put("role", "general")).getString("role"))
                .isEqualTo("general");
    }
}
