package io.sluice.benchmark.load;

import io.sluice.benchmark.nodes.Bed;
import io.sluice.local.LocalNode;
import io.vertx.core.Vertx;
import java.util.concurrent.atomic.LongAdder;

/**
 * A tenant with a publish rate, and what its clients got of it.
 *
 * @param bed each client connects to the next node
 * @param vertx that the clients share
 */
public record RateLimitedTenant(
        Bed bed, Vertx vertx, String tenant, String key, LongAdder confirmed, LongAdder refused) {
    public RateLimitedTenant(Bed bed, Vertx vertx, String tenant, String key) {
        this(bed, vertx, tenant, key, new LongAdder(), new LongAdder());
    }

    public LocalNode node(int client) {
        return bed.node(client);
    }
}
