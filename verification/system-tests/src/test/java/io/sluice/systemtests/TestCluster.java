package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ClientListener;
import io.sluice.client.ClientOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.JvmOptions;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Three nodes, and what tests ask of them. Nodes are counted from 0. */
final class TestCluster implements AutoCloseable {
    static final int SIZE = 3;
    /** Opening a publisher or consumer outlasts an election and a stall. A dial to a frozen node takes as long. */
    static final long CONNECT_TIMEOUT_MS = 15_000;

    /** A flag for nodes: the balance moves no leader during a test. */
    static final String LEADERS_STAY = "--cluster-balance-after-ms=1h";

    private static final Duration READY = Duration.ofSeconds(120);

    private final Supplier<LocalCluster> nodes;
    private volatile boolean starting;

    TestCluster(SluiceExtension sluice) {
        this(sluice::cluster);
    }

    TestCluster(EmbeddedNodes sluice) {
        this(sluice::cluster);
    }

    TestCluster(LocalCluster started) {
        this(() -> started);
    }

    private TestCluster(Supplier<LocalCluster> nodes) {
        this.nodes = nodes;
    }

    /** In this JVM, on a data folder that the test prepares. */
    static TestCluster start(Path data, String... flags) throws IOException {
        return new TestCluster(start(SIZE, data, flags));
    }

    /** In child JVMs. */
    static TestCluster start(LocalCluster.Spec spec) throws IOException {
        LocalCluster started = LocalCluster.start(spec, READY);
        return new TestCluster(() -> started);
    }

    static LocalCluster start(int count, Path data, String... flags) throws IOException {
        return EmbeddedNodes.start(count, data, flags);
    }

    /** Small nodes for child JVMs. */
    static LocalCluster.Spec spec(int count, Path data, String... flags) throws IOException {
        return EmbeddedNodes.small(count, data, flags).withJvmFlags(JvmOptions.forNodes(count));
    }

    /** The node so many steps after another one, in a ring. */
    static int after(int node, int steps) {
        return (node + steps) % SIZE;
    }

    LocalCluster local() {
        return nodes.get();
    }

    LocalNode node(int index) {
        return nodes.get().node(index);
    }

    /** Returns the key when all running nodes know it. */
    String onboard(int through, String tenant, String... queues) throws IOException {
        String keys = "/v1/tenants/" + tenant + "/keys";
        String key = TestNode.onboard(node(through), tenant, new JsonObject(), queues);
        IntStream.range(0, local().size()).filter(node -> node(node).alive()).forEach(node -> {
            awaitAnswer(node, keys);
            TestNode.awaitInForce(node(node), tenant);
        });
        return key;
    }

    /** Outlasts an election. Only for requests that may be sent twice. */
    JsonObject admin(int through, String method, String path, String body) {
        return TestNode.admin(node(through), method, path, body);
    }

    /** The removal is refused while a node that it needs has not reported for some seconds. */
    void remove(int through, String id) {
        Eventually.holds(
                () -> {
                    try {
                        node(through).admin("DELETE", "/v1/cluster/nodes/" + id, "");
                        return true;
                    } catch (IOException refused) {
                        if (String.valueOf(refused.getMessage()).contains("would lose its majority")) {
                            return false;
                        }
                        throw refused;
                    }
                },
                () -> "node " + id + " cannot be removed");
    }

    /** A client that knows only the given node at first. */
    SluiceClient connect(int node, String tenant, String key) {
        return connect(node, tenant, key, ClientListener.NONE);
    }

    /** Waits while the node knows no leader, and so takes no clients. */
    SluiceClient connect(int node, String tenant, String key, ClientListener listener) {
        return Eventually.answered(() -> connectOnce(node, tenant, key, listener));
    }

    SluiceClient connectOnce(int node, String tenant, String key, ClientListener listener) {
        return SluiceClient.connect(ClientOptions.builder()
                .seeds(node(node).tcp())
                .tenant(tenant)
                .key(key)
                .listener(listener)
                .connectTimeoutMs(CONNECT_TIMEOUT_MS)
                .build());
    }

    /** Definition and figures of a queue, as one node tells them once the shard has a leader. */
    JsonObject queue(int through, String tenant, String queue) throws IOException {
        JsonObject[] found = {null};
        Eventually.holds(
                () -> {
                    found[0] = new JsonObject(node(through).admin("GET", TestNode.path(tenant, queue), ""));
                    return found[0].containsKey("depth");
                },
                () -> queue + " has no figures: " + found[0]);
        return found[0];
    }

    void define(int through, String tenant, String queue, JsonObject options) throws IOException {
        admin(through, "PUT", TestNode.path(tenant, queue), options.encode());
        TestNode.awaitInForce(node(through), tenant);
    }

    /** The node that leads the shard of a group. */
    int leaderOf(int through, String tenant, String group) throws IOException {
        JsonObject definition =
                new JsonObject(node(through).admin("GET", "/v1/tenants/" + tenant + "/groups/" + group, ""));
        return leader(through, "shard-" + definition.getInteger("shard"));
    }

    /** The running node that leads a log, once there is one. A killed node's last report counts for some seconds. */
    int leader(int through, String log) throws IOException {
        String[] found = {""};
        Eventually.holds(
                () -> {
                    found[0] = new JsonObject(node(through).admin("GET", "/v1/cluster", ""))
                            .getJsonArray("shards").stream()
                                    .map(JsonObject.class::cast)
                                    .filter(shard -> shard.getString("name").equals(log))
                                    .map(shard -> shard.getString("leader"))
                                    .findFirst()
                                    .orElse("");
                    return !found[0].isEmpty()
                            && node(nodes.get().index(found[0])).alive();
                },
                () -> log + " has no leader");
        return nodes.get().index(found[0]);
    }

    /**
     * Waits until the first of the two running nodes has led for two seconds. It hands its leadership over if it
     * reaches the other node's bus late, and that node is then restarted. The caller must check that nothing is lost.
     */
    void awaitLeadership(int wanted, int other, String log) throws IOException {
        for (int restarts = 0; !keepsLeading(wanted, log); restarts++) {
            assertThat(restarts).as("times that the other node has led %s", log).isLessThan(10);
            local().kill(other);
            local().start(other);
        }
    }

    private boolean keepsLeading(int node, String log) throws IOException {
        boolean[] leads = {leader(node, log) == node};
        long sinceNs = System.nanoTime();
        Eventually.holds(
                () -> {
                    leads[0] &= leader(node, log) == node;
                    return !leads[0] || System.nanoTime() - sinceNs > 2_000_000_000L;
                },
                () -> "the leader of " + log + " is not known");
        return leads[0];
    }

    /** Starts a node that has ended, or was added. */
    void startNode(int node) throws IOException {
        starting = true;
        try {
            local().start(node);
        } finally {
            starting = false;
        }
    }

    /** True during {@link #startNode}. Background traffic should then leave most of the CPU to that node. */
    boolean isStarting() {
        return starting;
    }

    /** Starts the nodes that have ended, and waits until all serve and have caught up. */
    void heal() throws Exception {
        startAll();
        for (int node = 0; node < local().size(); node++) {
            awaitServing(node);
            awaitReplicas(node);
        }
    }

    /** Starts all nodes that have ended at once: none serves before a majority is there. */
    void startAll() throws Exception {
        ExecutorService starters = Executors.newFixedThreadPool(SIZE);
        try {
            List<Callable<Void>> starts = IntStream.range(0, local().size())
                    .filter(node -> !node(node).alive())
                    .<Callable<Void>>mapToObj(node -> () -> {
                        nodes.get().start(node);
                        return null;
                    })
                    .toList();
            for (Future<Void> started : starters.invokeAll(starts)) {
                started.get();
            }
        } finally {
            starters.shutdown();
        }
    }

    /** Waits until a node says that it is ready. */
    void awaitServing(int node) {
        awaitAnswer(node, "/readyz");
    }

    /** Waits until a node answers a question without an error. */
    void awaitAnswer(int through, String path) {
        String[] last = {""};
        Eventually.holds(
                () -> {
                    try {
                        node(through).admin("GET", path, "");
                        return true;
                    } catch (IOException refused) {
                        last[0] = String.valueOf(refused.getMessage());
                        return false;
                    }
                },
                () -> "node " + through + ": " + last[0]);
    }

    /** Waits until a node has applied what the leaders of its shards have, but for what is under way. */
    void awaitReplicas(int node) {
        Eventually.holds(() -> lag(node) < 500, () -> "node " + node + " does not catch up");
    }

    private long lag(int node) throws IOException {
        JsonObject cluster = new JsonObject(node(node).admin("GET", "/v1/cluster", ""));
        return cluster.getJsonArray("shards").stream()
                .map(JsonObject.class::cast)
                .mapToLong(shard -> shard.getString("leader").isEmpty() ? Long.MAX_VALUE : lag(shard, node))
                .max()
                .orElse(0);
    }

    private static long lag(JsonObject shard, int node) {
        return shard.getJsonArray("replicas").stream()
                .map(JsonObject.class::cast)
                .filter(replica -> replica.getString("node").equals("n" + (node + 1)))
                .mapToLong(replica -> replica.getLong("lagEntries"))
                .max()
                .orElse(Long.MAX_VALUE);
    }

    void awaitEmpty(int through, String tenant, String queue) {
        Eventually.holds(
                () -> TestNode.held(queue(through, tenant, queue)) == 0, () -> tenant + ": " + queue + " is not empty");
    }

    /** Kills the nodes, since an orderly stop takes seconds. */
    @Override
    public void close() {
        local().nodes().forEach(LocalNode::kill);
    }
}
