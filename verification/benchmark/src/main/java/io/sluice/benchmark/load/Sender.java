package io.sluice.benchmark.load;

import io.sluice.client.PublishCallback;
import io.sluice.client.PublishRejectedException;
import io.sluice.client.Publisher;
import io.sluice.protocol.Message;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Publishes numbered messages, as fast as the window allows or at a steady rate, and remembers which were confirmed.
 * Confined to one thread; outcomes come on another.
 */
public final class Sender {
    private static final long HIGHEST_NS = 600_000_000_000L;

    private final Publisher publisher;
    private final String queue;
    private final int sizeBytes;
    private final List<String> keys;
    private final BitSet confirmedNumbers = new BitSet();
    private final Histogram confirmLatency = new Histogram(HIGHEST_NS, 2);
    private final AtomicLong outcomes = new AtomicLong();
    private final AtomicLong rejected = new AtomicLong();
    private volatile boolean recording = true;
    private long next;

    public Sender(Publisher publisher, String queue, int sizeBytes) {
        this(publisher, queue, sizeBytes, 0);
    }

    /** @param keyCount messages take so many keys in turn */
    Sender(Publisher publisher, String queue, int sizeBytes, int keyCount) {
        this.keys = IntStream.range(0, keyCount).mapToObj(key -> "k" + key).toList();
        this.publisher = publisher;
        this.queue = queue;
        this.sizeBytes = sizeBytes;
    }

    /** Publishes for so long, as fast as it goes. */
    public void flood(long durationNs) {
        long endNs = System.nanoTime() + durationNs;
        long nowNs = System.nanoTime();
        while (nowNs < endNs && !Thread.currentThread().isInterrupted()) {
            for (int i = 0; i < 64; i++) {
                send(nowNs);
            }
            nowNs = System.nanoTime();
        }
    }

    /** Publishes so many, as fast as it goes. */
    public void floodCount(long count) {
        for (long i = 0; i < count; i++) {
            send(System.nanoTime());
        }
    }

    /** Publishes at a steady rate; a message that is late keeps its intended time. */
    public void steady(double perSecond, long durationNs) {
        long startNs = System.nanoTime();
        long count = (long) (perSecond * durationNs / 1e9);
        for (long i = 0; i < count; i++) {
            send(DueTime.awaitMessage(startNs, i, perSecond));
        }
    }

    /** Publishes one message that should have been sent at this time. */
    public void send(long intendedNs) {
        long number = next++;
        Message message = Numbered.message(sizeBytes, number, intendedNs);
        publisher.publish(
                queue,
                keys.isEmpty() ? message : message.withKey(keys.get((int) (number % keys.size()))),
                new Outcome(number, intendedNs));
    }

    private final class Outcome implements PublishCallback {
        private final long number;
        private final long intendedNs;

        Outcome(long number, long intendedNs) {
            this.number = number;
            this.intendedNs = intendedNs;
        }

        @Override
        public void onOutcome(long sequence, @Nullable PublishRejectedException rejection) {
            if (rejection == null) {
                confirmedNumbers.set(Math.toIntExact(number));
                if (recording) {
                    confirmLatency.recordValue(Math.min(HIGHEST_NS, System.nanoTime() - intendedNs));
                }
            } else {
                rejected.incrementAndGet();
            }
            outcomes.incrementAndGet();
        }
    }

    /** Waits until every message published has an outcome. */
    public void await(long timeoutMs) throws InterruptedException {
        long deadlineNs = System.nanoTime() + timeoutMs * 1_000_000;
        while (outcomes.get() < next) {
            if (System.nanoTime() > deadlineNs) {
                throw new IllegalStateException("only " + outcomes.get() + " of " + next
                        + " messages had an outcome within " + timeoutMs + " ms");
            }
            Thread.sleep(1);
        }
    }

    void record(boolean on) {
        recording = on;
    }

    public long published() {
        return next;
    }

    public long rejected() {
        return rejected.get();
    }

    /** Numbers of confirmed messages; read it after {@link #await}. */
    public BitSet confirmed() {
        return confirmedNumbers;
    }

    public Histogram confirmLatency() {
        return confirmLatency;
    }
}
