package io.sluice.gatewaykafka;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.transactions.HeldTime;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.api.transaction.TransactionStep.Writer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Watches a connection that takes part in transactions. It reports the time for which the node holds the client. It
 * also sends keep-alives for each producer to the home group, since the producer's requests may wait on this node or go
 * to other groups.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class TransactionWatch {
    static final int LOOK_MS = 250;

    private static final int IDLE_LOOK_MS = 1_000;
    private static final long IDLE_NS = TimeUnit.MINUTES.toNanos(1);

    /** Most connections have one producer. An evicted producer is added again with its next request. */
    private static final int MAX_PRODUCERS = 16;

    private static final int HEAP_BYTES = 250;
    private static final int PRODUCER_HEAP_BYTES = 120;

    private final KafkaClient client;
    private final HeldTime heldTime;
    private final BooleanSupplier isHeld;
    private final HeapCharge heap;

    /** The oldest first. */
    private final Map<Writer, Producer> producers = new LinkedHashMap<>(2);

    private long activeNs;
    private long lookedNs;
    private boolean looking;

    private static final class Producer {
        final String name;
        final Writer writer;
        long nextReportNs;
        boolean seenSinceReport;

        Producer(String name, Writer writer, long nextReportNs) {
            this.name = name;
            this.writer = writer;
            this.nextReportNs = nextReportNs;
        }

        long heapBytes() {
            return (long) PRODUCER_HEAP_BYTES + TextHeap.bytes(name);
        }
    }

    TransactionWatch(KafkaClient client, HeldTime heldTime, BooleanSupplier isHeld) {
        this.heldTime = heldTime;
        this.client = client;
        this.isHeld = isHeld;
        this.heap = client.heap().part(HEAP_BYTES);
    }

    /** Watches the producer of a batch that has arrived, and sends its keep-alive if one is due. */
    void wrote(String name, Writer writer) {
        watch(name, writer);
        keepAlive(Objects.requireNonNull(producers.get(writer)));
    }

    /**
     * Watches the producer of a request that has arrived.
     *
     * @param name the transactional id
     */
    void watch(String name, Writer writer) {
        activeNs = nowNs();
        Producer producer = producers.get(writer);
        if (producer == null) {
            if (producers.size() == MAX_PRODUCERS) {
                forget(producers.keySet().iterator().next());
            }
            // The home group has just received a step of this producer, or is about to.
            producer = new Producer(name, writer, laterNs(LOOK_MS));
            producers.put(writer, producer);
            heap.add(producer.heapBytes());
        }
        producer.seenSinceReport = true;
        if (!looking) {
            looking = true;
            lookedNs = activeNs;
            client.gateway().after(LOOK_MS, this::look);
        }
    }

    private void forget(Writer writer) {
        Producer producer = producers.remove(writer);
        if (producer != null) {
            heap.add(-producer.heapBytes());
        }
    }

    /**
     * Checks periodically whether the client is held. The checks continue while the connection is idle, since the node
     * may stop reading before the next batch arrives.
     */
    private void look() {
        long nowNs = nowNs();
        looking = !client.gateway().hasEnded()
                && TimeUnit.NANOSECONDS.toMillis(nowNs - activeNs) < TransactionStep.MAX_TIMEOUT_MS;
        if (!looking) {
            return;
        }
        if (isHeld.getAsBoolean()) {
            activeNs = nowNs;
            heldTime.add(client, lookedNs, nowNs);
            heldTime.endQuiet(client);
            // Only one keep-alive for each check, since no rate limit applies to them.
            producers.values().stream()
                    .min(Comparator.comparingLong(each -> each.nextReportNs - nowNs))
                    .ifPresent(this::keepAlive);
        }
        lookedNs = nowNs;
        client.gateway().after(nowNs - activeNs < IDLE_NS ? LOOK_MS : IDLE_LOOK_MS, this::look);
    }

    /** Sends a keep-alive if one is due. Two are due within the producer's timeout, which the response contains. */
    private void keepAlive(Producer producer) {
        if (nowNs() - producer.nextReportNs < 0) {
            return;
        }
        // No further keep-alive until the response or a refusal arrives, which is always sooner.
        producer.nextReportNs = laterNs(TransactionStep.MAX_TIMEOUT_MS);
        producer.seenSinceReport = false;
        TransactionStep step = TransactionStep.keepAlive(producer.name, producer.writer);
        client.gateway()
                .requests
                .askOnce(session -> session.transact(client.group(), step))
                .onComplete(response -> {
                    if (response.failed()) {
                        producer.nextReportNs = laterNs(IDLE_LOOK_MS);
                    } else if (response.result().status() == StepOutcome.Status.DONE) {
                        producer.nextReportNs =
                                laterNs(Math.max(LOOK_MS, response.result().number() / 2));
                    } else if (producer.seenSinceReport) {
                        // The producer's next transaction may have begun since the keep-alive was sent.
                        producer.nextReportNs = laterNs(LOOK_MS);
                    } else {
                        forget(producer.writer);
                    }
                });
    }

    private long laterNs(long delayMs) {
        return nowNs() + TimeUnit.MILLISECONDS.toNanos(delayMs);
    }

    private long nowNs() {
        return client.services().timers().nowNs();
    }
}
