package io.sluice.benchmark.age;

import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.jspecify.annotations.Nullable;

/** Qpid JMS, on work queues. A repeat after a node's failure is not marked, so only losses and damage count. */
final class AgeJms implements AgeProtocol {
    private static Connection connect(Login login) throws JMSException {
        String url = "amqp://" + login.address("amqp") + "?jms.requestTimeout=15000&jms.closeTimeout=15000";
        Connection connection = new JmsConnectionFactory(login.tenant(), login.key(), url).createConnection();
        connection.setExceptionListener(failure -> login.lost().run());
        return connection;
    }

    @Override
    public String name() {
        return "AMQP 1.0";
    }

    @Override
    public Publishing publisher(Login login, List<AgeQueue> queues) throws JMSException {
        Connection connection = connect(login);
        Map<AgeQueue, MessageProducer> producers = new HashMap<>();
        Session session;
        try {
            session = connection.createSession();
            for (AgeQueue queue : queues) {
                producers.put(queue, session.createProducer(session.createQueue("g/" + queue.name)));
            }
        } catch (JMSException e) {
            connection.close();
            throw e;
        }
        return new Publishing() {
            @Override
            public void publish(AgeQueue queue, byte[] body, Consumer<@Nullable Throwable> outcome)
                    throws JMSException {
                BytesMessage message = session.createBytesMessage();
                message.writeBytes(body);
                Objects.requireNonNull(producers.get(queue)).send(message, new Completion(outcome));
            }

            @Override
            public void close() throws JMSException {
                try (connection) {
                    session.close();
                }
            }
        };
    }

    private record Completion(Consumer<@Nullable Throwable> outcome) implements CompletionListener {
        @Override
        public void onCompletion(Message message) {
            outcome.accept(null);
        }

        @Override
        public void onException(Message message, Exception failure) {
            outcome.accept(failure);
        }
    }

    @Override
    public AutoCloseable consumer(Login login, List<AgeQueue> queues) throws JMSException {
        Connection connection = connect(login);
        try {
            Session session = connection.createSession();
            for (AgeQueue queue : queues) {
                session.createConsumer(session.createQueue("g/" + queue.name))
                        .setMessageListener(message -> receive(queue, message));
            }
            connection.start();
        } catch (JMSException e) {
            connection.close();
            throw e;
        }
        return connection;
    }

    private static void receive(AgeQueue queue, Message message) {
        try {
            queue.received(message.getBody(byte[].class), true);
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }
}
