package io.sluice.benchmark;

import io.sluice.local.LocalNode;
import io.vertx.core.Vertx;
import java.util.concurrent.atomic.LongAdder;

/**
 * A tenant with a publish rate, and what its clients got of it.
 *
 * @param bed each client connects to the next node
 * @param vertx that the clients share
 */
record RateLimitedTenant(Bed bed, Vertx vertx, String tenant, String key, LongAdder confirmed, LongAdder refused) {
    RateLimitedTenant(Bed bed, Vertx vertx, String tenant, String key) {
        this(bed, vertx, tenant, key, new LongAdder(), new LongAdder());
    }

    LocalNode node(int client) {
        return bed.node(client);
    }
}
