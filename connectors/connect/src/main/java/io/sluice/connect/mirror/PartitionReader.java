package io.sluice.connect.mirror;

import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.DeliveryBatch;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;

/**
 * Holds the messages of one partition from their delivery until they are copied. Its subscription ends with it, so the
 * source keeps nothing for the mirror.
 *
 * <p><em>Invariants:</em> the buffered messages are consecutive deliveries of one subscription, with rising offsets.
 * <em>Confined to:</em> the copier's thread, except that deliveries arrive on the client's event loop.
 */
final class PartitionReader implements AutoCloseable {
    private final ReadBudget budget;
    private final Semaphore arrivals;
    private final Queue<BufferedBatch> buffered = new ConcurrentLinkedQueue<>();
    private final Consumer consumer;
    private final CompletableFuture<Void> ended;
    private long lastTag;
    private long lastOffset;

    /** It takes no more deliveries, since it is closed or one did not fit the budget. */
    private boolean full;

    private boolean outOfOrder;

    private record BufferedBatch(DeliveryBatch batch, long lastOffset, long bytes) {}

    /** @param arrivals gets a permit whenever the reader has changed */
    PartitionReader(PartitionProbe partition, long from, ReadBudget budget, Semaphore arrivals) {
        this.budget = budget;
        this.arrivals = arrivals;
        ConsumerOptions options =
                budget.prefetch().withCallbacksOnEventLoop(true).withStart(StartPosition.offset(from));
        this.consumer =
                SourceStream.call(() -> partition.client().batchConsumer(partition.address(), options, this::add));
        this.ended = consumer.ended().whenComplete((done, failure) -> arrivals.release());
    }

    private synchronized void add(DeliveryBatch batch) {
        long bytes = 0;
        for (Delivery delivery : batch) {
            // The client subscribes again by itself, and leaves out damaged messages.
            outOfOrder |= delivery.tag() != lastTag + 1 || delivery.offset() <= lastOffset;
            lastTag = delivery.tag();
            lastOffset = delivery.offset();
            bytes += delivery.sizeBytes();
        }
        full = full || outOfOrder || !budget.tryTake(bytes);
        if (!full) {
            buffered.add(new BufferedBatch(batch, lastOffset, bytes));
        }
        arrivals.release();
    }

    /** Returns whether only a new reader can continue. @throws SluiceException if the position needs a new check */
    synchronized boolean isSpent() {
        if (outOfOrder || ended.isDone()) {
            throw new SluiceException(ErrorCode.UNAVAILABLE, "the subscription at the source was interrupted");
        }
        return full && buffered.isEmpty();
    }

    /** Returns the buffered messages from that offset on. The last one may exceed {@code maxBytes}. */
    List<Delivery> peek(long from, int maxCount, long maxBytes) {
        List<Delivery> found = new ArrayList<>();
        long bytes = 0;
        for (BufferedBatch each : buffered) {
            for (Delivery delivery : each.batch()) {
                if (found.size() >= maxCount || bytes >= maxBytes) {
                    return found;
                } else if (delivery.offset() >= from) {
                    found.add(delivery);
                    bytes += delivery.sizeBytes();
                }
            }
        }
        return found;
    }

    boolean isEmpty() {
        return buffered.isEmpty();
    }

    /** Acks the messages before that offset. Acks whole batches, since single acks would split later deliveries. */
    void release(long next) {
        for (BufferedBatch first = buffered.peek();
                first != null && first.lastOffset() < next;
                first = buffered.peek()) {
            budget.release(buffered.remove().bytes());
            first.batch().ackAll();
        }
    }

    /** Returns its memory to the budget. The reader is then spent. */
    synchronized void dropMessages() {
        full = true;
        buffered.forEach(each -> budget.release(each.bytes()));
        buffered.clear();
    }

    @Override
    public void close() {
        dropMessages();
        consumer.close();
    }
}
