package io.sluice.benchmark.load;

import io.sluice.benchmark.nodes.Bed;
import io.sluice.benchmark.nodes.Cluster;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;

/** One producer and one consumer of a queue, on connections of their own. */
public final class Pair implements AutoCloseable {
    private static final long OUTCOME_TIMEOUT_MS = 60_000;
    private static final int WINDOW_OF_MANY = 4_096;

    private final SluiceClient producing;
    private final SluiceClient consuming;
    private final Publisher publisher;
    private final Consumer consumer;
    private final Sender sender;
    private final MeasuringConsumer receiver;

    /**
     * What is sent.
     *
     * @param keyCount messages take so many keys in turn
     * @param partitioned whether only the messages of one key keep their order
     */
    public record Messages(int sizeBytes, int keyCount, boolean partitioned) {
        Messages(int sizeBytes) {
            this(sizeBytes, 0, false);
        }
    }

    public Pair(Bed bed, String tenant, String key, String queue, int sizeBytes) {
        this(bed, tenant, key, queue, sizeBytes, PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true));
    }

    public Pair(Bed bed, String tenant, String key, String queue, int sizeBytes, PublisherOptions options) {
        this(bed, tenant, key, queue, new Messages(sizeBytes), options);
    }

    public Pair(Bed bed, String tenant, String key, String queue, Messages messages, PublisherOptions options) {
        this(
                bed.producing(tenant, key),
                bed.consuming(tenant, key),
                queue,
                messages,
                ConsumerOptions.DEFAULT.withPrefetch(10_000, 8 << 20),
                options);
    }

    /** One of many, on event loops that it shares with the others. */
    public static Pair sharing(Server server, String tenant, String key, String queue, int sizeBytes) {
        return new Pair(
                server.sharedClient(tenant, key),
                server.sharedClient(tenant, key),
                queue,
                new Messages(sizeBytes),
                ConsumerOptions.DEFAULT.withPrefetch(10_000, 8 << 20),
                PublisherOptions.DEFAULT.withWindow(WINDOW_OF_MANY, 8 << 20).withCallbacksOnEventLoop(true));
    }

    /** A pair of the queue {@code q} whose clients stay at one node of a cluster. */
    public static Pair at(Cluster cluster, int node, String tenant, String key, int sizeBytes) {
        return new Pair(
                cluster.client(node, tenant, key),
                cluster.client(node, tenant, key),
                "q",
                new Messages(sizeBytes),
                ConsumerOptions.DEFAULT.withPrefetch(10_000, 8 << 20),
                PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true));
    }

    private Pair(
            SluiceClient producing,
            SluiceClient consuming,
            String queue,
            Messages messages,
            ConsumerOptions consumption,
            PublisherOptions options) {
        this.producing = producing;
        this.consuming = consuming;
        receiver = new MeasuringConsumer(new DeliveryChecker(messages.partitioned ? messages.keyCount : 1));
        consumer = consuming.batchConsumer("bench/" + queue, consumption.withCallbacksOnEventLoop(true), receiver);
        publisher = producing.publisher("bench", options);
        sender = new Sender(publisher, queue, messages.sizeBytes, messages.keyCount);
    }

    public Sender sender() {
        return sender;
    }

    public MeasuringConsumer receiver() {
        return receiver;
    }

    /** Waits until everything published is confirmed and received. */
    public void settle() throws InterruptedException {
        sender.await(OUTCOME_TIMEOUT_MS);
        receiver.await(sender.confirmed().cardinality(), OUTCOME_TIMEOUT_MS);
    }

    /** Waits until so many messages of another producer are received. */
    public void await(long count) throws InterruptedException {
        receiver.await(count, OUTCOME_TIMEOUT_MS);
    }

    /** Throws when a message was lost, doubled or out of order. */
    public void check() {
        DeliveryChecker checker = receiver.checker();
        long lost = checker.lost(sender.confirmed());
        if (lost + checker.doubled() + checker.outOfOrder() > 0) {
            throw new IllegalStateException(
                    "lost " + lost + ", duplicated " + checker.doubled() + ", out of order " + checker.outOfOrder());
        }
    }

    @Override
    public void close() {
        publisher.close();
        consumer.close();
        producing.close();
        consuming.close();
    }
}
