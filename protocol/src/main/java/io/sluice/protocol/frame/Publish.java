package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.Routing;
import io.sluice.protocol.Stamp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Client: messages for queues of the producer's group, with contiguous sequences in the order in which they stand here.
 * It may ack messages that the client got by {@link Receive}: then all of this happens, or nothing.
 *
 * <p>The messages themselves are not looked at here; {@code MessageValidator} does that, section by section.
 *
 * @param flags {@link #ATOMIC}, {@link #REJECT_OVER_RATE}
 * @param firstSequence of the first message, at least 1
 * @param sections consecutive runs of messages for one queue
 * @param receipts of messages that are done with this, at most {@link SettleReceipts#MAX_RECEIPTS}
 * @param messages the messages of all sections, in order
 * @param settlements of pushed deliveries, only with {@link #TRANSACTION}; on the wire they follow the receipts
 * @param stamp makes it one atomic batch for one stream. It is not on the wire, so no node sees it
 */
public record Publish(
        int handle,
        int flags,
        long firstSequence,
        List<Section> sections,
        List<byte[]> receipts,
        ByteBuffer messages,
        List<TagSettlement> settlements,
        @Nullable Stamp stamp)
        implements Carrier {
    /** All messages or none. */
    public static final int ATOMIC = 1;

    /** Reject instead of pacing when a rate is exceeded. */
    public static final int REJECT_OVER_RATE = 2;

    /**
     * The frame is atomic and has one sequence. It has settlements, may have no section, and a section may name its
     * queue as {@code group/queue}. Needs {@link Features#TRANSACTIONS}.
     */
    public static final int TRANSACTION = 4;

    /** Reject a message that no subscription of its topic wants, as {@code NO_ROUTE}. */
    public static final int MANDATORY = 0x80;

    public static final int MAX_SECTIONS = 1024;

    /** Only on the wire: the sections name exchanges. */
    private static final int ROUTED = 8;

    /**
     * @param queue its name in the group
     * @param count messages, at least 1
     * @param bytes of these messages
     * @param routing if set, it takes the place of {@code queue}; all sections of a frame have one, or none has
     * @param presence on which the messages depend, or 0. It is not on the wire: only a node's adapters set it
     */
    public record Section(
            String queue, int count, int bytes, @Nullable Routing routing, long presence) {
        /** One that depends on no presence. */
        public Section(String queue, int count, int bytes, @Nullable Routing routing) {
            this(queue, count, bytes, routing, /* presence= */ 0);
        }

        /** One for a queue. */
        public Section(String queue, int count, int bytes) {
            this(queue, count, bytes, null);
        }

        /** One for an exchange, without messages so far. Needs {@link Features#EXCHANGES}. */
        public static Section routed(Routing routing) {
            return new Section("", /* count= */ 0, /* bytes= */ 0, routing);
        }

        /** The same destination for other messages. */
        public Section resized(int newCount, int newBytes) {
            return new Section(queue, newCount, newBytes, routing, presence);
        }

        public boolean hasDestinationOf(Section other) {
            return queue.equals(other.queue) && Objects.equals(routing, other.routing);
        }
    }

    /** One without a stamp. */
    public Publish(
            int handle,
            int flags,
            long firstSequence,
            List<Section> sections,
            List<byte[]> receipts,
            ByteBuffer messages,
            List<TagSettlement> settlements) {
        this(handle, flags, firstSequence, sections, receipts, messages, settlements, null);
    }

    /** One that acks nothing. */
    public Publish(int handle, int flags, long firstSequence, List<Section> sections, ByteBuffer messages) {
        this(handle, flags, firstSequence, sections, List.of(), messages);
    }

    /** One that settles no pushed deliveries. */
    public Publish(
            int handle,
            int flags,
            long firstSequence,
            List<Section> sections,
            List<byte[]> receipts,
            ByteBuffer messages) {
        this(handle, flags, firstSequence, sections, receipts, messages, List.of());
    }

    /** The same with another buffer of as many bytes. */
    public Publish withMessages(ByteBuffer others) {
        return new Publish(handle, flags, firstSequence, sections, receipts, others, settlements, stamp);
    }

    /** Whether its sections name exchanges. */
    public boolean isRouted() {
        return !sections.isEmpty() && sections.get(0).routing() != null;
    }

    public boolean isTransaction() {
        return (flags & TRANSACTION) != 0;
    }

    /** Sequences that it uses. */
    public int sequenceCount() {
        return isTransaction() ? 1 : count();
    }

    /** What it uses of the publish credit. A transaction without messages counts as one empty message. */
    public long cost() {
        return PublishCredit.cost(messages.remaining(), Math.max(1, count()));
    }

    public boolean mandatory() {
        return (flags & MANDATORY) != 0;
    }

    public boolean atomic() {
        return (flags & (ATOMIC | TRANSACTION)) != 0 || !receipts.isEmpty();
    }

    /** Messages in all sections. */
    public int count() {
        int count = 0;
        for (Section section : sections) {
            count += section.count();
        }
        return count;
    }

    static Frame read(BodyReader in) {
        int handle = in.u32("handle");
        int flags = in.u8("flags");
        long firstSequence = in.u64("firstSequence");
        int sectionCount = in.count16("sections", MAX_SECTIONS, 10);
        List<Section> sections = new ArrayList<>(sectionCount);
        long bytes = 0;
        for (int i = 0; i < sectionCount && in.problem() == null; i++) {
            Section section = readSection(in, (flags & ROUTED) != 0);
            bytes += section.bytes();
            sections.add(section);
        }
        boolean transaction = (flags & TRANSACTION) != 0;
        if (firstSequence == 0 || sectionCount == 0 && !transaction) {
            in.fail("PUBLISH needs a firstSequence of at least 1 and at least one section");
        }
        if (bytes > Integer.MAX_VALUE) {
            in.fail("the sections claim " + bytes + " bytes of messages");
        }
        List<byte[]> receipts = SettleReceipts.readReceipts(in);
        List<TagSettlement> settlements = transaction ? TagSettlement.readAll(in) : List.of();
        ByteBuffer messages = in.view("messages", (int) bytes);
        return new Publish(
                handle, flags & ~ROUTED, firstSequence, List.copyOf(sections), receipts, messages, settlements);
    }

    private static @Nullable Routing readRouting(BodyReader in) {
        try {
            return Routing.ofBytes(in.bytes("section.routing"));
        } catch (IllegalArgumentException e) {
            in.fail("section.routing: " + e.getMessage());
            return null;
        }
    }

    private static Section readSection(BodyReader in, boolean routed) {
        Routing routing = routed ? readRouting(in) : null;
        String queue = routed ? "" : in.string("section.queue");
        Section section = new Section(queue, in.u32("section.count"), in.u32("section.bytes"), routing);
        if (section.count() == 0 || (long) section.count() * MessageFormat.FIXED_BYTES > section.bytes()) {
            in.fail("a section claims " + section.count() + " messages in " + section.bytes() + " bytes");
        }
        return section;
    }

    @Override
    public FrameType type() {
        return FrameType.PUBLISH;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(handle)
                .writeByte(isRouted() ? flags | ROUTED : flags)
                .writeLong(firstSequence)
                .writeShort(sections.size());
        for (Section section : sections) {
            if (section.routing() == null) {
                BodyWriter.string(out, section.queue());
            } else {
                BodyWriter.bytes(out, section.routing().toBytes());
            }
            out.writeInt(section.count()).writeInt(section.bytes());
        }
        SettleReceipts.writeReceipts(receipts, out);
        if (isTransaction()) {
            TagSettlement.writeAll(settlements, out);
        }
    }
}
