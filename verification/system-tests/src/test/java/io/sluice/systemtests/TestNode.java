package io.sluice.systemtests;

import io.sluice.client.ClientListener;
import io.sluice.client.ClientOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.testkit.SluiceExtension;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A node in a JVM of its own, and what tests ask of it. */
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

    private TestNode(Supplier<LocalCluster> nodes) {
        this.nodes = nodes;
    }

    /** On a data folder that the test prepares or looks at. */
    static TestNode start(Path data, String... flags) throws IOException {
        LocalCluster started = TestCluster.start(1, data, flags);
        return new TestNode(() -> started);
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
        JsonObject answer = new JsonObject(node.admin("PUT", "/v1/tenants/" + tenant, body.encode()));
        if ("pending".equals(answer.getString("status"))) {
            awaitInForce(node, tenant);
        }
        return answer.getJsonArray("keys").getJsonObject(0).getString("key");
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
        local().admin("PUT", path(tenant, queue), options.encode());
    }

    /** Definition and figures of a queue. */
    JsonObject queue(String tenant, String queue) throws IOException {
        return new JsonObject(local().admin("GET", path(tenant, queue), ""));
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
