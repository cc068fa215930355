package io.sluice.log.segment;

import io.sluice.log.api.DamagedLogException;
import io.sluice.log.spi.FileLayer;
import io.sluice.log.spi.FileLayer.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the segments of a directory when a {@link SegmentStore} is opened, and prepares the last one for further
 * appends.
 *
 * <p>A finished segment ends with a record, the <em>seal</em>, that summarizes its content. Such a segment is loaded
 * with a few small reads, so gigabytes open in milliseconds. The CRCs of its bodies are checked when they are read. The
 * last segment is scanned completely, even if it has a seal: the seal and the last batch are fsynced together, so after
 * a crash the seal may be present without the batch. The next segment is created only after that fsync, so earlier
 * seals can be trusted.
 */
final class SegmentRecovery {
    static final String SUFFIX = ".seg";
    private static final Logger LOG = LoggerFactory.getLogger(SegmentRecovery.class);

    private final FileLayer files;
    private final Path directory;
    private final SegmentList segments;
    private final ByteBuffer staging;
    private long nextSequence = 1;
    private long resetTo;

    SegmentRecovery(FileLayer files, Path directory, SegmentList segments, ByteBuffer staging) {
        this.files = files;
        this.directory = directory;
        this.segments = segments;
        this.staging = staging;
    }

    static String fileName(long sequence) {
        return String.format("%016x%s", sequence, SUFFIX);
    }

    static List<String> segmentNames(FileLayer files, Path directory) throws IOException {
        return files.list(directory).stream()
                .filter(name -> name.matches("[0-9a-f]{16}\\" + SUFFIX))
                .sorted()
                .toList();
    }

    long nextSequence() {
        return nextSequence;
    }

    long resetTo() {
        return resetTo;
    }

    /** Loads every segment; returns the writer for the last one unless it is sealed. */
    @Nullable
    SegmentWriter run() throws IOException {
        List<String> names = segmentNames(files, directory);
        SegmentWriter writer = null;
        for (int i = 0; i < names.size(); i++) {
            writer = load(directory.resolve(names.get(i)), i == names.size() - 1);
        }
        return writer;
    }

    private @Nullable SegmentWriter load(Path path, boolean isLast) throws IOException {
        LogFile file = files.open(path, isLast);
        try {
            SegmentHeader header = SegmentHeader.read(file, path);
            if (files.sizeBytes(path) != header.sizeBytes()
                    || !fileName(header.sequence()).equals(String.valueOf(path.getFileName()))) {
                throw new DamagedLogException(
                        path.toString(), 0, "its name or size is not that of segment " + header.sequence());
            }
            nextSequence = header.sequence() + 1;
            SegmentContent sealed = isLast ? null : SegmentTrailer.read(file, header);
            if (sealed != null) {
                add(new Segment(files, segments.open, path, header, file, sealed))
                        .setSealed();
                return null;
            }
            return scan(path, header, file, isLast);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private @Nullable SegmentWriter scan(Path path, SegmentHeader header, LogFile file, boolean isLast)
            throws IOException {
        SegmentScanner.Result found = new SegmentScanner(file, header).scan();
        if (found.damagedAt() >= 0) {
            throw new DamagedLogException(
                    path.toString(), found.damagedAt(), "a record that had been fsynced is missing or corrupt");
        }
        if (!found.sealed() && !isLast) {
            throw new DamagedLogException(
                    path.toString(), found.endOffset(), "records end here, but later segments follow");
        }
        Segment segment = add(new Segment(files, segments.open, path, header, file, found.content()));
        if (isLast) {
            writeAgain(file, found.forcedOffset(), found.endOffset());
        }
        if (found.sealed()) {
            segment.setSealed();
            return null;
        }
        if (found.tornBytes() > 0) {
            LOG.warn(
                    "{}: cut a torn tail of {} bytes at offset {}. This is normal after a crash, which"
                            + " leaves the last write incomplete",
                    path,
                    found.tornBytes(),
                    found.endOffset());
        }
        return new SegmentWriter(segment, staging, found.endOffset(), found.lastCrc());
    }

    /**
     * Rewrites and fsyncs the last batch. It may be only in the page cache, and the next records will state that it is
     * on disk. An fsync alone is not enough: after a failed fsync, Linux keeps the pages readable but marks them clean.
     */
    private void writeAgain(LogFile file, int fromOffset, int toOffset) throws IOException {
        for (int at = fromOffset; at < toOffset; at += staging.capacity()) {
            file.read(staging.clear().limit(Math.min(staging.capacity(), toOffset - at)), at);
            file.write(staging.flip(), at);
        }
        file.force();
    }

    private Segment add(Segment segment) {
        segments.add(segment);
        resetTo = Math.max(resetTo, segment.content.resetTo());
        return segment;
    }
}
