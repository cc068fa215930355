package io.sluice.log.raft;

import io.sluice.log.spi.FileLayer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * A file layer that tracks its running operations, so that the health check detects one that hangs. Safe for any
 * thread.
 */
record WatchedFiles(FileLayer files, RunningCalls calls) implements FileLayer {
    @Override
    public LogFile open(Path file, boolean writable) throws IOException {
        return new WatchedFile(calls.call(() -> files.open(file, writable)), calls);
    }

    @Override
    public LogFile create(Path file) throws IOException {
        return new WatchedFile(calls.call(() -> files.create(file)), calls);
    }

    @Override
    public boolean exists(Path file) {
        return calls.call(() -> files.exists(file));
    }

    @Override
    public long sizeBytes(Path file) throws IOException {
        return calls.call(() -> files.sizeBytes(file));
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return calls.call(() -> files.list(directory));
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        calls.run(() -> files.createDirectories(directory));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        calls.run(() -> files.rename(from, to));
    }

    @Override
    public void link(Path existing, Path link) throws IOException {
        calls.run(() -> files.link(existing, link));
    }

    @Override
    public int linkCount(Path file) throws IOException {
        return calls.call(() -> files.linkCount(file));
    }

    @Override
    public void truncate(Path file, long sizeBytes) throws IOException {
        calls.run(() -> files.truncate(file, sizeBytes));
    }

    @Override
    public void delete(Path file) throws IOException {
        calls.run(() -> files.delete(file));
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        calls.run(() -> files.forceDirectory(directory));
    }

    @Override
    public long freeBytes(Path directory) throws IOException {
        return calls.call(() -> files.freeBytes(directory));
    }

    @Override
    public Closeable lock(Path directory) throws IOException {
        return calls.call(() -> files.lock(directory));
    }

    private record WatchedFile(LogFile file, RunningCalls calls) implements LogFile {
        @Override
        public int read(ByteBuffer target, long offsetBytes) throws IOException {
            return calls.call(() -> file.read(target, offsetBytes));
        }

        @Override
        public void write(ByteBuffer source, long offsetBytes) throws IOException {
            calls.run(() -> file.write(source, offsetBytes));
        }

        @Override
        public void force() throws IOException {
            calls.run(file::force);
        }

        @Override
        public void close() throws IOException {
            calls.run(file::close);
        }
    }
}
