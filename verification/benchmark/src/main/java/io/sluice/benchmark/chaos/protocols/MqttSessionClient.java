package io.sluice.benchmark.chaos.protocols;

import io.sluice.benchmark.drivers.PahoLogin;
import io.sluice.local.LocalNode;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.jspecify.annotations.Nullable;

/** Paho with MQTT 3.1.1 and QoS 1. Each consumer takes over the kept session of the one before. */
public final class MqttSessionClient implements ProtocolClient, MqttCallback {
    private static final int QOS = 1;

    private final BlockingQueue<Packet> packets = new LinkedBlockingQueue<>();
    private final MqttConnectOptions options;
    private final String url;
    private @Nullable MqttClient client;
    private int unackedId;

    private record Packet(String topic, MqttMessage message) {}

    public MqttSessionClient(LocalNode node, TenantLogin login) {
        this.url = "tcp://" + node.address("mqtt");
        this.options = PahoLogin.options(login.tenant(), login.key());
        options.setConnectionTimeout(TIMEOUT_MS / 1_000);
        options.setKeepAliveInterval(TIMEOUT_MS / 1_000);
    }

    private MqttClient connected(boolean consumes) throws MqttException {
        if (client == null) {
            client = new MqttClient(url, consumes ? "consumer" : "producer", new MemoryPersistence());
            client.setTimeToWait(TIMEOUT_MS);
            client.setManualAcks(true);
            client.setCallback(this);
            options.setCleanSession(!consumes);
            client.connect(options);
            if (consumes) {
                client.subscribe("#", QOS);
            }
        }
        if (!client.isConnected()) {
            throw new MqttException(MqttException.REASON_CODE_CONNECTION_LOST);
        }
        return client;
    }

    @Override
    public void publish(int number, String key, byte[] body) throws MqttException {
        connected(false).publish(key, body, QOS, false);
    }

    @Override
    public List<Consumed> receive() throws MqttException, InterruptedException {
        connected(true);
        Packet packet = packets.poll(WAIT_MS, TimeUnit.MILLISECONDS);
        if (packet == null) {
            return List.of();
        }
        unackedId = packet.message.getId();
        // A repeated publish is a new message, without the flag DUP.
        return List.of(new Consumed(packet.topic, packet.message.getPayload(), Consumed.UNCOUNTED));
    }

    @Override
    public boolean ack() throws MqttException {
        connected(true).messageArrivedComplete(unackedId, QOS);
        return false;
    }

    @Override
    public void messageArrived(String topic, MqttMessage message) {
        packets.add(new Packet(topic, message));
    }

    @Override
    public void connectionLost(Throwable cause) {}

    @Override
    public void deliveryComplete(IMqttDeliveryToken token) {}

    @Override
    public void close() throws MqttException {
        if (client != null) {
            client.disconnectForcibly(1, 1, false);
            client.close(true);
        }
    }
}
