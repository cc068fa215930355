package io.sluice.tenantmanager.lease;

import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Supplier;

/**
 * Sends this node's {@link DemandReport} to the other nodes once a second, and passes theirs to the
 * {@link DemandBoard}, which divides rate limits among the nodes while Hazelcast is unavailable. It uses the event bus,
 * which keeps working then. A node whose release does not support format version 6 drops the reports. Safe for any
 * thread.
 */
public final class DemandExchange implements AutoCloseable {
    private static final String ADDRESS = "limits.demand@";
    private static final long EVERY_MS = 1_000;

    private final Vertx vertx;
    private final MessageConsumer<JsonObject> consumer;
    private final long timer;

    /** @param nodes ids of all nodes, this one among them */
    public DemandExchange(Vertx vertx, String self, Supplier<List<String>> nodes, LeasedTokenSource source) {
        this.vertx = vertx;
        DemandBoard board = source.demands();
        this.consumer = vertx.eventBus()
                .consumer(ADDRESS + self, message -> board.receive(DemandReport.of(message.body()), source.nowNs()));
        this.timer = vertx.setPeriodic(EVERY_MS, tick -> {
            // An empty report is sent too, because the others set aside an even share for a node that is silent.
            JsonObject report = board.report(self, source.nowNs()).toJson();
            nodes.get().stream()
                    .filter(node -> !node.equals(self))
                    .forEach(node -> vertx.eventBus().send(ADDRESS + node, report));
        });
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
        consumer.unregister();
    }
}
