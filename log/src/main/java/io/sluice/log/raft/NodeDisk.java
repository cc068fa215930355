package io.sluice.log.raft;

import io.sluice.log.segment.SegmentStore;
import io.sluice.log.spi.FileLayer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages a node's data directory and its disk space. At the start, it locks the directory and checks that hard links
 * work. Once a second, it refills the {@link EmergencySpace}, and deletes unneeded <em>spare files</em>, which are
 * unused segment files that are kept for reuse.
 *
 * <p>While less than the configured reserve is free, it makes every log take snapshots, which free the segments without
 * live messages ({@link Reclaimer}). Safe for any thread.
 */
final class NodeDisk implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeDisk.class);
    private static final int CLOSE_TIMEOUT_S = 30;

    private final Path directory;
    private final SpareSpace spare;
    private final EmergencySpace emergencySpace;
    private final FileLayer files;
    private final Closeable lock;
    private final List<Reclaimer> logs = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread created = new Thread(task, "log-disk");
        created.setDaemon(true);
        return created;
    });

    /** Whether a step of {@link #shrink} is scheduled. Confined to the thread. */
    private boolean shrinking;

    NodeDisk(FileLayer plain, Path directory, long reserveBytes) throws IOException {
        this.directory = directory;
        this.spare = new SpareSpace(reserveBytes, () -> freeBytes(plain, directory));
        this.emergencySpace = new EmergencySpace(
                directory, reserveBytes, () -> freeBytes(plain, directory), () -> spare.deleteOne(true));
        this.files = new SpaceFreeingFiles(plain, emergencySpace);
        plain.createDirectories(directory);
        this.lock = plain.lock(directory);
        try {
            tryHardLink();
        } catch (IOException e) {
            lock.close();
            throw e;
        }
        var unused = thread.scheduleWithFixedDelay(this::checkSpace, 0, 1, TimeUnit.SECONDS);
    }

    private void tryHardLink() throws IOException {
        Path first = directory.resolve("link-test.tmp");
        Path second = directory.resolve("link-test-2.tmp");
        files.delete(second);
        files.create(first).close();
        try {
            files.link(first, second);
            files.delete(second);
        } catch (IOException | UnsupportedOperationException e) {
            // The cause is omitted, because the command line shows only the innermost message.
            throw new IOException("snapshots need hard links, and none can be created in " + directory + " ("
                    + e.getMessage() + "): put the data directory on a file system such as ext4, XFS, APFS or NTFS");
        } finally {
            files.delete(first);
        }
    }

    FileLayer files() {
        return files;
    }

    EmergencySpace emergencySpace() {
        return emergencySpace;
    }

    /** Returns the free bytes, or {@link Long#MAX_VALUE} if the file system does not report them. */
    private static long freeBytes(FileLayer files, Path directory) {
        try {
            return files.freeBytes(directory);
        } catch (IOException e) {
            return Long.MAX_VALUE;
        }
    }

    /** Starts to manage the disk space of a log, until the log is closed. */
    void watch(RaftLog log, SegmentStore store) {
        spare.add(store.spares());
        logs.add(new Reclaimer(log, store));
    }

    /** Returns the size of all logs' spare files, which are deleted as soon as their space is needed. */
    long spareBytes() {
        return spare.bytes();
    }

    private void checkSpace() {
        try {
            logs.removeIf(Reclaimer::isClosed);
            boolean isShort = spare.checkSpace();
            emergencySpace.refill();
            logs.forEach(log -> log.step(isShort));
            if (!shrinking) {
                shrink();
            }
        } catch (RuntimeException e) {
            LOG.warn(
                    "the disk space of {} could not be managed; the node retries. If this continues, check"
                            + " the disk, and report it with this log",
                    directory,
                    e);
        }
    }

    private void shrink() {
        shrinking = false;
        if (!thread.isShutdown() && spare.shrink()) {
            var unused = thread.schedule(this::shrink, SpareSpace.STEP_PAUSE_MS, TimeUnit.MILLISECONDS);
            shrinking = true;
        }
    }

    @Override
    public void close() throws IOException {
        thread.shutdown();
        try (lock) {
            if (!thread.awaitTermination(CLOSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                LOG.warn(
                        "{}: work on disk space did not end within {} s; the node stops anyway. If this"
                                + " recurs, check the disk",
                        directory,
                        CLOSE_TIMEOUT_S);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
