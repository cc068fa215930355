package io.sluice.queuegroups.machine.state;

import io.sluice.protocol.FormatFeature;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads what a {@link StateWriter} wrote, by a moving position.
 *
 * @throws RuntimeException of the buffer where it ends early
 */
public final class StateReader {
    private final ByteBuffer in;
    private final @Nullable Renumbering renumbering;
    private int version = 1;
    private LongUnaryOperator pagePlaces = place -> place;

    public StateReader(ByteBuffer in) {
        this(in, null);
    }

    /** @param renumbering set for a group that is imported */
    public StateReader(ByteBuffer in, @Nullable Renumbering renumbering) {
        this.in = in;
        this.renumbering = renumbering;
    }

    public boolean isImport() {
        return renumbering != null;
    }

    /** A reader for bytes that this one has read. */
    public StateReader nested(byte[] bytes) {
        return new StateReader(ByteBuffer.wrap(bytes), renumbering);
    }

    /** Every id of a queue in the state of a group must pass through here. */
    public long queueId(long stored) {
        return renumbering == null ? stored : renumbering.queueId(stored);
    }

    /** The same for the id of a group. */
    public long groupId(long stored) {
        return renumbering == null ? stored : renumbering.groupId(stored);
    }

    /** The reverse of {@link #queueId}. */
    public long storedId(long queueId) {
        return renumbering == null ? queueId : renumbering.storedId(queueId);
    }

    /** For a group whose index pages were copied to other places of the log. */
    public void pagesAt(LongUnaryOperator newPlaces) {
        pagePlaces = newPlaces;
    }

    /** The place of every index page must pass through here. */
    public long pagePlace(long stored) {
        return pagePlaces.applyAsLong(stored);
    }

    /** An imported definition is older than all of this cluster. */
    public long controlIndex(long stored) {
        return isImport() ? 0 : stored;
    }

    /** The format version of what follows. */
    public int version() {
        return version;
    }

    public boolean has(FormatFeature feature) {
        return feature.isIn(version());
    }

    public void version(int newVersion) {
        version = newVersion;
    }

    public int u8() {
        return in.get() & 0xFF;
    }

    public boolean bool() {
        return u8() != 0;
    }

    public int i32() {
        return in.getInt();
    }

    public long i64() {
        return in.getLong();
    }

    public long varint() {
        long value = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            byte next = in.get();
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("varint longer than ten bytes");
    }

    public int count() {
        long value = varint();
        if (value < 0 || value > in.remaining()) {
            throw new IllegalArgumentException("count " + value + " exceeds what follows");
        }
        return (int) value;
    }

    public long zigzag() {
        long value = varint();
        return (value >>> 1) ^ -(value & 1);
    }

    public String string() {
        return new String(bytes(count()), StandardCharsets.UTF_8);
    }

    public byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    public int remaining() {
        return in.remaining();
    }
}
