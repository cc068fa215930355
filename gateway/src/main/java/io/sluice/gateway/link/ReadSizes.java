package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Determines how much is read from a client's socket in one turn of its event loop. That is one buffer, whose size
 * follows the traffic up to a limit that can change.
 *
 * <p>Netty keeps the allocator with which a channel was first read, so setting another one later has no effect.
 * <em>Confined to:</em> the channel's event loop.
 */
final class ReadSizes extends AdaptiveRecvByteBufAllocator {
    private IntSupplier maxBytes = () -> Integer.MAX_VALUE;

    private ReadSizes() {}

    /** Call it before the channel's first read. */
    static void install(Channel channel) {
        channel.config().setRecvByteBufAllocator(new ReadSizes().maxMessagesPerRead(1));
    }

    /**
     * Sets the channel's limit.
     *
     * @param maxBytes is called before each read
     */
    static void bound(Channel channel, IntSupplier maxBytes) {
        channel.config().<ReadSizes>getRecvByteBufAllocator().maxBytes = maxBytes;
    }

    // Netty's replacement for this type is a subtype, and its own signatures still use it.
    @SuppressWarnings("deprecation")
    @Override
    public Handle newHandle() {
        return new Bounded((ExtendedHandle) super.newHandle());
    }

    private final class Bounded extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle adaptive;

        Bounded(ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(guess());
        }

        @Override
        public int guess() {
            return Math.min(adaptive.guess(), maxBytes.getAsInt());
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
            return adaptive.continueReading(maybeMore);
        }
    }
}
