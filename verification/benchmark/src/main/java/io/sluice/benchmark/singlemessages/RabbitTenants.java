package io.sluice.benchmark.singlemessages;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.sluice.benchmark.brokers.RabbitBroker;
import io.sluice.benchmark.drivers.RabbitLogin;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** One quorum queue of RabbitMQ for each tenant, with RabbitMQ's Java client. */
final class RabbitTenants implements TenantBroker {
    private static final int VHOST_COUNT = 8;
    private static final int PREFETCH = 100;

    private final RabbitBroker broker;
    private final TenantLoad load;
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ExecutorService handlers = Executors.newSingleThreadExecutor();
    private final List<Connection> connections = new ArrayList<>();
    private final List<Producer> producers = new ArrayList<>();

    private record Producer(Channel channel, String queue, NavigableSet<Long> unconfirmed) {}

    /** Takes the broker over. */
    RabbitTenants(RabbitBroker broker, TenantLoad load) throws Exception {
        this.broker = broker;
        this.load = load;
        for (int tenant = 0; tenant < load.tenantCount(); tenant++) {
            producers.add(produce(tenant));
            consume(tenant);
        }
    }

    private Channel open(int tenant) throws Exception {
        ConnectionFactory factory = RabbitLogin.factory(broker.url(tenant % VHOST_COUNT));
        factory.setSharedExecutor(handlers);
        factory.netty().eventLoopGroup(loop);
        Connection connection = factory.newConnection();
        connections.add(connection);
        return connection.createChannel();
    }

    private Producer produce(int tenant) throws Exception {
        Producer producer = new Producer(open(tenant), "q" + tenant, new ConcurrentSkipListSet<>());
        Map<String, Object> quorum =
                Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", broker.nodeCount());
        producer.channel.queueDeclare(producer.queue, true, false, false, quorum);
        producer.channel.confirmSelect();
        producer.channel.addConfirmListener(
                (tag, multiple) -> {
                    NavigableSet<Long> confirmed = producer.unconfirmed.subSet(multiple ? 0 : tag, true, tag, true);
                    while (confirmed.pollFirst() != null) {
                        load.answered(null);
                    }
                },
                (tag, multiple) -> load.answered(new IOException("RabbitMQ rejected message " + tag)));
        return producer;
    }

    private void consume(int tenant) throws Exception {
        Channel channel = open(tenant);
        channel.basicQos(PREFETCH);
        channel.basicConsume(
                "q" + tenant,
                false,
                (consumer, delivery) -> {
                    load.received(tenant, ByteBuffer.wrap(delivery.getBody()));
                    channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                },
                consumer -> load.failed(new IOException("RabbitMQ cancelled the consumer of tenant " + tenant)));
    }

    @Override
    public String terms() {
        return "a confirmed message is fsynced on a majority (quorum queues in " + VHOST_COUNT
                + " vhosts). Its Java client connects to the leader, and acks each message.";
    }

    @Override
    public List<ProcessHandle> processes() {
        return List.of(broker.process());
    }

    @Override
    public void send(int tenant, byte[] body) throws IOException {
        Producer producer = producers.get(tenant);
        producer.unconfirmed.add(producer.channel.getNextPublishSeqNo());
        producer.channel.basicPublish("", producer.queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
    }

    @Override
    public void close() throws IOException {
        connections.forEach(Connection::abort);
        handlers.shutdown();
        var unused = loop.shutdownGracefully();
        broker.close();
    }
}
