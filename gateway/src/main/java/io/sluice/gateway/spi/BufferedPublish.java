package io.sluice.gateway.spi;

import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.TagSettlement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One publish that an adapter passes to {@link BufferedPublishers} or a {@link BatchSender}. The gateway buffers it
 * until its producer has publish credit, that is, space in its flow control window.
 *
 * @param id the protocol's own object for this publish, by which it recognizes the publish in callbacks; or null
 * @param target the destination queue or exchange, as a section without messages
 * @param sequence the sequence number that the client gave it, or 0
 * @param flags the flags of its {@link Batch}
 * @param receipts the receipts of pulled messages that are acked atomically with it
 * @param message the message in wire form
 * @param transaction if set, {@code message} contains the messages of all its sections, and {@code target} is not used
 */
public record BufferedPublish(
        @Nullable Object id,
        Publish.Section target,
        long sequence,
        int flags,
        List<byte[]> receipts,
        ByteBuffer message,
        @Nullable Parts transaction) {
    private static final int OVERHEAD_BYTES = 128;

    /** The sections and settlements of a {@link Publish#TRANSACTION}. */
    public record Parts(List<Publish.Section> sections, List<TagSettlement> settlements) {}

    /**
     * Creates a publish to a queue of the producer's queue group.
     *
     * @param reject whether it is rejected instead of throttled when it exceeds a rate limit
     */
    public BufferedPublish(@Nullable Object id, String queue, long sequence, boolean reject, ByteBuffer message) {
        this(id, to(queue), sequence, reject ? Publish.REJECT_OVER_RATE : 0, List.of(), message, null);
    }

    /** Returns the target that stands for this queue. */
    public static Publish.Section to(String queue) {
        return new Publish.Section(queue, 0, 0);
    }

    /** Creates a publish of one message, without a sequence number or receipts. */
    public static BufferedPublish of(@Nullable Object id, Publish.Section target, int flags, ByteBuffer message) {
        return new BufferedPublish(id, target, /* sequence= */ 0, flags, List.of(), message, null);
    }

    /**
     * Combines publishes, acks and settlements into a transaction. They take effect together or not at all, and have
     * one outcome.
     */
    public static BufferedPublish atomic(
            @Nullable Object id,
            List<BufferedPublish> publishes,
            List<byte[]> receipts,
            List<TagSettlement> settlements) {
        return new BufferedPublish(
                id,
                to(""),
                /* sequence= */ 0,
                /* flags= */ 0,
                receipts,
                messagesOf(publishes),
                new Parts(sectionsOf(publishes), settlements));
    }

    /** Returns the sections for these publishes. Adjacent publishes with the same target share a section. */
    public static List<Publish.Section> sectionsOf(List<BufferedPublish> publishes) {
        List<Publish.Section> sections = new ArrayList<>();
        int count = 0;
        int bytes = 0;
        for (int i = 0; i < publishes.size(); i++) {
            BufferedPublish each = publishes.get(i);
            count++;
            bytes += each.bytes();
            if (i + 1 == publishes.size() || !publishes.get(i + 1).target.equals(each.target)) {
                sections.add(each.target.resized(count, bytes));
                count = 0;
                bytes = 0;
            }
        }
        return sections;
    }

    /** Returns the messages of the publishes in one buffer. */
    public static ByteBuffer messagesOf(List<BufferedPublish> publishes) {
        if (publishes.size() == 1) {
            return publishes.get(0).message;
        }
        ByteBuffer all = ByteBuffer.allocate(
                publishes.stream().mapToInt(BufferedPublish::bytes).sum());
        int at = 0;
        for (BufferedPublish each : publishes) {
            all.put(at, each.message, each.message.position(), each.bytes());
            at += each.bytes();
        }
        return all;
    }

    public String queue() {
        return target.queue();
    }

    /** Returns the sections of this publish, with their message counts and sizes. */
    public List<Publish.Section> sections() {
        return transaction == null ? List.of(target.resized(1, bytes())) : transaction.sections;
    }

    public boolean reject() {
        return (flags & Publish.REJECT_OVER_RATE) != 0;
    }

    public int bytes() {
        return message.remaining();
    }

    /** Returns the memory that this publish uses while it is buffered. */
    public int bufferedBytes() {
        int parts = transaction == null ? 0 : transaction.sections.size() + transaction.settlements.size();
        return OVERHEAD_BYTES * (1 + parts)
                + bytes()
                + (receipts.isEmpty()
                        ? 0
                        : receipts.stream().mapToInt(each -> each.length).sum());
    }

    /** Returns how much publish credit this publish uses. */
    public long cost() {
        int count = transaction == null
                ? 1
                : transaction.sections.stream().mapToInt(Publish.Section::count).sum();
        return Batch.cost(bytes(), count);
    }
}
