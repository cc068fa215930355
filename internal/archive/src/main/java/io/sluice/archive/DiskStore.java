package io.sluice.archive;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** Backups in a folder, which may be on a network share. Locking and deleting need no free space. */
record DiskStore(Path path) implements BackupStore {
    /** Each draft has a name of its own, since a writer that has lost its lock may still write to one. */
    private static final String DRAFT = "draft";

    @Override
    public String describe(String name) {
        return path.resolve(name).toString();
    }

    @Override
    public SortedMap<String, Instant> list(String folder) throws IOException {
        SortedMap<String, Instant> found = new TreeMap<>();
        if (Files.isDirectory(path.resolve(folder))) {
            try (Stream<Path> files = Files.list(path.resolve(folder))) {
                files.map(Path::toFile)
                        .forEach(file -> found.put(file.getName(), Instant.ofEpochMilli(file.lastModified())));
            }
        }
        return found;
    }

    @Override
    public InputStream open(String name) throws IOException {
        return Files.newInputStream(path.resolve(name));
    }

    @Override
    public boolean has(String name, Fingerprint content) throws IOException {
        return Files.exists(path.resolve(name))
                && Fingerprint.of(path.resolve(name)).equals(content);
    }

    @Override
    public void put(String name, Fingerprint expected, Content content) throws IOException {
        Path draft = path.resolve(BackupFolder.OBJECTS + DRAFT + "-" + UUID.randomUUID());
        try {
            try (FileOutputStream out = new FileOutputStream(draft.toFile())) {
                content.writeTo(out);
                out.getFD().sync();
            }
            expected.check(draft);
            Files.move(draft, path.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new IOException(
                    "cannot write " + expected.bytes() + " bytes to " + path + " ("
                            + (e instanceof FileSystemException ? e : e.getMessage())
                            + "): if it is full, free space with `sluice backup " + path + " --prune --keep N`",
                    e);
        } finally {
            Files.deleteIfExists(draft);
        }
        forceFolderOf(name);
    }

    @Override
    public long freeBytes() {
        // A file system that does not report its space has a size of 0.
        return path.toFile().getTotalSpace() > 0 ? path.toFile().getUsableSpace() : Long.MAX_VALUE;
    }

    @Override
    public void touch(String name) throws IOException {
        Files.createDirectories(path.resolve(name).getParent());
        Files.write(path.resolve(name), new byte[1]);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(path.resolve(name));
        forceFolderOf(name);
    }

    @Override
    public WriteLock lock() throws IOException {
        if (Files.isRegularFile(path)) {
            throw new IOException(path + " contains something other than backups: name a new or an empty directory");
        }
        if (!Files.isDirectory(path)) {
            Files.createDirectories(path);
        }
        WriteLock lock = lockMarker();
        try {
            Path objects = path.resolve(BackupFolder.OBJECTS);
            if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.createDirectories(
                        objects, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            } else {
                Files.createDirectories(objects);
            }
            for (String name : list(BackupFolder.OBJECTS).keySet()) {
                if (name.startsWith(DRAFT)) {
                    Files.deleteIfExists(objects.resolve(name));
                }
            }
            return lock;
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    private WriteLock lockMarker() throws IOException {
        FileChannel file = FileChannel.open(
                path.resolve(BackupFolder.MARKER), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (file.tryLock() != null) {
                return new MarkerLock(this, file, markerKey());
            }
        } catch (IOException shareWithoutLocks) {
            file.close();
            return StoreLease.take(this);
        }
        file.close();
        throw StoreLease.busy(this);
    }

    /** Tells one marker file from a later one of the same name. */
    private Optional<Object> markerKey() throws IOException {
        return Optional.ofNullable(Files.readAttributes(path.resolve(BackupFolder.MARKER), BasicFileAttributes.class)
                .fileKey());
    }

    /** A lock on a marker that somebody has deleted keeps no writer out. */
    private record MarkerLock(DiskStore store, FileChannel file, Optional<Object> key) implements WriteLock {
        @Override
        public void confirm() throws IOException {
            if (!Files.exists(store.path.resolve(BackupFolder.MARKER))
                    || !store.markerKey().equals(key)) {
                throw new IOException(store.describe(BackupFolder.MARKER)
                        + " was deleted, so another backup may have taken over: run the command again");
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    private void forceFolderOf(String name) {
        try (FileChannel channel =
                FileChannel.open(path.resolve(name).toAbsolutePath().getParent(), StandardOpenOption.READ)) {
            channel.force(true);
        } catch (IOException ignored) {
            // Windows and many shares cannot force a folder. A share's server commits a rename before it answers.
        }
    }
}
