package io.sluice.benchmark.chaos.disk;

import java.io.IOException;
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
    /** A force fails. */
    public static final String FAIL = "fail";
    /** The power is cut: the node is gone, and so is what was not forced. */
    public static final String CUT = "cut";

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
        Path next = file.resolveSibling(file.getFileName() + ".next");
        Files.writeString(next, order);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    public void withdraw() throws IOException {
        Files.deleteIfExists(file);
    }

    String read() throws IOException {
        try {
            return Files.isRegularFile(file) ? Files.readString(file) : NOTHING;
        } catch (NoSuchFileException withdrawn) {
            return NOTHING;
        }
    }
}
