package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.MessageFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Server: the answer to a {@link Receive}. Without items, nothing came in time.
 *
 * @param partition of all items. Unless it is 0, it follows their offsets and failure counts, which are then sent
 */
public record Received(int requestId, List<Item> items, int partition) implements Frame {
    /** Of the fields beside receipt and message. */
    private static final int MIN_ITEM_BYTES = 2 + 4 + 8 + 8 + 1 + MessageFormat.FIXED_BYTES;

    /** Of a queue without partitions. */
    public Received(int requestId, List<Item> items) {
        this(requestId, items, 0);
    }

    /**
     * A message that is leased to the client.
     *
     * @param receipt settles this delivery of the message, through any node; another delivery has another one
     * @param deliveryCount 1 for the first delivery
     * @param firstDeliveredMs when it was first delivered to any client
     * @param deadLetter where it comes from, in a dead-letter queue; else null
     * @param offset in its stream; 0 in other forms. On the wire the offsets follow the list, unless all are 0
     * @param failureCount earlier deliveries that failed. Unless all are 0, they follow the offsets, which are then
     *     sent
     * @param message its encoding, as in {@link Deliver}; must not be moved: duplicate it
     */
    public record Item(
            byte[] receipt,
            int deliveryCount,
            long publishedMs,
            long firstDeliveredMs,
            @Nullable DeadLetter deadLetter,
            ByteBuffer message,
            long offset,
            int failureCount) {
        /** Of a message that never failed. */
        public Item(
                byte[] receipt,
                int deliveryCount,
                long publishedMs,
                long firstDeliveredMs,
                @Nullable DeadLetter deadLetter,
                ByteBuffer message,
                long offset) {
            this(
                    receipt,
                    deliveryCount,
                    publishedMs,
                    firstDeliveredMs,
                    deadLetter,
                    message,
                    offset,
                    /* failureCount= */ 0);
        }

        /** Of a queue that is no stream. */
        public Item(
                byte[] receipt,
                int deliveryCount,
                long publishedMs,
                long firstDeliveredMs,
                @Nullable DeadLetter deadLetter,
                ByteBuffer message) {
            this(receipt, deliveryCount, publishedMs, firstDeliveredMs, deadLetter, message, /* offset= */ 0);
        }

        private Item with(long newOffset, int failures) {
            return new Item(
                    receipt, deliveryCount, publishedMs, firstDeliveredMs, deadLetter, message, newOffset, failures);
        }
    }

    static Frame read(BodyReader in) {
        return new Received(in.u32("requestId"), readItems(in), in.optional32("partition"));
    }

    static List<Item> readItems(BodyReader in) {
        int count = in.count16("items", Receive.MAX_MESSAGES, MIN_ITEM_BYTES);
        List<Item> items = new ArrayList<>(count);
        for (int i = 0; i < count && in.problem() == null; i++) {
            items.add(new Item(
                    in.bytes("receipt"),
                    in.u32("deliveryCount"),
                    in.i64("publishedMs"),
                    in.i64("firstDeliveredMs"),
                    DeadLetterField.read(in),
                    in.message()));
        }
        items.replaceAll(item -> item.with(in.optional64("offset"), 0));
        items.replaceAll(item -> item.with(item.offset(), in.optional32("failureCount")));
        return List.copyOf(items);
    }

    @Override
    public FrameType type() {
        return FrameType.RECEIVED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        writeItems(items, partition != 0, out.writeInt(requestId));
        if (partition != 0) {
            out.writeInt(partition);
        }
    }

    static void writeItems(List<Item> items, boolean allFields, ByteBuf out) {
        out.writeShort(items.size());
        for (Item item : items) {
            BodyWriter.bytes(out, item.receipt());
            out.writeInt(item.deliveryCount()).writeLong(item.publishedMs()).writeLong(item.firstDeliveredMs());
            DeadLetterField.write(item.deadLetter(), out);
            out.writeBytes(item.message().duplicate());
        }
        boolean counts = allFields || items.stream().anyMatch(item -> item.failureCount() != 0);
        if (counts || items.stream().anyMatch(item -> item.offset() != 0)) {
            items.forEach(item -> out.writeLong(item.offset()));
        }
        if (counts) {
            items.forEach(item -> out.writeInt(item.failureCount()));
        }
    }
}
