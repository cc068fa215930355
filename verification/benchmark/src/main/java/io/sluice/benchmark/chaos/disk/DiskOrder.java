package io.sluice.benchmark.chaos.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * What a node's disk is to do, as it stands in a file that the run writes and the node reads.
 *
 * <p>The node finds the file by the environment variable {@value #VARIABLE}.
 */
public final class DiskOrder {
    /** Names the file. */
    public static final String VARIABLE = "CHAOS_DISK";

    /** A force takes this long. */
    public static final String SLOW = "slow ";
    /** All logs of the node together write so many bytes a second. */
    public static final String RATE = "rate ";

    /** A force fails. */
    public static final String FAIL = "fail";
    /** The power is cut: the node is gone, and so is what was not forced. */
    public static final String CUT = "cut";
    /** A force does not return. */
    public static final String HANG_FORCE = "hang";
    /** A read does not return. */
    public static final String HANG_READ = "hang in reads";
    /** The machine of this log does not return from applying an entry. */
    public static final String HANG_APPLY = "hang in applying ";
    /** The disk reports little room. */
    public static final String LOW = "low";

    private static final String NOTHING = "";

    private final Path file;

    public DiskOrder(Path file) {
        this.file = file;
    }

    static DiskOrder ofThisNode() {
        return new DiskOrder(Path.of(System.getenv().getOrDefault(VARIABLE, "/dev/null")));
    }

    /** From now on. */
    public void give(String order) throws IOException {
        Files.deleteIfExists(receipt());
        Path next = file.resolveSibling(file.getFileName() + ".next");
        Files.writeString(next, order);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    public void withdraw() throws IOException {
        Files.deleteIfExists(file);
    }

    /** Whether a thread of the node has hung, or was told of little room, since the order was given. */
    public boolean wasFelt() {
        return Files.exists(receipt());
    }

    void felt() {
        try {
            Files.writeString(receipt(), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path receipt() {
        return file.resolveSibling(file.getFileName() + ".felt");
    }

    String read() throws IOException {
        try {
            return Files.isRegularFile(file) ? Files.readString(file) : NOTHING;
        } catch (NoSuchFileException withdrawn) {
            return NOTHING;
        }
    }
}
