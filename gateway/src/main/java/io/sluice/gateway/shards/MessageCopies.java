package io.sluice.gateway.shards;

import java.nio.ByteBuffer;

/**
 * Copies published messages out of large read buffers. A tenant's memory limit counts only the size of its messages,
 * but a small slice would keep the whole read buffer on the heap.
 */
public final class MessageCopies {
    private static final int COPY_BELOW_SHARE = 4;

    private MessageCopies() {}

    /**
     * Returns the messages, as a copy if they fill less than a quarter of their array. A view would retain the whole
     * array.
     */
    static ByteBuffer of(ByteBuffer messages) {
        return readBytes(messages) / COPY_BELOW_SHARE <= messages.remaining() ? messages : copy(messages);
    }

    public static ByteBuffer copy(ByteBuffer messages) {
        return ByteBuffer.allocate(messages.remaining())
                .put(messages.duplicate())
                .flip();
    }

    /** Returns the size of the buffer's whole array, or 0 if it has none. */
    @SuppressWarnings("ByteBufferBackingArray")
    private static int readBytes(ByteBuffer messages) {
        return messages.hasArray() ? messages.array().length : 0;
    }
}
