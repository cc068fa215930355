package io.sluice.mixed.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;
import io.sluice.benchmark.drivers.RabbitLogin;
import io.sluice.mixed.run.Target;
import java.io.IOException;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** AMQP 0-9-1, through RabbitMQ's Java client. */
public final class RabbitClient implements Client {
    private final Connection connection;
    private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
    private final AtomicBoolean returned = new AtomicBoolean();
    private Socket socket;
    private @Nullable Channel channel;
    private int priority;

    /** A method of the protocol. */
    public interface Method {
        void call(Channel channel) throws IOException;
    }

    RabbitClient(Door door) throws IOException, TimeoutException {
        ConnectionFactory factory =
                RabbitLogin.factory(door.login().tenant(), door.login().secret());
        factory.setHost(door.address("amqp").getHost());
        factory.setPort(door.address("amqp").getPort());
        factory.setVirtualHost(door.login().tenant() + "/" + door.group());
        factory.setChannelRpcTimeout(TIMEOUT_MS);
        factory.useBlockingIo();
        factory.setSocketConfigurator(opened -> {
            opened.setTcpNoDelay(true);
            socket = opened;
        });
        connection = factory.newConnection();
    }

    private Channel channel() throws IOException {
        if (channel == null || !channel.isOpen()) {
            channel = connection.createChannel();
            channel.confirmSelect();
            channel.addReturnListener(message -> returned.set(true));
        }
        return channel;
    }

    /** Returns false if the node refuses the method by closing the channel. */
    public boolean call(Method method) throws IOException {
        try {
            method.call(channel());
            return true;
        } catch (IOException e) {
            if (e.getCause() instanceof ShutdownSignalException closed && !closed.isHardError()) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public boolean publish(Target target, String key, String body) throws Exception {
        return route("", target.queue(), body);
    }

    /** Returns whether a queue has taken the message. */
    public boolean route(String exchange, String routingKey, String body) throws Exception {
        Channel open = channel();
        returned.set(false);
        open.basicPublish(exchange, routingKey, true, new AMQP.BasicProperties(), body.getBytes(UTF_8));
        return open.waitForConfirms(TIMEOUT_MS) && !returned.get();
    }

    @Override
    public void setPriority(int wanted) {
        priority = wanted;
    }

    @Override
    public void subscribe(Target target, String subscription) throws IOException {
        Channel open = channel();
        open.basicQos(PREFETCH);
        open.basicConsume(
                target.queue(),
                false,
                priority == 0 ? Map.of() : Map.<String, Object>of("x-priority", priority),
                (consumer, got) -> deliveries.add(new Delivery(new String(got.getBody(), UTF_8), "", how -> {
                    long tag = got.getEnvelope().getDeliveryTag();
                    if (how == Settlement.ACK) {
                        open.basicAck(tag, false);
                    } else {
                        open.basicReject(tag, how == Settlement.REQUEUE);
                    }
                })),
                consumer -> {});
    }

    @Override
    public @Nullable Delivery next(int waitMs) throws InterruptedException, IOException {
        if (!connection.isOpen()) {
            throw new IOException("closed");
        }
        return deliveries.poll(waitMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close(boolean abruptly) throws IOException {
        if (abruptly) {
            socket.close();
        }
        connection.abort(TIMEOUT_MS);
    }
}
