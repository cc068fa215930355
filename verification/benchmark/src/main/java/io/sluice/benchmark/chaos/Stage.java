package io.sluice.benchmark.chaos;

import io.sluice.client.ClientOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.VertxSluice;
import io.sluice.local.LocalCluster;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** What all clients of a run share. Safe for any thread. */
record Stage(LocalCluster cluster, Observations watch, TrafficPace pace) {
    private static final int HEARTBEAT_MS = 2_000;

    Judge judge() {
        return watch.judge();
    }

    /** A producer's message is confirmed. */
    void confirmed(Feeder.Where where, Turnout.Role role) {
        watch.confirms().went(where.number());
        watch.turnout().count(role);
    }

    static Vertx vertx() {
        return Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setPreferNativeTransport(true));
    }

    /** A client that tries the given node first. Most do not follow the leader, so that the bus stays under test. */
    SluiceClient connect(Vertx vertx, String tenant, String key, int firstNode) {
        List<String> seeds = new ArrayList<>(cluster.tcp());
        Collections.rotate(seeds, -firstNode);
        return VertxSluice.connect(
                vertx,
                ClientOptions.builder()
                        .seeds(seeds.toArray(String[]::new))
                        .tenant(tenant)
                        .key(key)
                        .name("chaos")
                        .followLeader(firstNode == 0)
                        .connectTimeoutMs(3_000)
                        .heartbeatMs(HEARTBEAT_MS)
                        .backoffMs(50, 1_000)
                        .build());
    }

    /** A session in JSON with this node. */
    JsonLine json(Vertx vertx, Feeder.Where where, Consumer<JsonObject> received) throws IOException {
        return new JsonLine(vertx, cluster.node(where.node()).http(), where.tenant(), where.key(), received);
    }
}
