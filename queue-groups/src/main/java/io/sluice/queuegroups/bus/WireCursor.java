package io.sluice.queuegroups.bus;

import io.sluice.protocol.DeadLetter;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/** Reads a bus message from front to back. <em>Confined to:</em> one thread. */
final class WireCursor {
    private final Buffer source;
    private int position;

    WireCursor(Buffer source, int position) {
        this.source = source;
        this.position = position;
    }

    boolean hasMore() {
        return position < source.length();
    }

    byte readByte() {
        return source.getByte(advance(Byte.BYTES));
    }

    int readInt() {
        return source.getInt(advance(Integer.BYTES));
    }

    long readLong() {
        return source.getLong(advance(Long.BYTES));
    }

    double readDouble() {
        return source.getDouble(advance(Double.BYTES));
    }

    /** Reads {@code u32 length} and so many bytes, without a copy. */
    Buffer readBytes() {
        return slice(readInt());
    }

    /** Reads {@code u16 length} and so many bytes of UTF-8. */
    String readName() {
        return slice(source.getUnsignedShort(advance(Short.BYTES))).toString();
    }

    @Nullable
    DeadLetter readDeadLetter() {
        return DeadLetterWire.read(source, advance(DeadLetterWire.bytes(source, position)));
    }

    private Buffer slice(int bytes) {
        int start = advance(bytes);
        return source.slice(start, start + bytes);
    }

    private int advance(int bytes) {
        position += bytes;
        return position - bytes;
    }
}
