package io.sluice.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.MqttClientBuilder;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.PossibleAuthenticationFailureException;
import io.sluice.benchmark.drivers.RabbitLogin;
import io.sluice.testsupport.Eventually;
import jakarta.jms.JMSSecurityException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.SqsException;

/** What real clients make of a node that cannot take them. */
@ExtendWith(SharedNodes.class)
class TurnedAwayIT {
    private static final int PATIENCE_MS = 60_000;
    private static final String REASON = "leader";

    @Test
    @InCluster
    void clientsLeaveANodeWhoseShardsNeverAnswer(Account account) throws Exception {
        Channel channel = Eventually.gets(() -> rabbit(account).newConnection().createChannel());
        channel.queueDeclare("q", true, false, false, null);
        channel.confirmSelect();
        try (SqsClient sqs = account.sqs("amqp", account.httpPort());
                ServerSocket next = nextNode();
                ClientScript proton = script(account, "proton", next)) {
            String url = Eventually.gets(
                    () -> sqs.getQueueUrl(get -> get.queueName("q")).queueUrl());
            proton.await("connected");
            account.kill(1);
            account.kill(2);

            channel.basicPublish("", "q", null, new byte[1]);
            assertThatThrownBy(() -> sqs.sendMessage(send -> send.queueUrl(url).messageBody("m")))
                    .isInstanceOfSatisfying(SqsException.class, refusal -> {
                        assertThat(refusal.statusCode()).isEqualTo(503);
                        assertThat(refusal.awsErrorDetails().sdkHttpResponse().firstMatchingHeader("Connection"))
                                .hasValue("close");
                    });
            assertThatThrownBy(() -> channel.waitForConfirms(PATIENCE_MS)).hasMessageContainingAll("320", REASON);
            assertDialled(next, proton);
        }
        try (ServerSocket next = nextNode();
                ClientScript pika = script(account, "pika", next)) {
            assertDialled(next, pika);
        }
        assertAmqpRefused(account, "reply-code=320", "amqp:connection:forced", REASON);
        assertMqttRefused(account, "SERVER_UNAVAILABLE");
        assertHttpRefused(account);
    }

    @Test
    void aFullQuotaIsNoWrongPassword(Account account) throws Exception {
        account.admin("PUT", "", "{\"plan\":\"unlimited\",\"limits\":{\"connections\":1}}");
        account.connect();

        assertAmqpRefused(account, "reply-code=530", "amqp:resource-limit-exceeded", "connections");
        assertMqttRefused(account, "QUOTA_EXCEEDED");
    }

    private static void assertAmqpRefused(Account account, String replyCode, String condition, String reason) {
        assertThatThrownBy(() -> rabbit(account).newConnection())
                .isNotInstanceOf(PossibleAuthenticationFailureException.class)
                .rootCause()
                .hasMessageContainingAll(replyCode, reason);
        String url = "amqp://" + account.node().address("amqp");
        assertThatThrownBy(() -> new JmsConnectionFactory(account.name(), account.key(), url)
                        .createConnection()
                        .start())
                .isNotInstanceOf(JMSSecurityException.class)
                .hasMessageContainingAll(condition, reason);
    }

    private static void assertMqttRefused(Account account, String codeOfVersion5) {
        MqttClientBuilder client = MqttClient.builder().serverHost(Account.HOST).serverPort(account.port("mqtt"));
        byte[] key = account.key().getBytes(UTF_8);
        assertThatThrownBy(() -> client.useMqttVersion3()
                        .simpleAuth()
                        .username(account.name())
                        .password(key)
                        .applySimpleAuth()
                        .buildBlocking()
                        .connect())
                .hasMessageContaining("SERVER_UNAVAILABLE");
        assertThatThrownBy(() -> client.useMqttVersion5()
                        .simpleAuth()
                        .username(account.name())
                        .password(key)
                        .applySimpleAuth()
                        .buildBlocking()
                        .connect())
                .hasMessageContaining(codeOfVersion5);
    }

    private static void assertHttpRefused(Account account) throws Exception {
        byte[] login = (account.name() + ":" + account.key()).getBytes(UTF_8);
        HttpRequest request = HttpRequest.newBuilder(URI.create(account.node().http() + "/messages/receive"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
                .POST(HttpRequest.BodyPublishers.ofString("{\"queue\":\"amqp/q\"}"))
                .build();
        HttpResponse<String> answer = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).isEqualTo(503);
        assertThat(answer.headers().firstValue("Connection")).hasValue("close");
        assertThat(answer.body()).contains(REASON);
    }

    private static ConnectionFactory rabbit(Account account) throws Exception {
        ConnectionFactory factory = RabbitLogin.factory(account.url("amqp"));
        return factory;
    }

    /** Stands for the second node in a client's list. */
    private static ServerSocket nextNode() throws IOException {
        ServerSocket next = new ServerSocket(0, 0, InetAddress.getByName(Account.HOST));
        next.setSoTimeout(PATIENCE_MS);
        return next;
    }

    private static ClientScript script(Account account, String library, ServerSocket next) throws IOException {
        String second = Account.HOST + ":" + next.getLocalPort();
        return ClientScript.python(
                account, library, "next_node.py", library, account.node().address("amqp"), second);
    }

    private static void assertDialled(ServerSocket next, ClientScript client) throws IOException {
        try (Socket socket = next.accept()) {
            assertThat(socket.getInputStream().readNBytes(4))
                    .asString(UTF_8)
                    .as(client.output())
                    .isEqualTo("AMQP");
        }
    }
}
