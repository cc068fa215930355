package io.sluice.protocols.rabbit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import io.sluice.protocols.Account;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Connections of RabbitMQ's Java client for one test. */
final class JavaRabbit implements AutoCloseable {
    static final int WAIT_MS = 60_000;

    final ConnectionFactory factory = new ConnectionFactory();
    private final List<Connection> connections = new ArrayList<>();

    /** Something that a test does with a channel. */
    interface Use {
        void on(Channel channel) throws Exception;
    }

    JavaRabbit(Account account) {
        factory.setHost(Account.HOST);
        factory.setPort(account.port("amqp"));
        factory.setUsername(account.name());
        factory.setPassword(account.key());
        factory.setChannelRpcTimeout(WAIT_MS);
        factory.setHandshakeTimeout(WAIT_MS);
    }

    /** On a new connection. */
    Channel channel() throws IOException, TimeoutException {
        Connection connection = factory.newConnection();
        connections.add(connection);
        return connection.createChannel();
    }

    /** The reply code with which the server closes a new channel, or its connection. */
    int refusal(Use use) throws Exception {
        Channel channel = channel();
        BlockingQueue<ShutdownSignalException> ends = new LinkedBlockingQueue<>();
        channel.addShutdownListener(ends::add);
        try {
            use.on(channel);
        } catch (IOException | ShutdownSignalException closed) {
            // The listener has the reason, also for methods without an answer.
        }
        Object reason = next(ends).getReason();
        return reason instanceof AMQP.Channel.Close close
                ? close.getReplyCode()
                : ((AMQP.Connection.Close) reason).getReplyCode();
    }

    static void declare(Channel channel, String queue, Map<String, Object> arguments) throws IOException {
        channel.queueDeclare(queue, true, false, false, arguments);
    }

    static void send(Channel channel, String queue, String... bodies) throws IOException {
        for (String body : bodies) {
            channel.basicPublish("", queue, null, body.getBytes(UTF_8));
        }
    }

    /** The consumer's tag is the queue's name. */
    static BlockingQueue<Delivery> consume(Channel channel, String queue, boolean noAck) throws IOException {
        BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
        channel.basicConsume(queue, noAck, queue, (tag, delivery) -> deliveries.add(delivery), tag -> {});
        return deliveries;
    }

    static <T> T next(BlockingQueue<T> arrivals) throws InterruptedException {
        return Objects.requireNonNull(arrivals.poll(WAIT_MS, TimeUnit.MILLISECONDS), "nothing arrived");
    }

    static String text(Delivery delivery) {
        return new String(delivery.getBody(), UTF_8);
    }

    static long tag(Delivery delivery) {
        return delivery.getEnvelope().getDeliveryTag();
    }

    static List<String> drain(Channel channel, String queue) throws IOException {
        List<String> bodies = new ArrayList<>();
        for (GetResponse got = channel.basicGet(queue, true); got != null; got = channel.basicGet(queue, true)) {
            bodies.add(new String(got.getBody(), UTF_8));
        }
        return bodies;
    }

    @Override
    public void close() {
        connections.forEach(connection -> connection.abort(5_000));
    }
}
