package io.sluice.tenantmanager.rest.monitoring;

import io.sluice.metrics.Meters;
import io.sluice.tenantmanager.spi.ClusterView;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Registers Prometheus metrics on the cluster's members, shard leaders and clocks, as this node sees them. Each node
 * reports on all members. A dead node may vanish from service discovery together with its own series, so alerts need
 * the other nodes' series to notice that it is missing.
 */
public final class ClusterSeries {
    private final Meters meters;
    private final String clusterName;

    private ClusterSeries(Meters meters, String clusterName) {
        this.meters = meters;
        this.clusterName = clusterName;
    }

    public static void show(Meters meters, String clusterName, String self, ClusterView cluster) {
        ClusterSeries series = new ClusterSeries(meters, clusterName);
        series.show(
                new Meters.Column("sluice_node_identity", "1, with the id of this node and the name of its cluster"),
                () -> Stream.of(series.row("member", self, true)));
        series.show(
                new Meters.Column("sluice_cluster_member_up", "1 while the member reports to this node"),
                () -> cluster.nodes().stream().map(node -> series.row("member", node.id(), node.alive())));
        series.show(
                new Meters.Column("sluice_cluster_leader_known", "1 while this node knows a leader of the log"),
                () -> cluster.shards().stream()
                        .map(shard ->
                                series.row("log", shard.name(), !shard.leader().isEmpty())));
        series.show(
                new Meters.Column("sluice_cluster_time_provisional", "1 until a majority of the clocks has agreed"),
                () -> Stream.of(series.row("member", self, cluster.isTimeProvisional())));
        series.show(
                new Meters.Column("sluice_cluster_clock_offset_seconds", "The member's clock minus the cluster's time"),
                () -> cluster.nodes().stream()
                        .flatMap(node -> Stream.ofNullable(cluster.clockOffsetMs(node.id()))
                                .map(offsetMs -> series.row("member", node.id(), offsetMs / 1_000.0))));
    }

    private void show(Meters.Column column, Supplier<Stream<Meters.Row>> rows) {
        meters.table(List.of(column), max -> rows.get().toList());
    }

    private Meters.Row row(String label, String name, boolean holds) {
        return row(label, name, holds ? 1.0 : 0.0);
    }

    private Meters.Row row(String label, String name, double value) {
        return new Meters.Row(List.of("cluster_name", clusterName, label, name), List.of(value));
    }
}
