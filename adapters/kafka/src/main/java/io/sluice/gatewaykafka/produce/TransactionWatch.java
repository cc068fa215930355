package io.sluice.gatewaykafka.produce;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.api.transaction.TransactionStep.Writer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Watches a connection that writes transactions. It reports the time in which the node holds its batches back, and
 * tells the home group that their producer is alive, since the batches may go to other groups.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class TransactionWatch {
    static final int LOOK_MS = 250;

    private static final int IDLE_LOOK_MS = 1_000;
    private static final long IDLE_NS = TimeUnit.MINUTES.toNanos(1);

    /** Most connections have one producer. A forgotten one is known again with its next batch. */
    private static final int MAX_PRODUCERS = 16;

    private static final int HEAP_BYTES = 250;
    private static final int PRODUCER_HEAP_BYTES = 120;

    private final KafkaClient client;
    private final BooleanSupplier isHeld;
    private final HeapCharge heap;

    /** The oldest first. */
    private final Map<Writer, Producer> producers = new LinkedHashMap<>(2);

    private long activeNs;
    private long lookedNs;
    private boolean looking;

    private static final class Producer {
        final String name;
        long nextReportNs;

        Producer(String name, long nextReportNs) {
            this.name = name;
            this.nextReportNs = nextReportNs;
        }

        long heapBytes() {
            return (long) PRODUCER_HEAP_BYTES + TextHeap.bytes(name);
        }
    }

    TransactionWatch(KafkaClient client, BooleanSupplier isHeld) {
        this.client = client;
        this.isHeld = isHeld;
        this.heap = client.heap().part(HEAP_BYTES);
    }

    /** A batch of that transactional id has arrived. */
    void arrived(String name, Writer writer) {
        activeNs = nowNs();
        Producer producer = producers.get(writer);
        if (producer == null) {
            if (producers.size() == MAX_PRODUCERS) {
                forget(producers.keySet().iterator().next());
            }
            // Its AddPartitionsToTxn has just been heard.
            producer = new Producer(name, laterNs(LOOK_MS));
            producers.put(writer, producer);
            heap.add(producer.heapBytes());
        }
        keepAlive(writer, producer);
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

    /** Goes on while the connection is idle, since the node may stop reading before it sees the next batch. */
    private void look() {
        long nowNs = nowNs();
        looking = !client.gateway().hasEnded()
                && TimeUnit.NANOSECONDS.toMillis(nowNs - activeNs) < TransactionStep.MAX_TIMEOUT_MS;
        if (!looking) {
            return;
        }
        if (isHeld.getAsBoolean()) {
            activeNs = nowNs;
            client.heldBack(lookedNs, nowNs);
            List.copyOf(producers.entrySet()).forEach(each -> keepAlive(each.getKey(), each.getValue()));
        }
        lookedNs = nowNs;
        client.gateway().after(nowNs - activeNs < IDLE_NS ? LOOK_MS : IDLE_LOOK_MS, this::look);
    }

    /** Twice within the producer's timeout, which the answer tells. */
    private void keepAlive(Writer writer, Producer producer) {
        if (nowNs() - producer.nextReportNs < 0) {
            return;
        }
        // Each step gets an answer or a refusal sooner.
        producer.nextReportNs = laterNs(TransactionStep.MAX_TIMEOUT_MS);
        client.gateway()
                .requests
                .askOnce(session -> session.transact(client.group(), TransactionStep.keepAlive(producer.name, writer)))
                .onComplete(answer -> {
                    if (answer.failed()) {
                        producer.nextReportNs = laterNs(IDLE_LOOK_MS);
                    } else if (answer.result().status() == StepOutcome.Status.DONE) {
                        producer.nextReportNs =
                                laterNs(Math.max(LOOK_MS, answer.result().number() / 2));
                    } else {
                        forget(writer);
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
