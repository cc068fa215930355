package io.sluice.log.segment;

import io.sluice.log.spi.FileLayer;
import io.sluice.log.spi.FileLayer.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Finds the end of a segment's data while a follower downloads the file as part of a snapshot. The data ends with a
 * record called the <em>seal</em>, and the rest of the file is padding, or old records of a reused file. This class
 * parses the record headers as they arrive, so that the download can stop at the seal.
 *
 * <p>If a header is unreadable, no seal is found, and the whole file is downloaded. Record bodies are checked later,
 * when the file is added to the store. <em>Confined to:</em> one thread at a time.
 */
public final class ArrivingSegment {
    /** The next header, as far as it has arrived. The first one is the segment's own. */
    private final ByteBuffer partial = ByteBuffer.allocate(RecordCodec.HEADER_BYTES);

    private @Nullable RecordCodec codec;
    private long headerOffset;
    private long arrivedBytes;
    private boolean unreadable;
    private int sealOffset = -1;

    /** Reads the next bytes of the file. Returns whether all bytes up to the end of the seal have arrived. */
    public boolean take(ByteBuffer bytes) {
        long start = arrivedBytes;
        arrivedBytes += bytes.remaining();
        while (sealOffset < 0 && !unreadable && headerOffset + partial.position() < arrivedBytes) {
            int from = (int) (headerOffset + partial.position() - start);
            int count = Math.min(partial.remaining(), bytes.remaining() - from);
            partial.put(bytes.slice(bytes.position() + from, count));
            if (!partial.hasRemaining()) {
                readHeader();
                partial.clear();
            }
        }
        return isSealed();
    }

    private void readHeader() {
        if (codec == null) {
            unreadable = !SegmentHeader.isIntact(partial) || !SegmentHeader.hasSupportedVersion(partial);
            codec = new RecordCodec(SegmentHeader.of(partial).generation());
            headerOffset = SegmentHeader.BYTES;
            return;
        }
        RecordHeader record = codec.get(partial, 0);
        if (record == null || record.totalBytes() <= 0) {
            unreadable = true;
            return;
        }
        if (record.type() == RecordType.SEAL) {
            sealOffset = (int) headerOffset;
        }
        headerOffset += record.totalBytes();
    }

    private boolean isSealed() {
        return sealOffset >= 0 && arrivedBytes >= headerOffset;
    }

    /**
     * Restores the size and the trailer of a copy that ended at the seal, and fsyncs it. Other files are not changed.
     */
    public void complete(Path copy) throws IOException {
        if (isSealed()) {
            try (LogFile file = FileLayer.disk().open(copy, true)) {
                SegmentTrailer.write(file, SegmentHeader.read(file, copy), sealOffset);
                file.force();
            }
        }
    }
}
