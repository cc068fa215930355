package io.sluice.gateway.shards;

import java.nio.ByteBuffer;

/** Keeps messages from holding much more memory than they are charged for. */
public final class MessageCopies {
    private static final int COPY_BELOW_SHARE = 4;

    private MessageCopies() {}

    /** The messages, copied if they are a small part of what was read at once: a view would keep all of that. */
    static ByteBuffer of(ByteBuffer messages) {
        return readBytes(messages) / COPY_BELOW_SHARE <= messages.remaining() ? messages : copy(messages);
    }

    public static ByteBuffer copy(ByteBuffer messages) {
        return ByteBuffer.allocate(messages.remaining())
                .put(messages.duplicate())
                .flip();
    }

    /** The whole array counts, not only the messages' part of it. */
    @SuppressWarnings("ByteBufferBackingArray")
    private static int readBytes(ByteBuffer messages) {
        return messages.hasArray() ? messages.array().length : 0;
    }
}
