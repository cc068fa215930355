package io.sluice.gateway.spi;

import io.sluice.protocol.Stamp;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Publish.Section;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.TagSettlement;
import io.sluice.queuegroups.api.command.LinkStep;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link ClientProducer} appends at once.
 *
 * @param flags as {@link Publish} defines them
 * @param receipts of pulled messages that are acked with it
 * @param messages of all sections in wire form; they must not change any more
 * @param settlements of pushed deliveries, only in a transaction
 * @param stamp makes it one atomic batch for one stream, whose confirm has an offset
 * @param link makes it one atomic batch of a link between tenants, which moves the cursor of that link
 */
public record Batch(
        int flags,
        long firstSequence,
        List<Section> sections,
        List<byte[]> receipts,
        ByteBuffer messages,
        List<TagSettlement> settlements,
        @Nullable Stamp stamp,
        @Nullable LinkStep link) {
    /** One of a client. */
    public Batch(
            int flags,
            long firstSequence,
            List<Section> sections,
            List<byte[]> receipts,
            ByteBuffer messages,
            List<TagSettlement> settlements,
            @Nullable Stamp stamp) {
        this(flags, firstSequence, sections, receipts, messages, settlements, stamp, null);
    }

    /** One that only publishes. */
    public Batch(int flags, long firstSequence, List<Section> sections, ByteBuffer messages) {
        this(flags, firstSequence, sections, List.of(), messages, List.of(), null);
    }

    /** What messages use of the credit. A transaction without any counts as one empty message. */
    public static long cost(long bytes, int count) {
        return bytes + (long) PublishCredit.MESSAGE_COST * Math.max(1, count);
    }

    public long cost() {
        return cost(messages.remaining(), count());
    }

    /** The same with another buffer of as many bytes. */
    public Batch withMessages(ByteBuffer others) {
        return new Batch(flags, firstSequence, sections, receipts, others, settlements, stamp, link);
    }

    /** Whether it has waited for the {@link BatchThrottle}, so that neither credit nor a rate may refuse it. */
    public boolean passedThrottle() {
        return stamp != null || link != null;
    }

    public int count() {
        int count = 0;
        for (Section section : sections) {
            count += section.count();
        }
        return count;
    }

    public int sequenceCount() {
        return isTransaction() ? 1 : count();
    }

    /** Whether its sections name exchanges. */
    public boolean isRouted() {
        return !sections.isEmpty() && sections.get(0).routing() != null;
    }

    public boolean isTransaction() {
        return (flags & Publish.TRANSACTION) != 0;
    }

    public boolean mandatory() {
        return (flags & Publish.MANDATORY) != 0;
    }

    public boolean atomic() {
        return (flags & Publish.ATOMIC) != 0 || isTransaction() || !receipts.isEmpty();
    }
}
