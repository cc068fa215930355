package io.sluice.protocols.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Real clients on one node, also over their tenant's limits. */
@ExtendWith(SharedNodes.class)
final class MqttLibrariesIT {
    static final int COUNT = 100;

    static final List<Integer> ALL = IntStream.range(0, COUNT).boxed().toList();

    static Mqtt5ClientBuilder hive(Account account, int port) {
        return Mqtt5Client.builder()
                .identifier("hive")
                .serverHost(Account.HOST)
                .serverPort(port)
                .simpleAuth()
                .username(account.name())
                .password(account.key().getBytes(UTF_8))
                .applySimpleAuth();
    }

    private static void limit(Account account, String limits) {
        Eventually.gets(() -> account.admin("PUT", "", "{\"plan\":\"unlimited\",\"limits\":" + limits + "}"));
    }

    static void limitRate(Account account, int perSecond) {
        limit(account, "{\"publish.messagesPerSecond\":{\"rate\":" + perSecond + ",\"burst\":10}}");
    }

    static void awaitAll(List<Integer> received) {
        Eventually.gets(() -> received.containsAll(ALL));
        assertThat(received).isEqualTo(ALL);
    }

    /** Subscribes to the topic {@code hive}, in a session that is kept. */
    static List<Integer> listen(Mqtt5BlockingClient client) {
        List<Integer> received = new CopyOnWriteArrayList<>();
        client.toAsync()
                .publishes(
                        MqttGlobalPublishFilter.ALL,
                        got -> received.add(Integer.valueOf(new String(got.getPayloadAsBytes(), UTF_8))));
        client.connectWith().cleanStart(false).sessionExpiryInterval(600).send();
        client.subscribeWith().topicFilter("hive").qos(MqttQos.EXACTLY_ONCE).send();
        return received;
    }

    static void publishAll(Mqtt5BlockingClient client) {
        for (int i : ALL) {
            var unused = client.toAsync()
                    .publishWith()
                    .topic("hive")
                    .qos(MqttQos.EXACTLY_ONCE)
                    .payload(Integer.toString(i).getBytes(UTF_8))
                    .send();
        }
    }

    @Test
    void aRequestOfHiveMqIsAnsweredByAConsumerOfAnotherProtocol(Account account) throws Exception {
        Mqtt5BlockingClient client = hive(account, account.port("mqtt")).buildBlocking();
        client.connect();
        SluiceClient other = account.connect();
        Publisher publisher = other.publisher("mqtt");
        other.consumer("mqtt/topics", ConsumerOptions.DEFAULT.withFilter("ask/#"), delivery -> {
            var unused = publisher.publish(
                    "topics",
                    Message.of(delivery.key())
                            .withKey(delivery.headers().get("reply-to"))
                            .withHeaders(delivery.headers())
                            .withTtlMs(600_000));
        });
        try (var got = client.publishes(MqttGlobalPublishFilter.SUBSCRIBED)) {
            client.subscribeWith().topicFilter("+/1").noLocal(true).send();
            Mqtt5Publish request = Mqtt5Publish.builder()
                    .topic("ask/1")
                    .responseTopic("answer/1")
                    .correlationData("c7".getBytes(UTF_8))
                    .contentType("text/plain")
                    .userProperties()
                    .add("unit", "°C")
                    .applyUserProperties()
                    .build();
            client.publish(request);
            Mqtt5Publish answer = got.receive(60, TimeUnit.SECONDS).orElseThrow();
            assertThat(answer.getPayloadAsBytes()).asString(UTF_8).isEqualTo("ask/1");
            assertThat(answer.getCorrelationData()).isEqualTo(request.getCorrelationData());
            assertThat(answer.getContentType()).isEqualTo(request.getContentType());
            assertThat(answer.getUserProperties()).isEqualTo(request.getUserProperties());
            assertThat(answer.getMessageExpiryInterval().orElseThrow()).isBetween(500L, 600L);
        } finally {
            client.disconnect();
        }
    }

    @Test
    void javaClientsOverTheirRateLoseNothing(Account account) throws Exception {
        limitRate(account, 200);
        Mqtt5BlockingClient hive = hive(account, account.port("mqtt")).buildBlocking();
        List<Integer> received = listen(hive);
        try (PahoDevice paho = new PahoDevice(account, "ssl://" + account.node().address("mqtts"))) {
            paho.publish(COUNT);
            publishAll(hive);
            awaitAll(paho.received);
            awaitAll(received);
            limit(account, "{\"connections\":2}");
            assertThatThrownBy(hive(account, account.port("mqtt"))
                            .identifier("third")
                            .buildBlocking()::connect)
                    .hasMessageContaining("QUOTA_EXCEEDED");
        } finally {
            hive.disconnect();
        }
    }

    @Test
    void scriptsOverTheirRateLoseNothing(Account account) throws Exception {
        limitRate(account, 200);
        try (ClientScript js = ClientScript.node(account, "mqtt-numbers.mjs", "ws", "" + account.httpPort());
                ClientScript python =
                        ClientScript.python(account, "paho", "mqtt_numbers.py", "" + account.port("mqtt"))) {
            js.tell("go");
            python.tell("go");
            assertThat(js.finish()).contains(ALL.toString());
            assertThat(python.finish()).contains(ALL.toString());
        }
        assertThat(account.admin("GET", "/events", "").encode()).doesNotContain("setting-ignored");
    }

    static String mosquitto(Account account, String tool, int port, String arguments) throws Exception {
        return ClientScript.program(
                        account,
                        "mosquitto_" + tool,
                        ("-h " + Account.HOST + " -p " + port + " -u " + account.name() + " -P " + account.key() + " "
                                        + arguments)
                                .split(" "))
                .finish();
    }

    @Test
    void theToolsOfMosquittoKeepSessionsAndProperties(Account account) throws Exception {
        int port = account.port("mqtt");
        limitRate(account, 100);
        mosquitto(account, "sub", port, "-i tool -c -q 2 -t a/# -E");
        mosquitto(account, "pub", port, "-q 2 -t a/b -m hello --repeat 20");
        assertThat(mosquitto(account, "sub", port, "-i tool -c -q 2 -t a/# -C 20"))
                .isEqualTo("hello\n".repeat(20));
        mosquitto(
                account,
                "pub",
                port,
                "-V 5 -q 1 -r -t r -m kept -D publish user-property k 1 -D publish user-property k 2");
        assertThat(mosquitto(account, "sub", port, "-V 5 -t r -C 1 -F %p,%r,%P"))
                .isEqualTo("kept,1,k:1 k:2\n");
    }
}
