package io.sluice.benchmark.isolation;

import io.sluice.benchmark.load.DeliveryChecker;
import io.sluice.benchmark.load.Numbered;
import io.sluice.client.BatchHandler;
import io.sluice.client.ClientListener;
import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.DeliveryBatch;
import io.sluice.client.PublishCallback;
import io.sluice.client.PublishRejectedException;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The tenant that must not notice: publishes at a steady rate from beginning to end, and consumes what it published.
 * Safe for any thread.
 */
final class Victim implements AutoCloseable {
    static final String GROUP = "orders";
    static final String QUEUE = "created";

    /** A node that has just started is slow. {@link LoginProbe} judges the time of logins. */
    private static final long CONNECT_TIMEOUT_MS = 30_000;

    private final SluiceClient producing;
    private final SluiceClient consuming;
    private final Publisher publisher;
    private final Schedule schedule;
    private final Latencies confirms = new Latencies();
    private final Latencies deliveries = new Latencies();
    private final BitSet confirmed = new BitSet();
    private final DeliveryChecker checker = new DeliveryChecker();
    private final Refusals refusals;

    Victim(List<String> nodes, String tenant, String key, Load load, Refusals refusals) {
        this.refusals = refusals;
        producing = connect(nodes, tenant, key);
        consuming = connect(rotated(nodes), tenant, key);
        BatchHandler handler = this::take;
        ConsumerOptions consumption = ConsumerOptions.DEFAULT.withCallbacksOnEventLoop(true);
        consuming.batchConsumer(GROUP + "/" + QUEUE, consumption, handler);
        // A refusal is what is looked for, not something to make up for.
        publisher = producing.publisher(
                GROUP, PublisherOptions.DEFAULT.withRetryThrottled(false).withCallbacksOnEventLoop(true));
        schedule = new Schedule("victim", load.perSecond(), (number, dueNs) -> publish(number, dueNs, load.bytes()));
    }

    /** @param bytes of a body */
    record Load(double perSecond, int bytes) {}

    private SluiceClient connect(List<String> nodes, String tenant, String key) {
        ClientListener listener = new ClientListener() {
            @Override
            public void onError(Throwable error) {
                refusals.complaint(String.valueOf(error.getMessage()));
            }

            @Override
            public void onThrottled(Throttle throttle) {
                refusals.complaint("throttled by " + throttle.limit());
            }
        };
        return SluiceClient.connect(ClientOptions.builder()
                .seeds(nodes.toArray(String[]::new))
                .tenant(tenant)
                .key(key)
                .name(tenant)
                .listener(listener)
                .connectTimeoutMs(CONNECT_TIMEOUT_MS)
                .build());
    }

    private static List<String> rotated(List<String> nodes) {
        List<String> all = new ArrayList<>(nodes);
        Collections.rotate(all, -1);
        return all;
    }

    private void publish(long number, long dueNs, int bytes) {
        publisher.publish(QUEUE, Numbered.message(bytes, number, dueNs), new PublishCallback() {
            @Override
            public void onOutcome(long sequence, @Nullable PublishRejectedException rejection) {
                outcome(number, dueNs, rejection);
            }
        });
    }

    private void outcome(long number, long dueNs, @Nullable PublishRejectedException rejection) {
        if (rejection != null) {
            refusals.publish(rejection.code() + ": " + rejection.getMessage());
            return;
        }
        synchronized (this) {
            confirmed.set(Math.toIntExact(number));
        }
        confirms.record(dueNs);
    }

    private void take(DeliveryBatch batch) {
        for (Delivery delivery : batch) {
            ByteBuffer body = delivery.bodyView();
            if (isNew(Numbered.number(body), delivery.deliveryCount())) {
                deliveries.record(Numbered.intendedNs(body));
            }
        }
        batch.ackAll();
    }

    private synchronized boolean isNew(long number, int deliveryCount) {
        long before = checker.received();
        checker.onDelivery(number, deliveryCount);
        return checker.received() > before;
    }

    void measure(long fromNs, long toNs) {
        confirms.measure(fromNs, toNs);
        deliveries.measure(fromNs, toNs);
    }

    /** From publish to consume, by the time at which a message was due; waits for late ones. */
    Histogram delivered(long fromNs, long toNs, long deadlineNs) throws InterruptedException {
        return deliveries.result(schedule.countBetween(fromNs, toNs), deadlineNs);
    }

    /** The same from publish to confirm. */
    Histogram confirmed(long fromNs, long toNs, long deadlineNs) throws InterruptedException {
        return confirms.result(schedule.countBetween(fromNs, toNs), deadlineNs);
    }

    /** Publishes no more, and waits for what is under way. @return confirmed messages that never came */
    long lost(long patienceMs) throws InterruptedException {
        schedule.close();
        long deadlineNs = System.nanoTime() + patienceMs * 1_000_000;
        boolean unused = publisher.awaitOutcomes(patienceMs);
        while (missing() > 0 && System.nanoTime() < deadlineNs) {
            Thread.sleep(10);
        }
        return missing();
    }

    private synchronized long missing() {
        return checker.lost(confirmed);
    }

    /** For people: what was wrong with the deliveries, beside losses. */
    synchronized String oddities() {
        return "duplicated " + checker.doubled() + ", out of order " + checker.outOfOrder();
    }

    @Override
    public void close() {
        schedule.close();
        producing.close();
        consuming.close();
    }
}
