package io.sluice.benchmark.chaos.protocols;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.Envelope;
import io.sluice.benchmark.drivers.RabbitLogin;
import io.sluice.local.LocalNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** RabbitMQ's client: it publishes through an exchange with confirms, and acks each delivery. */
public final class RabbitExchangeClient implements ProtocolClient {
    public static final String NAME = "rabbit";
    private static final String EXCHANGE = "amq.topic";

    private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
    private final Connection connection;
    private final Channel channel;
    private boolean subscribed;
    private volatile boolean cancelled;
    private volatile boolean nacked;
    private long unackedTag;

    public RabbitExchangeClient(LocalNode node, TenantLogin login) throws IOException, TimeoutException {
        ConnectionFactory factory = RabbitLogin.factory(login.tenant(), login.key());
        factory.setConnectionTimeout(TIMEOUT_MS);
        factory.setChannelRpcTimeout(TIMEOUT_MS);
        factory.setRequestedHeartbeat(TIMEOUT_MS / 2_000);
        this.connection = factory.newConnection(Address.parseAddresses(node.address("amqp")));
        try {
            this.channel = connection.createChannel();
            channel.confirmSelect();
            // waitForConfirms can miss a nack that arrives just as it is called.
            channel.addConfirmListener((tag, multiple) -> {}, (tag, multiple) -> nacked = true);
        } catch (IOException | RuntimeException e) {
            connection.abort(WAIT_MS);
            throw e;
        }
    }

    @Override
    public void publish(int number, String key, byte[] body)
            throws IOException, InterruptedException, TimeoutException {
        if (number == 0) {
            // Only once, so the binding has to survive every fault.
            channel.queueBind(NAME, EXCHANGE, "*");
        }
        AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                .headers(Map.of(ID_HEADER, String.valueOf(number)))
                .build();
        channel.basicPublish(EXCHANGE, key, properties, body);
        if (!channel.waitForConfirms(TIMEOUT_MS) || nacked) {
            throw new IOException("the node responded with basic.nack");
        }
    }

    @Override
    public List<Consumed> receive() throws IOException, InterruptedException {
        if (!subscribed) {
            subscribed = true;
            channel.basicQos(BATCH_COUNT);
            channel.basicConsume(NAME, false, (tag, delivery) -> deliveries.add(delivery), tag -> cancelled = true);
        }
        if (cancelled || !channel.isOpen()) {
            throw new IOException("the consumer has ended", channel.getCloseReason());
        }
        Delivery delivery = deliveries.poll(WAIT_MS, TimeUnit.MILLISECONDS);
        if (delivery == null) {
            return List.of();
        }
        Envelope envelope = delivery.getEnvelope();
        unackedTag = envelope.getDeliveryTag();
        int count = envelope.isRedeliver() ? Consumed.REDELIVERED : 1;
        return List.of(new Consumed(envelope.getRoutingKey(), delivery.getBody(), count));
    }

    @Override
    public boolean ack() throws IOException {
        channel.basicAck(unackedTag, false);
        return false;
    }

    @Override
    public void close() {
        connection.abort(WAIT_MS);
    }
}
