package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/**
 * Client: what becomes of messages that it got by {@link Receive}; answered by {@link ReceiptsSettled}, or by
 * {@link Failure}. May be repeated.
 *
 * @param delayMs for {@link Action#REQUEUE} before the redelivery, or {@link Nack#QUEUE_BACKOFF}; for
 *     {@link Action#EXTEND} and {@link Action#KEEP} until the end of the lease, from now on
 * @param receipts at most {@link #MAX_RECEIPTS}, from any connection of the tenant
 * @param reason as in {@link Nack}. Unless it is empty, it follows the receipts
 */
public record SettleReceipts(int requestId, Action action, long delayMs, List<byte[]> receipts, String reason)
        implements Frame {
    public static final int MAX_RECEIPTS = Receive.MAX_MESSAGES;

    /** Without a reason. */
    public SettleReceipts(int requestId, Action action, long delayMs, List<byte[]> receipts) {
        this(requestId, action, delayMs, receipts, "");
    }

    /** On the wire: 1 + ordinal. */
    public enum Action {
        /** Done. */
        ACK,
        /** Failed: counted as a failure, and delivered again after the delay. */
        REQUEUE,
        /** To the dead-letter queue, or dropped where there is none. */
        DISCARD,
        /** Not processed: back to the queue at once, without a failure. */
        RELEASE,
        /** Still being processed: the lease ends later, or earlier. */
        EXTEND,
        /** As {@link #EXTEND}, but never shortens a lease, and revives none. It needs {@link Features#HOLDS}. */
        KEEP;

        private static final Action[] ALL = values();

        private static Action read(BodyReader in) {
            int number = in.u8("action");
            if (number >= 1 && number <= ALL.length) {
                return ALL[number - 1];
            }
            in.fail("action must be 1 (ack), 2 (requeue), 3 (discard), 4 (release), 5 (extend) or 6 (keep), got "
                    + number);
            return ACK;
        }
    }

    static Frame read(BodyReader in) {
        int requestId = in.u32("requestId");
        Action action = Action.read(in);
        long delayMs = in.i64("delayMs");
        if (delayMs < (action == Action.EXTEND || action == Action.KEEP ? 0 : Nack.QUEUE_BACKOFF)) {
            in.fail("delayMs of " + action + " must not be " + delayMs);
        }
        return new SettleReceipts(requestId, action, delayMs, readReceipts(in), in.optionalString("reason"));
    }

    static List<byte[]> readReceipts(BodyReader in) {
        int count = in.count16("receipts", MAX_RECEIPTS, 2);
        if (count == 0) {
            return List.of();
        }
        List<byte[]> receipts = new ArrayList<>(count);
        for (int i = 0; i < count && in.problem() == null; i++) {
            receipts.add(in.bytes("receipt"));
        }
        return List.copyOf(receipts);
    }

    static void writeReceipts(List<byte[]> receipts, ByteBuf out) {
        out.writeShort(receipts.size());
        receipts.forEach(receipt -> BodyWriter.bytes(out, receipt));
    }

    @Override
    public FrameType type() {
        return FrameType.SETTLE_RECEIPTS;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeByte(1 + action.ordinal()).writeLong(delayMs);
        writeReceipts(receipts, out);
        if (!reason.isEmpty()) {
            BodyWriter.string(out, reason);
        }
    }
}
