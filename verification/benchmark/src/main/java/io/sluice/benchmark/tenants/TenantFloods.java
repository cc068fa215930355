package io.sluice.benchmark.tenants;

import io.sluice.benchmark.load.ClientFlood;
import io.sluice.benchmark.load.RateLimitedTenant;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ConsumerOptions;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/**
 * Tenants that each publish to one queue as fast as they can, on event loops that they share. They end with their
 * server.
 */
final class TenantFloods {
    private final List<RateLimitedTenant> targets = new ArrayList<>();
    private final List<ClientFlood> floods = new ArrayList<>();

    /** @param underWay messages that each tenant keeps without an outcome: more than its credit */
    TenantFloods(Server server, int tenants, int bodyBytes, int underWay) throws Exception {
        for (int i = 0; i < tenants; i++) {
            String key = server.onboard("flood" + i, List.of("q"), new JsonObject());
            RateLimitedTenant target = new RateLimitedTenant(server, server.sharedVertx(), "flood" + i, key);
            targets.add(target);
            floods.add(new ClientFlood(target, 0, underWay, bodyBytes));
        }
    }

    /** Each gets a consumer that acks all, so its backlog is steady. */
    void consume(Server server) {
        ConsumerOptions options =
                ConsumerOptions.DEFAULT.withPrefetch(10_000, 8 << 20).withCallbacksOnEventLoop(true);
        for (RateLimitedTenant target : targets) {
            server.sharedClient(target.tenant(), target.key())
                    .batchConsumer("bench/q", options, batch -> batch.ackAll());
        }
    }

    void start() {
        floods.forEach(ClientFlood::start);
    }

    void stop() {
        floods.forEach(ClientFlood::close);
    }

    /** Messages of each tenant so far. */
    long[] confirmed() {
        return targets.stream().mapToLong(target -> target.confirmed().sum()).toArray();
    }
}
