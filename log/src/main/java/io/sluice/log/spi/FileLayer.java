package io.sluice.log.spi;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The file operations on which the log's durability depends. A test can replace them, to simulate a crash that loses
 * all data that was not fsynced.
 *
 * <p>Obligations of an implementation:
 *
 * <ol>
 *   <li>Written bytes survive a crash once a later {@link LogFile#force} has returned. Before that, any part of them
 *       may survive.
 *   <li>The creation, rename, link or deletion of a name survives a crash once {@link #forceDirectory} of its directory
 *       has returned. Before that, either state may be found.
 *   <li>A rename over an existing name is atomic.
 * </ol>
 */
public interface FileLayer {
    /** Opens an existing file for reading, and also for writing if {@code writable} is true. */
    LogFile open(Path file, boolean writable) throws IOException;

    /** Creates an empty file for reading and writing. An existing file is truncated. */
    LogFile create(Path file) throws IOException;

    boolean exists(Path file);

    long sizeBytes(Path file) throws IOException;

    /** Returns the names in a directory, in no particular order, or an empty list if it does not exist. */
    List<String> list(Path directory) throws IOException;

    /** Creates a directory and its parents, and fsyncs their names. */
    void createDirectories(Path directory) throws IOException;

    void rename(Path from, Path to) throws IOException;

    /** Creates a hard link to a file. */
    void link(Path existing, Path link) throws IOException;

    /** Returns the number of hard links to a file, or 1 if the file system does not report it. */
    int linkCount(Path file) throws IOException;

    /** Truncates a file that is not open. After a crash, the file may have either size. */
    void truncate(Path file, long sizeBytes) throws IOException;

    void delete(Path file) throws IOException;

    /** Fsyncs a directory, so that the changes of the file names in it survive a crash. */
    void forceDirectory(Path directory) throws IOException;

    /** Returns the bytes that this process can still use on the directory's file system. */
    long freeBytes(Path directory) throws IOException;

    /** Locks the directory until the result is closed. Throws if it is locked already. */
    Closeable lock(Path directory) throws IOException;

    /** Returns the operating system's file system. */
    static FileLayer disk() {
        return new DiskFileLayer();
    }

    /**
     * Returns the layer whose class the system property {@code sluice.fileLayer} names, or {@link #disk} if it is not
     * set. Tests use the property to give a node a slow or failing disk.
     */
    static FileLayer configured() {
        String name = System.getProperty("sluice.fileLayer", "");
        if (name.isEmpty()) {
            return disk();
        }
        try {
            return Class.forName(name)
                    .asSubclass(FileLayer.class)
                    .getDeclaredConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | ClassCastException e) {
            throw new IllegalArgumentException("sluice.fileLayer: " + name + " can't be used as a file layer", e);
        }
    }

    /** An open file. Any thread may read it, and one thread at a time may write it. */
    interface LogFile extends Closeable {
        /** Reads until the buffer is full or the file ends; returns the bytes read. */
        int read(ByteBuffer target, long offsetBytes) throws IOException;

        /** Writes all remaining bytes. */
        void write(ByteBuffer source, long offsetBytes) throws IOException;

        /** Fsyncs the file. */
        void force() throws IOException;
    }
}
