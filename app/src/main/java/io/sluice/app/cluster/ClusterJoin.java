package io.sluice.app.cluster;

import com.hazelcast.core.HazelcastInstance;
import io.sluice.app.folder.ClusterSecret;
import io.sluice.app.folder.DataFolder;
import io.sluice.app.grid.Grid;
import io.sluice.app.grid.GridBuckets;
import io.sluice.app.grid.GridWatch;
import io.sluice.app.grid.LateBuckets;
import io.sluice.app.grid.NodeCount;
import io.sluice.app.report.ClusterReports;
import io.sluice.app.start.ClosingStack;
import io.sluice.app.start.Lost;
import io.sluice.app.start.StartRefused;
import io.sluice.app.start.StartStep;
import io.sluice.app.tls.ClusterTls;
import io.sluice.config.SluiceConfig;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.PeerGreeting;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.metrics.Meters;
import io.sluice.metrics.ReadableMeters;
import io.sluice.queuegroups.api.ClusterClock;
import io.sluice.tenantmanager.TenantManager;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.spi.TokenSource;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of a node's start that connect it to other nodes: the event bus, Hazelcast, the membership and the
 * shared rate limits.
 * <p><em>Confined to:</em> the thread of {@code NodeStarter}.
 */
public final class ClusterJoin {
    private final SluiceConfig config;
    private final Membership membership;
    private final Lost lost;
    private final ClusterClock clock;
    private final ClosingStack parts;

    public ClusterJoin(SluiceConfig config, Membership membership, Lost lost, ClusterClock clock, ClosingStack parts) {
        this.config = config;
        this.membership = membership;
        this.lost = lost;
        this.clock = clock;
        this.parts = parts;
    }

    /** @param tls null without {@code cluster.tls} */
    public Vertx startBus(@Nullable ClusterTls tls, List<String> secretIds, Meters meters) throws IOException {
        PeerGreeting self =
                new PeerGreeting(config.cluster().name(), config.node().id(), secretIds);
        Vertx vertx = membership.isAlone()
                ? Grid.alone(config)
                : StartStep.await(
                        "binding cluster.busPort %d on %s (cluster.host)"
                                .formatted(
                                        config.cluster().busPort(),
                                        config.cluster().host()),
                        Grid.start(config, tls, self, meters));
        parts.add("grid", () -> StartStep.awaitClose("leaving the cluster", vertx.close()));
        return vertx;
    }

    /** Returns a supplier of the ids of all nodes, including this node. */
    public Supplier<List<String>> nodes(Vertx vertx) {
        return membership.isAlone() ? membership::nodes : Grid.directory(vertx)::getNodes;
    }

    public ClusterReports reports(Vertx vertx, LogNode logs) {
        ClusterReports reports = new ClusterReports(
                vertx,
                config.node().id(),
                nodes(vertx),
                clock,
                logs,
                config.log().reserveBytes());
        reports.own().liesIn(config.node().zone());
        reports.own().fits(config.mostShards(Runtime.getRuntime().maxMemory()));
        return reports;
    }

    /**
     * Returns the source of tokens for rate limits. A single node uses local buckets. The nodes of a cluster lease
     * tokens from shared buckets, so that a limit applies to all nodes together.
     */
    public TokenSource tokens(Vertx vertx, ReadableMeters meters, ClusterReports reports) {
        if (membership.isAlone()) {
            return TenantManager.localTokens();
        }
        LateBuckets buckets = new LateBuckets(Grid.directory(vertx).joined(), reports, clock::nowMs);
        return parts.add("rate limits", TenantManager.leasedTokens(buckets, meters));
    }

    public ClusterMap enterCluster(
            Vertx vertx, TenantManager tenants, ClusterOverview cluster, DataFolder data, LogNode logs)
            throws IOException, StartRefused {
        tenants.allowVersion(config.node().id(), data);
        cluster.follow(tenants::clusterMap);
        if (!membership.isAlone()) {
            Grid.directory(vertx).numbered(number -> tenants.clusterMap().id(number));
        }
        // The first voters may all be in a zone that is lost.
        List<String> voters = logs.voters(ClusterMap.CONTROL);
        StartTime.await(
                clock,
                config.node().id(),
                voters.isEmpty() ? membership.controlMembers().voters() : voters,
                muted -> logs.health().mute(muted ? Set.of(ClusterMap.CONTROL) : Set.of()));
        ClusterMap map =
                membership.enter(tenants, config.log().shards(), config.log().replicas(), lost.secret());
        String withoutZstd = tenants.loadZstdIfNeeded();
        if (withoutZstd != null) {
            throw new StartRefused(withoutZstd);
        }
        // A version hold does not apply to a node that joins with an empty data directory: it takes the cluster's
        // version.
        data.allow(map.version());
        if (tenants.storageKeys().isEnabled()) {
            ClusterSecret.warnIfBesideData(config.cluster().secretKey(), data.path());
        }
        if (!membership.isAlone()) {
            follow(tenants, cluster);
        }
        return map;
    }

    /**
     * Waits until this node has joined Hazelcast. This is the last step, so that the logs can elect their leaders or
     * catch up during the slow join.
     */
    public void joinGrid(Vertx vertx, ReadableMeters meters, NodeCount nodes) throws IOException {
        if (membership.isAlone()) {
            return;
        }
        HazelcastInstance grid = StartStep.awaitBesideShards(
                "joining the cluster on %s (cluster.host) with cluster.gridPort %d"
                        .formatted(config.cluster().host(), config.cluster().gridPort()),
                Grid.directory(vertx).joined());
        parts.add("Hazelcast watch", new GridWatch(vertx, meters, nodes::heard, () -> GridBuckets.members(grid)));
    }

    private void follow(TenantManager tenants, ClusterOverview cluster) {
        tenants.follow(controlLeaderHeard(tenants, cluster), cluster::controlIndex);
    }

    /**
     * Returns a check of whether this node is in contact with the control shard's leader. A learner is not notified of
     * elections, so it relies on the report of the leader's node.
     */
    private BooleanSupplier controlLeaderHeard(TenantManager tenants, ClusterOverview cluster) {
        ReplicatedLog log = tenants.controlLog();
        return () -> tenants.clusterMap().controlVoters().contains(membership.self())
                ? !log.leader().isEmpty()
                : cluster.hearsControlLeader();
    }
}
