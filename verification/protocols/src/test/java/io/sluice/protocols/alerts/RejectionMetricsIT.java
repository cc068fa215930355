package io.sluice.protocols.alerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.ConnectionFactory;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.protocols.kafka.KafkaClients;
import io.sluice.testsupport.Eventually;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.sqs.SqsClient;

/** The metrics count the publishes and logins that a protocol's adapter rejects before the gateway's core sees them. */
@ExtendWith(SharedNodes.class)
class RejectionMetricsIT {
    private static final String LIMIT = "{\"limits\":{\"messageBytes\":2000}}";
    private static final byte[] LARGE = new byte[500_000];

    @Test
    void rabbit(Account account) throws Exception {
        account.admin("PATCH", "", LIMIT);
        account.admin("PUT", "/groups/amqp", "{}");
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(account.url("amqp"));
        factory.setPassword(account.newKey("narrow", "publish:*/allowed"));
        try (var connection = factory.newConnection()) {
            connection.createChannel().basicPublish("", "other", null, new byte[1]);
            connection.createChannel().basicPublish("", "allowed", null, LARGE);
            awaitRejections(account, "forbidden", "too_large");
        }
        account.admin("DELETE", "/keys/narrow", "");
        assertThatThrownBy(factory::newConnection).isInstanceOf(IOException.class);
        await(account, "sluice_logins_refused_total", "unauthenticated");
    }

    @Test
    void jms(Account account) throws Exception {
        String key = account.newKey("narrow", "publish:*/allowed");
        String url = "amqp://" + account.node().address("amqp");
        try (var connection = new JmsConnectionFactory(account.name(), key, url).createConnection()) {
            Session session = connection.createSession();
            for (String queue : List.of("other", "allowed")) {
                assertThatThrownBy(() -> session.createProducer(session.createQueue(queue)))
                        .isInstanceOf(jakarta.jms.JMSException.class);
            }
        }
        awaitRejections(account, "forbidden", "not_found");
    }

    @Test
    void aJmsSendersFailedLookupCountsOnceAndWithItsCause(Account account) throws Exception {
        String url = "amqp://" + account.node().address("amqp");
        String key = account.newKey("narrow", "publish:*/*");
        try (var managing = new JmsConnectionFactory(account.name(), account.key(), url).createConnection();
                var narrow = new JmsConnectionFactory(account.name(), key, url).createConnection()) {
            Session session = managing.createSession();
            session.createProducer(session.createQueue("orders"));
            assertThatThrownBy(() -> narrow.createSession().createProducer(session.createQueue("orders::missing")))
                    .isInstanceOf(jakarta.jms.JMSException.class);
            account.admin("PATCH", "", "{\"limits\":{\"queues\":1}}");
            assertThatThrownBy(() -> session.createProducer(session.createQueue("further")))
                    .isInstanceOf(jakarta.jms.JMSException.class);
        }
        awaitRejections(account, "quota_exceeded");
        assertThat(rejections(account, "not_found")).singleElement().asString().matches(".* 1(\\.0)?");
    }

    @Test
    void aKafkaConsumersRequestForMetadataIsNoPublish(Account account) throws Exception {
        String key = account.newKey("reader", "consume:kafka/allowed");
        try (var consumer = KafkaClients.consumer(account, KafkaClients.login(account.name(), key))) {
            assertThatThrownBy(() -> consumer.partitionsFor("other")).isInstanceOf(TopicAuthorizationException.class);
        }
        // This rejection shows that the metrics are up to date.
        aProducerForAMissingGroup(account);
        assertThat(rejections(account, "forbidden")).isEmpty();
    }

    private static List<String> rejections(Account account, String reason) throws Exception {
        String series = "sluice_rejected_total{reason=\"%s\",tenant=\"%s\"}".formatted(reason, account.name());
        return account.node()
                .admin("GET", "/metrics", "")
                .lines()
                .filter(line -> line.startsWith(series))
                .toList();
    }

    @Test
    void mqtt(Account account) throws Exception {
        account.admin("PATCH", "", LIMIT);
        MqttConnectOptions login = new MqttConnectOptions();
        login.setUserName(account.name());
        login.setPassword(account.key().toCharArray());
        MqttClient client = new MqttClient("tcp://" + account.node().address("mqtt"), "d", new MemoryPersistence());
        client.connect(login);
        client.publish("a", new byte[5_000], 0, false);
        awaitRejections(account, "too_large");
        client.disconnectForcibly(0, 0, false);
        client.close(true);
    }

    @Test
    void kafka(Account account) throws Exception {
        try (Admin admin = KafkaClients.admin(account)) {
            admin.createTopics(List.of(new NewTopic("small", 1, (short) 1).configs(Map.of("max.message.bytes", "500"))))
                    .all()
                    .get();
        }
        String key = account.newKey("narrow", "publish:kafka/small", "publish:kafka/missing");
        try (var producer =
                KafkaClients.producer(account, KafkaClients.login(account.name(), key), "max.block.ms=3000")) {
            for (String topic : List.of("small", "other", "missing")) {
                assertThatThrownBy(() -> producer.send(new ProducerRecord<>(topic, "v".repeat(1_000)))
                                .get())
                        .hasCauseInstanceOf(org.apache.kafka.common.KafkaException.class);
            }
        }
        awaitRejections(account, "too_large", "forbidden", "not_found");
    }

    @Test
    void sqs(Account account) throws Exception {
        account.admin("PUT", "/groups/sqs", "{}");
        try (SqsClient sqs = account.sqs("sqs", account.httpPort())) {
            String url = "http://" + Account.HOST + ":" + account.httpPort() + "/000000000000/missing";
            Runnable send =
                    () -> sqs.sendMessage(request -> request.queueUrl(url).messageBody("m"));
            assertThatThrownBy(send::run).hasMessageContaining("Status Code: 400");
            awaitRejections(account, "not_found");

            account.admin("DELETE", "/keys/sdk", "");
            assertThatThrownBy(send::run).hasMessageContaining("security token");
            await(account, "sluice_logins_refused_total", "unauthenticated");
        }
    }

    @Test
    void aProducerForAMissingGroup(Account account) {
        assertThatThrownBy(() -> account.connect().publisher("missing")).hasMessageContaining("no queue group");
        awaitRejections(account, "not_found");
    }

    private static void awaitRejections(Account account, String... reasons) {
        Stream.of(reasons).forEach(reason -> await(account, "sluice_rejected_total", reason));
    }

    private static void await(Account account, String metric, String reason) {
        String series = "%s{reason=\"%s\",tenant=\"%s\"}".formatted(metric, reason, account.name());
        Eventually.holds(
                series, () -> account.node().admin("GET", "/metrics", "").contains(series));
    }
}
