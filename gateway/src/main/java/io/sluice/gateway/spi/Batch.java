package io.sluice.gateway.spi;

import io.sluice.protocol.Stamp;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Publish.Section;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.TagSettlement;
import io.sluice.queuegroups.api.command.LinkStep;
import io.sluice.queuegroups.api.command.SequenceStep;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a {@link ClientProducer} publishes in one call, and any acks or nacks that take effect atomically
 * with them.
 *
 * @param flags the flags that {@link Publish} defines
 * @param firstSequence the sequence number of the first message
 * @param sections the destinations; each section names the destination of the next messages in the buffer
 * @param receipts the receipts of pulled messages that are acked atomically with the batch
 * @param messages the messages of all sections in wire form; the caller must not modify them afterwards
 * @param settlements the acks and nacks of pushed deliveries; only a transaction has any
 * @param stamp a Kafka-style producer id, epoch and sequence number. If set, the batch is atomic and goes to one
 *     stream, and its confirm has an offset
 * @param link set if the batch copies messages from another tenant's stream. The batch is then atomic, and also
 *     advances the stored offset up to which that stream has been copied
 * @param step set if the batch also raises the sequence number of a named producer. The batch is then atomic
 */
public record Batch(
        int flags,
        long firstSequence,
        List<Section> sections,
        List<byte[]> receipts,
        ByteBuffer messages,
        List<TagSettlement> settlements,
        @Nullable Stamp stamp,
        @Nullable LinkStep link,
        @Nullable SequenceStep step) {
    /** Creates a batch without a link between tenants, and without a step. */
    public Batch(
            int flags,
            long firstSequence,
            List<Section> sections,
            List<byte[]> receipts,
            ByteBuffer messages,
            List<TagSettlement> settlements,
            @Nullable Stamp stamp) {
        this(
                flags,
                firstSequence,
                sections,
                receipts,
                messages,
                settlements,
                stamp,
                /* link= */ null,
                /* step= */ null);
    }

    /** Creates a batch that only publishes messages. */
    public Batch(int flags, long firstSequence, List<Section> sections, ByteBuffer messages) {
        this(flags, firstSequence, sections, List.of(), messages, List.of(), null);
    }

    /**
     * Returns how much publish credit, the producer's flow control window, these messages use: their size, plus a fixed
     * amount for each message. A transaction without messages counts as one empty message.
     */
    public static long cost(long bytes, int count) {
        return bytes + (long) PublishCredit.MESSAGE_COST * Math.max(1, count);
    }

    public long cost() {
        return cost(messages.remaining(), count());
    }

    /** Returns a copy of this batch whose messages are in another buffer of the same size. */
    public Batch withMessages(ByteBuffer others) {
        return new Batch(flags, firstSequence, sections, receipts, others, settlements, stamp, link, step);
    }

    /**
     * Returns whether the batch has already waited for the {@link BatchThrottle}. Such a batch must not be refused for
     * lack of credit or for a rate limit.
     */
    public boolean passedThrottle() {
        return stamp != null || link != null || step != null;
    }

    public int count() {
        int count = 0;
        for (Section section : sections) {
            count += section.count();
        }
        return count;
    }

    /** Returns how many sequence numbers the batch uses: one for a transaction, otherwise one for each message. */
    public int sequenceCount() {
        return isTransaction() ? 1 : count();
    }

    /** Returns whether the batch's sections name exchanges instead of queues. */
    public boolean isRouted() {
        return !sections.isEmpty() && sections.get(0).routing() != null;
    }

    public boolean isTransaction() {
        return (flags & Publish.TRANSACTION) != 0;
    }

    public boolean mandatory() {
        return (flags & Publish.MANDATORY) != 0;
    }

    /** Returns whether messages may be scheduled or prepared. With a step and without a stamp, all of them must be. */
    public boolean mayDefer() {
        return !atomic() || (step != null && stamp == null);
    }

    public boolean atomic() {
        return (flags & Publish.ATOMIC) != 0 || isTransaction() || !receipts.isEmpty();
    }
}
