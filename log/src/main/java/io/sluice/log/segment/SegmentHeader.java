package io.sluice.log.segment;

import io.sluice.log.api.DamagedLogException;
import io.sluice.log.spi.FileLayer.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * The header at the start of a segment file. Records start at {@link #BYTES}, so the header has its own sector.
 *
 * @param sequence the number of the segment in its log, which is also its file name
 * @param generation a random number that is new for each use of the file
 * @param sizeBytes the size of the file
 */
record SegmentHeader(long sequence, long generation, int sizeBytes) {
    static final int BYTES = 4096;
    static final int FORMAT_VERSION = 1;
    private static final int MAGIC = 0x534C5347;
    static final int USED_BYTES = 32;

    void write(LogFile file) throws IOException {
        ByteBuffer out = ByteBuffer.allocate(BYTES);
        out.putInt(MAGIC).putInt(FORMAT_VERSION).putLong(sequence).putLong(generation);
        out.putInt(sizeBytes).putInt(crc(out));
        file.write(out.rewind(), 0);
    }

    static SegmentHeader read(LogFile file, Path path) throws IOException {
        ByteBuffer in = ByteBuffer.allocate(USED_BYTES);
        file.read(in, 0);
        if (in.hasRemaining() || !isIntact(in)) {
            throw new DamagedLogException(path.toString(), 0, "its segment header is not what was written");
        }
        if (!hasSupportedVersion(in)) {
            throw new IOException(path + " has segment format " + in.getInt(4) + ", this version reads "
                    + FORMAT_VERSION + ": use the version that wrote it");
        }
        return of(in);
    }

    /** Decodes a header without validating it. */
    static SegmentHeader of(ByteBuffer bytes) {
        return new SegmentHeader(bytes.getLong(8), bytes.getLong(16), bytes.getInt(24));
    }

    static boolean hasSupportedVersion(ByteBuffer bytes) {
        return bytes.getInt(4) == FORMAT_VERSION;
    }

    /** Returns whether the magic number and the CRC are correct. */
    static boolean isIntact(ByteBuffer bytes) {
        return bytes.getInt(0) == MAGIC && bytes.getInt(28) == crc(bytes);
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().position(0).limit(28));
        return (int) crc.getValue();
    }
}
