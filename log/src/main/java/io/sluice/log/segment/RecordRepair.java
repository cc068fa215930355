package io.sluice.log.segment;

import io.sluice.log.api.DamagedLogException;
import io.sluice.log.spi.FileLayer;
import io.sluice.log.spi.FileLayer.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a damaged record of a segment file in place, so that all hard links to the file, in the store and in
 * snapshots, are repaired at once. A damaged entry body is fetched from another replica. A header with one flipped bit
 * is repaired by trying each bit. The footer, which indexes a finished segment, is rebuilt from the records before it.
 * Any worse damage is left unchanged.
 *
 * <p><b>Why the repair writes the original bytes.</b> A body from another replica is used only if it has the index,
 * term, type, length and CRC in the record's own header. The header is verified by its own CRC, which is seeded with a
 * secret number. Entries with the same index and term are equal on every replica, so it does not matter whether the
 * entry is committed. A crash during a repair leaves a record that is still damaged.
 *
 * <p>The caller must prevent the file from being reused for another segment meanwhile.
 */
public final class RecordRepair {
    private final FileLayer files;
    private final Path path;
    private final RecordSource source;

    RecordRepair(FileLayer files, Path path, RecordSource source) {
        this.files = files;
        this.path = path;
        this.source = source;
    }

    /** As {@link SegmentStore#repair}, for a file that no open store can recycle. */
    public static boolean repairClosed(FileLayer files, DamagedLogException damage, RecordSource source)
            throws IOException {
        Path path = Path.of(damage.file());
        String name = String.valueOf(path.getFileName());
        boolean isSegment = name.endsWith(SegmentRecovery.SUFFIX) || name.endsWith(InstalledName.SUFFIX);
        return isSegment && files.exists(path) && new RecordRepair(files, path, source).repair(damage.offsetBytes());
    }

    /**
     * Repairs the record at an offset.
     *
     * @return whether the record is now intact and fsynced
     */
    boolean repair(long offset) throws IOException {
        try (LogFile file = files.open(path, true)) {
            if (!fix(file, 0, SegmentHeader.USED_BYTES, SegmentHeader::isIntact)) {
                return false;
            }
            SegmentHeader header = SegmentHeader.read(file, path);
            RecordCodec codec = new RecordCodec(header.generation());
            if (offset < SegmentHeader.BYTES) {
                return true;
            }
            if (offset > header.sizeBytes() - RecordCodec.HEADER_BYTES
                    || !fix(file, offset, RecordCodec.HEADER_BYTES, bytes -> codec.get(bytes, 0) != null)) {
                return false;
            }
            return repairBody(file, header, codec, (int) offset);
        }
    }

    /** Returns whether a range of the file is valid, after repairing one flipped bit in it if necessary. */
    private static boolean fix(LogFile file, long offset, int length, Predicate<ByteBuffer> isValid)
            throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        file.read(bytes, offset);
        if (bytes.hasRemaining()) {
            return false;
        }
        bytes.flip();
        if (isValid.test(bytes)) {
            return true;
        }
        if (!BitFlipRepair.restore(bytes, isValid)) {
            return false;
        }
        file.write(bytes, offset);
        file.force();
        return true;
    }

    private static boolean hasBody(LogFile file, RecordCodec codec, RecordHeader record, int at) throws IOException {
        ByteBuffer body = ByteBuffer.allocate(record.bodyLength());
        file.read(body, (long) at + RecordCodec.HEADER_BYTES);
        return !body.hasRemaining() && codec.bodyCrc(body.flip()) == record.bodyCrc();
    }

    private boolean repairBody(LogFile file, SegmentHeader header, RecordCodec codec, int at) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(RecordCodec.HEADER_BYTES);
        file.read(bytes, at);
        RecordHeader record = codec.get(bytes.flip(), 0);
        if (record == null || record.totalBytes() > header.sizeBytes() - at) {
            return false;
        }
        if (hasBody(file, codec, record, at)) {
            return true;
        }
        ByteBuffer body = record.type() == RecordType.SEAL ? footer(file, header) : fetched(record);
        if (body == null || body.remaining() != record.bodyLength() || codec.bodyCrc(body) != record.bodyCrc()) {
            return false;
        }
        file.write(body.duplicate(), (long) at + RecordCodec.HEADER_BYTES);
        file.force();
        return true;
    }

    private static ByteBuffer footer(LogFile file, SegmentHeader header) throws IOException {
        return new SegmentScanner(file, header).scan().content().encode();
    }

    private @Nullable ByteBuffer fetched(RecordHeader record) {
        if (!record.type().isEntry()) {
            return null;
        }
        LogRecord other = source.fetch(record.index());
        if (other == null
                || other.index() != record.index()
                || other.term() != record.term()
                || other.type() != record.type()) {
            return null;
        }
        return other.body();
    }
}
