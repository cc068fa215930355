package io.sluice.log.segment;

import io.sluice.log.spi.FileLayer.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a segment file from its start, and checks every CRC, up to the first record that is not intact. It then decides
 * whether the rest is a <em>torn tail</em>, which is a write that a crash interrupted before its fsync, or
 * <em>damage</em> to fsynced data.
 *
 * <p>Each record stores how much of the file had been fsynced when it was written ({@code forcedOffset}). The rest is
 * damage if a later record is a <em>witness</em>, which shows that the invalid bytes had been fsynced. Otherwise it is
 * torn, even if intact records follow, because pages that were not fsynced reach the disk in any order. No record
 * follows the last batch, so a clean close writes one as its witness.
 */
final class SegmentScanner {
    private static final int CHUNK_BYTES = 1 << 20;

    /**
     * The result of a scan.
     *
     * @param endOffset the offset at which the next record would be written
     * @param forcedOffset the offset up to which some record proves that the file was fsynced
     * @param lastCrc the header CRC of the last intact record, or 0 if there is none
     * @param sealed whether that record is the seal
     * @param tornBytes the bytes of a torn tail that can still be recognized
     * @param damagedAt the offset of damage, or -1
     * @param entries the number of intact entries, including those that were truncated later
     */
    record Result(
            SegmentContent content,
            int endOffset,
            int forcedOffset,
            int lastCrc,
            boolean sealed,
            int tornBytes,
            int damagedAt,
            long entries) {}

    private final LogFile file;
    private final SegmentHeader header;
    private final RecordCodec codec;
    private ByteBuffer chunk;
    private int chunkOffset;
    private long entries;
    private int forcedOffset = SegmentHeader.BYTES;

    SegmentScanner(LogFile file, SegmentHeader header) {
        this.file = file;
        this.header = header;
        this.codec = new RecordCodec(header.generation());
        this.chunk =
                ByteBuffer.allocate(Math.min(CHUNK_BYTES, header.sizeBytes())).limit(0);
    }

    Result scan() throws IOException {
        SegmentContent content = new SegmentContent();
        int at = SegmentHeader.BYTES;
        int lastCrc = 0;
        boolean sealed = false;
        while (!sealed) {
            RecordHeader record = intactRecord(at);
            if (record == null || record.previousCrc() != lastCrc) {
                return ended(content, at, lastCrc);
            }
            content.add(record, at);
            forcedOffset = Math.max(forcedOffset, record.forcedOffset());
            entries += record.type().isEntry() ? 1 : 0;
            lastCrc = chunk.getInt(at - chunkOffset);
            sealed = record.type() == RecordType.SEAL;
            at += record.totalBytes();
        }
        return new Result(content, at, forcedOffset, lastCrc, true, 0, -1, entries);
    }

    private @Nullable RecordHeader intactRecord(int at) throws IOException {
        RecordHeader record = headerAt(at);
        if (record == null || record.bodyLength() > header.sizeBytes() - at - RecordCodec.HEADER_BYTES) {
            return null;
        }
        load(at, RecordCodec.HEADER_BYTES + record.bodyLength());
        int body = at - chunkOffset + RecordCodec.HEADER_BYTES;
        if (chunk.limit() - body < record.bodyLength()) {
            return null;
        }
        ByteBuffer bytes = chunk.duplicate().limit(body + record.bodyLength()).position(body);
        return codec.bodyCrc(bytes) == record.bodyCrc() ? record : null;
    }

    private @Nullable RecordHeader headerAt(int at) throws IOException {
        if (at > header.sizeBytes() - RecordCodec.HEADER_BYTES) {
            return null;
        }
        load(at, RecordCodec.HEADER_BYTES);
        return codec.get(chunk, at - chunkOffset);
    }

    /** Searches the bytes after the last intact record for a witness, to distinguish damage from a torn tail. */
    private Result ended(SegmentContent content, int end, int lastCrc) throws IOException {
        int tornEnd = end;
        for (int at = end; at <= header.sizeBytes() - RecordCodec.HEADER_BYTES; at += RecordCodec.ALIGNMENT) {
            RecordHeader left = headerAt(at);
            if (left == null) {
                continue;
            }
            if (left.forcedOffset() > end) {
                return new Result(content, end, forcedOffset, lastCrc, false, 0, end, entries);
            }
            tornEnd = (int) Math.min((long) at + left.totalBytes(), header.sizeBytes());
        }
        return new Result(content, end, forcedOffset, lastCrc, false, tornEnd - end, -1, entries);
    }

    /** Loads {@code length} bytes from an offset into the chunk, or as many as the file has. */
    private void load(int offset, int length) throws IOException {
        if (offset >= chunkOffset && offset + length <= chunkOffset + chunk.limit()) {
            return;
        }
        if (length > chunk.capacity()) {
            chunk = ByteBuffer.allocate(Math.max(length, CHUNK_BYTES));
        }
        chunk.clear();
        chunkOffset = offset;
        file.read(chunk, offset);
        chunk.flip();
    }
}
