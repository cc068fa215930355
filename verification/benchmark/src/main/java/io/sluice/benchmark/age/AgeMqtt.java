package io.sluice.benchmark.age;

import io.sluice.benchmark.drivers.PahoLogin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.eclipse.paho.client.mqttv3.IMqttActionListener;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.IMqttToken;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.jspecify.annotations.Nullable;

/** Paho with QoS 1, on work queues. A new session cannot tell a repeat, so only losses and damage count. */
final class AgeMqtt implements AgeProtocol {
    private static final String PREFIX = "$queue/g/";
    private static final int TIMEOUT_MS = 15_000;
    private static final int MAX_IN_FLIGHT = 10_000;

    private record Listener(Map<String, AgeQueue> byTopic, Runnable lost) implements MqttCallback {
        @Override
        public void connectionLost(Throwable cause) {
            lost.run();
        }

        @Override
        public void messageArrived(String topic, MqttMessage message) {
            Objects.requireNonNull(byTopic.get(topic), topic).received(message.getPayload(), true);
        }

        @Override
        public void deliveryComplete(IMqttDeliveryToken token) {}
    }

    private record Completion(Consumer<@Nullable Throwable> outcome) implements IMqttActionListener {
        @Override
        public void onSuccess(IMqttToken token) {
            outcome.accept(null);
        }

        @Override
        public void onFailure(IMqttToken token, Throwable failure) {
            outcome.accept(failure);
        }
    }

    private static MqttAsyncClient connect(Login login, List<AgeQueue> consumed) throws MqttException {
        return connect(login, consumed, MqttAsyncClient.generateClientId(), true);
    }

    private static MqttAsyncClient connect(Login login, List<AgeQueue> consumed, String clientId, boolean clean)
            throws MqttException {
        MqttAsyncClient client =
                new MqttAsyncClient("tcp://" + login.address("mqtt"), clientId, new MemoryPersistence());
        Map<String, AgeQueue> byTopic = new HashMap<>();
        consumed.forEach(queue -> byTopic.put(PREFIX + queue.name, queue));
        client.setCallback(new Listener(byTopic, login.lost()));
        MqttConnectOptions options = PahoLogin.options(login.tenant(), login.key());
        options.setCleanSession(clean);
        options.setMaxInflight(MAX_IN_FLIGHT);
        try {
            client.connect(options).waitForCompletion(TIMEOUT_MS);
            for (String topic : byTopic.keySet()) {
                client.subscribe(topic, 1).waitForCompletion(TIMEOUT_MS);
            }
        } catch (MqttException e) {
            close(client);
            throw e;
        }
        return client;
    }

    private static void close(MqttAsyncClient client) throws MqttException {
        if (client.isConnected()) {
            client.disconnect(TIMEOUT_MS).waitForCompletion(2L * TIMEOUT_MS);
        }
        client.close(true);
    }

    @Override
    public String name() {
        return "MQTT";
    }

    @Override
    public Publishing publisher(Login login, List<AgeQueue> queues) throws MqttException {
        MqttAsyncClient client = connect(login, List.of());
        return new Publishing() {
            @Override
            public void publish(AgeQueue queue, byte[] body, Consumer<@Nullable Throwable> outcome)
                    throws MqttException {
                client.publish(PREFIX + queue.name, body, 1, false, null, new Completion(outcome));
            }

            @Override
            public void close() throws MqttException {
                // Paho's disconnect fails the publishes that it has not written yet.
                try {
                    for (IMqttDeliveryToken pending : client.getPendingDeliveryTokens()) {
                        pending.waitForCompletion(TIMEOUT_MS);
                    }
                } finally {
                    AgeMqtt.close(client);
                }
            }
        };
    }

    @Override
    public AutoCloseable consumer(Login login, List<AgeQueue> queues) throws MqttException {
        MqttAsyncClient client = connect(login, queues);
        return () -> close(client);
    }

    /** Publishes a message to the sessions that earlier visits have abandoned, and abandons one more. */
    @Override
    public void visit(Login login, String name) throws MqttException {
        MqttAsyncClient client = connect(login, List.of(), name, false);
        try {
            client.publish(AgeTenant.VISITS, new byte[100], 1, false).waitForCompletion(TIMEOUT_MS);
            client.subscribe(AgeTenant.VISITS, 1).waitForCompletion(TIMEOUT_MS);
        } finally {
            close(client);
        }
    }
}
