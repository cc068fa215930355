package io.sluice.log.segment;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the record headers of one segment.
 *
 * <p>The layout is big-endian, and records are aligned to 8 bytes: {@code u32 headerCrc, u16 magic, u8 type, u8 0, u32
 * bodyLength, u32 bodyCrc, u32 forcedOffset, u32 previousCrc, u64 index, u64 term}, followed by the body.
 * {@code forcedOffset} is how much of the file was fsynced when the record was written.
 *
 * <p>The header CRC is seeded with the segment's generation, a random number that is new for each use of a file. So the
 * old records of a recycled file are never valid. Clients never see the number, so no message body can imitate a
 * record.
 *
 * <p><em>Confined to:</em> one thread.
 */
final class RecordCodec {
    static final int HEADER_BYTES = 40;
    static final int ALIGNMENT = 8;
    private static final short MAGIC = (short) 0x51CE;

    private final CRC32C crc = new CRC32C();
    private final byte[] generation;

    RecordCodec(long generation) {
        this.generation = ByteBuffer.allocate(Long.BYTES).putLong(generation).array();
    }

    /** Returns the size of a record with a body of this length, including its padding. */
    static int recordBytes(int bodyLength) {
        return (HEADER_BYTES + bodyLength + ALIGNMENT - 1) & -ALIGNMENT;
    }

    int bodyCrc(ByteBuffer body) {
        crc.reset();
        crc.update(body.duplicate());
        return (int) crc.getValue();
    }

    /** Writes the header at the buffer's position and returns its CRC. */
    int put(RecordHeader header, ByteBuffer out) {
        int start = out.position();
        out.putInt(0).putShort(MAGIC).put(header.type().code()).put((byte) 0);
        out.putInt(header.bodyLength()).putInt(header.bodyCrc()).putInt(header.forcedOffset());
        out.putInt(header.previousCrc()).putLong(header.index()).putLong(header.term());
        int value = headerCrc(out, start);
        out.putInt(start, value);
        return value;
    }

    /** Decodes the header at a position. Returns null if there is no valid header of this generation. */
    @Nullable
    RecordHeader get(ByteBuffer in, int at) {
        if (in.limit() - at < HEADER_BYTES || in.getShort(at + 4) != MAGIC || in.getInt(at) != headerCrc(in, at)) {
            return null;
        }
        RecordType type = RecordType.of(in.get(at + 6));
        int bodyLength = in.getInt(at + 8);
        if (type == null || bodyLength < 0) {
            return null;
        }
        return new RecordHeader(
                type,
                in.getLong(at + 24),
                in.getLong(at + 32),
                bodyLength,
                in.getInt(at + 12),
                in.getInt(at + 16),
                in.getInt(at + 20));
    }

    private int headerCrc(ByteBuffer buffer, int at) {
        crc.reset();
        crc.update(generation);
        crc.update(buffer.duplicate().limit(at + HEADER_BYTES).position(at + 4));
        return (int) crc.getValue();
    }
}
