package io.sluice.log.segment;

import io.sluice.log.spi.FileLayer.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the last 16 bytes of a finished segment's file. They contain the offset of the <em>seal</em>, which
 * is the segment's last record and summarizes its content. With that offset, opening the segment takes a few small
 * reads and no scan.
 */
final class SegmentTrailer {
    static final int BYTES = 16;
    private static final int MAGIC = 0x5EA1;
    /** Limits the read that a corrupt trailer could cause. It is far above the seal of the largest segment. */
    private static final int MAX_SEAL_BYTES = 4 << 20;

    private SegmentTrailer() {}

    static void write(LogFile file, SegmentHeader header, int sealOffset) throws IOException {
        ByteBuffer out = ByteBuffer.allocate(BYTES);
        out.putInt(MAGIC).putInt(sealOffset).putLong(header.generation());
        file.write(out.flip(), header.sizeBytes() - BYTES);
    }

    /** Reads the content summary from the seal. Returns null if no valid seal is found, so that a scan is needed. */
    static @Nullable SegmentContent read(LogFile file, SegmentHeader header) throws IOException {
        int at = sealOffset(file, header);
        if (at < SegmentHeader.BYTES || at > header.sizeBytes() - BYTES - RecordCodec.HEADER_BYTES) {
            return null;
        }
        ByteBuffer start = ByteBuffer.allocate(RecordCodec.HEADER_BYTES);
        file.read(start, at);
        RecordCodec codec = new RecordCodec(header.generation());
        RecordHeader record = codec.get(start.flip(), 0);
        int maxBytes = Math.min(MAX_SEAL_BYTES, header.sizeBytes() - BYTES - at) - RecordCodec.HEADER_BYTES;
        if (record == null || record.type() != RecordType.SEAL || record.bodyLength() > maxBytes) {
            return null;
        }
        ByteBuffer body = ByteBuffer.allocate(record.bodyLength());
        file.read(body, (long) at + RecordCodec.HEADER_BYTES);
        if (codec.bodyCrc(body.flip()) != record.bodyCrc()) {
            return null;
        }
        SegmentContent content = SegmentContent.decode(body);
        content.usedBytes = at;
        return content;
    }

    /** Returns the offset of the seal according to the trailer, or -1 if there is no trailer. */
    static int sealOffset(LogFile file, SegmentHeader header) throws IOException {
        ByteBuffer trailer = ByteBuffer.allocate(BYTES);
        file.read(trailer, header.sizeBytes() - BYTES);
        if (trailer.hasRemaining() || trailer.getInt(0) != MAGIC || trailer.getLong(8) != header.generation()) {
            return -1;
        }
        return trailer.getInt(4);
    }
}
