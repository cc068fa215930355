package io.sluice.benchmark.load;

import io.sluice.client.BatchHandler;
import io.sluice.client.Delivery;
import io.sluice.client.DeliveryBatch;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * Takes numbered messages, checks them, measures how long they were under way, and acks them. Confined to its
 * consumer's callback thread but for the counters.
 */
public final class MeasuringConsumer implements BatchHandler {
    private static final long HIGHEST_NS = 600_000_000_000L;

    private final DeliveryChecker checker;
    private final Histogram latency = new Histogram(HIGHEST_NS, 2);
    private final AtomicLong received = new AtomicLong();
    private volatile boolean recording = true;

    public MeasuringConsumer() {
        this(new DeliveryChecker());
    }

    public MeasuringConsumer(DeliveryChecker checker) {
        this.checker = checker;
    }

    @Override
    public void onDeliveries(DeliveryBatch batch) {
        long nowNs = System.nanoTime();
        for (Delivery delivery : batch) {
            ByteBuffer body = delivery.bodyView();
            checker.onDelivery(Numbered.number(body), delivery.deliveryCount());
            if (recording) {
                latency.recordValue(Math.min(HIGHEST_NS, Math.max(0, nowNs - Numbered.intendedNs(body))));
            }
        }
        batch.ackAll();
        received.set(checker.received());
    }

    /** Waits until {@code count} different messages came. */
    public void await(long count, long timeoutMs) throws InterruptedException {
        long deadlineNs = System.nanoTime() + timeoutMs * 1_000_000;
        while (received.get() < count) {
            if (System.nanoTime() > deadlineNs) {
                throw new IllegalStateException(
                        "only " + received.get() + " of " + count + " messages came within " + timeoutMs + " ms");
            }
            Thread.sleep(1);
        }
    }

    public void record(boolean on) {
        recording = on;
    }

    public long received() {
        return received.get();
    }

    public DeliveryChecker checker() {
        return checker;
    }

    public Histogram latency() {
        return latency;
    }
}
