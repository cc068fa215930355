package io.sluice.gateway.spi;

import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.TagSettlement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One publish of a client that knows no credit.
 *
 * @param id what the protocol calls it, or null
 * @param target where it goes, as a section without messages
 * @param sequence given by the client, 0 where it gave none
 * @param flags of its {@link Batch}
 * @param receipts of pulled messages that are acked with it
 * @param message in wire form
 * @param transaction if set, {@code message} has the messages of all its sections, and {@code target} is not used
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

    /** What a {@link Publish#TRANSACTION} has beyond a publish. */
    public record Parts(List<Publish.Section> sections, List<TagSettlement> settlements) {}

    /** One for a queue of the group. @param reject whether it is rejected rather than held back over a rate */
    public BufferedPublish(@Nullable Object id, String queue, long sequence, boolean reject, ByteBuffer message) {
        this(id, to(queue), sequence, reject ? Publish.REJECT_OVER_RATE : 0, List.of(), message, null);
    }

    /** A queue as a target. */
    public static Publish.Section to(String queue) {
        return new Publish.Section(queue, 0, 0);
    }

    /** One message that waits for credit. */
    public static BufferedPublish of(@Nullable Object id, Publish.Section target, int flags, ByteBuffer message) {
        return new BufferedPublish(id, target, 0, flags, List.of(), message, null);
    }

    /** Publishes, acks and settlements that take effect together or not at all; they have one outcome. */
    public static BufferedPublish atomic(
            @Nullable Object id,
            List<BufferedPublish> publishes,
            List<byte[]> receipts,
            List<TagSettlement> settlements) {
        return new BufferedPublish(
                id, to(""), 0, 0, receipts, messagesOf(publishes), new Parts(sectionsOf(publishes), settlements));
    }

    /** Neighbours with the same target share a section. */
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

    /** The messages of the publishes in one buffer. */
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

    /** With their counts and sizes. */
    public List<Publish.Section> sections() {
        return transaction == null ? List.of(target.resized(1, bytes())) : transaction.sections;
    }

    public boolean reject() {
        return (flags & Publish.REJECT_OVER_RATE) != 0;
    }

    public int bytes() {
        return message.remaining();
    }

    /** What it takes while it waits. */
    public int bufferedBytes() {
        int parts = transaction == null ? 0 : transaction.sections.size() + transaction.settlements.size();
        return OVERHEAD_BYTES * (1 + parts)
                + bytes()
                + (receipts.isEmpty()
                        ? 0
                        : receipts.stream().mapToInt(each -> each.length).sum());
    }

    /** What it uses of the publish credit. */
    public long cost() {
        int count = transaction == null
                ? 1
                : transaction.sections.stream().mapToInt(Publish.Section::count).sum();
        return Batch.cost(bytes(), count);
    }
}
