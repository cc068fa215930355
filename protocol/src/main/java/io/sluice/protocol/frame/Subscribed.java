package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.QueueBounds;

/**
 * Server: the consumer exists, deliveries follow.
 *
 * @param consumerId names it in a later {@link ResumeConsumer}; of no other meaning
 * @param prefetchCount and {@code prefetchBytes}: what was granted of the prefetch that was asked for
 * @param ordersByKey whether a message that is given back takes those behind it of the same key along
 * @param bounds of what the queue keeps
 * @param lasting whether the messages are known to wait when no consumer is left; false after a resume
 */
public record Subscribed(
        int requestId,
        int handle,
        long consumerId,
        int prefetchCount,
        int prefetchBytes,
        boolean ordersByKey,
        QueueBounds bounds,
        boolean lasting)
        implements Frame {
    private static final int ORDERS_BY_KEY = 1;

    /** One that is not known to be lasting. */
    public Subscribed(
            int requestId,
            int handle,
            long consumerId,
            int prefetchCount,
            int prefetchBytes,
            boolean ordersByKey,
            QueueBounds bounds) {
        this(requestId, handle, consumerId, prefetchCount, prefetchBytes, ordersByKey, bounds, /* lasting= */ false);
    }

    /** @deprecated Name the prefetch, the order and the bounds too. */
    @Deprecated
    public Subscribed(int requestId, int handle, long consumerId) {
        this(
                requestId,
                handle,
                consumerId,
                /* prefetchCount= */ 0,
                /* prefetchBytes= */ 0,
                /* ordersByKey= */ false,
                QueueBounds.NONE);
    }

    static Frame read(BodyReader in) {
        return new Subscribed(
                in.u32("requestId"),
                in.u32("handle"),
                in.i64("consumerId"),
                in.u32("prefetchCount"),
                in.u32("prefetchBytes"),
                (in.u8("flags") & ORDERS_BY_KEY) != 0,
                new QueueBounds(in.u64("maxMessages"), in.u64("maxBytes"), in.u64("ttlMs")),
                !in.atEnd() && in.u8("lasting") != 0);
    }

    @Override
    public FrameType type() {
        return FrameType.SUBSCRIBED;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(requestId).writeInt(handle).writeLong(consumerId);
        out.writeInt(prefetchCount).writeInt(prefetchBytes).writeByte(ordersByKey ? ORDERS_BY_KEY : 0);
        out.writeLong(bounds.maxMessages()).writeLong(bounds.maxBytes()).writeLong(bounds.ttlMs());
        if (lasting) {
            out.writeByte(1);
        }
    }
}
