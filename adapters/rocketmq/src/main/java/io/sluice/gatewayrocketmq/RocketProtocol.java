package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.Endpoint;
import io.sluice.gateway.spi.GatewayProtocol;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Wire;
import io.sluice.gatewayrocketmq.groups.Coordinators;
import io.sluice.gatewayrocketmq.spi.RocketCluster;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.QueueAdmin;
import java.util.List;
import java.util.function.LongSupplier;

/** RocketMQ's Remoting protocol. Without endpoints, it only coordinates consumer groups. Safe for any thread. */
public final class RocketProtocol implements GatewayProtocol {
    static final String NAME = "rocketmq";

    private final List<Endpoint> endpoints;
    private final RocketNode node;

    /** @param nowMs the cluster's time */
    public RocketProtocol(
            List<Endpoint> endpoints,
            Directory directory,
            QueueAdmin admin,
            RocketCluster cluster,
            LongSupplier nowMs) {
        this.endpoints = List.copyOf(endpoints);
        this.node = new RocketNode(directory, admin, cluster, new Coordinators(directory, admin, cluster), nowMs);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    @Override
    public LoopProtocol open(LoopServices services) {
        node.coordinators().addLoop(services);
        return endpoints.isEmpty() ? Wire::abort : new RocketLoop(node, services);
    }
}
