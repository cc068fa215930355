package io.sluice.tenantmanager.lease;

import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Supplier;

/**
 * Sends this node's {@link DemandReport} to the other nodes once a second, and receives theirs. It uses the event bus,
 * which works while Hazelcast is unavailable. A node before format version 6 drops the reports. Safe for any thread.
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
            // An empty report is sent too. It says that this node does not need an even share.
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
