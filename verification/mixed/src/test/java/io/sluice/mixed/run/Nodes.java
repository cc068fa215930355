package io.sluice.mixed.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The nodes that all runs of a test share, and their HTTP ports. Each thread has its own HTTP links. */
public final class Nodes implements AutoCloseable {
    /** For what must happen, also on a loaded machine. */
    public static final Duration PATIENCE = Duration.ofSeconds(40);

    public static final int SHARD_COUNT = 3;

    private final LocalCluster cluster;
    private final String operator;
    private final ErrorLog errors;
    private final Map<String, HttpLink> links = new ConcurrentHashMap<>();
    private final HttpClient webSockets = HttpClient.newHttpClient();

    public Nodes(int count, Path data) throws IOException {
        cluster = EmbeddedNodes.start(
                count,
                data,
                "--amqp-port=0",
                "--mqtt-port=0",
                "--kafka-port=0",
                "--rocketmq-port=0",
                "--pulsar-port=0",
                "--log-consolidate-after-ms=0",
                "--log-consolidate-runs=2",
                "--log-shards=" + SHARD_COUNT,
                "--cluster-name=mixed-" + count);
        operator = "Bearer " + cluster.node(0).adminToken();
        errors = new ErrorLog(cluster.nodes().stream().map(LocalNode::logFile).toList());
    }

    public int count() {
        return cluster.size();
    }

    /** Any number names a node, so that a list of operations runs on any cluster. */
    public LocalNode node(int number) {
        return cluster.node(number % count());
    }

    public WebSocket.Builder webSocket() {
        return webSockets.newWebSocketBuilder();
    }

    /** The header {@code Authorization} of the operator. */
    public String operator() {
        return operator;
    }

    public Reply call(int node, String authorization, String method, String path, @Nullable JsonObject body) {
        byte[] bytes = body == null ? new byte[0] : body.encode().getBytes(UTF_8);
        return send(
                node, method, path, Map.of("Authorization", authorization, "Content-Type", "application/json"), bytes);
    }

    /** Every request over HTTP passes here, so that no status 500 is missed. */
    public Reply send(int node, String method, String path, Map<String, String> headers, byte[] body) {
        URI address = URI.create(node(node).http());
        Reply reply = links.computeIfAbsent(
                        address + " " + Thread.currentThread().getName(), any -> new HttpLink(address))
                .send(method, path, headers, body);
        if (reply.status() == 500) {
            throw new Finding(Finding.Rule.NODES, method + " " + path + " answers 500: " + reply.text());
        }
        return reply;
    }

    public void closeSockets() {
        links.values().forEach(HttpLink::close);
    }

    /** A request of the operator, which is repeated until its outcome is known. */
    public Reply insist(int node, String method, String path, @Nullable JsonObject body) {
        Reply[] last = new Reply[1];
        boolean known = Eventually.holdsWithin(PATIENCE, () -> {
            last[0] = call(node, operator, method, path, body);
            return last[0].result().outcome() != Result.Outcome.UNKNOWN;
        });
        if (!known) {
            check();
            throw new Finding(Finding.Rule.NODES, method + " " + path + " stays unanswered: " + last[0].text());
        }
        return last[0];
    }

    public JsonObject read(int node, String path) {
        return insist(node, "GET", path, null).json();
    }

    /** The sum of a metric's series over all nodes. */
    public long metric(String name, String label) {
        return IntStream.range(0, count())
                .mapToObj(node -> insist(node, "GET", "/metrics", null).text())
                .flatMap(String::lines)
                .filter(line -> line.startsWith(name + "{") && line.contains(label))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    public void restart(int number, boolean kill) throws IOException {
        int index = number % count();
        if (kill) {
            cluster.kill(index);
            // The dying node finds its disk gone, and its log output is that of the others too.
            errors.take();
        } else if (cluster.stop(index) != 0) {
            throw new Finding(Finding.Rule.NODES, "node " + index + " does not stop in order");
        }
        cluster.start(index);
        closeSockets();
        IntStream.range(0, count()).forEach(node -> read(node, "/readyz"));
    }

    /** No node has ended or logged an error since the last call. */
    public void check() {
        List<String> logged = errors.take();
        if (!logged.isEmpty()) {
            throw new Finding(Finding.Rule.NODES, "a node logs " + logged.get(0));
        }
        if (!allAlive()) {
            throw new Finding(Finding.Rule.NODES, "a node has ended");
        }
    }

    public boolean allAlive() {
        return cluster.nodes().stream().allMatch(LocalNode::alive);
    }

    @Override
    public void close() {
        closeSockets();
        cluster.nodes().forEach(LocalNode::kill);
    }
}
