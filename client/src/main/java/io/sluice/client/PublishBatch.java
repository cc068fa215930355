package io.sluice.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.TagSettlement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encoded messages of one PUBLISH frame, which have consecutive sequence numbers. The {@link Outbox} keeps the
 * batch until each message is confirmed or rejected, so that it can be retransmitted. A <em>section</em> is a series of
 * adjacent messages for one queue.
 *
 * <p>The batch of a {@link Transaction} is <em>atomic</em>: it is never split, and may also ack received messages.
 *
 * <p><em>Confined to:</em> the publisher's lock while the batch is filled. It does not change afterwards.
 */
final class PublishBatch {
    private final long firstSequence;
    private final ByteBuf body;
    private final List<Publish.Section> sections;
    /** The receipts that an atomic batch acks. Null if the batch is not atomic, and so may be split. */
    private final @Nullable List<byte[]> receipts;

    /** The deliveries that the batch acks if it is a {@link Publish#TRANSACTION}, or else null. */
    private @Nullable List<DeliveryBatch> deliveries;

    private int count;
    private int lastSectionStart;

    PublishBatch(long firstSequence, int expectedBytes) {
        this(firstSequence, Unpooled.buffer(expectedBytes), new ArrayList<>(), 0, null);
    }

    /** Creates an atomic batch, whose messages and acks take effect together or not at all. */
    PublishBatch(
            long firstSequence, int expectedBytes, List<byte[]> receipts, @Nullable List<DeliveryBatch> deliveries) {
        this(firstSequence, Unpooled.buffer(expectedBytes), new ArrayList<>(), 0, receipts);
        this.deliveries = deliveries;
    }

    private PublishBatch(
            long firstSequence,
            ByteBuf body,
            List<Publish.Section> sections,
            int count,
            @Nullable List<byte[]> receipts) {
        this.firstSequence = firstSequence;
        this.body = body;
        this.sections = sections;
        this.count = count;
        this.receipts = receipts;
    }

    boolean isAtomic() {
        return receipts != null;
    }

    long firstSequence() {
        return firstSequence;
    }

    long lastSequence() {
        return firstSequence + count() - 1;
    }

    /**
     * Returns how many sequence numbers the batch uses. A {@link Publish#TRANSACTION} uses one for all its messages.
     */
    int count() {
        return deliveries == null ? count : 1;
    }

    int bytes() {
        return body.readableBytes();
    }

    /** Returns how much the batch counts towards the amount of data that the server allows the producer to send. */
    long cost() {
        return PublishCredit.cost(bytes(), Math.max(1, count));
    }

    ByteBuf body() {
        return body;
    }

    /** Returns whether a further message fits into the batch. An empty batch takes any message. */
    boolean takes(String queue, int messageBytes, int maxCount, int maxBytes) {
        if (count == 0) {
            return true;
        }
        boolean sectionFree =
                sections.size() < Publish.MAX_SECTIONS || lastSection().queue().equals(queue);
        return sectionFree && count < maxCount && bytes() + messageBytes <= maxBytes;
    }

    void append(String queue, Message message, int bodyCrc) {
        MessageWriter.write(message, bodyCrc, body);
        appended(queue);
    }

    void appendEncoded(String queue, ByteBuf message) {
        body.writeBytes(message, message.readerIndex(), message.readableBytes());
        appended(queue);
    }

    private void appended(String queue) {
        count++;
        if (sections.isEmpty() || !lastSection().queue().equals(queue)) {
            int start =
                    sections.isEmpty() ? 0 : lastSectionStart + lastSection().bytes();
            lastSectionStart = start;
            sections.add(new Publish.Section(queue, 1, bytes() - start));
        } else {
            int last = sections.size() - 1;
            sections.set(last, new Publish.Section(queue, sections.get(last).count() + 1, bytes() - lastSectionStart));
        }
    }

    private Publish.Section lastSection() {
        return sections.get(sections.size() - 1);
    }

    Publish frame(int handle, int flags) {
        List<byte[]> acks = receipts == null ? List.of() : receipts;
        int all = isAtomic() ? flags | Publish.ATOMIC : flags;
        if (deliveries != null) { // Handles change with each connection.
            List<TagSettlement> settlements =
                    deliveries.stream().map(DeliveryBatch::asAck).toList();
            return new Publish(
                    handle,
                    all | Publish.TRANSACTION,
                    firstSequence,
                    List.copyOf(sections),
                    acks,
                    body.nioBuffer(),
                    settlements);
        }
        return new Publish(handle, all, firstSequence, List.copyOf(sections), acks, body.nioBuffer());
    }

    /** Returns how many messages from the start of the batch fit into the credit. */
    int countWithin(long credit) {
        int at = body.readerIndex();
        long cost = 0;
        for (int fitting = 0; fitting < count; fitting++) {
            int bytes = 4 + body.getInt(at);
            cost += PublishCredit.cost(bytes, 1);
            if (cost > credit) {
                return fitting;
            }
            at += bytes;
        }
        return count;
    }

    /** Returns a batch of the messages {@code first … last}, which shares its bytes with this batch. */
    PublishBatch slice(long first, long last) {
        int from = offsetOf(first);
        int at = from;
        List<Publish.Section> parts = new ArrayList<>();
        long sectionFirst = firstSequence;
        for (Publish.Section section : sections) {
            long partFirst = Math.max(first, sectionFirst);
            sectionFirst += section.count();
            long to = Math.min(last, sectionFirst - 1);
            int start = at;
            for (long sequence = partFirst; sequence <= to; sequence++) {
                at += 4 + body.getInt(at);
            }
            if (at > start) {
                parts.add(new Publish.Section(section.queue(), (int) (to - partFirst + 1), at - start));
            }
        }
        return new PublishBatch(first, body.slice(from, at - from), parts, (int) (last - first + 1), null);
    }

    /** Returns the encoded bytes of one message. */
    ByteBuf message(long sequence) {
        int at = offsetOf(sequence);
        return body.slice(at, 4 + body.getInt(at));
    }

    String queueOf(long sequence) {
        long next = firstSequence;
        for (Publish.Section section : sections) {
            next += section.count();
            if (sequence < next) {
                return section.queue();
            }
        }
        throw new IllegalArgumentException("sequence " + sequence + " is not in this batch");
    }

    private int offsetOf(long sequence) {
        int at = body.readerIndex();
        for (long s = firstSequence; s < sequence; s++) {
            at += 4 + body.getInt(at);
        }
        return at;
    }
}
