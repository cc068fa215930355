package io.sluice.benchmark.chaos;

import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a run asks of the nodes by REST, through any that answers. */
final class Admin {
    static final String QUEUE = "q";
    /** Its messages wait until the end of a run. */
    static final String DEEP = "deep";
    /** Gets what consumers publish with their acks. */
    static final String DONE = "done";

    static final String PLAIN = "plain";
    static final String RESULTS = PLAIN + "/" + DONE;
    static final String KEYED = "keyed";
    /** Its queue is a topic. */
    static final String TOPIC = "topic";

    static final List<String> SUBSCRIPTIONS = List.of("first", "second");

    private static final int PATIENCE_S = 90;
    private static final int STEADY_S = 20;
    private static final int ASK_EVERY_MS = 300;

    private static final int MOST_KEYS = 5;

    private final LocalCluster cluster;

    Admin(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** A call through the first node that takes it. */
    JsonObject call(String method, String path, String body) throws IOException {
        IOException last = new IOException("no node is running");
        for (LocalNode node : cluster.nodes()) {
            if (node.alive()) {
                try {
                    return new JsonObject(node.admin(method, path, body));
                } catch (IOException e) {
                    last = e;
                }
            }
        }
        throw last;
    }

    /** A call that is repeated until a node takes it. */
    JsonObject insist(String method, String path, String body) throws IOException {
        return Insistence.on(() -> call(method, path, body));
    }

    /** Makes a tenant with a plain queue and one with order by key; answers its key. */
    String onboard(String tenant) throws IOException {
        for (int attempt = 0; attempt < MOST_KEYS; attempt++) {
            String key = onboard(tenant, keyName(attempt));
            if (key != null) {
                return key;
            }
            // The answer to the first PUT was lost, and with it the secret.
        }
        throw new IOException("tenant " + tenant + " got no API key in any response");
    }

    static String keyName(int attempt) {
        return "chaos-" + attempt;
    }

    private @Nullable String onboard(String tenant, String keyName) throws IOException {
        JsonArray permissions = new JsonArray().add("publish:*/*").add("consume:*/*");
        JsonObject body = new JsonObject()
                .put("plan", "unlimited")
                .put(
                        "groups",
                        new JsonArray()
                                .add(group(PLAIN, false))
                                .add(group(KEYED, true))
                                .add(topics()))
                .put(
                        "keys",
                        new JsonArray()
                                .add(new JsonObject().put("name", keyName).put("permissions", permissions)));
        return insist("PUT", "/v1/tenants/" + tenant, body.encode()).getJsonArray("keys").stream()
                .map(key -> ((JsonObject) key).getString("key"))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static JsonObject group(String name, boolean byKey) {
        JsonArray queues = new JsonArray();
        List.of(QUEUE, DEEP, DONE).forEach(each -> queues.add(queue(each, byKey)));
        return new JsonObject().put("name", name).put("form", "work").put("queues", queues);
    }

    private static JsonObject topics() {
        JsonObject subscriptions = new JsonObject();
        SUBSCRIPTIONS.forEach(name -> subscriptions.put(name, "#"));
        JsonObject topic = queue(QUEUE, false)
                .put("form", "topic")
                .put("subscriptions", subscriptions)
                .put("overflow", "reject");
        return new JsonObject().put("name", TOPIC).put("form", "work").put("queues", new JsonArray().add(topic));
    }

    static JsonObject queue(String name, boolean byKey) {
        return new JsonObject().put("name", name).put("orderByKey", byKey).put("maxDeliveries", 1_000_000);
    }

    /** The 0-based nodes that hold each shard, the control shard among them. */
    List<Set<Integer>> replicas() throws IOException {
        return shards().map(shard -> shard.getJsonArray("replicas").stream()
                        .map(JsonObject.class::cast)
                        .map(replica -> cluster.index(replica.getString("node")))
                        .collect(Collectors.toSet()))
                .toList();
    }

    /** The shard that a queue group is in. */
    int shard(String tenant, String group) throws IOException {
        return insist("GET", path(tenant, group), "").getInteger("shard");
    }

    /** Orders a move once and ignores the outcome. Returns when the move is done, as a rule. */
    void order(String tenant, String group, int toShard) {
        try {
            call("POST", path(tenant, group) + "/move", to(toShard));
        } catch (IOException ended) {
            // With the node that was asked: how it goes on is seen in the group.
        }
    }

    /** Returns when the group is on its way to that shard, or there. */
    void awaitMoving(String tenant, String group, int toShard) throws IOException, InterruptedException {
        await(
                group + " of " + tenant + " does not start to move to shard " + toShard,
                1,
                () -> pending(tenant) > 0 || shard(tenant, group) == toShard);
    }

    private static String to(int shard) {
        return new JsonObject().put("shard", shard).encode();
    }

    private int pending(String tenant) throws IOException {
        return call("GET", "/v1/pending?tenant=" + tenant, "").getInteger("count");
    }

    /** Returns when the group is in that shard. */
    void move(String tenant, String group, int toShard) throws IOException, InterruptedException {
        await(group + " of " + tenant + " is not moved to shard " + toShard, () -> {
            if (shard(tenant, group) != toShard) {
                call("POST", path(tenant, group) + "/move", to(toShard));
            }
            return pending(tenant) == 0 && shard(tenant, group) == toShard;
        });
    }

    Map<String, Integer> shardsOfGroups(String tenant) throws IOException {
        return insist("GET", "/v1/tenants/" + tenant, "").getJsonArray("groups").stream()
                .map(JsonObject.class::cast)
                .collect(Collectors.toMap(group -> group.getString("name"), group -> group.getInteger("shard")));
    }

    /** Returns when all groups of the tenant are in a shard with that role. */
    void place(String tenant, String role) throws IOException, InterruptedException {
        String path = "/v1/tenants/" + tenant + "/placement";
        await(tenant + " does not get the placement " + role, () -> {
            if (!call("GET", path, "").getString("role").equals(role)) {
                call("PUT", path, JsonObject.of("role", role).encode());
            }
            return pending(tenant) == 0;
        });
    }

    private static String path(String tenant, String group) {
        return "/v1/tenants/" + tenant + "/groups/" + group;
    }

    /** Returns when the node votes wherever it holds something. */
    void awaitVotes(int node) throws IOException, InterruptedException {
        await("no vote for the replaced node", () -> shards().allMatch(shard -> votes(shard, node)));
    }

    private boolean votes(JsonObject shard, int node) {
        return shard.getJsonArray("replicas").stream()
                .map(JsonObject.class::cast)
                .filter(replica -> cluster.index(replica.getString("node")) == node)
                .allMatch(replica -> replica.getString("role").equals("voter"));
    }

    /** The cluster is told of a node, which may be started then. */
    void addNode(int node, String host) throws IOException, InterruptedException {
        String body = new JsonObject()
                .put("id", id(node))
                .put("host", host)
                .put("raftPort", cluster.raftPort(node))
                .encode();
        await(id(node) + " is not added", () -> {
            call("POST", "/v1/cluster/nodes", body);
            return true;
        });
    }

    /** Returns when every log is held by those that are to hold it. */
    void awaitSettled() throws IOException, InterruptedException {
        await(
                "the shards do not have their expected replicas",
                () -> call("GET", "/v1/cluster", "").getJsonArray("changing").isEmpty());
    }

    /** As an operator has to before the next node is taken down. */
    void awaitReady() throws IOException, InterruptedException {
        for (LocalNode node : cluster.nodes()) {
            await("a node does not become ready", () -> node.admin("GET", "/readyz", "") != null);
        }
    }

    boolean areReady() {
        try {
            for (LocalNode node : cluster.nodes()) {
                node.admin("GET", "/readyz", "");
            }
            return true;
        } catch (IOException unready) {
            return false;
        }
    }

    /** Returns when the node is gone. */
    void removeNode(int node) throws IOException, InterruptedException {
        await(id(node) + " is not removed", () -> {
            boolean ended = !cluster.node(node).alive();
            if (!ended
                    && call("GET", "/v1/cluster", "").getJsonArray("changing").isEmpty()) {
                call("DELETE", "/v1/cluster/nodes/" + id(node), "");
            }
            return ended;
        });
    }

    static String id(int node) {
        return "n" + (node + 1);
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    /** Repeats the request until it succeeds, and ignores errors meanwhile. */
    private static void await(String problem, Condition condition) throws IOException, InterruptedException {
        await(problem, ASK_EVERY_MS, condition);
    }

    private static void await(String problem, int everyMs, Condition condition)
            throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
        IOException last = null;
        while (System.nanoTime() < deadlineNs) {
            try {
                if (condition.holds()) {
                    return;
                }
            } catch (IOException notNow) {
                last = notNow;
            }
            Thread.sleep(everyMs);
        }
        throw new IOException(
                problem + " after " + PATIENCE_S + " s" + (last == null ? "" : ": " + last.getMessage()), last);
    }

    private Stream<JsonObject> shards() throws IOException {
        return insist("GET", "/v1/cluster", "").getJsonArray("shards").stream().map(JsonObject.class::cast);
    }

    /** The 0-based node that leads a log, or -1. */
    int leader(String log) throws IOException {
        return leader(insist("GET", "/v1/cluster", ""), log);
    }

    /** As {@link #leader}, but outlasts an election. */
    int awaitLeader(String log) throws IOException, InterruptedException {
        AtomicInteger leader = new AtomicInteger();
        await("no node leads " + log, () -> {
            leader.set(leader(log));
            return leader.get() >= 0;
        });
        return leader.get();
    }

    /** Returns when no leader has changed for longer than a node takes to heal and get its leaderships back. */
    void awaitSteadyLeaders() throws IOException, InterruptedException {
        AtomicReference<List<String>> last = new AtomicReference<>(List.of());
        AtomicLong changedNs = new AtomicLong();
        await("leaders still change", () -> {
            List<String> leaders =
                    shards().map(shard -> shard.getString("leader", "")).toList();
            if (!leaders.equals(last.getAndSet(leaders))) {
                changedNs.set(System.nanoTime());
            }
            return System.nanoTime() - changedNs.get() > TimeUnit.SECONDS.toNanos(STEADY_S);
        });
    }

    private int leader(JsonObject view, String log) {
        return view.getJsonArray("shards").stream()
                .map(JsonObject.class::cast)
                .filter(shard -> shard.getString("name").equals(log))
                .map(shard -> shard.getString("leader", ""))
                .filter(leader -> !leader.isEmpty())
                .mapToInt(cluster::index)
                .findFirst()
                .orElse(-1);
    }

    /** Returns when the next node knows that another one than this leads the log. */
    void awaitOtherLeader(String log, int node) throws IOException, InterruptedException {
        LocalNode next = cluster.node((node + 1) % cluster.size());
        await("no other node than " + id(node) + " leads " + log, () -> {
            int leader = leader(new JsonObject(next.admin("GET", "/v1/cluster", "")), log);
            return leader >= 0 && leader != node;
        });
    }

    boolean isEncrypting() throws IOException {
        return insist("GET", "/v1/encryption", "").getBoolean("enabled");
    }

    void encrypt(boolean enabled) throws IOException {
        insist("PUT", "/v1/encryption", JsonObject.of("enabled", enabled).encode());
    }

    /** Sets a limit that throttles no client, creates a queue, and turns the topic into a stream or back. */
    void change(String tenant, int number) throws IOException {
        JsonObject limits = new JsonObject().put("publish.messagesPerSecond", 1_000_000 + number);
        insist(
                "PATCH",
                "/v1/tenants/" + tenant,
                new JsonObject().put("limits", limits).encode());
        insist("PUT", "/v1/tenants/" + tenant + "/groups/" + PLAIN + "/queues/made-" + number % 50, "{}");
        reform(tenant, isStream(tenant) ? "topic" : "stream");
    }

    private boolean isStream(String tenant) throws IOException {
        return insist("GET", path(tenant, TOPIC) + "/queues/" + QUEUE, "")
                .getString("form")
                .equals("stream");
    }

    private void reform(String tenant, String form) throws IOException {
        insist(
                "PATCH",
                path(tenant, TOPIC) + "/queues/" + QUEUE + "?force=true",
                JsonObject.of("form", form).encode());
    }

    /** Messages that the queues of a tenant hold, checked out or not. */
    long held(String tenant) throws IOException {
        if (isStream(tenant)) {
            // As a topic it releases what was acked.
            reform(tenant, "topic");
        }
        long held = 0;
        for (String address : List.of(
                PLAIN + "/queues/" + QUEUE,
                KEYED + "/queues/" + QUEUE,
                TOPIC + "/queues/" + QUEUE,
                PLAIN + "/queues/" + DONE,
                PLAIN + "/queues/" + DEEP)) {
            JsonObject queue = call("GET", "/v1/tenants/" + tenant + "/groups/" + address, "");
            if (!queue.containsKey("depth")) {
                throw new IOException(address + " of " + tenant + " has no statistics");
            }
            held += queue.getLong("depth") + queue.getLong("unacked");
        }
        return held;
    }
}
