package io.sluice.log.raft;

import io.sluice.log.spi.FileLayer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * A file layer that frees {@link EmergencySpace} and retries when a change fails on a full disk. A failed fsync is
 * never retried, because the operating system may have dropped the pages. Safe for any thread.
 */
record SpaceFreeingFiles(FileLayer files, EmergencySpace emergency) implements FileLayer {
    @Override
    public LogFile open(Path file, boolean writable) throws IOException {
        return new SpaceFreeingFile(files.open(file, writable), emergency);
    }

    @Override
    public LogFile create(Path file) throws IOException {
        return new SpaceFreeingFile(emergency.retryIfFull(() -> files.create(file)), emergency);
    }

    @Override
    public boolean exists(Path file) {
        return files.exists(file);
    }

    @Override
    public long sizeBytes(Path file) throws IOException {
        return files.sizeBytes(file);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return files.list(directory);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        emergency.freeSpaceIfFull();
        files.createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        emergency.retryIfFull(() -> {
            files.rename(from, to);
            return to;
        });
    }

    @Override
    public void link(Path existing, Path link) throws IOException {
        emergency.retryIfFull(() -> {
            files.link(existing, link);
            return link;
        });
    }

    @Override
    public int linkCount(Path file) throws IOException {
        return files.linkCount(file);
    }

    @Override
    public void truncate(Path file, long sizeBytes) throws IOException {
        files.truncate(file, sizeBytes);
    }

    @Override
    public void delete(Path file) throws IOException {
        files.delete(file);
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        files.forceDirectory(directory);
    }

    @Override
    public long freeBytes(Path directory) throws IOException {
        return files.freeBytes(directory);
    }

    @Override
    public Closeable lock(Path directory) throws IOException {
        return files.lock(directory);
    }

    private record SpaceFreeingFile(LogFile file, EmergencySpace emergency) implements LogFile {
        @Override
        public int read(ByteBuffer target, long offsetBytes) throws IOException {
            return file.read(target, offsetBytes);
        }

        @Override
        public void write(ByteBuffer source, long offsetBytes) throws IOException {
            int start = source.position();
            emergency.retryIfFull(() -> {
                file.write(source.position(start), offsetBytes);
                return source;
            });
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
