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
 * One segment file in use.
 *
 * <p>A sealed segment that is not read gives up its file and the points of its index. The next reader opens the file
 * again, and takes the points from the seal. A reader holds the read lock, so that the file is neither closed nor
 * handed on to another use under it. *Confined to:* reads from any thread.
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

    /** Whether it took a scan to find the points. They then stay in memory. */
    private volatile boolean scanned;

    /** The bytes before it never change again. */
    private volatile int forcedOffset;

    /** @param file open, and from now on this segment's */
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

    /** For the writer until it seals the segment, and for a reader that holds the lock. */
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

    /** From now on its file may be closed at any time. */
    void setSealed() throws IOException {
        sealed = true;
        openSegments.used(this);
    }

    /** No durable state refers to it any more. */
    boolean isDead() {
        return dead;
    }

    void setDead(boolean isDead) {
        dead = isDead;
    }

    String name() {
        return String.valueOf(path.getFileName());
    }

    /** Came with a snapshot instead of being written here. */
    boolean isInstalled() {
        return name().endsWith(InstalledName.SUFFIX);
    }

    /** Gives its file one more name. */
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
     * Puts a damaged record right; true too when the file is no longer this segment's, so that who reads looks
     * elsewhere.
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

    /** The points of only some records will not do: a later record may have cut off the entries that they lead to. */
    private OffsetIndex scanPoints() throws IOException {
        SegmentScanner.Result found = new SegmentScanner(file(), header).scan();
        if (!found.sealed() && found.endOffset() != SegmentTrailer.sealOffset(file(), header)) {
            throw new DamagedLogException(path.toString(), found.endOffset(), "a record is not there as written");
        }
        scanned = true;
        return found.content().offsets;
    }

    /** The record of an index, or null when the segment does not hold it (any more). */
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
                throw new DamagedLogException(path.toString(), at, "entry " + index + " is not there as written");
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
        boolean whole = !body.hasRemaining() && codec.bodyCrc(body.flip()) == found.bodyCrc();
        return whole ? body.asReadOnlyBuffer() : null;
    }
}
