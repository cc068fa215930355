package io.sluice.benchmark.drivers;

import org.eclipse.paho.client.mqttv3.MqttConnectOptions;

/** Configures Paho, the MQTT client for Java. */
public final class PahoLogin {
    private PahoLogin() {}

    /** Returns options with a login, for MQTT 3.1.1. With its default version, Paho would retry with MQTT 3.1. */
    public static MqttConnectOptions options(String user, String password) {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setUserName(user);
        options.setPassword(password.toCharArray());
        options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
        return options;
    }
}
