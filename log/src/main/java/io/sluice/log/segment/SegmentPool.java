package io.sluice.log.segment;

import io.sluice.log.segment.PoolOwner.FileEvent;
import io.sluice.log.spi.FileLayer;
import io.sluice.log.spi.FileLayer.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pool of <em>spare</em> files, from which a {@link SegmentStore} takes the file of each new segment. It contains the
 * files of segments that are no longer needed, or one new sparse file that is created in advance (ADR 0221).
 *
 * <p>The newest spare is used first, so the spares that the load does not need grow old. A spare is <em>surplus</em>,
 * and is freed, when another one is added {@link #UNUSED_S} seconds after it, or when it is that old and no segment was
 * started for that long. Age alone is not enough, because a slow log adds many files at once and then takes long to use
 * them.
 *
 * <p><em>Invariant:</em> no file in the pool has a second hard link or a reader. Safe for any thread. The lock guards
 * only the lists, and file operations run outside it.
 */
final class SegmentPool {
    static final String SPARE_SUFFIX = ".spare";
    static final String TEMPORARY_SUFFIX = ".tmp";
    static final int UNUSED_S = 120;
    private static final Logger LOG = LoggerFactory.getLogger(SegmentPool.class);

    private final FileLayer files;
    private final Path directory;
    private final int segmentBytes;
    private final int keptCount;
    private final PoolOwner owner;

    /** Oldest first. */
    private final ArrayDeque<Spare> spares = new ArrayDeque<>();

    /** Files that are already partly truncated, or were created for another segment size. */
    private final ArrayDeque<Spare> unusable = new ArrayDeque<>();

    /** Includes a file while it is being deleted, so that its space always counts either here or as free. */
    private final AtomicLong bytes = new AtomicLong();

    private long nextName = 1;
    private long nowS;
    private long lastTakenS;
    private long lastAddedS;
    private volatile boolean recycles = true;

    private record Spare(Path path, long sizeBytes, long sinceS) {}

    SegmentPool(FileLayer files, Path directory, SegmentOptions options, PoolOwner owner) {
        this.files = files;
        this.directory = directory;
        this.segmentBytes = options.segmentBytes();
        this.keptCount = Math.max(1, options.spareSegments());
        this.owner = owner;
    }

    /** Takes over the spare files found at start, and deletes temporary ones. */
    void adopt(List<String> names) throws IOException {
        for (String name : names) {
            Path file = directory.resolve(name);
            if (name.endsWith(TEMPORARY_SUFFIX) && !ReleasedFiles.isName(name)) {
                files.delete(file);
            } else if (name.endsWith(SPARE_SUFFIX)) {
                skipName(numberOf(name));
                if (files.linkCount(file) > 1) {
                    files.delete(file);
                } else {
                    add(file, files.sizeBytes(file));
                }
            }
        }
    }

    private static long numberOf(String name) {
        try {
            return Long.parseLong(name.substring(0, name.length() - SPARE_SUFFIX.length()));
        } catch (NumberFormatException notOurs) {
            return 0;
        }
    }

    /** Removes a file from the pool, or creates one. The file has the size of a segment, and arbitrary content. */
    Path take() throws IOException {
        for (Spare spare = pollNewest(); spare != null; spare = pollNewest()) {
            bytes.addAndGet(-spare.sizeBytes());
            if (existsWithoutOtherLinks(spare)) {
                return spare.path();
            }
            delete(spare.path());
        }
        return makeFile();
    }

    /**
     * Returns whether the spare still exists and has no other link. An operator may have deleted it, or hard-linked the
     * data directory. Deleting the pool's link does not change such a copy.
     */
    private boolean existsWithoutOtherLinks(Spare spare) throws IOException {
        return files.exists(spare.path()) && files.linkCount(spare.path()) <= 1;
    }

    /** Creates a spare if there is none. A failure is only logged, because the append that needs the file will fail. */
    void prepare() {
        try {
            if (recycles && count() == 0) {
                add(makeFile(), segmentBytes);
            }
        } catch (IOException e) {
            LOG.warn(
                    "{}. The node retries when the log needs a new segment. Check the disk and its free" + " space",
                    e.getMessage(),
                    e);
        }
    }

    /** Creates a sparse file. Filling it with zeros would delay the fsyncs of every log on the disk (ADR 0008). */
    private Path makeFile() throws IOException {
        Path spare = nextSpare();
        Path temporary = directory.resolve(spare.getFileName() + TEMPORARY_SUFFIX);
        try (LogFile file = files.create(temporary)) {
            file.write(ByteBuffer.allocate(1), segmentBytes - 1L);
            file.force();
        } catch (IOException e) {
            throw new IOException(
                    "cannot create a segment of " + segmentBytes + " bytes in " + directory + " ("
                            + files.freeBytes(directory) + " bytes free)",
                    e);
        }
        files.rename(temporary, spare);
        owner.count(FileEvent.MADE);
        return spare;
    }

    /**
     * Adds a file to the pool. The file must have no other link and no reader, and a crash must not be able to restore
     * its name as a segment.
     */
    void give(Path file) throws IOException {
        if (!recycles) {
            delete(file);
            return;
        }
        long sizeBytes = files.sizeBytes(file);
        Path spare = nextSpare();
        files.rename(file, spare);
        add(spare, sizeBytes);
        if (sizeBytes == segmentBytes) {
            owner.count(FileEvent.RECYCLED);
        }
    }

    void delete(Path file) throws IOException {
        files.delete(file);
        owner.count(FileEvent.DELETED);
    }

    /** Enables or disables recycling. Without it, released files are deleted, and no file is created in advance. */
    void recycle(boolean wanted) {
        recycles = wanted;
    }

    synchronized void secondPassed() {
        nowS++;
    }

    /** Frees at most {@code maxBytes} of one surplus file. Returns whether there was such a file. */
    boolean shrink(long maxBytes) throws IOException {
        return free(pollSurplus(), maxBytes);
    }

    /**
     * Deletes one file, surplus or not, and returns whether there was one.
     *
     * @param evenTheLast whether the last {@link #keptCount} spares may be deleted too
     */
    boolean deleteOne(boolean evenTheLast) throws IOException {
        return free(pollOldest(evenTheLast ? 0 : keptCount), Long.MAX_VALUE);
    }

    private boolean free(@Nullable Spare spare, long maxBytes) throws IOException {
        if (spare == null) {
            return false;
        }
        try {
            if (spare.sizeBytes() <= maxBytes || !existsWithoutOtherLinks(spare)) {
                delete(spare.path());
            } else {
                files.truncate(spare.path(), spare.sizeBytes() - maxBytes);
                addUnusable(spare.path(), spare.sizeBytes() - maxBytes);
            }
        } finally {
            bytes.addAndGet(-spare.sizeBytes());
        }
        return true;
    }

    private synchronized @Nullable Spare pollNewest() {
        lastTakenS = nowS;
        return spares.pollLast();
    }

    private synchronized @Nullable Spare pollOldest(int leftCount) {
        return !unusable.isEmpty() ? unusable.poll() : spares.size() > leftCount ? spares.poll() : null;
    }

    /**
     * Removes a surplus or unusable file, if there is one. {@link #keptCount} unused files stay, as a margin for a load
     * that varies a little.
     */
    private synchronized @Nullable Spare pollSurplus() {
        long judgedAtS = nowS - lastTakenS >= UNUSED_S ? nowS : lastAddedS;
        boolean surplus = spares.stream()
                .skip(keptCount)
                .findFirst()
                .filter(spare -> judgedAtS - spare.sinceS() >= UNUSED_S)
                .isPresent();
        return surplus ? pollOldest(keptCount) : unusable.poll();
    }

    private synchronized void skipName(long number) {
        nextName = Math.max(nextName, number + 1);
    }

    private synchronized Path nextSpare() {
        return directory.resolve(nextName++ + SPARE_SUFFIX);
    }

    private synchronized void add(Path file, long sizeBytes) {
        if (sizeBytes != segmentBytes) {
            addUnusable(file, sizeBytes);
            return;
        }
        bytes.addAndGet(sizeBytes);
        spares.add(new Spare(file, sizeBytes, nowS));
        lastAddedS = nowS;
    }

    private synchronized void addUnusable(Path file, long sizeBytes) {
        bytes.addAndGet(sizeBytes);
        unusable.addFirst(new Spare(file, sizeBytes, nowS));
    }

    synchronized int count() {
        return spares.size();
    }

    long bytes() {
        return bytes.get();
    }
}
