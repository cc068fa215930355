package io.sluice.benchmark.age;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.sluice.benchmark.drivers.RabbitLogin;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** RabbitMQ's Java client, on work queues. */
final class AgeRabbit implements AgeProtocol {
    private static final int PREFETCH = 100;
    private static final int TIMEOUT_MS = 15_000;

    private static Connection connect(Login login) throws IOException, TimeoutException {
        ConnectionFactory factory = RabbitLogin.factory(login.tenant(), login.key());
        factory.setVirtualHost(login.tenant() + "/g");
        factory.setChannelRpcTimeout(TIMEOUT_MS);
        Connection connection = factory.newConnection(Address.parseAddresses(login.address("amqp")));
        connection.addShutdownListener(cause -> login.lost().run());
        return connection;
    }

    @Override
    public String name() {
        return "AMQP 0-9-1";
    }

    @Override
    public Publishing publisher(Login login, List<AgeQueue> queues) throws IOException, TimeoutException {
        Connection connection = connect(login);
        Channel channel = connection.createChannel();
        ConcurrentNavigableMap<Long, Consumer<@Nullable Throwable>> waiting = new ConcurrentSkipListMap<>();
        channel.confirmSelect();
        channel.addConfirmListener(
                (tag, multiple) -> tell(waiting.subMap(multiple ? 0 : tag, tag + 1), null),
                (tag, multiple) -> tell(waiting.subMap(multiple ? 0 : tag, tag + 1), new IOException("basic.nack")));
        return new Publishing() {
            @Override
            public void publish(AgeQueue queue, byte[] body, Consumer<@Nullable Throwable> outcome) throws IOException {
                waiting.put(channel.getNextPublishSeqNo(), outcome);
                channel.basicPublish("", queue.name, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
            }

            @Override
            public void close() throws InterruptedException, TimeoutException {
                try {
                    channel.waitForConfirms(TIMEOUT_MS);
                } finally {
                    connection.abort(TIMEOUT_MS);
                }
            }
        };
    }

    private static void tell(Map<Long, Consumer<@Nullable Throwable>> settled, @Nullable Throwable failure) {
        settled.values().forEach(outcome -> outcome.accept(failure));
        settled.clear();
    }

    @Override
    public AutoCloseable consumer(Login login, List<AgeQueue> queues) throws IOException, TimeoutException {
        Connection connection = connect(login);
        try {
            Channel channel = connection.createChannel();
            channel.basicQos(PREFETCH);
            for (AgeQueue queue : queues) {
                channel.basicConsume(
                        queue.name,
                        (tag, delivery) -> {
                            queue.received(
                                    delivery.getBody(), delivery.getEnvelope().isRedeliver());
                            channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                        },
                        tag -> login.lost().run());
            }
        } catch (IOException | RuntimeException e) {
            connection.abort(TIMEOUT_MS);
            throw e;
        }
        return () -> connection.abort(TIMEOUT_MS);
    }
}
