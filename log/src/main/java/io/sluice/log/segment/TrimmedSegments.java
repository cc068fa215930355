package io.sluice.log.segment;

import io.sluice.log.api.DamagedLogException;
import io.sluice.log.spi.FileLayer;
import io.sluice.log.spi.FileLayer.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Measures, checks and restores the <em>trimmed</em> segments of a backup. A segment file has a fixed size, but its
 * data ends with a record called the <em>seal</em>. A backup omits the bytes after the seal, which are padding or old
 * records of a reused file.
 */
public final class TrimmedSegments {
    private TrimmedSegments() {}

    /** Returns the file name under which a store loads these entries when it opens. */
    public static String name(LinkedSegment segment) {
        return InstalledName.of(segment);
    }

    /** Returns the size of a sealed segment up to the end of its seal. */
    public static long usedBytes(Path path) throws IOException {
        try (LogFile file = FileLayer.disk().open(path, false)) {
            SegmentHeader header = SegmentHeader.read(file, path);
            int at = SegmentTrailer.sealOffset(file, header);
            ByteBuffer bytes = ByteBuffer.allocate(RecordCodec.HEADER_BYTES);
            file.read(bytes, Math.max(0, at));
            RecordHeader seal = new RecordCodec(header.generation()).get(bytes.flip(), 0);
            return seal != null && seal.type() == RecordType.SEAL
                    ? (long) at + seal.totalBytes()
                    : scan(file, path).endOffset();
        }
    }

    /** Checks every record. */
    public static void verify(Path path) throws IOException {
        try (LogFile file = FileLayer.disk().open(path, false)) {
            scan(file, path);
        }
    }

    /** Checks a trimmed segment, and restores its size and trailer. */
    public static void expand(Path path) throws IOException {
        try (LogFile file = FileLayer.disk().open(path, true)) {
            SegmentScanner.Result found = scan(file, path);
            int sealBytes = RecordCodec.recordBytes(found.content().encode().remaining());
            SegmentTrailer.write(file, SegmentHeader.read(file, path), found.endOffset() - sealBytes);
        }
    }

    private static SegmentScanner.Result scan(LogFile file, Path path) throws IOException {
        SegmentScanner.Result found = new SegmentScanner(file, SegmentHeader.read(file, path)).scan();
        if (!found.sealed()) {
            throw new DamagedLogException(path.toString(), found.endOffset(), "a record is missing or corrupt");
        }
        return found;
    }
}
