package io.sluice.protocols.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.benchmark.drivers.PahoLogin;
import io.sluice.protocols.Account;
import io.sluice.protocols.NodeTls;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** Paho for Java with a kept session, subscribed to the topic {@code paho} with QoS 2. */
final class PahoDevice implements MqttCallback, AutoCloseable {
    private static final int PATIENCE_MS = 60_000;

    final List<Integer> received = new CopyOnWriteArrayList<>();
    private final MqttAsyncClient client;

    /** @param urls tried in this order, also when it reconnects */
    PahoDevice(Account account, String... urls) throws Exception {
        MqttConnectOptions options = PahoLogin.options(account.name(), account.key());
        options.setServerURIs(urls);
        options.setCleanSession(false);
        options.setAutomaticReconnect(true);
        options.setMaxReconnectDelay(1000);
        options.setMaxInflight(1000);
        if (urls[0].startsWith("ssl")) {
            options.setSocketFactory(NodeTls.context().getSocketFactory());
        }
        client = new MqttAsyncClient(urls[0], "paho", new MemoryPersistence());
        client.setCallback(this);
        client.connect(options).waitForCompletion(PATIENCE_MS);
        client.subscribe("paho", 2).waitForCompletion(PATIENCE_MS);
    }

    /** The numbers from 0 on, without waiting. */
    void publish(int count) throws MqttException {
        for (int i = 0; i < count; i++) {
            client.publish("paho", Integer.toString(i).getBytes(UTF_8), 2, false);
        }
    }

    @Override
    public void messageArrived(String topic, MqttMessage message) {
        received.add(Integer.valueOf(new String(message.getPayload(), UTF_8)));
    }

    @Override
    public void connectionLost(Throwable cause) {}

    @Override
    public void deliveryComplete(IMqttDeliveryToken token) {}

    @Override
    public void close() throws MqttException {
        client.disconnectForcibly(1, 1, false);
        client.close(true);
    }
}
