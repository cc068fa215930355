package io.sluice.queuegroups.machine.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * A consistent picture of a shard at one log index: small mutable state, copied, and references to immutable chunks.
 *
 * <p>It is completed in {@linkplain #step steps}, by the thread that has the machine. After the last one any thread may
 * read it. Form: magic and format version, the state, CRC32C of all before it (u32).
 */
public final class Snapshot {
    private static final int MAGIC = 0x534C5348;
    private static final int FORMAT = 1;
    private static final int CRC_BYTES = 4;
    /** Smaller parts are copied together, so that there are few objects to keep and few writes. */
    private static final int SMALL_BYTES = 1_024;

    private final List<byte[]> parts = new ArrayList<>();
    private final ByteBuffer small = ByteBuffer.allocate(32 * SMALL_BYTES);
    private final StateCapture capture;

    /** @param state writes the state as it is now */
    public Snapshot(Consumer<StateWriter> state) {
        StateWriter out = new StateWriter();
        out.i32(MAGIC);
        out.i32(FORMAT);
        state.accept(out);
        this.capture = new StateCapture(out, this::add);
    }

    /** @return whether more steps are needed */
    public boolean step() {
        return capture.step();
    }

    private void add(byte[] part) {
        if (part.length > Math.min(SMALL_BYTES, small.remaining())) {
            flush();
            parts.add(part);
        } else {
            small.put(part);
        }
    }

    private void flush() {
        if (small.position() > 0) {
            parts.add(Arrays.copyOf(small.array(), small.position()));
            small.clear();
        }
    }

    /** The state within a snapshot, its checksum and format checked. */
    public static StateReader open(ByteBuffer snapshot) {
        ByteBuffer all = snapshot.slice();
        int stateEnd = all.remaining() - CRC_BYTES;
        if (stateEnd < 8) {
            throw new IllegalArgumentException("damaged snapshot: only " + all.remaining() + " bytes");
        }
        CRC32C crc = new CRC32C();
        crc.update(all.slice(0, stateEnd));
        if ((int) crc.getValue() != all.getInt(stateEnd)) {
            throw new IllegalArgumentException("damaged snapshot: the checksum is wrong");
        }
        if (all.getInt() != MAGIC || all.getInt() != FORMAT) {
            throw new IllegalArgumentException("not a snapshot of format " + FORMAT);
        }
        return new StateReader(all.limit(stateEnd));
    }

    /** Bytes of all {@link #parts()}. */
    public long sizeBytes() {
        return parts().stream().mapToLong(ByteBuffer::remaining).sum();
    }

    /**
     * The snapshot as buffers to be written one after the other; the last is the checksum. Takes the steps that are
     * left, and a pass over all bytes.
     */
    public List<ByteBuffer> parts() {
        capture.finish();
        flush();
        CRC32C crc = new CRC32C();
        List<ByteBuffer> buffers = new ArrayList<>(parts.size() + 1);
        for (byte[] part : parts) {
            crc.update(part);
            buffers.add(ByteBuffer.wrap(part).asReadOnlyBuffer());
        }
        buffers.add(ByteBuffer.allocate(CRC_BYTES)
                .putInt((int) crc.getValue())
                .flip()
                .asReadOnlyBuffer());
        return buffers;
    }
}
