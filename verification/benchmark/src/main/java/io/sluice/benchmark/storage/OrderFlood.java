package io.sluice.benchmark.storage;

import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A producer of {@code JsonRecords}, and a consumer of its queue {@code bench/q} that checks each body. */
final class OrderFlood implements AutoCloseable {
    private static final long TIMEOUT_MS = 60_000;

    private final List<byte[]> bodies;
    private final SluiceClient producing;
    private final SluiceClient consuming;
    private final Publisher publisher;
    private final AtomicLong receivedCount = new AtomicLong();
    private final AtomicLong wrongCount = new AtomicLong();
    private long sentCount;

    OrderFlood(Server server, String tenant, String key, List<byte[]> bodies) {
        this.bodies = bodies;
        this.producing = server.client(tenant, key);
        this.consuming = server.client(tenant, key);
        this.publisher = producing.publisher("bench", PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true));
        ConsumerOptions options = ConsumerOptions.DEFAULT
                .withPrefetch(10_000, 8 << 20)
                .withAutoAck(true)
                .withCallbacksOnEventLoop(true);
        consuming.consumer("bench/q", options, delivery -> {
            if (!Arrays.equals(delivery.body(), body(receivedCount.getAndIncrement()))) {
                wrongCount.incrementAndGet();
            }
        });
    }

    private byte[] body(long number) {
        return bodies.get((int) (number % bodies.size()));
    }

    /** Publishes as fast as possible for this time, and waits for the consumer. Returns the number of messages. */
    long run(long durationNs) throws InterruptedException {
        long before = sentCount;
        for (long endNs = System.nanoTime() + durationNs; System.nanoTime() < endNs; ) {
            for (int i = 0; i < 64; i++) {
                publisher.publish("q", Message.of(body(sentCount++)), (sequence, rejection) -> {});
            }
        }
        for (long waitedMs = 0; receivedCount.get() < sentCount && waitedMs < TIMEOUT_MS; waitedMs++) {
            Thread.sleep(1);
        }
        if (receivedCount.get() != sentCount || wrongCount.get() > 0) {
            throw new IllegalStateException(
                    "sent " + sentCount + ", received " + receivedCount + ", wrong " + wrongCount);
        }
        return sentCount - before;
    }

    @Override
    public void close() {
        publisher.close();
        producing.close();
        consuming.close();
    }
}
