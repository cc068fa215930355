package io.sluice.app.health;

import io.sluice.app.report.LastReports;
import io.sluice.app.report.NodeReport;
import io.sluice.log.api.LogHealth;
import io.sluice.log.api.health.Observation;
import io.sluice.tenantmanager.TenantManager;
import io.sluice.tenantmanager.api.ClusterMap;
import java.util.ArrayList;
import java.util.List;

/** Observes this node without waiting for its disk, its logs or its event loops. Confined to one thread. */
public final class HealthSensors {
    private final String self;
    private final LogHealth logs;
    private final TenantManager tenants;
    private final LastReports reports;
    private final CollectorLoad collector = new CollectorLoad();

    public HealthSensors(String self, LogHealth logs, TenantManager tenants, LastReports reports) {
        this.self = self;
        this.logs = logs;
        this.tenants = tenants;
        this.reports = reports;
    }

    Observation observe(long nowMs) {
        ClusterMap map = tenants.clusterMap();
        List<Observation.Log> all = new ArrayList<>(List.of(log(ClusterMap.CONTROL, map.controlVoters())));
        for (int shard = 0; shard < map.usableShards(); shard++) {
            all.add(log(ClusterMap.log(shard), map.replicas().get(shard)));
        }
        NodeReport own = reports.of(self);
        return new Observation(
                logs.diskWaitMs(),
                logs.applyWaitMs(),
                own != null && own.diskShort(),
                collector.measure(nowMs),
                tenants.isStale(),
                all);
    }

    private Observation.Log log(String name, List<String> voters) {
        boolean mayBeJoining =
                logs.leader(name).isEmpty() && tenants.clusterMap().unsettled().contains(name);
        if (voters.contains(self) && !mayBeJoining) {
            return new Observation.Log(name, voters, logs.leader(name));
        }
        // Without a vote a node is told of no election, so it goes by what the leader says of itself.
        LastReports.Leader reported = reports.hasLeader(name) ? reports.leaderOf(name) : null;
        return new Observation.Log(name, voters, reported == null ? "" : reported.node());
    }

    /** The other members, without those whose reports show that they are starting, or know no vitals. */
    List<String> peers() {
        return tenants.clusterMap().members().stream()
                .map(ClusterMap.Member::id)
                .filter(node -> {
                    NodeReport last = reports.of(node);
                    return !node.equals(self) && (last == null || last.vitals() != null || !reports.isAlive(node));
                })
                .toList();
    }
}
