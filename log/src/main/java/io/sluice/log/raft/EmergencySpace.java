package io.sluice.log.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ballast file of up to 16 MiB that occupies disk space. If another program fills the disk, the node shrinks the
 * file, so that it can still write acks and consumers can drain their queues.
 *
 * <p>The space is freed in small pieces, because the other program takes whatever is free. The file grows again only
 * while the <em>reserve</em> stays free, which is the configured minimum of free disk space. The file's content has no
 * meaning, and the file may be missing. Safe for any thread.
 */
final class EmergencySpace {
    static final String FILE = "held-space";
    static final int PIECE_BYTES = 256 << 10;
    private static final long MAX_BYTES = 16 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(EmergencySpace.class);

    private final Path file;
    private final long reserveBytes;
    private final LongSupplier freeBytes;
    private final BooleanSupplier deleteSpare;
    private boolean inUse;

    /** Whether space has been freed since the disk last had its reserve. */
    private volatile boolean freedSpace;

    /** @param deleteSpare deletes a spare segment file, and returns whether there was one */
    EmergencySpace(Path directory, long reserveBytes, LongSupplier freeBytes, BooleanSupplier deleteSpare) {
        this.file = directory.resolve(FILE);
        this.reserveBytes = reserveBytes;
        this.freeBytes = freeBytes;
        this.deleteSpare = deleteSpare;
    }

    /** Grows the file to its full size, as far as that leaves the reserve free. */
    synchronized void refill() {
        long missingBytes = Math.min(MAX_BYTES, reserveBytes) - file.toFile().length();
        if (freedSpace && hasSpaceForPiece()) {
            freedSpace = false;
        }
        if (missingBytes <= 0 || !hasSpaceForPiece()) {
            return;
        }
        // Random, because a file system that compresses allocates nothing for zeros.
        SplittableRandom random = new SplittableRandom();
        byte[] piece = new byte[PIECE_BYTES];
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (missingBytes > 0 && hasSpaceForPiece()) {
                random.nextBytes(piece);
                missingBytes -= channel.write(ByteBuffer.wrap(piece));
            }
            inUse = false;
        } catch (IOException e) {
            LOG.debug("{} could not grow: {}", file, e.getMessage());
        }
    }

    private boolean hasSpaceForPiece() {
        return freeBytes.getAsLong() - PIECE_BYTES >= reserveBytes;
    }

    boolean isDiskFull() {
        return freeBytes.getAsLong() < PIECE_BYTES;
    }

    /** Deletes a spare segment file, or else frees one piece, if the disk is full. Returns whether it freed space. */
    synchronized boolean freeSpaceIfFull() {
        if (!isDiskFull()) {
            return false;
        }
        if (deleteSpare.getAsBoolean()) {
            freedSpace = true;
            return true;
        }
        long fileBytes = file.toFile().length();
        if (fileBytes == 0) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(Math.max(0, fileBytes - PIECE_BYTES));
        } catch (IOException e) {
            LOG.warn(
                    "{} could not shrink: {}. The disk is full: free some space, and check the disk",
                    file,
                    e.getMessage());
            return false;
        }
        freedSpace = true;
        if (!inUse) {
            inUse = true;
            LOG.warn("the disk is full: the node now uses the {} bytes of {}; free some space", fileBytes, file);
        }
        return true;
    }

    /** Runs idempotent work. While the work fails on a full disk, frees more space and retries it. */
    <T> T retryIfFull(Work<T> work) throws IOException {
        boolean repeatedAsItIs = false;
        while (true) {
            try {
                return work.run();
            } catch (IOException e) {
                if (freeSpaceIfFull()) {
                    repeatedAsItIs = false;
                } else if (repeatedAsItIs || !freedSpace) {
                    throw e;
                } else {
                    // Another thread may have freed space since the failure.
                    repeatedAsItIs = true;
                }
            }
        }
    }

    /** An operation that needs disk space. */
    interface Work<T> {
        T run() throws IOException;
    }
}
