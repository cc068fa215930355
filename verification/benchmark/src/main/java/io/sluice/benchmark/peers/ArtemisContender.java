package io.sluice.benchmark.peers;

import io.sluice.benchmark.brokers.ArtemisBroker;
import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.qpid.jms.JmsConnectionFactory;

/** Artemis with asynchronous sends of Qpid JMS. */
record ArtemisContender(ArtemisBroker broker) implements Contender {
    @Override
    public String name() {
        return "Artemis";
    }

    @Override
    public String terms() {
        return "a confirmed message is fsynced (NIO journal). Qpid JMS sends asynchronously, and acks each message.";
    }

    @Override
    public List<ProcessHandle> processes() {
        return List.of(broker.process());
    }

    @Override
    public int windowCount() {
        return 2_000;
    }

    @Override
    public Clients connect(PeerLoad load) throws JMSException {
        return new JmsClients(new JmsConnectionFactory("bench", "none", broker.url()), load);
    }

    @Override
    public void close() throws IOException {
        broker.close();
    }

    private static final class JmsClients implements Clients, CompletionListener {
        private final PeerLoad load;
        private final Connection in;
        private final Connection out;
        private final Session producing;
        private final MessageProducer producer;

        JmsClients(JmsConnectionFactory connections, PeerLoad load) throws JMSException {
            this.load = load;
            in = connections.createConnection();
            out = connections.createConnection();
            producing = out.createSession();
            producer = producing.createProducer(producing.createQueue("bench"));
            in.createSession().createConsumer(producer.getDestination()).setMessageListener(this::consume);
            in.start();
        }

        private void consume(Message message) {
            try {
                load.received(ByteBuffer.wrap(message.getBody(byte[].class)));
            } catch (JMSException e) {
                load.failed(e);
            }
        }

        @Override
        public void send(byte[] body) throws JMSException {
            BytesMessage message = producing.createBytesMessage();
            message.writeBytes(body);
            producer.send(message, this);
        }

        @Override
        public void onCompletion(Message message) {
            load.answered(null);
        }

        @Override
        public void onException(Message message, Exception exception) {
            load.answered(exception);
        }

        @Override
        public void close() throws JMSException {
            // Waits for the listener, so that the last message is acked.
            in.stop();
            in.close();
            out.close();
        }
    }
}
