package io.sluice.gateway.trace;

import io.sluice.gateway.shards.QueueRef;
import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.Names;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.tenantmanager.spi.TraceStep;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Traces for one session. A pulled message may be settled on any node, so its receipt carries a note with its mark.
 *
 * <p>Immutable.
 */
public final class ClientTrace {
    private static final int NOTE_HEAD_BYTES = 12;

    /** Null while tracing is off. */
    final @Nullable TenantTrace tenant;

    private final String protocol;
    private final String by;

    ClientTrace(@Nullable TenantTrace tenant, String protocol, String by) {
        this.tenant = tenant;
        this.protocol = protocol;
        this.by = by;
    }

    TraceStep step(TraceStep.Kind kind, String queue, int deliveryCount, String detail) {
        return new TraceStep(kind, queue, deliveryCount, protocol, by, detail);
    }

    /**
     * Records that a pull receive gets these messages. Returns the notes for the receipts of the traced ones, by tag.
     */
    public Map<Long, byte[]> pulled(QueueRef queue, ShardEvent.Delivered run) {
        TenantTrace own = tenant;
        if (own == null) {
            return Map.of();
        }
        Map<Long, byte[]> notes = new HashMap<>();
        own.sample(run.messages(), 1, 2, (mark, index) -> {
            long timeUs = delivered(own, mark, queue, run).timeUs();
            ByteBuffer note = ByteBuffer.allocate(NOTE_HEAD_BYTES + mark.sizeBytes());
            notes.put(
                    run.firstTag() + index,
                    mark.write(note.putLong(timeUs).putInt(run.deliveryCount())).array());
        });
        return notes;
    }

    TraceHistory.Entry delivered(TenantTrace own, MessageMark mark, QueueRef queue, ShardEvent.Delivered run) {
        DeadLetter letter = run.deadLetter();
        long nowUs = MessageTracer.nowUs();
        long sinceMs = letter == null ? run.timestampMs() : letter.timestampMs();
        TraceStep step = step(
                TraceStep.Kind.DELIVERED,
                queue.address(),
                run.deliveryCount(),
                letter == null ? "" : "dead letter of " + letter.queue());
        own.event(mark, step, nowUs);
        own.span(mark, step, "wait", TimeUnit.MILLISECONDS.toMicros(sinceMs), nowUs);
        own.span(mark, step, "deliver", nowUs, nowUs);
        return new TraceHistory.Entry(nowUs, mark, step);
    }

    /**
     * Records that the client settles a receipt now. Run the returned task once the shard has applied the settlement.
     */
    public Runnable settling(byte @Nullable [] note, String group, String queue, SettleReceipts.Action action) {
        TenantTrace own = tenant;
        if (note == null || own == null || action == SettleReceipts.Action.KEEP) {
            return () -> {};
        }
        long nowUs = MessageTracer.nowUs();
        return () -> {
            TraceHistory.Entry delivery = delivery(own, note, group, queue);
            settled(own, delivery, kind(action), nowUs);
        };
    }

    /**
     * Restores the delivery from a receipt's note.
     *
     * @param queue the queue's name, which is unknown here for a temporary queue
     */
    TraceHistory.Entry delivery(TenantTrace own, byte[] note, String group, String queue) {
        ByteBuffer in = ByteBuffer.wrap(note);
        long timeUs = in.getLong();
        TraceStep step =
                step(TraceStep.Kind.DELIVERED, group + "/" + (Names.isValid(queue) ? queue : "*"), in.getInt(), "");
        return new TraceHistory.Entry(timeUs, own.payAgain(MessageMark.read(in)), step);
    }

    static void settled(TenantTrace own, TraceHistory.Entry delivery, TraceStep.Kind kind, long timeUs) {
        TraceStep step = delivery.step()
                .then(kind, kind == TraceStep.Kind.UNSETTLED ? "the consumer or its connection ended" : "");
        own.event(delivery.mark(), step, timeUs);
        own.span(delivery.mark(), step, "settle", delivery.timeUs(), timeUs);
    }

    static TraceStep.Kind kind(SettleReceipts.Action action) {
        return switch (action) {
            case ACK -> TraceStep.Kind.ACKED;
            case REQUEUE -> TraceStep.Kind.NACKED;
            case DISCARD -> TraceStep.Kind.DISCARDED;
            case RELEASE -> TraceStep.Kind.RELEASED;
            case EXTEND, KEEP -> TraceStep.Kind.EXTENDED;
        };
    }
}
