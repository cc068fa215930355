package io.sluice.tenantmanager.admission;

import io.sluice.tenantmanager.api.ShardUsage;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges usage reports between nodes over the event bus, so that quotas apply to the usage in the whole cluster.
 *
 * <p>Once a second, each node sends the connections and unacked messages of its gateway. It stops after it has reported
 * that all of them are 0. It also forwards the report of each shard that it leads, if that has changed or was last sent
 * five seconds ago. A lost report is not retransmitted; the next one replaces it. Safe for any thread.
 */
public final class UsageExchange implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UsageExchange.class);
    private static final String ADDRESS = "limits.usage@";
    private static final long EVERY_MS = 1_000;

    /** An unchanged report of a shard is repeated after this time, for nodes that missed it or started later. */
    private static final long REPEAT_NS = 5_000_000_000L;

    private final Vertx vertx;
    private final String self;
    private final Supplier<List<String>> nodes;
    private final AdmissionControl admission;
    private final LongSupplier clockNs;
    private final Map<Integer, Sent> sent = new HashMap<>();
    private final MessageConsumer<Buffer> consumer;
    private final long timer;
    private boolean sentUsage;

    private record Sent(ShardUsage usage, long atNs) {}

    /**
     * Starts sending and receiving reports.
     *
     * @param self this node's id
     * @param nodes ids of all nodes, this one among them
     */
    public UsageExchange(
            Vertx vertx, String self, Supplier<List<String>> nodes, AdmissionControl admission, LongSupplier clockNs) {
        this.vertx = vertx;
        this.self = self;
        this.nodes = nodes;
        this.admission = admission;
        this.clockNs = clockNs;
        this.consumer = vertx.eventBus().consumer(ADDRESS + self, this::received);
        this.timer = vertx.setPeriodic(EVERY_MS, tick -> sendNodeUsage());
        admission.onShardUsage(this::sendShardUsage);
    }

    private void sendNodeUsage() {
        admission.expireNodes(clockNs.getAsLong());
        NodeUsage usage = admission.counted(self);
        boolean any = !usage.tenants().isEmpty();
        if (any || sentUsage) {
            send(UsageCodec.write(usage));
        }
        sentUsage = any;
    }

    private synchronized void sendShardUsage(ShardUsage usage) {
        long nowNs = clockNs.getAsLong();
        Sent last = sent.get(usage.shard());
        if (last == null || nowNs - last.atNs() >= REPEAT_NS || !last.usage().equals(usage)) {
            sent.put(usage.shard(), new Sent(usage, nowNs));
            send(UsageCodec.write(usage));
        }
    }

    private void send(Buffer report) {
        for (String node : nodes.get()) {
            if (!node.equals(self)) {
                vertx.eventBus().send(ADDRESS + node, report);
            }
        }
    }

    private void received(Message<Buffer> message) {
        Buffer report = message.body();
        if (report.getByte(0) != UsageCodec.VERSION) {
            LOG.debug("a usage report of version {} is not understood", report.getByte(0));
        } else if (report.getByte(1) == UsageCodec.SHARD) {
            admission.shardReported(UsageCodec.shard(report));
        } else {
            admission.nodeReported(UsageCodec.node(report), clockNs.getAsLong());
        }
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
        consumer.unregister();
    }
}
