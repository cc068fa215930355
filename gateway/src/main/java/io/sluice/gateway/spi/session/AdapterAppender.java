package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.BatchPace;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.Stamp;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerClosed;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Reject;
import it.unimi.dsi.fastutil.ints.Int2ObjectOpenHashMap;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Appends the batches of one client to streams, and tells their offsets. It has a producer for each queue group, and
 * holds no batch back: the adapter asks {@link #isReady} first. Such a client uses no {@link AdapterPublisher}.
 *
 * <p><em>Confined to:</em> the client's event loop.
 */
public final class AdapterAppender {
    private final ClientConnection core;
    private final Listener listener;
    private final Runnable turn;
    private final Map<String, GroupProducer> byGroup = new HashMap<>(2);
    private final Int2ObjectOpenHashMap<GroupProducer> opening = new Int2ObjectOpenHashMap<>(2);
    private final Int2ObjectOpenHashMap<GroupProducer> byHandle = new Int2ObjectOpenHashMap<>(2);

    /** Negative, so that {@link GatewayRequests} may have all other ids. */
    private int lastRequestId;

    /** Hears when batches that were not ready may go. It may append only during {@link #rateAllows}. */
    public interface Listener {
        /** It is the client's turn at a rate. The turn passes on when this returns. */
        void rateAllows();

        /** A producer was opened, closed or given credit. */
        void creditChanged();

        /** No producer could be opened. The next {@link AdapterAppender#isReady} tries again. */
        void notOpened(String group, GatewayRefusal refusal);
    }

    /** Told once, perhaps before the append returns. It must not append. */
    public interface Appended {
        void stored(long firstOffset);

        /**
         * {@code CONFLICT}: another sequence is due. {@code ALREADY_EXISTS}: the epoch is outdated. After
         * {@code UNAVAILABLE} and {@code INTERNAL} the batch may be stored, and a repeat with its stamp will tell.
         */
        void refused(GatewayRefusal refusal);
    }

    private static final class GroupProducer {
        final String group;

        /** By their first sequences. */
        final TreeMap<Long, Appended> unanswered = new TreeMap<>();

        int handle;
        long nextSequence;
        long sentCost;
        long creditLimit;

        GroupProducer(String group) {
            this.group = group;
        }

        void answer(long first, long last, Consumer<Appended> outcome) {
            for (Long at = unanswered.ceilingKey(first); at != null && at <= last; at = unanswered.higherKey(at)) {
                outcome.accept(unanswered.remove(at));
            }
        }
    }

    AdapterAppender(ClientConnection core, Listener listener) {
        this.core = core;
        this.listener = listener;
        this.turn = listener::rateAllows;
    }

    /** Whether credit and rates allow a batch of any size now. If not, the listener will be told. */
    public boolean isReady(QueueAddress partition) {
        BatchPace pace = core.batchPace();
        if (pace == null) {
            return false;
        }
        GroupProducer producer = byGroup.get(partition.group());
        producer = producer == null ? open(partition.group()) : producer;
        return producer.sentCost < producer.creditLimit && !pace.holdsBatch(partition, turn);
    }

    /** For how long a rate would hold a batch back. */
    public long rateWaitMs(QueueAddress partition) {
        BatchPace pace = core.batchPace();
        return pace == null ? 0 : pace.batchWaitMs(partition);
    }

    private GroupProducer open(String group) {
        GroupProducer producer = new GroupProducer(group);
        byGroup.put(group, producer);
        lastRequestId = lastRequestId == Integer.MIN_VALUE ? -1 : lastRequestId - 1;
        opening.put(lastRequestId, producer);
        // A producer that rejects reserves no tokens for its credit. Batches wait for the rates in isReady.
        core.openInternal(new OpenProducer(lastRequestId, true, group, ""));
        return producer;
    }

    /** Only right after {@link #isReady}. @param messages in wire form, which must not change any more */
    public void append(QueueAddress partition, Stamp stamp, int count, ByteBuffer messages, Appended outcome) {
        GroupProducer producer = Objects.requireNonNull(byGroup.get(partition.group()));
        Publish publish = new Publish(
                producer.handle,
                Publish.ATOMIC,
                producer.nextSequence,
                List.of(new Publish.Section(partition.queue(), count, messages.remaining())),
                List.of(),
                messages.duplicate(),
                List.of(),
                stamp);
        producer.unanswered.put(producer.nextSequence, outcome);
        producer.nextSequence += count;
        producer.sentCost += publish.cost();
        core.accept(publish);
    }

    /** Returns false for a frame that is not about its producers. */
    boolean accept(Frame frame) {
        if (frame instanceof Confirm confirm && byHandle.containsKey(confirm.handle())) {
            confirmed(byHandle.get(confirm.handle()), confirm);
        } else if (frame instanceof Reject reject && byHandle.containsKey(reject.handle())) {
            GatewayRefusal refusal = new GatewayRefusal(reject.code(), reject.message(), reject.retryAfterMs());
            byHandle.get(reject.handle())
                    .answer(reject.firstSequence(), reject.lastSequence(), each -> each.refused(refusal));
        } else if (frame instanceof PublishCredit credit && byHandle.containsKey(credit.handle())) {
            byHandle.get(credit.handle()).creditLimit = credit.creditLimit();
            listener.creditChanged();
        } else if (frame instanceof ProducerOpened opened && opening.containsKey(opened.requestId())) {
            opened(opening.remove(opened.requestId()), opened);
        } else if (frame instanceof ProducerClosed closed && byHandle.containsKey(closed.handle())) {
            closed(byHandle.remove(closed.handle()), closed.message());
        } else if (frame instanceof Failure failure && opening.containsKey(failure.requestId())) {
            String group = opening.remove(failure.requestId()).group;
            byGroup.remove(group);
            listener.notOpened(group, new GatewayRefusal(failure.code(), failure.message(), failure.retryAfterMs()));
        } else {
            return false;
        }
        return true;
    }

    private static void confirmed(GroupProducer producer, Confirm confirm) {
        Consumer<Appended> outcome = confirm.firstOffset() != 0
                ? each -> each.stored(confirm.firstOffset())
                : each -> each.refused(new GatewayRefusal(ErrorCode.INTERNAL, "its offset is no longer recorded", 0));
        for (int i = 0; i < confirm.sequences().count(); i++) {
            producer.answer(confirm.sequences().first(i), confirm.sequences().last(i), outcome);
        }
    }

    private void opened(GroupProducer producer, ProducerOpened opened) {
        producer.handle = opened.handle();
        producer.nextSequence = opened.lastSequence() + 1;
        producer.creditLimit = opened.creditLimit();
        byHandle.put(producer.handle, producer);
        listener.creditChanged();
    }

    private void closed(GroupProducer producer, String reason) {
        byGroup.remove(producer.group);
        GatewayRefusal unknown = new GatewayRefusal(ErrorCode.UNAVAILABLE, reason, 0);
        producer.answer(0, Long.MAX_VALUE, each -> each.refused(unknown));
        listener.creditChanged();
    }
}
