package io.sluice.gateway.spi;

import io.sluice.protocol.frame.PublishCredit;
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
 */
public record HeldPublish(
        @Nullable Object id,
        String queue,
        long sequence,
        boolean reject,
        List<byte[]> receipts,
        ByteBuffer message,
        boolean mandatory) {
    private static final int OVERHEAD_BYTES = 128;

    /** One that is not mandatory. */
    public HeldPublish(
            @Nullable Object id,
            String queue,
            long sequence,
            boolean reject,
            List<byte[]> receipts,
            ByteBuffer message) {
        this(id, queue, sequence, reject, receipts, message, false);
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
        return OVERHEAD_BYTES
                + bytes()
                + receipts.stream().mapToInt(each -> each.length).sum();
    }

    /** What it uses of the publish credit. */
    public long cost() {
        return PublishCredit.cost(bytes(), 1);
    }
}
