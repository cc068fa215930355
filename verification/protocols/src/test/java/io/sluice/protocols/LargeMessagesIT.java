package io.sluice.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNodeSpec;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Eventually;
import jakarta.jms.JMSContext;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node with the manual's settings passes a body of 16 MB from each protocol to the next. */
@Timeout(300)
class LargeMessagesIT {
    @RegisterExtension
    static final SluiceExtension NODE = SluiceExtension.nodes(1, LargeMessagesIT::byManual);

    private static final int WAIT_MS = 120_000;
    private final byte[] body = new byte[16 << 20];

    private static LocalCluster.Spec byManual(LocalCluster.Spec small) {
        String page = assertDoesNotThrow(() -> Files.readString(Path.of("../../docs/operations/large-messages.md")));
        List<String> flags = Pattern.compile("(--\\S+) (\\d+MB)")
                .matcher(page)
                .results()
                .map(flag -> flag.group(1) + "=" + flag.group(2))
                .toList();
        LocalNodeSpec node = small.node();
        return new LocalCluster.Spec(
                        new LocalNodeSpec(node.classPath(), "1g", node.data(), node.jvmFlags(), flags, node.prefix()),
                        1,
                        0)
                .withFlags(List.of("--amqp-port=0", "--mqtt-port=0"));
    }

    @Test
    void survivesDeadLettersAndARestart() throws Exception {
        new Random(1).nextBytes(body);
        try (Account account = new Account(NODE.cluster(), "acme")) {
            account.admin("PUT", "", "{\"plan\":\"standard\",\"limits\":{\"messageBytes\":17825792}}");
            rejectByRabbit(account);
            account.killLeaderOf("amqp");
            account.restore();
            passOnByJms(account);
            passOnByMqtt(account);
            passOnByOwnClientAndHttp(account);
        }
    }

    private byte[] checked(byte[] got) {
        assertThat(Arrays.mismatch(got, body)).isEqualTo(-1);
        return body;
    }

    private void rejectByRabbit(Account account) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(account.url("amqp"));
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            for (String queue : List.of("rabbit", "dead", "mqtt", "own", "http")) {
                channel.queueDeclare(
                        queue,
                        true,
                        false,
                        false,
                        Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead"));
            }
            channel.basicPublish("", "rabbit", null, body);
            GetResponse got = Eventually.gets(() -> channel.basicGet("rabbit", false));
            checked(got.getBody());
            channel.basicReject(got.getEnvelope().getDeliveryTag(), false);
            Eventually.gets(() -> channel.messageCount("dead") == 1);
        }
    }

    private void passOnByJms(Account account) {
        try (JMSContext jms = new JmsConnectionFactory(
                        account.name(),
                        account.key(),
                        "amqp://" + account.node().address("amqp"))
                .createContext()) {
            byte[] got = checked(jms.createConsumer(jms.createQueue("dead")).receiveBody(byte[].class, WAIT_MS));
            jms.createProducer().send(jms.createQueue("mqtt"), got);
        }
    }

    private void passOnByMqtt(Account account) throws InterruptedException {
        Mqtt5BlockingClient client = Mqtt5Client.builder()
                .serverHost(Account.HOST)
                .serverPort(account.port("mqtt"))
                .buildBlocking();
        client.connectWith()
                .simpleAuth()
                .username(account.name())
                .password(account.key().getBytes(UTF_8))
                .applySimpleAuth()
                .send();
        try (var arrivals = client.publishes(MqttGlobalPublishFilter.ALL)) {
            client.subscribeWith().topicFilter("$queue/amqp/mqtt").send();
            client.publishWith()
                    .topic("$queue/amqp/own")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payload(checked(arrivals.receive().getPayloadAsBytes()))
                    .send();
        } finally {
            client.disconnect();
        }
    }

    private void passOnByOwnClientAndHttp(Account account) throws Exception {
        SluiceClient client = account.connect();
        BlockingQueue<byte[]> arrivals = new LinkedBlockingQueue<>();
        client.consumer("amqp/own", ConsumerOptions.DEFAULT, got -> {
            arrivals.add(got.body());
            got.ack();
        });
        client.publisher("amqp")
                .publish("http", Message.of(checked(arrivals.take())))
                .get();

        String encoded = Base64.getEncoder().encodeToString(body);
        assertThat(call(account, "receive", "{\"queue\":\"amqp/http\",\"waitMs\":60000}")
                        .contains(encoded))
                .isTrue();
        assertThat(call(account, "publish", "{\"queue\":\"amqp/own\",\"bodyBase64\":\"" + encoded + "\"}"))
                .contains("confirmed");
        checked(arrivals.take());
    }

    private static String call(Account account, String op, String json) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(account.node().http() + "/messages/" + op))
                .version(HttpClient.Version.HTTP_1_1)
                .header(
                        "Authorization",
                        "Basic "
                                + Base64.getEncoder()
                                        .encodeToString((account.name() + ":" + account.key()).getBytes(UTF_8)))
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
