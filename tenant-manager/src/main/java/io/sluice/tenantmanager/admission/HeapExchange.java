package io.sluice.tenantmanager.admission;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Tells the other nodes which tenants have reached their heap limit on this node, and passes their reports to this
 * node's {@link HeapAccount}. A follower cannot refuse what its shard's leader has accepted, so the leader must refuse
 * a tenant that is at its limit on another node. A report also says by how many bytes the node's heap is over its
 * limit, so that leaders evict idle producers to free heap there.
 *
 * <p>A node reports every 250 ms while it is at a limit, and once more afterwards. Safe for any thread.
 */
public final class HeapExchange implements AutoCloseable {
    private static final String ADDRESS = "limits.heap@";
    private static final long EVERY_MS = 250;
    /** A received report expires after this many intervals of {@link #EVERY_MS}, unless its node sends another. */
    private static final int REPORT_EXPIRY_ROUNDS = 8;

    private final Vertx vertx;
    private final String self;
    private final Supplier<List<String>> nodes;
    private final HeapAccount account;
    private final Map<String, Received> reports = new HashMap<>();
    private final MessageConsumer<JsonObject> consumer;
    private final long timer;
    private long round;
    private boolean wasFull;

    /**
     * Another node's last report.
     *
     * @param full for the label of each {@link HeapUse}, the ids of the tenants that may not use more heap for it
     */
    private record Received(JsonObject full, long excessBytes, long round) {}

    /** @param nodes ids of all nodes, this one among them */
    public HeapExchange(Vertx vertx, String self, Supplier<List<String>> nodes, HeapAccount account) {
        this.vertx = vertx;
        this.self = self;
        this.nodes = nodes;
        this.account = account;
        this.consumer = vertx.eventBus().consumer(ADDRESS + self, message -> received(message.body()));
        this.timer = vertx.setPeriodic(EVERY_MS, tick -> report());
    }

    private synchronized void report() {
        round++;
        if (reports.values().removeIf(each -> round - each.round > REPORT_EXPIRY_ROUNDS)) {
            updateAccount();
        }
        JsonObject full = fullHere();
        long excessBytes = account.ownExcessBytes();
        boolean isFull = !full.isEmpty() || excessBytes > 0;
        if (wasFull || isFull) {
            JsonObject report =
                    new JsonObject().put("node", self).put("full", full).put("excessBytes", excessBytes);
            nodes.get().stream()
                    .filter(node -> !node.equals(self))
                    .forEach(node -> vertx.eventBus().send(ADDRESS + node, report));
        }
        wasFull = isFull;
    }

    private JsonObject fullHere() {
        JsonObject full = new JsonObject();
        long shareBytes = account.shareBytes();
        if (account.usedBytes() <= shareBytes) {
            return full;
        }
        List<Long> large = account.tenants().stream()
                .filter(id -> account.heldBytes(id) > shareBytes)
                .toList();
        // These uses are not reported, because a client that is refused here can go to another node.
        for (HeapUse use : EnumSet.complementOf(EnumSet.of(HeapUse.CLIENTS, HeapUse.BUFFERS, HeapUse.MEMORY_GROUPS))) {
            List<Long> ids =
                    large.stream().filter(id -> account.roomBytes(id, use) < 0).toList();
            if (!ids.isEmpty()) {
                full.put(use.label(), new JsonArray(ids));
            }
        }
        return full;
    }

    private synchronized void received(JsonObject report) {
        reports.put(
                report.getString("node"),
                new Received(report.getJsonObject("full"), report.getLong("excessBytes", 0L), round));
        updateAccount();
    }

    private void updateAccount() {
        Map<Long, Set<HeapUse>> uses = new HashMap<>();
        for (Received each : reports.values()) {
            for (HeapUse use : HeapUse.values()) {
                for (Object id : each.full.getJsonArray(use.label(), new JsonArray())) {
                    uses.computeIfAbsent(((Number) id).longValue(), any -> EnumSet.noneOf(HeapUse.class))
                            .add(use);
                }
            }
        }
        account.fullElsewhere(uses);
        account.excessElsewhere(
                reports.values().stream().mapToLong(Received::excessBytes).max().orElse(0));
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
        consumer.unregister();
    }
}
