package io.sluice.log.segment;

import java.io.IOException;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Lets the node free the disk space of one store's unused segment files. A <em>spare</em> file is ready to be reused
 * for a new segment. A <em>released</em> file is no longer needed by the log either, but becomes spare only when no
 * snapshot or backup has a hard link to it.
 *
 * <p><em>Invariant:</em> no file is changed once the store is closed. Safe for any thread.
 */
public final class SpareFiles {
    public static final String SUFFIX = SegmentPool.SPARE_SUFFIX;

    private final SegmentPool pool;
    private final ReleasedFiles released;
    private final ReentrantReadWriteLock use = new ReentrantReadWriteLock();
    private volatile boolean closed;

    SpareFiles(SegmentPool pool, ReleasedFiles released) {
        this.pool = pool;
        this.released = released;
    }

    /** Returns whether a file in a store's directory is spare or released. A copy of the store can omit such a file. */
    public static boolean isSpareOrReleased(String name) {
        return name.endsWith(SegmentPool.SPARE_SUFFIX) || ReleasedFiles.isName(name);
    }

    /** Returns the size of the files that can be deleted at any moment. Deleting a sparse file frees less. */
    public long bytes() {
        return closed ? 0 : pool.bytes();
    }

    /** Sets whether the files of released segments are kept for reuse, or deleted to free space. */
    public void recycle(boolean wanted) {
        pool.recycle(wanted);
    }

    /** Ages the spare files by one second, and adds the released files whose last link is gone. */
    public void secondPassed() throws IOException {
        whileOpen(() -> {
            pool.secondPassed();
            released.passOn();
            return true;
        });
    }

    /** Frees at most {@code maxBytes} of the files that were not needed recently. Returns whether there were any. */
    public boolean shrink(long maxBytes) throws IOException {
        return whileOpen(() -> pool.shrink(maxBytes));
    }

    /**
     * Deletes one spare file, even if the log is likely to need it, and returns whether there was one. Does not wait
     * for other file operations.
     *
     * @param evenTheLast whether the files that {@link SegmentOptions#spareSegments} keeps may be deleted too
     */
    public boolean deleteOne(boolean evenTheLast) throws IOException {
        return whileOpen(() -> pool.deleteOne(evenTheLast));
    }

    private boolean whileOpen(Maintenance.Step step) throws IOException {
        if (!use.readLock().tryLock()) {
            return false;
        }
        try {
            return !closed && step.run();
        } finally {
            use.readLock().unlock();
        }
    }

    public boolean isClosed() {
        return closed;
    }

    void close() {
        use.writeLock().lock();
        try {
            closed = true;
        } finally {
            use.writeLock().unlock();
        }
    }
}
