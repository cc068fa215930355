package io.sluice.pulsartests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.PulsarClient;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The calls of Pulsar's admin API that a node serves. Each test has a tenant of its own. */
@ExtendWith(SluiceExtension.class)
@Execution(ExecutionMode.CONCURRENT)
final class AdminRoutesIT {
    private static final String TOPICS = AdminCalls.TOPICS;
    private static final String PREFIX = "persistent://public/default/";

    private final String tenant = "admin" + Long.toHexString(new Random().nextLong());
    private LocalCluster cluster;
    private PulsarAccess access;
    private AdminCalls admin;

    @BeforeEach
    void makeTenant(LocalCluster shared) throws IOException {
        cluster = shared;
        access = PulsarAccess.make(cluster, tenant);
        admin = as(access);
    }

    private AdminCalls as(PulsarAccess login) {
        return AdminCalls.of(cluster, "Bearer " + login.token());
    }

    private static List<String> list(AdminCalls caller, String path) throws Exception {
        HttpResponse<String> response = caller.call("GET", path, "");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new JsonArray(response.body()).stream().map(String::valueOf).toList();
    }

    private int partitionsOf(String topic) throws Exception {
        return new JsonObject(admin.call("GET", TOPICS + "/" + topic + "/partitions", "")
                        .body())
                .getInteger("partitions");
    }

    private void create(String path, String body) throws Exception {
        assertThat(admin.status("PUT", path, body)).as(path).isEqualTo(204);
    }

    private static void assertRefused(HttpResponse<String> response, int status, String reason) {
        assertThat(response.statusCode())
                .as("%s: %s", response.request(), response.body())
                .isEqualTo(status);
        assertThat(new JsonObject(response.body()).getString("reason")).contains(reason);
    }

    @Test
    void reportsThePoliciesOfANewNamespaceAndTheParametersWithoutEffect() throws Exception {
        create("namespaces/shop/us", "{\"message_ttl_in_seconds\": 60, \"bundles\": {\"numBundles\": 4}}");
        list(admin, TOPICS + "?bundle=0x00000000_0x80000000&includeSystemTopic=false");

        assertThat(cluster.node(0).admin("GET", "/v1/tenants/" + tenant + "/events?kind=setting-ignored", ""))
                .contains("'message_ttl_in_seconds' has no effect", "shop.us", "'bundle' has no effect")
                .doesNotContain("'bundles'", "includeSystemTopic");
    }

    private JsonObject sluice(String method, String path) throws IOException {
        return new JsonObject(
                cluster.node(0).admin(method, "/v1/tenants/" + tenant + "/groups/pulsar/queues/" + path, ""));
    }

    @Test
    void policiesAreOptionsOfTheStreamInAnyOrder() throws Exception {
        String topic = TOPICS + "/rates";
        create(topic, "");
        assertRefused(
                admin.call("POST", topic + "/retention", "{\"retentionTimeInMinutes\": 5}"), 412, "InMB is missing");
        admin.call("POST", topic + "/retention", "{\"retentionTimeInMinutes\": 5, \"retentionSizeInMB\": 64}");
        admin.call("POST", topic + "/messageTTL?messageTTL=60", "");
        assertThat(sluice("GET", "rates").getMap())
                .containsAllEntriesOf(Map.of("maxAgeMs", 300_000, "maxBytes", 64 << 20, "ttlMs", 60_000))
                .doesNotContainEntry("evictAcked", true);

        admin.call("POST", topic + "/compactionThreshold", "1000");
        admin.call("DELETE", topic + "/compactionThreshold", "");
        assertThat(sluice("GET", "rates").getMap())
                .containsAllEntriesOf(Map.of("compact", true, "keepUnacked", true, "compactionLagMs", 300_000))
                .containsEntry("maxBytes", 0)
                .doesNotContainEntry("maxAgeMs", 300_000);
        assertThat(admin.call("GET", topic + "/retention", "").body()).contains(":64");
        assertThat(cluster.node(0).admin("GET", "/v1/tenants/" + tenant + "/events?kind=setting-ignored", ""))
                .contains("retentionSizeInMB with compaction", "no compactionThreshold after a compaction");
    }

    @Test
    void skippingAllMessagesReportsTheDelayedOnesThatStay() throws Exception {
        create(TOPICS + "/reminders/subscription/s", "");
        try (PulsarClient client = access.client().build()) {
            client.newProducer()
                    .topic("reminders")
                    .create()
                    .newMessage()
                    .deliverAfter(1, TimeUnit.HOURS)
                    .send();
        }
        assertThat(list(admin, "namespaces/public/default/topics")).containsExactly(PREFIX + "reminders");

        Eventually.passes(() -> {
            assertThat(admin.status("POST", TOPICS + "/reminders/subscription/s/skip_all", ""))
                    .isEqualTo(204);
            assertThat(cluster.node(0).admin("GET", "/v1/tenants/" + tenant + "/events?kind=setting-ignored", ""))
                    .contains("skipAllMessages beside delayed messages");
        });
    }

    @Test
    void deletionsNeedManageAndCanBeUndone() throws Exception {
        String topic = TOPICS + "/bills";
        AdminCalls reader = as(PulsarAccess.addKey(cluster, tenant, "reader", "consume:pulsar/bills"));
        create(topic + "/partitions", "2");
        assertThat(reader.status("PUT", topic + "/subscription/audit", "")).isEqualTo(204);
        for (String call : List.of(
                "DELETE /partitions",
                "DELETE /subscription/audit",
                "POST /subscription/audit/skip_all",
                "POST /subscription/audit/resetcursor/1",
                "DELETE /retention",
                "PUT /compaction")) {
            String[] words = call.split(" ", -1);
            assertRefused(reader.call(words[0], topic + words[1], ""), 403, "permission to manage");
        }
        assertRefused(reader.call("GET", TOPICS + "/other/stats", ""), 403, "permission");

        assertThat(admin.status("DELETE", topic + "/subscription/audit", "")).isEqualTo(204);
        assertThat(list(reader, topic + "/subscriptions")).isEmpty();
        sluice("POST", "bills/subscriptions/audit/undelete");
        assertRefused(admin.call("DELETE", topic, ""), 409, "delete it as a partitioned topic");
        assertThat(admin.status("DELETE", topic + "/partitions", "")).isEqualTo(204);
        assertThat(list(admin, TOPICS)).isEmpty();
        sluice("POST", "bills/undelete");
        assertThat(list(reader, topic + "/subscriptions")).containsExactly("audit");
    }

    @Test
    void createsListsAndGrowsTopics() throws Exception {
        assertThat(list(admin, TOPICS)).isEmpty();
        create(TOPICS + "/Plain%3A1", "");
        create(TOPICS + "/single/partitions", "1");
        create(TOPICS + "/wide/partitions", "{\"partitions\": 2}");
        create("namespaces/shop/eu", "");
        create("persistent/shop/eu/orders", "");
        assertThat(admin.status("POST", TOPICS + "/wide/partitions?force=false", "3"))
                .isEqualTo(204);

        assertThat(list(admin, TOPICS))
                .map(name -> name.replace(PREFIX, ""))
                .containsExactly(
                        "Plain:1", "single-partition-0", "wide-partition-0", "wide-partition-1", "wide-partition-2");
        assertThat(list(admin, TOPICS + "/partitioned")).containsExactly(PREFIX + "single", PREFIX + "wide");
        assertThat(list(admin, "persistent/shop/eu")).containsExactly("persistent://shop/eu/orders");
        assertThat(list(admin, "non-persistent/public/default")).isEmpty();
        assertThat(List.of(partitionsOf("Plain%3A1"), partitionsOf("single"), partitionsOf("wide")))
                .containsExactly(0, 1, 3);
    }

    @Test
    void refusesWrongInputAndChangesNothing() throws Exception {
        create(TOPICS + "/plain", "");
        create(TOPICS + "/wide/partitions", "2");

        for (String count : List.of("", "0", "-1", "2.5", "\"2\"", "{", "{}", "null", "100000", "9".repeat(30))) {
            assertRefused(admin.call("PUT", TOPICS + "/new/partitions", count), 412, "number of partitions");
        }
        assertRefused(admin.call("PUT", TOPICS + "/new-partition-0", ""), 412, "leave out its suffix");
        assertRefused(admin.call("PUT", TOPICS + "/new%00", ""), 412, "control characters");
        assertRefused(admin.call("PUT", TOPICS + "/" + "n".repeat(2_000), ""), 412, "bytes");
        assertRefused(admin.call("PUT", TOPICS + "/wide/partitions", "3"), 409, "exists already");
        assertRefused(admin.call("POST", TOPICS + "/plain/partitions", "3"), 409, "has no partitions");
        assertRefused(admin.call("POST", TOPICS + "/wide/partitions", "1"), 422, "ask for more");
        assertRefused(admin.call("POST", TOPICS + "/new/partitions", "3"), 404, "create it");
        assertThat(admin.status("PUT", TOPICS + "/new/partitions", " ".repeat(20_000) + "2"))
                .isEqualTo(413);

        assertThat(list(admin, TOPICS))
                .containsExactly(PREFIX + "plain", PREFIX + "wide-partition-0", PREFIX + "wide-partition-1");
    }

    @Test
    void needsALoginAndShowsOnlyItsOwnTopics() throws Exception {
        create(TOPICS + "/orders/partitions", "2");
        create(TOPICS + "/secret", "");
        String basic =
                "Basic " + Base64.getEncoder().encodeToString(access.token().getBytes(UTF_8));
        AdminCalls writer = as(PulsarAccess.addKey(cluster, tenant, "writer", "publish:pulsar/orders"));

        assertRefused(AdminCalls.of(cluster, "").call("GET", TOPICS, ""), 401, "TENANT:KEY");
        assertRefused(AdminCalls.of(cluster, "Bearer no-tenant").call("GET", TOPICS, ""), 401, "TENANT:KEY");
        assertRefused(AdminCalls.of(cluster, "Bearer " + tenant + ":wrong").call("GET", TOPICS, ""), 401, "key");
        assertThat(list(AdminCalls.of(cluster, basic), TOPICS)).hasSize(3);
        assertThat(list(as(PulsarAccess.make(cluster, tenant + "-b")), TOPICS)).isEmpty();
        assertThat(list(writer, TOPICS)).containsExactly(PREFIX + "orders-partition-0", PREFIX + "orders-partition-1");
        assertRefused(writer.call("GET", TOPICS + "/secret/partitions", ""), 403, "pulsar/secret");
        assertRefused(writer.call("GET", TOPICS + "/missing/partitions", ""), 403, "pulsar/missing");
        assertRefused(writer.call("PUT", TOPICS + "/new", ""), 403, "manage pulsar/new");
        assertRefused(writer.call("POST", TOPICS + "/orders/partitions", "3"), 403, "manage pulsar/orders");
        assertRefused(writer.call("PUT", "namespaces/shop/eu", ""), 403, "");
        assertThat(partitionsOf("orders")).isEqualTo(2);
    }

    @Test
    void namesSluicesAdminApiForOtherCalls() throws Exception {
        create(TOPICS + "/orders", "");

        for (String call : List.of(
                "GET clusters",
                "GET tenants/public",
                "GET " + TOPICS + "/orders",
                "GET " + TOPICS + "/orders/internalStats",
                "POST namespaces/public/default/deduplication",
                "PUT non-persistent/public/default/orders",
                "GET schemas/public/default/orders/schema",
                "DELETE namespaces/public/default",
                "POST " + TOPICS + "/orders/terminate")) {
            String[] words = call.split(" ", -1);
            assertRefused(admin.call(words[0], words[1], ""), 501, "use Sluice's own");
        }
        assertThat(list(admin, TOPICS)).containsExactly(PREFIX + "orders");
    }
}
