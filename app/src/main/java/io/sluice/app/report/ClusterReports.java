package io.sluice.app.report;

import io.sluice.app.grid.NodeCount;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.health.Vitals;
import io.sluice.queuegroups.api.ClusterClock;
import io.sluice.queuegroups.api.QueueGroups;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Exchanges reports with the other nodes about once a second: where each serves clients, which logs it leads, how far
 * its replicas are, what its clock shows.
 *
 * <p>Nothing durable depends on them but the {@linkplain ClusterClock time}. Safe for any thread.
 */
public final class ClusterReports implements NodeCount, AutoCloseable {
    private static final String ADDRESS = "cluster.reports@";
    private static final long EVERY_MS = ClusterClock.ADJUST_EVERY_MS;
    private static final String SHARD = "shard-";

    private final Vertx vertx;
    private final String self;
    private final Supplier<List<String>> nodeIds;
    private final ClusterClock clock;
    private final OwnReport own;
    private final LastReports last = new LastReports(System::nanoTime);
    private final MessageConsumer<JsonObject> consumer;
    private final long timer;
    private volatile Consumer<NodeReport> listener = report -> {};
    private volatile Consumer<Vitals> vitalsListener = vitals -> {};
    private volatile IntSupplier memberCount = () -> 0;

    /**
     * @param nodeIds of all nodes
     * @param clock told what the others' clocks show
     * @param reserveBytes free disk below which this node says that it is short of it
     */
    public ClusterReports(
            Vertx vertx,
            String self,
            Supplier<List<String>> nodeIds,
            ClusterClock clock,
            LogNode logs,
            long reserveBytes) {
        this.vertx = vertx;
        this.self = self;
        this.nodeIds = nodeIds;
        this.clock = clock;
        LedMembers members = new LedMembers(vertx, logs);
        this.own = new OwnReport(self, clock, logs, members, reserveBytes);
        this.consumer = vertx.eventBus().consumer(ADDRESS + self, this::received);
        this.timer = vertx.setPeriodic(EVERY_MS, tick -> {
            clock.adjust();
            members.lookUp(report());
        });
    }

    /** What this node reports of itself. */
    public OwnReport own() {
        return own;
    }

    /** The last reports. */
    public LastReports last() {
        return last;
    }

    /** The last reports, after a new one of this node, which reads from the disk. */
    public LastReports refreshed() {
        last.put(own.now());
        return last;
    }

    public ClusterClock clock() {
        return clock;
    }

    /**
     * Tells the data shards which disks are short of space or contended, and who leads the shards that this node does
     * not hold. This node's reports contain the waits for its disk from now on.
     */
    public void inform(QueueGroups groups) {
        own.measuresDiskWaits(groups::diskWaits);
        listener = report -> {
            groups.diskReported(report.node(), report.diskShort());
            groups.diskWaitsReported(report.node(), report.diskWaits());
            for (NodeReport.Replica replica : report.replicas()) {
                if (replica.leads() && replica.name().startsWith(SHARD)) {
                    groups.leaderReported(Integer.parseInt(replica.name().substring(SHARD.length())), report.node());
                }
            }
        };
    }

    /** @param heard gets the vitals in the reports of other nodes */
    public void onVitals(Consumer<Vitals> heard) {
        vitalsListener = heard;
    }

    /** Reports now, and not only with the next tick. */
    public NodeReport report() {
        NodeReport report = own.now();
        take(report);
        List<String> others =
                nodeIds.get().stream().filter(node -> !node.equals(self)).toList();
        if (!others.isEmpty()) {
            JsonObject json = report.toJson();
            others.forEach(node -> vertx.eventBus().send(ADDRESS + node, json));
        }
        return report;
    }

    private void received(Message<JsonObject> message) {
        NodeReport report = NodeReport.of(message.body());
        if (!report.node().equals(self)) {
            clock.recordReading(report.node(), report.clock());
            take(report);
            if (report.vitals() != null) {
                vitalsListener.accept(report.vitals());
            }
        }
    }

    private void take(NodeReport report) {
        last.put(report);
        listener.accept(report);
    }

    /** @param members how many nodes the cluster has, 0 until it is formed */
    public void members(IntSupplier members) {
        memberCount = members;
    }

    @Override
    public int all() {
        int members = memberCount.getAsInt();
        return members == 0 ? nodeIds.get().size() : members;
    }

    @Override
    public int heard() {
        return last.alive().size();
    }

    @Override
    public int unanswered() {
        return (int) last.alive().stream()
                .filter(report -> !report.gridAnswers() && !report.node().equals(self))
                .count();
    }

    @Override
    public void tell(boolean answered) {
        own.gridAnswers(answered);
        report();
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
        consumer.unregister();
    }
}
