package io.sluice.app.cluster;

import io.sluice.app.report.ClusterReports;
import io.sluice.app.report.LastReports;
import io.sluice.app.report.NodeReport;
import io.sluice.app.start.AdvertisedAddresses;
import io.sluice.app.start.Endpoints;
import io.sluice.config.BrokerProtocol;
import io.sluice.config.SluiceConfig;
import io.sluice.gatewaykafka.ReportedCluster.Member;
import io.sluice.gatewaykafka.ReportedCluster.Reports;
import io.sluice.gatewaykafka.ReportedCluster.State;
import io.sluice.tenantmanager.api.ClusterMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Gives Kafka's adapter what it needs of the nodes' reports. Safe for any thread. */
record BrokerReports(SluiceConfig config, int selfId, ClusterReports reports) {
    Reports of(ClusterMap map) {
        List<Member> members = new ArrayList<>(List.of(self()));
        map.members().stream()
                .filter(node -> node.number() != selfId)
                .map(this::other)
                .forEach(members::add);
        members.sort(Comparator.comparingInt(Member::id));
        List<Integer> leaderIds = new ArrayList<>();
        for (int shard = 0; shard < map.replicas().size(); shard++) {
            LastReports.Leader leader = reports.last().leaderOf(ClusterMap.log(shard));
            leaderIds.add(leader == null ? 0 : map.number(leader.node()));
        }
        return new Reports(
                members,
                leaderIds,
                map.replicas().stream()
                        .map(holders -> holders.stream().map(map::number).toList())
                        .toList());
    }

    /** Clients can connect a moment before the node has noted its ports. */
    private Member self() {
        Endpoints bound = reports.own().endpoints();
        AdvertisedAddresses own =
                bound == null ? AdvertisedAddresses.of(BrokerProtocol.KAFKA, config, name -> 0) : bound.kafka();
        NodeReport report = reports.last().of(config.node().id());
        return new Member(
                selfId, own.plain(), own.tls(), config.node().zone(), report == null ? State.HEALTHY : state(report));
    }

    private Member other(ClusterMap.Member node) {
        NodeReport report = reports.last().of(node.id());
        if (report == null) {
            return new Member(node.number(), "", "", "", State.SILENT);
        }
        State state = reports.last().isAlive(node.id()) ? state(report) : State.SILENT;
        return new Member(node.number(), report.kafka().plain(), report.kafka().tls(), report.zone(), state);
    }

    private static State state(NodeReport report) {
        if (report.tcp().isEmpty()) {
            return State.STOPPING;
        }
        return report.vitals() == null || report.vitals().canServe() ? State.HEALTHY : State.UNHEALTHY;
    }
}
