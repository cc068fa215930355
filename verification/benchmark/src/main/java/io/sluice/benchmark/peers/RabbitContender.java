package io.sluice.benchmark.peers;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.sluice.benchmark.brokers.RabbitBroker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;

/** A quorum queue of RabbitMQ, with its Java client. */
record RabbitContender(RabbitBroker broker) implements Contender {
    private static final String QUEUE = "bench";
    private static final int PREFETCH = 1_000;
    private static final int ACK_EVERY = 100;

    @Override
    public String name() {
        return "RabbitMQ";
    }

    @Override
    public String terms() {
        return "a confirmed message is fsynced on a majority (quorum queue)."
                + " Its Java client connects to the leader, and acks "
                + ACK_EVERY + " at once.";
    }

    @Override
    public List<ProcessHandle> processes() {
        return List.of(broker.process());
    }

    @Override
    public int windowCount() {
        return 2 * PREFETCH;
    }

    @Override
    public Clients connect(PeerLoad load) throws Exception {
        Connection in = RabbitBroker.connect(broker.url(0));
        Connection out = RabbitBroker.connect(broker.url(0));
        Channel producing = out.createChannel();
        producing.queueDeclare(
                QUEUE,
                true,
                false,
                false,
                Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", broker.nodeCount()));
        consume(in.createChannel(), load);
        NavigableSet<Long> unconfirmed = new ConcurrentSkipListSet<>();
        producing.confirmSelect();
        producing.addConfirmListener(
                (tag, multiple) -> {
                    NavigableSet<Long> confirmed = unconfirmed.subSet(multiple ? 0 : tag, true, tag, true);
                    while (confirmed.pollFirst() != null) {
                        load.answered(null);
                    }
                },
                (tag, multiple) -> load.answered(new IOException("RabbitMQ refused message " + tag)));
        return new Clients() {
            @Override
            public void send(byte[] body) throws IOException {
                unconfirmed.add(producing.getNextPublishSeqNo());
                producing.basicPublish("", QUEUE, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
            }

            @Override
            public void close() throws IOException {
                in.close();
                producing.queueDelete(QUEUE);
                out.close();
            }
        };
    }

    private static void consume(Channel channel, PeerLoad load) throws IOException {
        channel.basicQos(PREFETCH);
        channel.basicConsume(
                QUEUE,
                false,
                (consumer, delivery) -> {
                    long tag = delivery.getEnvelope().getDeliveryTag();
                    if (tag % ACK_EVERY == 0) {
                        channel.basicAck(tag, true);
                    }
                    load.received(ByteBuffer.wrap(delivery.getBody()));
                },
                consumer -> load.failed(new IOException("RabbitMQ cancelled the consumer")));
    }

    @Override
    public void close() throws IOException {
        broker.close();
    }
}
