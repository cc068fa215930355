package io.sluice.gatewaykafka;

import io.sluice.gateway.spi.Endpoint;
import io.sluice.gateway.spi.GatewayProtocol;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gatewaykafka.brokers.KafkaCluster;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.records.RecordDecoder;
import io.sluice.gatewaykafka.relay.GroupRelay;
import io.sluice.gatewaykafka.spi.NodeBus;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.spi.NodeConsumerGroups;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kafka's protocol over TCP. Safe for any thread. */
public final class KafkaProtocol implements GatewayProtocol {
    static final String NAME = "kafka";
    private static final Logger LOG = LoggerFactory.getLogger(KafkaProtocol.class);

    private final List<Endpoint> endpoints;
    private final KafkaHandlers handlers;
    private final GroupRelay relay;

    /** @param nowMs the cluster's time */
    public KafkaProtocol(
            List<Endpoint> endpoints,
            Directory directory,
            QueueAdmin admin,
            KafkaCluster cluster,
            NodeBus bus,
            LongSupplier nowMs) {
        String problem = endpoints.isEmpty() ? null : RecordDecoder.loadZstd();
        if (problem != null) {
            LOG.warn(
                    "Kafka's batches with zstd are refused. Allow writing and execution in java.io.tmpdir: {}",
                    problem);
        }
        this.endpoints = List.copyOf(endpoints);
        this.handlers = new KafkaHandlers(new KafkaNode(directory, admin, cluster, nowMs));
        this.relay = new GroupRelay(handlers.node, bus);
    }

    /** Returns the consumer groups that this node coordinates, for the admin API. */
    public NodeConsumerGroups consumerGroups() {
        return handlers.groups.coordinated();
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
        return new KafkaLoop(handlers.node, services, handlers.open(services), relay);
    }
}
