package io.sluice.queuegroups.bus;

import io.netty.buffer.Unpooled;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;

/** Puts bodies into bus messages and takes them out, with as few copies as the bus allows. */
final class WireBytes {
    /** A smaller part is copied, since a view keeps the whole bus message in memory. */
    private static final int COPY_BELOW_SHARE = 3;

    private WireBytes() {}

    static void append(Buffer target, ByteBuffer bytes) {
        target.appendBuffer(VertxSockets.wrap(Unpooled.wrappedBuffer(bytes)));
    }

    /** The bus gives each received message a buffer of its own on the heap, so a view stays valid. */
    static ByteBuffer take(Buffer source, int position, int length) {
        return (long) length * COPY_BELOW_SHARE < source.length()
                ? ByteBuffer.wrap(source.getBytes(position, position + length))
                : VertxSockets.unwrap(source).nioBuffer(position, length);
    }
}
