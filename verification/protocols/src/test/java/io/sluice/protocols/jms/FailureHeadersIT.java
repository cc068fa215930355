package io.sluice.protocols.jms;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.client.Receipt;
import io.sluice.protocol.LastFailure;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.protocols.eventbus.BridgeSocket;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Three protocols deliver a message of their own as it was sent, and not from its headers. Each must still show why the
 * message has failed. The bridges also give a reason.
 */
@ExtendWith(SharedNodes.class)
@Timeout(120)
class FailureHeadersIT {
    private static final String REASON = "größe <7> fehlt";

    private static void define(Account account) throws Exception {
        account.admin("PUT", "/groups/amqp", "{\"queues\":[{\"name\":\"work\"}]}");
    }

    private static void failOnce(Account account) throws Exception {
        Receipt receipt = account.connect()
                .receiver("amqp/work")
                .receive(1, 20_000)
                .getFirst()
                .receipt();
        assertThat(receipt.nack(true, 0, REASON).get()).isTrue();
    }

    @Test
    void amqp091ShowsTheReasonAsAHeader(Account account) throws Exception {
        define(account);
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(account.url("amqp"));
        try (var connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            var sent =
                    new AMQP.BasicProperties.Builder().headers(Map.of("n", 7)).build();
            channel.basicPublish("", "work", sent, new byte[1]);
            failOnce(account);
            Map<String, Object> headers =
                    channel.basicGet("work", true).getProps().getHeaders();
            assertThat(headers).containsEntry("n", 7).containsKey(LastFailure.TIME_HEADER);
            assertThat(headers.get(LastFailure.REASON_HEADER)).hasToString(REASON);
        }
    }

    @Test
    void amqp091OmitsAReasonThatWouldExceedTheFrameSize(Account account) throws Exception {
        define(account);
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(account.url("amqp"));
        factory.setRequestedFrameMax(8_192);
        try (var connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            var sent = new AMQP.BasicProperties.Builder().headers(Map.of("pad", "x".repeat(8_100)));
            channel.basicPublish("", "work", sent.build(), new byte[1]);
            failOnce(account);
            assertThat(channel.basicGet("work", true).getProps().getHeaders())
                    .containsKey("pad")
                    .doesNotContainKey(LastFailure.REASON_HEADER);
        }
    }

    @Test
    void amqp1ShowsTheReasonAsAnApplicationProperty(Account account) throws Exception {
        define(account);
        try (JmsApp app = new JmsApp(account)) {
            Session session = app.connect("jms.validatePropertyNames=false").createSession();
            TextMessage sent = session.createTextMessage("job");
            sent.setIntProperty("n", 7);
            session.createProducer(session.createQueue("work")).send(sent);
            failOnce(account);
            var got = JmsApp.expect(session.createConsumer(session.createQueue("work")), "job");
            assertThat(got.getObjectProperty("n")).isEqualTo(7);
            assertThat(got.getStringProperty(LastFailure.REASON_HEADER)).isEqualTo(REASON);
        }
    }

    @Test
    void theFailureOfABridgesHandlerIsTheReason(Account account) throws Exception {
        define(account);
        try (BridgeSocket socket = new BridgeSocket(BridgeSocket.Wire.WEBSOCKET, account.httpPort())) {
            String login = BridgeSocket.login(account.name(), account.key());
            socket.send(BridgeSocket.frame("register", "amqp/work", "authorization", login, "ack", "reply"));
            socket.send(BridgeSocket.frame("send", "amqp/work").put("body", "job"));
            socket.send(BridgeSocket.frame("send", socket.next().getString("replyAddress"), "fail", REASON));
            assertThat(socket.next().getJsonObject("headers").getString(LastFailure.REASON_HEADER))
                    .isEqualTo(REASON);
        }
    }

    @Test
    void mqttShowsTheReasonAsAUserProperty(Account account) throws Exception {
        assertThat(mqttPropertiesAfterAFailure(account, 10_000))
                .contains("n=7", LastFailure.REASON_HEADER + "=" + REASON);
    }

    @Test
    void mqttOmitsAReasonThatWouldExceedTheMaximumPacketSize(Account account) throws Exception {
        assertThat(mqttPropertiesAfterAFailure(account, 1_060)).containsExactly("n=7");
    }

    /** The message has a payload of 1,000 bytes. */
    private static List<String> mqttPropertiesAfterAFailure(Account account, int maxPacketBytes) throws Exception {
        define(account);
        var client = Mqtt5Client.builder()
                .serverHost(Account.HOST)
                .serverPort(account.port("mqtt"))
                .buildBlocking();
        client.connectWith()
                .restrictions()
                .maximumPacketSize(maxPacketBytes)
                .applyRestrictions()
                .simpleAuth()
                .username(account.name())
                .password(account.key().getBytes(UTF_8))
                .applySimpleAuth()
                .send();
        try (var received = client.publishes(MqttGlobalPublishFilter.ALL)) {
            client.publishWith()
                    .topic("$queue/amqp/work")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payload(new byte[1_000])
                    .userProperties()
                    .add("n", "7")
                    .applyUserProperties()
                    .send();
            failOnce(account);
            client.subscribeWith().topicFilter("$queue/amqp/work").send();
            return received.receive(20, TimeUnit.SECONDS).orElseThrow().getUserProperties().asList().stream()
                    .map(each -> each.getName() + "=" + each.getValue())
                    .toList();
        } finally {
            client.disconnect();
        }
    }
}
