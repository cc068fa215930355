package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.Batch;
import io.sluice.gateway.spi.BatchThrottle;
import io.sluice.gateway.spi.BatchThrottle.Claim;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientProducer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.Stamp;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Ranges;
import io.sluice.queuegroups.api.command.LinkStep;
import io.sluice.queuegroups.api.command.SequenceStep;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends whole batches of one client to streams, as a Kafka produce request does, and reports their offsets. It opens
 * one producer for each queue group. It buffers no batches, so the adapter must call {@link #isReady} before each
 * append. A batch is ready when its producer has <em>credit</em>, that is, space in its flow control window, and the
 * rate limits admit it.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class AdapterAppender {
    private final ClientConnection core;
    private final Listener listener;
    private final Runnable turn;
    private final Map<String, GroupProducer> byGroup = new HashMap<>(2);

    /**
     * Is notified when a batch that was not ready may have become ready. It may append only during {@link #rateAllows}.
     */
    public interface Listener {
        /** Called when a rate limit admits this client. When the call returns, the next waiting client is admitted. */
        void rateAllows();

        /** Called when a producer was opened, closed or given credit. */
        void creditChanged();

        /** Called when no producer could be opened. The next {@link AdapterAppender#isReady} tries again. */
        void notOpened(String group, Refusal refusal);
    }

    /** Receives the outcome of one append, perhaps before the append returns. It must not append. */
    public interface Appended {
        void stored(long firstOffset);

        /** Called if the batch is stored, but its offset is unknown. */
        default void storedWithoutOffset() {
            refused(Refusal.of(ErrorCode.INTERNAL, "the batch is stored, but its offset is no longer recorded"));
        }

        /**
         * Called if the batch was refused. {@code CONFLICT} means that the stream expects another sequence number, and
         * {@code ALREADY_EXISTS} that the epoch is outdated. After {@code UNAVAILABLE} or {@code INTERNAL} the batch
         * may be stored; retry it with the same producer id, epoch and sequence number to find out.
         */
        void refused(Refusal refusal);
    }

    private final class GroupProducer implements ClientProducer.Listener {
        final String group;

        /** The appends without an outcome, by their first sequence number. */
        final TreeMap<Long, Appended> unanswered = new TreeMap<>();

        @Nullable
        ClientProducer open;

        GroupProducer(String group) {
            this.group = group;
        }

        void answer(long first, long last, Consumer<Appended> outcome) {
            for (Long at = unanswered.ceilingKey(first); at != null && at <= last; at = unanswered.higherKey(at)) {
                outcome.accept(unanswered.remove(at));
            }
        }

        @Override
        public void creditRaised(long limit) {
            listener.creditChanged();
        }

        @Override
        public void confirmed(Ranges sequences, long firstOffset) {
            Consumer<Appended> outcome =
                    firstOffset != 0 ? each -> each.stored(firstOffset) : Appended::storedWithoutOffset;
            for (int i = 0; i < sequences.count(); i++) {
                answer(sequences.first(i), sequences.last(i), outcome);
            }
        }

        @Override
        public void rejected(long first, long last, Refusal refusal) {
            answer(first, last, each -> each.refused(refusal));
        }

        @Override
        public void closed(Refusal why) {
            byGroup.remove(group, this);
            rejected(0, Long.MAX_VALUE, Refusal.of(ErrorCode.UNAVAILABLE, why.reason));
            listener.creditChanged();
        }
    }

    public AdapterAppender(ClientConnection core, Listener listener) {
        this.core = core;
        this.listener = listener;
        this.turn = listener::rateAllows;
    }

    /**
     * Returns whether credit and rate limits allow a batch now. If not, the listener is notified later.
     *
     * @param claim the throttling state that all batches of the client's request share
     * @param bytes an estimate of the batch's size
     */
    public boolean isReady(QueueAddress partition, Claim claim, int count, long bytes) {
        BatchThrottle throttle = core.batchThrottle();
        if (throttle == null) {
            return false;
        }
        GroupProducer producer = byGroup.get(partition.group());
        if (producer != null && producer.open != null && producer.unanswered.isEmpty() && producer.open.mayBeLost()) {
            producer.open.close(true);
            producer = null;
        }
        producer = producer == null ? open(partition.group()) : producer;
        return producer.open != null
                && producer.open.room() > 0
                && !throttle.throttlesBatch(partition, claim, count, bytes, turn);
    }

    /** Returns whether the partition's producer is open and has credit, so that only a rate limit can delay a batch. */
    boolean hasCredit(QueueAddress partition) {
        GroupProducer producer = byGroup.get(partition.group());
        return producer != null && producer.open != null && producer.open.room() > 0;
    }

    /** Returns how large a batch may be under the tenant's rates and the partition's limit rules. */
    ClientConnection.BatchLimit batchLimit(QueueAddress partition) {
        BatchThrottle throttle = core.batchThrottle();
        return throttle == null ? core.batchLimit() : core.batchLimit().within(throttle.ruleStep(partition));
    }

    /** Returns how long a rate limit would delay a further request with this partition and claim. */
    public long rateWaitMs(QueueAddress partition, Claim claim) {
        BatchThrottle throttle = core.batchThrottle();
        return throttle == null ? 0 : throttle.batchWaitMs(partition, claim);
    }

    private GroupProducer open(String group) {
        GroupProducer producer = new GroupProducer(group);
        byGroup.put(group, producer);
        // A producer that rejects publishes over a rate reserves no tokens for its credit. Batches wait for the rate
        // limits in isReady instead.
        ClientProducer.OpenRequest requested = new ClientProducer.OpenRequest(group, "", true, true);
        core.ask(session -> session.openProducer(requested, producer)).onComplete(outcome -> {
            if (outcome.cause() instanceof Refusal refusal) {
                byGroup.remove(group);
                listener.notOpened(group, refusal);
            } else {
                producer.open = outcome.result();
                listener.creditChanged();
            }
        });
        return producer;
    }

    /**
     * Appends a batch. Call it only directly after {@link #isReady} returned true.
     *
     * @param stamp the producer id, epoch and sequence number by which the stream detects a duplicate
     * @param messages in wire form; the caller must not modify them afterwards
     */
    public void append(QueueAddress partition, Stamp stamp, int count, ByteBuffer messages, Appended outcome) {
        append(partition, new Marks(stamp, null, null), count, messages, outcome);
    }

    /**
     * Appends a batch under the same conditions, and raises the sequence number of a named producer with it.
     *
     * @param stamp null if the messages are deferred; the confirm then has no offset
     */
    void append(
            QueueAddress partition,
            @Nullable Stamp stamp,
            @Nullable SequenceStep step,
            int count,
            ByteBuffer messages,
            Appended outcome) {
        append(partition, new Marks(stamp, null, step), count, messages, outcome);
    }

    /**
     * Appends a batch that was copied from another tenant's stream, under the same conditions. Its confirm has no
     * offset.
     *
     * @param step advances the stored offset up to which that stream has been copied, atomically with the batch
     */
    public void append(QueueAddress partition, LinkStep step, int count, ByteBuffer messages, Appended outcome) {
        append(partition, new Marks(null, step, null), count, messages, outcome);
    }

    /** What makes a batch safe to repeat. */
    private record Marks(
            @Nullable Stamp stamp,
            @Nullable LinkStep link,
            @Nullable SequenceStep step) {}

    private void append(QueueAddress partition, Marks marks, int count, ByteBuffer messages, Appended outcome) {
        GroupProducer producer = Objects.requireNonNull(byGroup.get(partition.group()));
        ClientProducer open = Objects.requireNonNull(producer.open);
        List<Publish.Section> section = List.of(new Publish.Section(partition.queue(), count, messages.remaining()));
        long sequence = open.nextSequence();
        producer.unanswered.put(sequence, outcome);
        open.append(new Batch(
                Publish.ATOMIC,
                sequence,
                section,
                List.of(),
                messages.duplicate(),
                List.of(),
                marks.stamp,
                marks.link,
                marks.step));
    }
}
