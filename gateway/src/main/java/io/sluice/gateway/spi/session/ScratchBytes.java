package io.sluice.gateway.spi.session;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntFunction;

/**
 * A reusable output buffer, for example for decompression, which grows as needed and enforces a size limit. Each use
 * begins with {@link #begin}. The writer calls {@link #reserve} and writes into the returned buffer, the caller reads
 * the result with {@link #written} or {@link #copy}, and {@link #end} ends the use. <em>Confined to:</em> one thread.
 *
 * @param <E> the exception that is thrown when the content exceeds the limit
 */
public final class ScratchBytes<E extends Exception> {
    private final IntFunction<E> tooLarge;
    private final ByteBuffer none = ByteBuffer.allocate(0);
    private ByteBuffer buffer = none;
    /** The buffer between two uses. It counts for no tenant then, so the garbage collector must be able to free it. */
    private WeakReference<ByteBuffer> spare = new WeakReference<>(none);

    private int maxBytes;
    private int reservedBytes;

    /** @param tooLarge creates the exception from the limit */
    public ScratchBytes(IntFunction<E> tooLarge) {
        this.tooLarge = tooLarge;
    }

    /** Empties the buffer, and sets the size limit for this use. */
    public void begin(int newMaxBytes) {
        maxBytes = newMaxBytes;
        buffer = Objects.requireNonNullElse(spare.get(), none).clear();
    }

    /** Returns the buffer, with capacity for this many more bytes. It does not check the size limit. */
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

    /**
     * Moves the position past bytes that were written directly into the buffer's array. Throws {@code E} if the content
     * now exceeds the limit.
     */
    public void advance(int bytes) throws E {
        buffer.position(buffer.position() + bytes);
        checkRoom(0);
    }

    /** Throws {@code E} if this many more bytes would exceed the limit. */
    public void checkRoom(long bytes) throws E {
        if (bytes > roomBytes()) {
            throw tooLarge.apply(maxBytes);
        }
    }

    /** Returns how many more bytes fit within the limit. */
    public int roomBytes() {
        return maxBytes - buffer.position();
    }

    /**
     * Returns the largest size that {@link #reserve} had to provide in this use, including the content. It is an upper
     * limit for the bytes written, also after a failed decompression.
     */
    public int reservedBytes() {
        return reservedBytes;
    }

    /** Returns a view of the content, which is valid until the next use. */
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
