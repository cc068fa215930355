package io.sluice.log.segment;

import io.sluice.log.api.DamagedLogException;
import io.sluice.log.spi.FileLayer;
import io.sluice.log.spi.FileLayer.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * One file of a {@link SegmentStore}, in which this class finds and reads log entries by their index. A segment is
 * <em>sealed</em> once its last record, the seal, is written, which contains its {@link OffsetIndex}. It is
 * <em>dead</em> once no durable state refers to its entries, and <em>retired</em> once it is closed for good.
 *
 * <p>To save file handles and heap, a sealed segment that is not being read may close its file and drop the offsets in
 * its index (the <em>points</em>). The next reader reopens the file, and loads the points from the seal. A reader takes
 * the read lock, so that the file is neither closed nor reused during the read. Any thread may read.
 */
final class Segment {
    final Path path;
    final SegmentHeader header;
    final SegmentContent content;
    private final ReentrantReadWriteLock use = new ReentrantReadWriteLock();
    private volatile boolean retired;
    private volatile boolean sealed;
    private volatile boolean dead;

    private final FileLayer files;
    private final OpenSegments openSegments;
    private volatile @Nullable LogFile file;
    private volatile @Nullable OffsetIndex points;

    /** Whether the points had to be rebuilt by a scan. They then stay in memory. */
    private volatile boolean scanned;

    /** The offset below which the file is fsynced, and never changes again. */
    private volatile int forcedOffset;

    /** @param file the open file, which this segment now owns */
    Segment(
            FileLayer files,
            OpenSegments openSegments,
            Path path,
            SegmentHeader header,
            LogFile file,
            SegmentContent content) {
        this.files = files;
        this.openSegments = openSegments;
        this.path = path;
        this.header = header;
        this.file = file;
        this.content = content;
        this.points = content.offsets;
    }

    /** Returns the open file. The writer may use it until it seals the segment, and a reader while it has the lock. */
    LogFile file() {
        return Objects.requireNonNull(file);
    }

    OffsetIndex offsets() {
        return content.offsets;
    }

    int forcedOffset() {
        return sealed ? header.sizeBytes() : forcedOffset;
    }

    void setForcedOffset(int offset) {
        forcedOffset = offset;
    }

    boolean isSealed() {
        return sealed;
    }

    /** Marks the segment as sealed. From now on, its file may be closed at any time. */
    void setSealed() throws IOException {
        sealed = true;
        openSegments.used(this);
    }

    /** Returns whether no durable state refers to this segment any more. */
    boolean isDead() {
        return dead;
    }

    void setDead(boolean isDead) {
        dead = isDead;
    }

    String name() {
        return String.valueOf(path.getFileName());
    }

    /** Returns whether the segment came with a snapshot, instead of being written by this store. */
    boolean isInstalled() {
        return name().endsWith(InstalledName.SUFFIX);
    }

    /** Creates a hard link to the file. Throws if the segment is retired or not sealed. */
    void linkTo(Path link) throws IOException {
        use.readLock().lock();
        try {
            if (retired || !sealed) {
                throw new IOException(path + (retired ? " was released" : " is not sealed") + ": it cannot be linked");
            }
            files.link(path, link);
        } finally {
            use.readLock().unlock();
        }
    }

    /**
     * Repairs a damaged record, and returns whether the read should be retried. That is also true if the segment has
     * been retired, because the reader then searches the other segments.
     */
    boolean repair(long offset, RecordSource source) throws IOException {
        use.readLock().lock();
        try {
            return retired || new RecordRepair(files, path, source).repair(offset);
        } finally {
            use.readLock().unlock();
        }
    }

    /** Waits for the last reader and closes the file; its path can then be reused. */
    void retire() throws IOException {
        use.writeLock().lock();
        try {
            retired = true;
            closeFile();
        } finally {
            use.writeLock().unlock();
        }
    }

    /** Closes a sealed segment until it is read again. Returns false while it is in use. */
    boolean closeIfUnused() throws IOException {
        if (!use.writeLock().tryLock()) {
            return false;
        }
        try {
            content.offsets.dropPoints();
            points = scanned ? points : null;
            closeFile();
            return true;
        } finally {
            use.writeLock().unlock();
        }
    }

    private void closeFile() throws IOException {
        LogFile open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }

    /** Opens the file if it is closed, and returns its points. Needs the read lock. */
    private synchronized OffsetIndex open() throws IOException {
        if (file == null) {
            file = files.open(path, false);
        }
        if (points == null) {
            SegmentContent stored = SegmentTrailer.read(file(), header);
            points = stored == null ? scanPoints() : stored.offsets;
        }
        return points;
    }

    /**
     * Rebuilds the points by a scan, which must reach the seal. A partial scan is not enough, because a later record
     * may have truncated the entries that it found.
     */
    private OffsetIndex scanPoints() throws IOException {
        SegmentScanner.Result found = new SegmentScanner(file(), header).scan();
        if (!found.sealed() && found.endOffset() != SegmentTrailer.sealOffset(file(), header)) {
            throw new DamagedLogException(path.toString(), found.endOffset(), "a record is missing or corrupt");
        }
        scanned = true;
        return found.content().offsets;
    }

    /** Reads the record with an index. Returns null if the segment does not contain it, or has been retired. */
    @Nullable
    LogRecord read(long index, ReadWindow window) throws IOException {
        use.readLock().lock();
        try {
            return retired || !offsets().contains(index) ? null : find(index, window);
        } finally {
            use.readLock().unlock();
            if (sealed) {
                openSegments.used(this);
            }
        }
    }

    private LogRecord find(long index, ReadWindow window) throws IOException {
        RecordCodec codec = new RecordCodec(header.generation());
        int at = window.startOffset(this, index, open().floorOffset(index));
        window.dropUnforced();
        boolean fresh = false;
        while (true) {
            if (!window.covers(this, at, RecordCodec.HEADER_BYTES)) {
                window.load(this, at);
                fresh = true;
            }
            RecordHeader found = codec.get(window.bytes(), window.position(at));
            boolean valid = found != null && found.totalBytes() <= header.sizeBytes() - at;
            if (found != null && valid && !(found.type().isEntry() && found.index() == index)) {
                at += found.totalBytes();
                continue;
            }
            ByteBuffer body = found != null && valid ? body(codec, found, at, window) : null;
            if (found != null && body != null) {
                window.foundBefore(index + 1, at + found.totalBytes());
                return new LogRecord(index, found.term(), found.type(), body);
            }
            if (fresh && window.startsAt(this, at)) {
                throw new DamagedLogException(path.toString(), at, "entry " + index + " is missing or corrupt");
            }
            window.load(this, at);
            fresh = true;
        }
    }

    private @Nullable ByteBuffer body(RecordCodec codec, RecordHeader found, int at, ReadWindow window)
            throws IOException {
        ByteBuffer body = ByteBuffer.allocate(found.bodyLength());
        int start = window.position(at) + RecordCodec.HEADER_BYTES;
        int here = Math.min(found.bodyLength(), window.bytes().limit() - start);
        body.put(window.bytes().duplicate().limit(start + here).position(start));
        if (body.hasRemaining()) {
            file().read(body, (long) at + RecordCodec.HEADER_BYTES + here);
        }
        boolean intact = !body.hasRemaining() && codec.bodyCrc(body.flip()) == found.bodyCrc();
        return intact ? body.asReadOnlyBuffer() : null;
    }
}
