package io.sluice.app.cluster;

import io.sluice.app.report.ClusterReports;
import io.sluice.app.report.LastReports;
import io.sluice.app.start.AdvertisedAddresses;
import io.sluice.app.start.Endpoints;
import io.sluice.config.BrokerProtocol;
import io.sluice.config.SluiceConfig;
import io.sluice.gatewayrocketmq.spi.RocketCluster;
import io.sluice.tenantmanager.api.ClusterMap;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Gives RocketMQ's adapter the leaders from the nodes' reports, and a way to other nodes. Safe for any thread. */
final class ReportedRocketCluster implements RocketCluster {
    private static final String ADDRESS = "rocketmq.groups@";

    private final SluiceConfig config;
    private final ClusterReports reports;
    private final EventBus bus;

    /** By shard. An election changes nothing until it has a winner, since a new coordinator must load all groups. */
    private final Map<Integer, String> lastLeaders = new ConcurrentHashMap<>();

    ReportedRocketCluster(SluiceConfig config, ClusterReports reports, EventBus bus) {
        this.config = config;
        this.reports = reports;
        this.bus = bus;
    }

    @Override
    public String self() {
        return config.node().id();
    }

    /** The control shard's leader stands in for a shard whose leader no node has reported, such as a memory shard. */
    @Override
    public String coordinator(int shard) {
        LastReports.Leader leader = reports.last().leaderOf(ClusterMap.log(shard));
        if (leader != null) {
            lastLeaders.put(shard, leader.node());
            return leader.node();
        }
        LastReports.Leader control = reports.last().leaderOf(ClusterMap.CONTROL);
        return lastLeaders.getOrDefault(shard, control == null ? self() : control.node());
    }

    /** Clients can connect a moment before the node has noted its ports. */
    @Override
    public String address(boolean tls) {
        Endpoints bound = reports.own().endpoints();
        AdvertisedAddresses own =
                bound == null ? AdvertisedAddresses.of(BrokerProtocol.ROCKETMQ, config, name -> 0) : bound.rocketmq();
        return tls ? own.tls() : own.plain();
    }

    @Override
    public Future<Buffer> ask(String node, Buffer request, int timeoutMs) {
        return bus.<Buffer>request(ADDRESS + node, request, new DeliveryOptions().setSendTimeout(timeoutMs))
                .map(response -> response.body());
    }

    @Override
    public void serve(Function<Buffer, Future<Buffer>> handler) {
        bus.<Buffer>consumer(
                ADDRESS + self(),
                request -> handler.apply(request.body())
                        .onSuccess(request::reply)
                        .onFailure(cause -> request.fail(0, cause.toString())));
    }
}
