package io.sluice.gateway.spi;

import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.TagSettlement;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One publish of a client that knows no credit.
 *
 * @param id what the protocol calls it, or null
 * @param queue its name in the group
 * @param sequence given by the client, 0 where it gave none
 * @param reject whether it is rejected rather than held back when the tenant is over a rate
 * @param receipts of pulled messages that are acked with it
 * @param message in wire form
 * @param mandatory whether it is rejected if no subscription wants it
 * @param transaction if set, {@code message} has the messages of all its sections, and {@code queue} is not used
 */
public record HeldPublish(
        @Nullable Object id,
        String queue,
        long sequence,
        boolean reject,
        List<byte[]> receipts,
        ByteBuffer message,
        boolean mandatory,
        @Nullable Parts transaction) {
    private static final int OVERHEAD_BYTES = 128;

    /** What a {@link Publish#TRANSACTION} has beyond a publish. */
    public record Parts(List<Publish.Section> sections, List<TagSettlement> settlements) {}

    /** One that is not mandatory. */
    public HeldPublish(
            @Nullable Object id,
            String queue,
            long sequence,
            boolean reject,
            List<byte[]> receipts,
            ByteBuffer message) {
        this(id, queue, sequence, reject, receipts, message, false, null);
    }

    /** One that acks nothing. */
    public HeldPublish(@Nullable Object id, String queue, long sequence, boolean reject, ByteBuffer message) {
        this(id, queue, sequence, reject, List.of(), message);
    }

    public int bytes() {
        return message.remaining();
    }

    /** What it takes while it waits. */
    public int heldBytes() {
        int parts = transaction == null ? 0 : transaction.sections.size() + transaction.settlements.size();
        return OVERHEAD_BYTES * (1 + parts)
                + bytes()
                + receipts.stream().mapToInt(each -> each.length).sum();
    }

    /** What it uses of the publish credit. */
    public long cost() {
        return PublishCredit.cost(bytes(), transaction == null ? 1 : Math.max(1, transaction.sections.size()));
    }
}
