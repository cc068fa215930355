package io.sluice.gatewaymqtt.wire;

import io.netty.handler.codec.mqtt.MqttProperties;

/** Reads and sets single properties of MQTT 5. */
public final class PacketProperties {
    private PacketProperties() {}

    /** An unsigned number, or {@code absent}. */
    public static long number(MqttProperties properties, int id, long absent) {
        return properties.getProperty(id) instanceof MqttProperties.IntegerProperty found
                ? Integer.toUnsignedLong(found.value())
                : absent;
    }

    public static void set(MqttProperties properties, int id, long value) {
        properties.add(new MqttProperties.IntegerProperty(id, (int) value));
    }

    public static void set(MqttProperties properties, int id, String value) {
        properties.add(new MqttProperties.StringProperty(id, value));
    }
}
