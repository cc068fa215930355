package io.sluice.jet;

import com.hazelcast.jet.JetException;
import com.hazelcast.jet.Traverser;
import com.hazelcast.jet.Traversers;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.AbstractProcessor;
import com.hazelcast.jet.core.BroadcastKey;
import com.hazelcast.jet.core.EventTimeMapper;
import com.hazelcast.jet.core.EventTimePolicy;
import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.StreamExtent;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Emits the messages of a stream, whose offset it saves, or of a work queue, which it acks after a snapshot. */
final class ReadingProcessor extends AbstractProcessor {
    private static final int PREFETCH_COUNT = 10_000;
    private static final int PREFETCH_BYTES = 4 << 20;
    private static final int TURN_COUNT = 1_024;
    private static final long UNKNOWN = -1;

    private final MemberClient client;
    private final String queue;
    private final EventTimeMapper<SluiceRecord> times;
    private final Queue<Delivery> unacked = new ArrayDeque<>();

    /** Null for a work queue. */
    private final @Nullable String start;

    private Queue<Delivery> arrivals = new ConcurrentLinkedQueue<>();
    private Traverser<Object> emitting = Traversers.empty();
    private CompletableFuture<Void> ended = new CompletableFuture<>();
    private ProcessingGuarantee guarantee = ProcessingGuarantee.NONE;
    private @Nullable Consumer consumer;
    private long lastOffset;

    /** Of the message at {@link #lastOffset}, to recognise the stream by. Snapshots of format 3 have none. */
    private long lastChecksum = UNKNOWN;

    private long lastTag;
    private int coveredCount;
    private long bytesSinceSnapshot;

    ReadingProcessor(
            MemberClient client, String queue, @Nullable String start, EventTimePolicy<? super SluiceRecord> policy) {
        this.client = client;
        this.queue = queue;
        this.start = start;
        this.times = new EventTimeMapper<>(policy);
        times.addPartitions(1);
    }

    @Override
    protected void init(Context context) {
        guarantee = context.processingGuarantee();
    }

    @Override
    public boolean isCooperative() {
        return false;
    }

    @Override
    public boolean complete() {
        if (consumer == null) {
            MemberClient.restartable(this::subscribe);
        } else if (ended.isDone()) {
            try {
                ended.join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof SluiceException refusal ? explained(refusal) : e;
            }
        }
        for (int i = 0; i < TURN_COUNT && emitFromTraverser(emitting) && !isAhead(); i++) {
            Delivery next = arrivals.poll();
            if (next == null) {
                emitting = times.flatMapIdle();
                break;
            } else if (start != null
                    && !Partitions.queue(queue, next.partition()).equals(queue)) {
                throw new JetException(
                        queue + " has partitions, each with its own offsets: read each as a source of its own, such as "
                                + Partitions.queue(queue, 1));
            } else if (start != null && next.offset() > 0 && (next.offset() < lastOffset || next.tag() <= lastTag)) {
                // After an outage the client has subscribed again at the old start.
                MemberClient.restartable(this::subscribe);
            } else if (start != null && lastOffset > 0 && next.offset() == lastOffset) {
                recognise(next);
            } else {
                take(next);
            }
        }
        return false;
    }

    /** A sink holds its records until the next snapshot, and cannot push back: the barrier comes behind them. */
    private boolean isAhead() {
        return guarantee == ProcessingGuarantee.EXACTLY_ONCE
                && bytesSinceSnapshot > PublishingProcessor.MAX_HELD_BYTES / 4;
    }

    private void subscribe() {
        if (consumer != null) {
            consumer.close();
        }
        ConsumerOptions options = ConsumerOptions.DEFAULT
                .withPrefetch(PREFETCH_COUNT, PREFETCH_BYTES)
                .withCallbacksOnEventLoop(true);
        if (start != null) {
            options =
                    options.withStart(lastOffset == 0 ? StartPosition.parse(start) : StartPosition.offset(lastOffset));
        }
        arrivals = new ConcurrentLinkedQueue<>();
        lastTag = 0;
        try {
            consumer = client.get().consumer(queue, options, arrivals::add);
        } catch (SluiceException e) {
            throw explained(e);
        }
        ended = consumer.ended();
    }

    /** An offset beyond the end is refused with the same code as a missing permission. */
    private RuntimeException explained(SluiceException refusal) {
        return start == null || lastOffset == 0 || refusal.code() != ErrorCode.FORBIDDEN
                ? refusal
                : new JetException(queue + " cannot be read from offset " + lastOffset + " (" + refusal.getMessage()
                        + "): if the stream was recreated or went back in time, submit a new job");
    }

    /** Each subscription begins with the last message that was emitted. */
    private void recognise(Delivery again) {
        if (lastChecksum != UNKNOWN && lastChecksum != checksum(again)) {
            throw replaced();
        }
        remember(again);
        again.ack();
    }

    private JetException replaced() {
        return new JetException(queue + " has another message at offset " + lastOffset
                + " than before, so the stream was recreated or went back in time: submit a new job");
    }

    /** An aborted transaction leaves a gap that is no loss. */
    private void checkGapBefore(long offset) {
        StreamExtent extent = StreamExtent.parse(refusalOfProbe());
        if (!extent.isIntactFrom(lastOffset + 1)) {
            throw new JetException(queue + " no longer has the messages " + (lastOffset + 1) + " to " + (offset - 1)
                    + ": raise its retention, and submit a new job");
        } else if (lastTag == 0 && extent.isIntactFrom(lastOffset)) {
            // The subscription should have begun with the last message that was emitted.
            throw replaced();
        }
    }

    private String refusalOfProbe() {
        ConsumerOptions probe = ConsumerOptions.DEFAULT.withPrefetch(1, 1_024).withStart(StreamExtent.PROBE);
        try {
            client.get().consumer(queue, probe, Delivery::ack).close();
            return "";
        } catch (SluiceException e) {
            if (e.code() != ErrorCode.FORBIDDEN) {
                throw e;
            }
            return e.toString();
        }
    }

    private void remember(Delivery last) {
        lastOffset = last.offset();
        lastTag = last.tag();
        lastChecksum = checksum(last);
    }

    private static long checksum(Delivery delivery) {
        CRC32C crc = new CRC32C();
        crc.update(delivery.bodyView());
        return (delivery.timestampMs() << Integer.SIZE | crc.getValue()) & Long.MAX_VALUE;
    }

    private void take(Delivery next) {
        if (start != null && next.offset() == 0) {
            throw new JetException(queue + " is not a stream: change its queue type (the option"
                    + " form), or use SluiceJet.queue for a work queue");
        } else if (start != null && lastOffset > 0 && next.offset() > lastOffset + 1) {
            MemberClient.restartable(() -> checkGapBefore(next.offset()));
        }
        SluiceRecord record =
                new SluiceRecord(next.key(), next.body(), next.headers(), next.timestampMs(), next.offset());
        emitting = times.flatMapEvent(record, 0, record.timestampMs());
        bytesSinceSnapshot += record.heapBytes();
        if (start != null) {
            remember(next);
        }
        if (start == null && guarantee != ProcessingGuarantee.NONE) {
            unacked.add(next);
        } else {
            next.ack();
        }
    }

    @Override
    public boolean saveToSnapshot() {
        return emitFromTraverser(emitting)
                && (start == null
                        || tryEmitToSnapshot(
                                BroadcastKey.broadcastKey(queue),
                                new long[] {lastOffset, times.getWatermark(0), lastChecksum}));
    }

    @Override
    public boolean snapshotCommitPrepare() {
        coveredCount = unacked.size();
        bytesSinceSnapshot = 0;
        return true;
    }

    @Override
    public boolean snapshotCommitFinish(boolean success) {
        for (; success && coveredCount > 0; coveredCount--) {
            unacked.remove().ack();
        }
        return true;
    }

    @Override
    protected void restoreFromSnapshot(Object key, Object value) {
        long[] saved = (long[]) value;
        lastOffset = saved[0];
        lastChecksum = saved.length > 2 ? saved[2] : UNKNOWN;
        times.restoreWatermark(0, saved[1]);
    }

    @Override
    public void close() {
        client.close();
    }
}
