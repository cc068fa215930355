package io.sluice.app;

import io.sluice.app.cluster.ClusterOverview;
import io.sluice.app.start.AdapterPorts;
import io.sluice.config.BrokerProtocol;
import io.sluice.config.SluiceConfig;
import io.sluice.format0.wire.Format0Dialect;
import io.sluice.gateway.Gateway;
import io.sluice.gateway.spi.GatewayProtocol;
import io.sluice.gatewayamqp.AmqpProtocol;
import io.sluice.gatewayamqp091.RabbitProtocol;
import io.sluice.gatewayeventbus.EventBusProtocol;
import io.sluice.gatewaykafka.KafkaProtocol;
import io.sluice.gatewaymqtt.MqttProtocol;
import io.sluice.gatewaypulsar.PulsarProtocol;
import io.sluice.gatewayrocketmq.RocketProtocol;
import io.sluice.gatewaysqs.SqsProtocol;
import io.sluice.metrics.Meters;
import io.sluice.queuegroups.api.ClusterClock;
import io.sluice.tenantmanager.TenantManager;
import io.vertx.core.eventbus.EventBus;
import java.util.ArrayList;
import java.util.List;

/** Makes the protocols that a node serves beside those of Sluice itself. */
record Adapters(
        SluiceConfig config,
        TenantManager tenants,
        ClusterOverview cluster,
        ClusterClock clock,
        Meters meters,
        EventBus bus) {

    /** Those that are switched on, and RocketMQ's, which coordinates consumer groups also without a port. */
    List<GatewayProtocol> protocols(AdapterPorts ports) {
        List<GatewayProtocol> all = new ArrayList<>();
        all.add(new SqsProtocol(
                tenants.directory(),
                tenants.queueAdmin(),
                clock::nowMs,
                config.sqs().publicUrl(),
                tenants.storageKeys()::isEnabled));
        for (BrokerProtocol protocol : BrokerProtocol.values()) {
            all.addAll(adaptersOf(protocol, ports));
        }
        all.add(new EventBusProtocol(tenants.directory()));
        config.format0()
                .portNumber()
                .ifPresent(port -> all.add(Gateway.binary(Format0Dialect.at(port, cluster::format0Addresses))));
        return all.stream()
                .filter(protocol -> protocol instanceof RocketProtocol
                        || !protocol.endpoints().isEmpty())
                .toList();
    }

    /** The switch has no default, so a protocol without an adapter does not compile. */
    private List<GatewayProtocol> adaptersOf(BrokerProtocol protocol, AdapterPorts ports) {
        return switch (protocol) {
            case AMQP ->
                List.of(
                        new RabbitProtocol(ports.amqp091(), tenants.directory(), tenants.queueAdmin(), clock::nowMs),
                        new AmqpProtocol(ports.amqp1(), tenants.directory(), tenants.queueAdmin(), clock::nowMs));
            case MQTT ->
                List.of(new MqttProtocol(
                        ports.tcpAndWebSocket(protocol), tenants.directory(), tenants.queueAdmin(), clock::nowMs));
            case KAFKA -> List.of(kafka(ports));
            case ROCKETMQ ->
                List.of(new RocketProtocol(
                        ports.tcp(protocol),
                        tenants.directory(),
                        tenants.queueAdmin(),
                        cluster.forRocketmq(config, bus),
                        clock::nowMs));
            case PULSAR ->
                List.of(new PulsarProtocol(
                        ports.tcp(protocol), tenants.directory(), tenants.queueAdmin(), clock::nowMs));
        };
    }

    private KafkaProtocol kafka(AdapterPorts ports) {
        KafkaProtocol kafka = new KafkaProtocol(
                ports.tcp(BrokerProtocol.KAFKA),
                tenants.directory(),
                tenants.queueAdmin(),
                cluster.forKafka(config, tenants.directory()::version),
                cluster.kafkaBus(bus),
                clock::nowMs);
        tenants.showConsumerGroups(kafka.consumerGroups());
        return kafka;
    }
}
