package io.sluice.gatewaymqtt;

import io.netty.handler.codec.mqtt.MqttVersion;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Wire;
import io.sluice.gatewaymqtt.wire.MqttMessages;
import io.sluice.gatewaymqtt.wire.PacketCodec;
import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.Directory;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** What the MQTT clients of one event loop share. */
final class MqttLoop implements LoopProtocol {
    /** From so many clients of one key on, shared producers are worth a connection of their own. */
    private static final int FLEET_CLIENTS = 16;

    final LoopServices services;
    final Directory directory;
    final TopicQueueSetup setup;
    final ClientLines lines;
    final RefusalEvents refusals;
    final LongSupplier nowMs;
    final PacketCodec v3 = new PacketCodec(MqttVersion.MQTT_3_1_1);
    final PacketCodec v5 = new PacketCodec(MqttVersion.MQTT_5);
    final MqttMessages messages;
    private final LinkMeters tcpMeters;
    private final LinkMeters webSocketMeters;
    private final Map<String, Integer> clientCounts = new HashMap<>();

    MqttLoop(LoopServices services, Directory directory, TopicQueueSetup setup, ClientLines lines, LongSupplier nowMs) {
        this.lines = lines;
        this.refusals = new RefusalEvents(services);
        this.services = services;
        this.directory = directory;
        this.messages = new MqttMessages(v5, directory::version);
        this.setup = setup;
        this.nowMs = nowMs;
        this.tcpMeters = services.meters("mqtt");
        this.webSocketMeters = services.meters("ws-mqtt");
    }

    @Override
    public void accept(Wire wire) {
        new MqttLink(this, wire, wire.subprotocol().isEmpty() ? tcpMeters : webSocketMeters).start();
    }

    boolean hasBarrier() {
        return FormatFeature.TAKEOVER_BARRIER.isIn(directory.version());
    }

    void countClients(String key, int more) {
        clientCounts.merge(key, more, (count, change) -> count + change == 0 ? null : count + change);
    }

    boolean isFleet(String key) {
        return clientCounts.getOrDefault(key, 0) >= FLEET_CLIENTS;
    }
}
