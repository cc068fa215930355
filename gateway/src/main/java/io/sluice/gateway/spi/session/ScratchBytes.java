package io.sluice.gateway.spi.session;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntFunction;

/**
 * A growing buffer with a size limit, which is reused for one batch after the other. <em>Confined to:</em> one thread.
 *
 * @param <E> the exception that is thrown when the content exceeds the limit
 */
public final class ScratchBytes<E extends Exception> {
    private final IntFunction<E> tooLarge;
    private final ByteBuffer none = ByteBuffer.allocate(0);
    private ByteBuffer buffer = none;
    /** The buffer between batches. No tenant is charged for it then, so the garbage collector may free it. */
    private WeakReference<ByteBuffer> spare = new WeakReference<>(none);

    private int maxBytes;
    private int reservedBytes;

    /** @param tooLarge creates the exception from the limit */
    public ScratchBytes(IntFunction<E> tooLarge) {
        this.tooLarge = tooLarge;
    }

    public void begin(int newMaxBytes) {
        maxBytes = newMaxBytes;
        buffer = Objects.requireNonNullElse(spare.get(), none).clear();
    }

    /** Returns the buffer, with capacity for this many more bytes. The capacity may exceed the limit. */
    public ByteBuffer reserve(int bytes) {
        int needed = buffer.position() + bytes;
        reservedBytes = Math.max(reservedBytes, needed);
        if (needed > buffer.capacity()) {
            long doubled = Math.min(2L * buffer.capacity(), maxBytes);
            // Near the limit, the buffer still grows by an eighth. Otherwise each small step would copy everything.
            long min = Math.max(needed, buffer.capacity() + buffer.capacity() / 8L);
            buffer = ByteBuffer.allocate((int) Math.max(min, doubled)).put(buffer.flip());
            spare = new WeakReference<>(buffer);
        }
        return buffer;
    }

    /** Counts bytes that were written into the buffer's array. */
    public void advance(int bytes) throws E {
        buffer.position(buffer.position() + bytes);
        checkRoom(0);
    }

    public void checkRoom(long bytes) throws E {
        if (bytes > roomBytes()) {
            throw tooLarge.apply(maxBytes);
        }
    }

    public int roomBytes() {
        return maxBytes - buffer.position();
    }

    /** Returns the maximum number of bytes that can have been written for this batch. */
    public int reservedBytes() {
        return reservedBytes;
    }

    public ByteBuffer written() {
        return buffer.slice(0, buffer.position());
    }

    public ByteBuffer copy() {
        return ByteBuffer.wrap(Arrays.copyOf(buffer.array(), buffer.position()));
    }

    public void end() {
        reservedBytes = 0;
        buffer = none;
    }
}
