package io.sluice.benchmark.singlemessages;

import io.sluice.benchmark.nodes.ClientLoop;
import io.sluice.benchmark.nodes.Cluster;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.PublishCallback;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.VertxSluice;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Nodes with their defaults, tenants on the plan {@code standard}, and the Java client. */
final class SluiceTenants implements TenantBroker {
    private static final String TENANT = """
            {"plan": "standard",
             "groups": [{"name": "bench", "form": "work", "queues": [{"name": "q"}]}],
             "keys": [{"name": "bench", "permissions": ["publish:*/*", "consume:*/*"]}]}""";

    private final Cluster cluster;
    private final TenantLoad load;
    private final PublishCallback outcome;
    private final List<String> keys = new ArrayList<>();
    private final List<Publisher> publishers = new ArrayList<>();
    private @Nullable Vertx vertx;

    /** Takes the cluster over. */
    SluiceTenants(Cluster cluster, TenantLoad load) throws IOException {
        this.cluster = cluster;
        this.load = load;
        this.outcome = (sequence, rejection) -> load.answered(rejection);
        for (int tenant = 0; tenant < load.tenantCount(); tenant++) {
            JsonObject response = new JsonObject(cluster.node(0).admin("PUT", "/v1/tenants/t" + tenant, TENANT));
            keys.add(response.getJsonArray("keys").getJsonObject(0).getString("key"));
        }
        connectAll();
    }

    private void connectAll() {
        Vertx shared = ClientLoop.start();
        vertx = shared;
        for (int i = 0; i < keys.size(); i++) {
            int tenant = i;
            connect(shared, tenant, tenant + 1)
                    .consumer("bench/q", ConsumerOptions.DEFAULT.withCallbacksOnEventLoop(true), delivery -> {
                        load.received(tenant, delivery.bodyView());
                        delivery.ack();
                    });
            publishers.add(connect(shared, tenant, tenant)
                    .publisher("bench", PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true)));
        }
    }

    /** The client knows all nodes, and begins at one of them, as behind a load balancer. */
    private SluiceClient connect(Vertx shared, int tenant, int firstNode) {
        List<String> seeds = new ArrayList<>(cluster.nodes().tcp());
        Collections.rotate(seeds, -firstNode);
        return VertxSluice.connect(
                shared,
                ClientOptions.builder()
                        .seeds(seeds.toArray(String[]::new))
                        .tenant("t" + tenant)
                        .key(keys.get(tenant))
                        .name("bench")
                        .build());
    }

    private void disconnectAll() {
        if (vertx != null) {
            vertx.close().await();
            vertx = null;
        }
        publishers.clear();
    }

    /** Stops all nodes in order and starts them again. Returns the time until they were ready, in ns. */
    long restart() throws IOException {
        disconnectAll();
        for (int node = 0; node < cluster.nodes().size(); node++) {
            cluster.nodes().stop(node);
        }
        long startNs = System.nanoTime();
        for (int node = 0; node < cluster.nodes().size(); node++) {
            cluster.nodes().start(node);
        }
        long tookNs = System.nanoTime() - startNs;
        connectAll();
        return tookNs;
    }

    @Override
    public String terms() {
        return "a confirmed message is fsynced on a majority. The Java client acks each message.";
    }

    @Override
    public List<ProcessHandle> processes() {
        return cluster.nodes().nodes().stream()
                .map(node -> ProcessHandle.of(node.pid()).orElseThrow())
                .toList();
    }

    @Override
    public void send(int tenant, byte[] body) {
        publishers.get(tenant).publish("q", Message.of(body), outcome);
    }

    @Override
    public Map<String, Double> counts() throws IOException {
        Map<String, Double> counts = new LinkedHashMap<>();
        for (LocalNode node : cluster.nodes().nodes()) {
            String metrics = node.admin("GET", "/metrics", "");
            counts.merge("frames of clients", Server.sum(metrics, "sluice_gateway_frames_total", ""), Double::sum);
            counts.merge("commands", Server.sum(metrics, "sluice_shard_commands_total", ""), Double::sum);
            counts.merge("log entries", Server.sum(metrics, "sluice_shard_entries_total", ""), Double::sum);
        }
        return counts;
    }

    @Override
    public void close() throws IOException {
        disconnectAll();
        cluster.close();
    }
}
