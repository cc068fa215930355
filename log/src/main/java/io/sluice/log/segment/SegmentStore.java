package io.sluice.log.segment;

import io.sluice.log.api.DamagedLogException;
import io.sluice.log.spi.FileLayer;
import io.sluice.log.spi.FileLayer.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores a log's entries in <em>segments</em>, which are files of a fixed size, and finds them by index. Entries are
 * appended to the <em>active</em> segment. When that is full, or a snapshot links it, it is <em>sealed</em> and gets no
 * further entries.
 *
 * <p>The <em>range</em> {@code [firstIndex, lastIndex]} contains the entries that Raft still needs. Entries below it
 * are readable as long as their segment exists, because queues keep their message bodies there. A segment with entries
 * is <em>released</em> for reuse only when it is sealed, durably below the range, and <em>dead</em>, which means that
 * no state refers to it ({@link #markDead}).
 *
 * <p><em>Invariants:</em> entries are on disk when {@link #append} returns. After a failed write or fsync, every later
 * change fails. Changes are synchronized, and any thread may read.
 */
public final class SegmentStore implements AutoCloseable {
    private static final int STAGING_BYTES = 1 << 20;
    private static final int ROLL_OVER_BYTES = 256 << 10;
    private static final int FORWARD_READ_BYTES = 1 << 20;
    private static final int RANDOM_READ_BYTES = OffsetIndex.STRIDE_BYTES + RecordCodec.HEADER_BYTES;

    private final FileLayer files;
    private final Path directory;
    private final SegmentOptions options;
    private final SegmentPool pool;
    private final ReleasedFiles released;
    private final SpareFiles spares;
    private final SegmentList segments;
    private final IndexRange range;
    private final TailCache cache;
    private final Maintenance maintenance;
    private final SnapshotSegments shared;
    private final SegmentRelease release;
    private final SecureRandom generations = new SecureRandom();
    private final ByteBuffer staging;
    /** One read-ahead buffer for each thread, so that consecutive reads of small entries share one read of the disk. */
    private final ThreadLocal<ReadWindow> windows = ThreadLocal.withInitial(() -> new ReadWindow(RANDOM_READ_BYTES));

    private final ReadWindow forward = new ReadWindow(FORWARD_READ_BYTES);
    private @Nullable SegmentWriter writer;
    private @Nullable IOException failure;
    private long nextSequence;
    private volatile long appendedBytes;
    private volatile int activeBytes;

    private SegmentStore(
            FileLayer files, Path directory, SegmentOptions options, Maintenance maintenance, PoolOwner owner) {
        this.files = files;
        this.directory = directory;
        this.options = options;
        this.pool = new SegmentPool(files, directory, options, owner);
        this.segments = new SegmentList();
        this.range = new IndexRange(new SmallFile(files, directory.resolve("range")));
        this.cache = new TailCache(options.tailCacheBytes(), options.plainBytes());
        this.maintenance = maintenance;
        this.shared = new SnapshotSegments(files, directory, segments);
        this.released = new ReleasedFiles(files, directory, pool, shared, owner);
        this.spares = new SpareFiles(pool, released);
        this.release = new SegmentRelease(segments, range, released, shared);
        this.staging = ByteBuffer.allocateDirect(Math.min(STAGING_BYTES, options.segmentBytes()));
    }

    /**
     * Opens a store, and recovers it from its files.
     *
     * @param onFailure is called on another thread if background work fails
     * @throws io.sluice.log.api.DamagedLogException if fsynced data is missing or corrupt
     */
    public static SegmentStore open(
            FileLayer files, Path directory, SegmentOptions options, Consumer<Throwable> onFailure) throws IOException {
        return open(files, directory, options, onFailure, PoolOwner.NONE);
    }

    /** Opens the store of a running node, which also manages the {@link #spares}. */
    public static SegmentStore open(
            FileLayer files, Path directory, SegmentOptions options, Consumer<Throwable> onFailure, PoolOwner owner)
            throws IOException {
        Maintenance maintenance = new Maintenance(directory, onFailure, Maintenance.newThread(directory));
        return recovered(new SegmentStore(files, directory, options, maintenance, owner));
    }

    /** Opens a store whose background work the caller controls, so that a test gets the same order each time. */
    static SegmentStore open(FileLayer files, Path directory, SegmentOptions options, Maintenance maintenance)
            throws IOException {
        return recovered(new SegmentStore(files, directory, options, maintenance, PoolOwner.NONE));
    }

    private static SegmentStore recovered(SegmentStore store) throws IOException {
        try {
            store.recover();
        } catch (IOException | RuntimeException e) {
            store.closeFiles();
            store.maintenance.close();
            throw e;
        }
        return store;
    }

    /** Creates the directory of an empty store, whose first entry will have the given index. */
    public static void createEmpty(FileLayer files, Path directory, long nextIndex) throws IOException {
        files.createDirectories(directory);
        IndexRange range = new IndexRange(new SmallFile(files, directory.resolve("range")));
        range.setFirst(nextIndex);
        range.save();
    }

    private void recover() throws IOException {
        files.createDirectories(directory);
        List<String> names = files.list(directory);
        pool.adopt(names);
        released.adopt(names);
        shared.recover();
        SegmentRecovery recovery = new SegmentRecovery(files, directory, segments, staging);
        writer = recovery.run();
        nextSequence = recovery.nextSequence();
        range.recover(segments, recovery.resetTo());
        maintenance.run(pool::prepare);
    }

    public long firstIndex() {
        return range.first();
    }

    public long lastIndex() {
        return range.last();
    }

    /** Appends consecutive entries after the last entry. They are on disk when this returns. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // One thread at a time changes the store.
    public synchronized void append(List<LogRecord> records) throws IOException {
        change(() -> {
            long last = range.last();
            for (LogRecord record : records) {
                if (record.index() != last + 1) {
                    throw new IllegalArgumentException(
                            "entry " + record.index() + " does not follow " + last + " in " + directory);
                }
                writerFor(record.body().remaining()).put(record);
                cache.add(record);
                last = record.index();
                appendedBytes += record.body().remaining() + RecordCodec.HEADER_BYTES;
            }
            if (writer != null) {
                writer.force();
                activeBytes = writer.position();
            }
            // Callers that ask for the last entry rely on it being on disk.
            range.setLast(last);
        });
    }

    /** Returns whether the last append left at most an eighth of its segment free. Never blocks. */
    public boolean isActiveSegmentNearlyFull() {
        return activeBytes >= options.segmentBytes() - options.segmentBytes() / 8;
    }

    /** Returns the number of the next segment, which changes whenever an append starts a segment. */
    public synchronized long nextSequence() {
        return nextSequence;
    }

    private SegmentWriter writerFor(int bodyLength) throws IOException {
        if (bodyLength > options.maxBodyBytes()) {
            throw new IllegalArgumentException("entry of " + bodyLength + " bytes; a segment fits at most "
                    + options.maxBodyBytes() + ": raise log.segmentBytes");
        }
        SegmentWriter current = writer;
        if (current != null && current.fits(bodyLength)) {
            return current;
        }
        if (current != null) {
            current.seal();
        }
        writer = startSegment();
        maintenance.run(pool::prepare);
        return writer;
    }

    private SegmentWriter startSegment() throws IOException {
        Path spare = pool.take();
        SegmentHeader header = new SegmentHeader(nextSequence++, generations.nextLong(), options.segmentBytes());
        try (LogFile file = files.open(spare, true)) {
            header.write(file);
            file.force();
        }
        Path path = directory.resolve(SegmentRecovery.fileName(header.sequence()));
        files.rename(spare, path);
        files.forceDirectory(directory);
        Segment segment = new Segment(files, segments.open, path, header, files.open(path, true), new SegmentContent());
        segments.add(segment);
        return new SegmentWriter(segment, staging, SegmentHeader.BYTES, 0);
    }

    /** Removes the entries above an index from the log. The removal is durable when this returns. */
    public synchronized void truncateSuffix(long lastKept) throws IOException {
        if (lastKept >= range.last()) {
            return;
        }
        change(() -> {
            mark(RecordType.TRUNCATE, lastKept, 0);
            segments.cut(lastKept);
            cache.cut(lastKept);
            range.setLast(lastKept);
        });
    }

    /** Moves the range's start. Entries below it stay readable until their segment is released. */
    public synchronized void truncatePrefix(long firstKept) throws IOException {
        if (firstKept <= range.first()) {
            return;
        }
        if (firstKept > range.last()) {
            change(() -> {
                // Seal first, because a running release may save the new start at any time.
                sealActive();
                range.setFirst(firstKept);
                range.save();
            });
        } else {
            range.setFirst(firstKept);
        }
        maintenance.repeat(release::releaseSome);
    }

    /**
     * Empties the range, so that the log continues at {@code nextIndex}.
     *
     * @param lastKept the last old entry that stays readable; later ones may contradict the leader's log
     */
    public synchronized void reset(long nextIndex, long lastKept) throws IOException {
        change(() -> {
            mark(RecordType.RESET, nextIndex, Math.min(lastKept, nextIndex - 1));
            segments.cut(Math.min(lastKept, nextIndex - 1));
            cache.cut(Math.min(lastKept, nextIndex - 1));
            sealActive();
            range.setFirst(nextIndex);
            range.setLast(nextIndex - 1);
            range.save();
        });
    }

    /**
     * Seals the active segment unless it is empty. The log must do this before it skips indexes, because a segment must
     * contain every index between its bounds.
     */
    private void sealActive() throws IOException {
        if (writer != null && !writer.segment().offsets().isEmpty()) {
            writer.seal();
            writer = null;
        }
    }

    private void mark(RecordType type, long index, long term) throws IOException {
        SegmentWriter target = writerFor(0);
        target.put(new LogRecord(index, term, type, ByteBuffer.allocate(0)));
        target.force();
    }

    /** Reads an entry in the range or below it. Returns null if the store does not have the entry. */
    public @Nullable LogRecord read(long index) throws IOException {
        LogRecord cached = cache.get(index);
        return cached != null ? cached : read(index, windows.get());
    }

    /** As {@link #read}, with a large read-ahead for callers that read entries in sequence. */
    public @Nullable LogRecord readForward(long index) throws IOException {
        LogRecord cached = cache.get(index);
        if (cached != null) {
            return cached;
        }
        synchronized (forward) {
            return read(index, forward);
        }
    }

    private @Nullable LogRecord read(long index, ReadWindow window) throws IOException {
        Segment segment = segments.find(index);
        return segment == null ? null : segment.read(index, window);
    }

    public @Nullable LogRecord cached(long index) {
        return cache.get(index);
    }

    /** Returns the indexes of the configuration entries in the range, in ascending order. */
    public List<Long> configurations() {
        List<Long> found = new ArrayList<>();
        for (Segment segment : segments.own()) {
            segment.offsets().configurations().stream()
                    .filter(index -> index >= range.first())
                    .forEach(found::add);
        }
        return found;
    }

    /** Returns the sealed segments that are not dead, oldest first. */
    public List<SegmentInfo> sealed() {
        return segments.all().stream()
                .filter(segment -> segment.isSealed() && !segment.isDead())
                .map(SegmentInfo::of)
                .toList();
    }

    /**
     * Returns the segments that are not dead and have entries up to an index, including the active segment. Each
     * description is limited to those entries.
     */
    public List<SegmentInfo> upTo(long index) {
        return segments.all().stream()
                .filter(segment -> !segment.isDead())
                .map(segment -> SegmentInfo.of(segment).upTo(index))
                .filter(segment -> segment.firstIndex() <= segment.lastIndex())
                .toList();
    }

    /** Links a segment's file into a snapshot's directory. Seals the segment first if it is the active one. */
    public void link(String name, Path link) throws IOException {
        Segment segment = segments.named(name);
        if (segment == null) {
            throw new IOException("segment " + name + " of " + directory + " is gone");
        }
        synchronized (this) {
            if (writer != null && writer.segment() == segment) {
                change(this::sealActive);
            }
        }
        segment.linkTo(link);
    }

    /** Adds a snapshot's segments from a directory. When it returns, their entries are readable and durable. */
    public void adopt(List<LinkedSegment> linked, Path snapshotDirectory) throws IOException {
        release.adopt(linked, snapshotDirectory);
    }

    /**
     * Repairs a damaged record of this store or of a snapshot's segments. Blocks while other replicas are asked.
     *
     * @return whether the read should be retried
     */
    public boolean repair(DamagedLogException damage, RecordSource source) throws IOException {
        Path path = Path.of(damage.file());
        for (Segment segment : segments.all()) {
            if (segment.path.equals(path)) {
                return segment.repair(damage.offsetBytes(), source);
            }
        }
        return RecordRepair.repairClosed(files, damage, source);
    }

    /** Marks segments to which no durable state refers, now or later. They are released once the range is past them. */
    public void markDead(Collection<String> names) {
        release.markDead(Set.copyOf(names));
        maintenance.repeat(release::releaseSome);
    }

    /**
     * Marks the sealed segments up to an index as dead, except the given segments of a durable snapshot. The others may
     * contradict that snapshot.
     */
    public void keepOnly(List<LinkedSegment> linked, long index) {
        release.keepOnly(linked, index);
        maintenance.repeat(release::releaseSome);
    }

    public SpareFiles spares() {
        return spares;
    }

    /** Starts a new segment, so that the active one can be released, unless that would free very little space. */
    public synchronized void rollOver() throws IOException {
        if (writer != null && writer.position() >= ROLL_OVER_BYTES) {
            change(() -> {
                sealActive();
                if (writer == null) {
                    writer = startSegment();
                }
            });
        }
    }

    /** Runs a task when the background work that is queued so far has finished, or the store is closed. */
    public void afterMaintenance(Runnable task) {
        maintenance.after(task);
    }

    /** Returns the bytes that were appended since the store was opened. */
    public long appendedBytes() {
        return appendedBytes;
    }

    public int segmentCount() {
        return segments.count();
    }

    public int spareCount() {
        return pool.count();
    }

    /** Returns the size of all segment files and spare files. A file with several links is counted once. */
    public long diskBytes() {
        return segments.fileBytes() + released.bytes() + pool.bytes();
    }

    /** Writes a record which proves that the last batch was fsynced, and closes the files. */
    @Override
    public synchronized void close() throws IOException {
        maintenance.close();
        spares.close();
        try {
            if (writer != null && failure == null && !writer.segment().offsets().isEmpty()) {
                mark(RecordType.TRUNCATE, range.last(), 0);
            }
        } finally {
            writer = null;
            failure = new IOException("log in " + directory + " is closed");
            closeFiles();
        }
    }

    private void closeFiles() throws IOException {
        for (Segment segment : segments.all()) {
            segment.retire();
        }
    }

    private void change(Change change) throws IOException {
        if (failure != null) {
            throw new IOException("the log in " + directory + " has stopped after: " + failure.getMessage(), failure);
        }
        try {
            change.run();
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /** An operation that changes the files. */
    private interface Change {
        void run() throws IOException;
    }
}
