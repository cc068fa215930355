package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Client: changes a consumer's prefetch; see {@link Subscribe}.
 *
 * @param prefetchCount 0: send nothing more
 * @param requestId above 0 for an answer: {@link PrefetchSet} or {@link Failure}. None comes if the consumer closes
 *     first, or if a later request of the consumer is answered in its place
 * @param flags {@link #STOP}, {@link #GROW}
 */
public record SetPrefetch(int handle, int prefetchCount, int prefetchBytes, int requestId, int flags) implements Frame {
    /** The consumer never gets messages again, and no longer counts as one. It may still settle what it has. */
    public static final int STOP = 1;

    /** The count is a ceiling: it is never refused, and takes effect as far as the tenant's quota allows. */
    public static final int GROW = 2;

    public SetPrefetch(int handle, int prefetchCount, int prefetchBytes) {
        this(handle, prefetchCount, prefetchBytes, /* requestId= */ 0, /* flags= */ 0);
    }

    public static SetPrefetch growing(int handle, int upToCount) {
        return new SetPrefetch(handle, upToCount, /* prefetchBytes= */ 0, /* requestId= */ 0, GROW);
    }

    public static SetPrefetch answered(int requestId, int handle, int prefetchCount) {
        return new SetPrefetch(handle, prefetchCount, /* prefetchBytes= */ 0, requestId, /* flags= */ 0);
    }

    public static SetPrefetch stop(int requestId, int handle) {
        return new SetPrefetch(handle, /* prefetchCount= */ 0, /* prefetchBytes= */ 1, requestId, STOP);
    }

    public SetPrefetch withBytes(int bytes) {
        return new SetPrefetch(handle, prefetchCount, bytes, requestId, flags);
    }

    static Frame read(BodyReader in) {
        int handle = in.u32("handle");
        int count = in.u32("prefetchCount");
        int bytes = in.u32("prefetchBytes");
        return in.has(Integer.BYTES + 1)
                ? new SetPrefetch(handle, count, bytes, in.u32("requestId"), in.u8("flags"))
                : new SetPrefetch(handle, count, bytes);
    }

    @Override
    public long neededFeatures() {
        return requestId == 0 && flags == 0 ? 0 : Features.SUBSCRIPTION_OPTIONS;
    }

    @Override
    public FrameType type() {
        return FrameType.SET_PREFETCH;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(handle).writeInt(prefetchCount).writeInt(prefetchBytes);
        if (neededFeatures() != 0) {
            out.writeInt(requestId).writeByte(flags);
        }
    }
}
