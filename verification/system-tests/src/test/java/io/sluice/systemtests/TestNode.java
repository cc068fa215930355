package io.sluice.systemtests;

import io.sluice.client.ClientListener;
import io.sluice.client.ClientOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A node, and what tests ask of it. */
final class TestNode implements AutoCloseable {
    /** Flags that let segments and snapshots come and go while a test watches; messages up to about 200 kB fit. */
    private static final String[] SMALL_LOG = {
        "--gateway-max-frame-bytes", "256KB",
        "--log-max-entry-bytes", "512KB",
        "--log-segment-bytes", "2MB",
        "--log-snapshot-log-bytes", "4MB"
    };

    private final Supplier<LocalCluster> nodes;

    TestNode(SluiceExtension sluice) {
        this(sluice::cluster);
    }

    TestNode(EmbeddedNodes sluice) {
        this(sluice::cluster);
    }

    private TestNode(Supplier<LocalCluster> nodes) {
        this.nodes = nodes;
    }

    /** In this JVM, on a data folder that the test prepares or looks at. */
    static TestNode start(Path data, String... flags) throws IOException {
        LocalCluster started = TestCluster.start(1, data, flags);
        return new TestNode(() -> started);
    }

    /** In a child JVM: for a heap or file locks of its own. */
    static TestNode fork(Path data, String... flags) throws IOException {
        return new TestNode(TestCluster.start(TestCluster.spec(1, data, flags))::local);
    }

    static String[] smallLog(String... more) {
        List<String> flags = new ArrayList<>(List.of(SMALL_LOG));
        flags.addAll(List.of(more));
        return flags.toArray(String[]::new);
    }

    LocalNode local() {
        return nodes.get().node(0);
    }

    /** In order; the exit code. */
    int restart() throws IOException {
        int code = nodes.get().stop(0);
        nodes.get().start(0);
        return code;
    }

    void killAndRestart() throws IOException {
        nodes.get().kill(0);
        nodes.get().start(0);
    }

    /**
     * Makes a tenant with the plan {@code unlimited}, the queues as {@code group/queue}, and a key for all of them,
     * which is returned.
     */
    String onboard(String tenant, JsonObject limits, String... queues) throws IOException {
        return onboard(local(), tenant, limits, queues);
    }

    /** The same through any node. */
    static String onboard(LocalNode node, String tenant, JsonObject limits, String... queues) throws IOException {
        JsonObject groups = new JsonObject();
        for (String queue : queues) {
            String[] parts = queue.split("/");
            if (!groups.containsKey(parts[0])) {
                groups.put(parts[0], new JsonArray());
            }
            groups.getJsonArray(parts[0]).add(new JsonObject().put("name", parts[1]));
        }
        JsonArray definitions = new JsonArray();
        groups.forEach(group -> definitions.add(
                new JsonObject().put("name", group.getKey()).put("form", "work").put("queues", group.getValue())));
        JsonObject body = new JsonObject()
                .put("displayName", tenant)
                .put("plan", "unlimited")
                .put("limits", limits)
                .put("groups", definitions)
                .put("keys", new JsonArray().add(key("app")));
        return putTenant(node, tenant, body);
    }

    private static String putTenant(LocalNode node, String tenant, JsonObject body) {
        String path = "/v1/tenants/" + tenant;
        AtomicInteger attemptCount = new AtomicInteger();
        JsonObject answer = new JsonObject(Eventually.answered(() -> {
            attemptCount.incrementAndGet();
            return node.admin("PUT", path, body.encode());
        }));
        boolean repeated = attemptCount.get() > 1;
        if (repeated || isPending(answer)) {
            awaitInForce(node, tenant);
        }
        String key = answer.getJsonArray("keys").getJsonObject(0).getString("key");
        // An attempt that got 503 may have made the key, and a secret is shown only once.
        return key == null && repeated
                ? admin(node, "POST", path + "/keys/app/rotate", "{\"oldValidMs\":0}")
                        .getString("key")
                : key;
    }

    private static boolean isPending(JsonObject answer) {
        return "pending".equals(answer.getString("status"));
    }

    /** Outlasts an election. Only for requests that may be sent twice. */
    static JsonObject admin(LocalNode node, String method, String path, String body) {
        return new JsonObject(Eventually.answered(() -> node.admin(method, path, body)));
    }

    /** Returns when the group is in the shard and nothing of it is left in another. Outlasts an election. */
    static void move(LocalNode node, String tenant, String group, int shard) {
        String path = "/v1/tenants/" + tenant + "/groups/" + group;
        awaitInForce(node, tenant);
        Eventually.answered(() -> requestMove(node, path, shard));
        Eventually.holds(
                () -> admin(node, "GET", path, "").getInteger("shard") == shard,
                () -> path + " does not get to shard " + shard);
        awaitInForce(node, tenant);
    }

    private static String requestMove(LocalNode node, String groupPath, int shard) throws IOException {
        try {
            return node.admin(
                    "POST", groupPath + "/move", JsonObject.of("shard", shard).encode());
        } catch (IOException refused) {
            String why = String.valueOf(refused.getMessage());
            // An attempt that got 503 may have begun the move.
            if (why.contains("is being moved") || why.contains("is in shard " + shard + " already")) {
                return why;
            }
            if (why.contains("the move was called off")) {
                throw new AssertionError(why, refused);
            }
            throw refused;
        }
    }

    /** Waits until no change of the tenant is pending. A node answers 202 to a change that takes some seconds. */
    static void awaitInForce(LocalNode node, String tenant) {
        Eventually.holds(
                () -> new JsonObject(node.admin("GET", "/v1/pending?tenant=" + tenant, "")).getInteger("count") == 0,
                () -> "a change of " + tenant + " stays pending");
    }

    private static JsonObject key(String name) {
        return new JsonObject()
                .put("name", name)
                .put("permissions", new JsonArray().add("publish:*/*").add("consume:*/*"));
    }

    /** Makes a queue or changes its options. */
    void define(String tenant, String queue, JsonObject options) throws IOException {
        if (isPending(admin(local(), "PUT", path(tenant, queue), options.encode()))) {
            awaitInForce(local(), tenant);
        }
    }

    /** Definition and figures of a queue. */
    JsonObject queue(String tenant, String queue) throws IOException {
        return admin(local(), "GET", path(tenant, queue), "");
    }

    static String path(String tenant, String queue) {
        String[] parts = queue.split("/");
        return "/v1/tenants/" + tenant + "/groups/" + parts[0] + "/queues/" + parts[1];
    }

    /** Waits until a queue holds nothing, checked out or not. */
    void awaitEmpty(String tenant, String queue) {
        awaitHeld(tenant, queue, 0);
    }

    /** Waits until a queue holds so many messages, checked out or not. */
    void awaitHeld(String tenant, String queue, long count) {
        Eventually.holds(
                () -> held(queue(tenant, queue)) == count,
                () -> tenant + ": " + queue + " does not come to hold " + count + " messages");
    }

    static long held(JsonObject queue) {
        return queue.getLong("depth") + queue.getLong("unacked");
    }

    SluiceClient connect(String tenant, String key) {
        return connect(tenant, key, ClientListener.NONE);
    }

    SluiceClient connect(String tenant, String key, ClientListener listener) {
        return SluiceClient.connect(ClientOptions.builder()
                .seeds(local().tcp())
                .tenant(tenant)
                .key(key)
                .listener(listener)
                .connectTimeoutMs(30_000)
                .build());
    }

    @Override
    public void close() {
        nodes.get().close();
    }
}
