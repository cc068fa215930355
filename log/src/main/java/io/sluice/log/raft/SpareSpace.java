package io.sluice.log.raft;

import io.sluice.log.segment.SpareFiles;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the disk space of all logs' <em>spare files</em>, which are unused segment files that are kept for reuse.
 * {@link NodeDisk} calls it periodically.
 *
 * <p>Files that have not been needed for a while are truncated in small steps, so that fsyncs are not delayed. When the
 * free space comes close to the configured reserve, whole files are deleted at once (ADR 0221). Safe for any thread.
 */
final class SpareSpace {
    /** The file system can free and discard this many bytes without delaying the logs' fsyncs. */
    static final long STEP_BYTES = 8 << 20;

    static final long STEP_PAUSE_MS = 250;
    private static final Logger LOG = LoggerFactory.getLogger(SpareSpace.class);

    /**
     * Spare files are deleted well before the reserve is reached, because some file systems report freed space late.
     */
    private static final long MAX_MARGIN_BYTES = 1 << 30;

    private final long reserveBytes;
    private final LongSupplier freeBytes;
    private final List<SpareFiles> logs = new CopyOnWriteArrayList<>();

    SpareSpace(long reserveBytes, LongSupplier freeBytes) {
        this.reserveBytes = reserveBytes;
        this.freeBytes = freeBytes;
    }

    void add(SpareFiles log) {
        logs.add(log);
    }

    long bytes() {
        return logs.stream().mapToLong(SpareFiles::bytes).sum();
    }

    /**
     * Ages the spare files, and deletes some if the disk is short of space. Call it once a second. Returns whether less
     * than the reserve is free even without spare files.
     */
    boolean checkSpace() {
        logs.removeIf(SpareFiles::isClosed);
        logs.forEach(log -> attempt(log, files -> {
            files.secondPassed();
            return true;
        }));
        long free = freeBytes.getAsLong();
        long wantedBytes = reserveBytes + Math.min(reserveBytes, MAX_MARGIN_BYTES);
        while (free < wantedBytes && deleteOne(free < reserveBytes)) {
            free = freeBytes.getAsLong();
        }
        boolean isShort = free < reserveBytes;
        logs.forEach(log -> log.recycle(!isShort));
        return isShort;
    }

    /** Deletes one spare file of any log; returns whether there was one. */
    boolean deleteOne(boolean evenTheLast) {
        return inAnyLog(log -> log.deleteOne(evenTheLast));
    }

    /** Frees up to {@link #STEP_BYTES} of a spare file that is no longer needed. Returns whether there was one. */
    boolean shrink() {
        return inAnyLog(log -> log.shrink(STEP_BYTES));
    }

    /** Tries the log with the most spare bytes first. */
    private boolean inAnyLog(Work work) {
        record Sized(SpareFiles log, long bytes) {}
        return logs.stream()
                .map(log -> new Sized(log, log.bytes()))
                .sorted(Comparator.comparingLong(Sized::bytes).reversed())
                .anyMatch(sized -> attempt(sized.log(), work));
    }

    private static boolean attempt(SpareFiles log, Work work) {
        try {
            return work.on(log);
        } catch (IOException e) {
            LOG.warn(
                    "a spare segment file could not be recycled or deleted: {}. No message is affected. If"
                            + " this continues, check the disk",
                    e.toString());
            return false;
        }
    }

    private interface Work {
        boolean on(SpareFiles log) throws IOException;
    }
}
