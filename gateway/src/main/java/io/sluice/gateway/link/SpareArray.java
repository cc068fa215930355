package io.sluice.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/**
 * Reuses one buffer for the successive large frames of a connection. Between frames no tenant is charged for it, so the
 * garbage collector may free it.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class SpareArray {
    private static final int MIN_BYTES = 8 * 1024;

    /** Only the requested bytes are charged, so a reused buffer may be at most this many times as large. */
    private static final int MAX_GROWTH = 2;

    private @Nullable WeakReference<ByteBuf> spare;

    /** Returns an empty buffer with at least this capacity. It is valid until the next call, and needs no release. */
    ByteBuf buffer(int bytes) {
        if (bytes < MIN_BYTES) {
            return Unpooled.buffer(bytes);
        }
        ByteBuf known = spare == null ? null : spare.get();
        if (known != null && known.capacity() >= bytes && known.capacity() / MAX_GROWTH <= bytes) {
            return known.clear();
        }
        ByteBuf made = Unpooled.buffer(bytes + bytes / 8);
        spare = new WeakReference<>(made);
        return made;
    }
}
