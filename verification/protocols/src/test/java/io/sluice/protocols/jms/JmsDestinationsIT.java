package io.sluice.protocols.jms;

import static io.sluice.protocols.jms.JmsApp.expect;
import static io.sluice.protocols.jms.JmsApp.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.protocol.MappedNames;
import io.sluice.protocols.Account;
import io.sluice.protocols.CuttingProxy;
import io.sluice.protocols.SharedNodes;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.JmsQueue;
import org.apache.qpid.jms.JmsTopic;
import org.apache.qpid.protonj2.client.Client;
import org.apache.qpid.protonj2.client.ConnectionOptions;
import org.apache.qpid.protonj2.client.DeliveryState;
import org.apache.qpid.protonj2.client.Receiver;
import org.apache.qpid.protonj2.client.Sender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Addresses, ids and returns for which {@link SameAsArtemisIT} has no counterpart in Artemis. */
@ExtendWith(SharedNodes.class)
@Timeout(90)
class JmsDestinationsIT {
    private final Queue jobs = new JmsQueue("jobs");
    private Account account;
    private JmsApp app;
    private Session session;

    @BeforeEach
    void connect(Account given) throws Exception {
        account = given;
        account.admin("PATCH", "", "{\"plan\":\"standard\"}");
        app = new JmsApp(given);
        session = app.connect("").createSession();
    }

    @AfterEach
    void close() throws Exception {
        app.close();
    }

    private org.apache.qpid.protonj2.client.Connection open(Client client, String vhost) throws Exception {
        return client.connect(
                Account.HOST,
                account.port("amqp"),
                new ConnectionOptions()
                        .user(account.name())
                        .password(account.key())
                        .virtualHost(vhost));
    }

    private static DeliveryState.Type outcome(Sender sender, String text) throws Exception {
        return sender.send(org.apache.qpid.protonj2.client.Message.create(text))
                .awaitSettlement()
                .remoteState()
                .getType();
    }

    @Test
    void aMessageWhoseListenerAlwaysThrowsBecomesADeadLetter() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        app.connect("").createSession().createConsumer(jobs).setMessageListener(message -> {
            calls.incrementAndGet();
            throw new IllegalArgumentException("poison");
        });
        send(session, jobs, "poison");

        expect(session.createConsumer(new JmsQueue("DLQ")), "poison");
        assertThat(calls).hasValue(20);
    }

    @Test
    void aGivenUpMessageStaysInAQueueWithDefaultOptions() throws Exception {
        account.admin("PUT", "/groups/amqp", "{\"queues\":[{\"name\":\"jobs\"}]}");
        send(session, jobs, "hard", "easy");
        try (Client client = Client.create()) {
            Receiver receiver = open(client, "any")
                    .openReceiver(
                            "jobs",
                            new org.apache.qpid.protonj2.client.ReceiverOptions()
                                    .creditWindow(0)
                                    .autoAccept(false));
            receiver.addCredit(1).receive().modified(false, true);
            assertThat(receiver.addCredit(1).receive().message().body()).isEqualTo("easy");
            receiver.addCredit(1);

            assertThat(expect(session.createConsumer(jobs), "hard").getJMSRedelivered())
                    .isFalse();
        }
    }

    @Test
    void aSendToASubscriptionReachesNoOther() throws Exception {
        MessageConsumer other = session.createConsumer(new JmsTopic("news"));
        session.createProducer(null).send(new JmsQueue("news::audit"), session.createTextMessage("for audit"));
        send(session, new JmsTopic("news"), "for all");

        expect(other, "for all");
        expect(session.createConsumer(new JmsQueue("news::audit")), "for audit", "for all");
    }

    @Test
    void aSendToTheDefaultSubscriptionReachesConsumersThatNameNone() throws Exception {
        account.admin("PUT", "/groups/amqp", "{}");
        account.admin("PUT", "/groups/amqp/queues/jobs", "{\"form\":\"topic\",\"defaultSubscription\":\"main\"}");
        send(session, new JmsQueue("jobs::main"), "for main");
        send(session, jobs, "for all");
        expect(session.createConsumer(jobs), "for main", "for all");
    }

    @Test
    void aMessageWhoseConsumersAlwaysCloseBecomesADeadLetter() throws Exception {
        send(session, jobs, "poison", "neighbour");
        for (int count = 1; count <= 10; count++) {
            try (Connection connection = app.connect("")) {
                int mode = count % 2 == 0 ? Session.CLIENT_ACKNOWLEDGE : Session.SESSION_TRANSACTED;
                expect(connection.createSession(mode).createConsumer(jobs), "poison");
            }
        }
        expect(session.createConsumer(new JmsQueue("DLQ")), "poison");
        assertThat(expect(session.createConsumer(jobs), "neighbour").getJMSRedelivered())
                .isFalse();
    }

    @Test
    void crashesCountForAllButEndOnlyThePoisonOfAGroup() throws Exception {
        for (String text : List.of("poison", "neighbour")) {
            Message message = session.createTextMessage(text);
            message.setStringProperty("JMSXGroupID", "g");
            session.createProducer(jobs).send(message);
        }
        for (int count = 1; count <= 10; count++) {
            try (CuttingProxy proxy = new CuttingProxy(account.port("amqp"), Long.MAX_VALUE)) {
                Connection doomed = app.connect(new JmsConnectionFactory(
                        account.name(), account.key(), "amqp://" + Account.HOST + ":" + proxy.port()));
                MessageConsumer consumer =
                        doomed.createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(jobs);
                Message last = count < 10 ? expect(consumer, "poison", "neighbour") : expect(consumer, "poison");
                assertThat(last.getIntProperty("JMSXDeliveryCount")).isEqualTo(count);
                JmsScript.crash(doomed, proxy);
            }
        }

        expect(session.createConsumer(new JmsQueue("DLQ")), "poison");
        expect(session.createConsumer(jobs), "neighbour");
    }

    @Test
    void refusesWhatWouldNeverMatch() {
        assertThatThrownBy(() -> session.createConsumer(jobs, "JMSExpiration > 0"))
                .hasMessageContaining("cannot read JMSExpiration");
        for (Destination each : List.of(new JmsTopic("news.#"), new JmsTopic("shop/*.eu"), new JmsQueue("a.*.b"))) {
            assertThatThrownBy(() -> session.createConsumer(each)).hasMessageContaining("wildcard");
        }
    }

    @Test
    void anExistingTopicKeepsANameThatLooksLikeAWildcard() throws Exception {
        account.admin("PUT", "/groups/amqp", "{}");
        account.admin("PUT", "/groups/amqp/queues/" + MappedNames.queue("news.#"), "{\"form\":\"topic\"}");
        MessageConsumer consumer = session.createConsumer(new JmsTopic("news.#"));

        send(session, new JmsTopic("news.#"), "as before");

        JmsApp.expect(consumer, "as before");
    }

    @Test
    void selectsByIdsOfEveryType() throws Exception {
        send(session, jobs, "other");
        MessageProducer producer = app.connect("jms.messageIDPolicy.messageIDType=UUID")
                .createSession()
                .createProducer(jobs);
        for (String id : List.of(
                "UUID:" + new UUID(1, 2),
                "ULONG:42",
                "ULONG:18446744073709551615",
                "BINARY:00FF",
                "BINARY:2741",
                "NO_PREFIX:plain")) {
            Message message = session.createTextMessage(id);
            message.setJMSCorrelationID("ID:AMQP_" + id);
            message.setStringProperty("JMSXGroupID", "g".repeat(2_000));
            producer.send(message);
            try (MessageConsumer consumer = session.createConsumer(
                    jobs,
                    "JMSCorrelationID IN ('none', 'ID:AMQP_" + id + "') AND JMSMessageID = '"
                            + message.getJMSMessageID() + "'")) {
                expect(consumer, id);
            }
        }
    }

    @Test
    void durableReceiversEachGetEverythingOrAreRefused() throws Exception {
        try (Client client = Client.create()) {
            var connection = open(client, "any");
            List<Receiver> services = List.of(
                    connection
                            .openDurableReceiver("events", "billing")
                            .openFuture()
                            .get(),
                    connection
                            .openDurableReceiver("events", "shipping")
                            .openFuture()
                            .get());
            outcome(connection.openSender("events"), "sold");
            for (Receiver service : services) {
                assertThat(service.receive().message().body()).isEqualTo("sold");
            }

            outcome(connection.openSender("early"), "sold");
            assertThatThrownBy(() -> connection
                            .openDurableReceiver("early", "audit")
                            .openFuture()
                            .get())
                    .hasMessageContaining("set its option form to topic");
        }
    }

    @Test
    void takesTheAddressesOfRabbitMq() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(account.url("amqp") + "/" + account.name() + "%2Fshop");
        try (Client client = Client.create();
                var rabbit = factory.newConnection()) {
            Channel channel = rabbit.createChannel();
            channel.queueDeclare("new orders", true, false, false, null);
            channel.queueBind("new orders", "amq.direct", "eu/de");
            var connection = open(client, "vhost:" + account.name() + "/shop");

            assertThat(connection.properties()).containsKeys("version", "node");
            assertThat(outcome(connection.openSender("/exchanges/amq.direct"), "lost"))
                    .isEqualTo(DeliveryState.Type.RELEASED);
            connection
                    .openSender("/exchanges/amq.direct/eu%2Fde")
                    .send(org.apache.qpid.protonj2.client.Message.create("delayed")
                            .property("AMQ_SCHEDULED_DELAY", 600_000))
                    .awaitAccepted();
            assertThat(outcome(connection.openSender("/exchanges/amq.direct/eu%2Fde"), "routed"))
                    .isEqualTo(DeliveryState.Type.ACCEPTED);
            assertThat(connection
                            .openReceiver("/queues/new%20orders")
                            .receive()
                            .message()
                            .body())
                    .isEqualTo("routed");
            assertThatThrownBy(() -> connection
                            .openSender("/exchanges/typo")
                            .openFuture()
                            .get())
                    .hasMessageContaining("amqp:not-found");
        }
    }
}
