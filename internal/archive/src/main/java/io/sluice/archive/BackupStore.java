package io.sluice.archive;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.SortedMap;

/** The place of a {@link BackupFolder}: files under names such as {@code objects/NAME}. Safe for any thread. */
public interface BackupStore extends Closeable {
    /** Opens stores that are named by a URL. Found by {@link ServiceLoader}, so that a node needs no such library. */
    interface Provider {
        String scheme();

        BackupStore open(String url, Map<String, String> environment) throws IOException;
    }

    /** Writes the bytes of a file. */
    @FunctionalInterface
    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Keeps other writers out until it is closed. */
    interface WriteLock extends Closeable {
        /** Throws unless the lock has been held without a break until now. It asks the store. */
        default void confirm() throws IOException {}

        /** The same, but it trusts an answer that is too recent for another writer to have taken over. */
        default void check() throws IOException {
            confirm();
        }

        /** Whether another writer is known to have taken over. It never waits. */
        default boolean isLost() {
            return false;
        }
    }

    static boolean isUrl(String location) {
        return location.matches("(?s)[A-Za-z][A-Za-z0-9+.-]+://.*");
    }

    /** @param location a folder or a URL */
    static BackupStore at(String location, Map<String, String> environment) throws IOException {
        if (!isUrl(location)) {
            return new DiskStore(Path.of(location));
        }
        String scheme = location.substring(0, location.indexOf(':'));
        for (Provider provider : ServiceLoader.load(Provider.class)) {
            if (provider.scheme().equalsIgnoreCase(scheme)) {
                return provider.open(location, environment);
            }
        }
        throw new IOException(
                scheme + ":// is not a supported location for backups: name a directory or s3://BUCKET/PREFIX");
    }

    /** A file as people name it; the store itself for the empty name. */
    String describe(String name);

    /**
     * The files and folders in a folder, each with the time of its last change by the store's clock.
     *
     * @param folder empty, or with a slash at its end; it need not exist
     */
    SortedMap<String, Instant> list(String folder) throws IOException;

    /** @throws NoSuchFileException if it is missing */
    InputStream open(String name) throws IOException;

    /** Whether the file is there with this content. */
    boolean has(String name, Fingerprint content) throws IOException;

    /** The file appears durably and with that fingerprint, or not at all. */
    void put(String name, Fingerprint expected, Content content) throws IOException;

    /** Makes a file whose content does not matter, or renews its time. */
    void touch(String name) throws IOException;

    /** Durably. A missing file is no error. */
    void delete(String name) throws IOException;

    /** Leaves the file {@link BackupFolder#MARKER}. */
    WriteLock lock() throws IOException;

    /** The free space, or the largest number if it is unknown. */
    default long freeBytes() {
        return Long.MAX_VALUE;
    }

    /** Whether deleted files are known to take room for ever, as in a bucket with versions and no rule for them. */
    default boolean keepsDeletedFiles() {
        return false;
    }

    /** Whether the store is known to protect each file for a time that begins when it is written. */
    default boolean locksFiles() {
        return false;
    }

    @Override
    default void close() {}
}
