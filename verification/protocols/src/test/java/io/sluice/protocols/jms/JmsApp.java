package io.sluice.protocols.jms;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.qpid.jms.JmsConnectionFactory;

/** Connections of Qpid JMS to one account, which close together. */
final class JmsApp implements AutoCloseable {
    static final long PATIENCE_MS = 30_000;

    private final Account account;
    private final List<Connection> connections = new ArrayList<>();

    JmsApp(Account account) {
        this.account = account;
    }

    static JmsConnectionFactory factory(Account account, String options) {
        return new JmsConnectionFactory(
                account.name(), account.key(), "amqp://" + account.node().address("amqp") + "?" + options);
    }

    Connection connect(String options) throws JMSException {
        return connect(factory(account, options));
    }

    Connection connect(JmsConnectionFactory factory) throws JMSException {
        Connection connection = factory.createConnection();
        connections.add(connection);
        connection.start();
        return connection;
    }

    static void send(Session session, Destination to, String... texts) throws JMSException {
        try (MessageProducer producer = session.createProducer(to)) {
            for (String text : texts) {
                Message message = session.createTextMessage(text);
                message.setStringProperty("text", text);
                producer.send(message);
            }
        }
    }

    static Message next(MessageConsumer consumer) throws JMSException {
        return Objects.requireNonNull(consumer.receive(PATIENCE_MS), "no message came");
    }

    /** Returns the last one. */
    static Message expect(MessageConsumer consumer, String... texts) throws JMSException {
        Message last = null;
        for (String text : texts) {
            last = next(consumer);
            assertThat(last.getBody(String.class)).isEqualTo(text);
        }
        return last;
    }

    @Override
    public void close() throws JMSException {
        for (Connection connection : connections) {
            connection.close();
        }
    }
}
